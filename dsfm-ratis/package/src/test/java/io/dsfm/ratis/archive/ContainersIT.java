package io.dsfm.ratis.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.dsfm.ratis.archive.Programs.Run;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files for containers. What needs a container engine is skipped where there is none, and says so. */
final class ContainersIT {

    private static final Path DOCKER = Path.of("../../docker").toAbsolutePath().normalize();

    @TempDir
    private Path directory;

    @Test
    void theGroupStartsInContainers() throws Exception {
        assumeTrue(docker("info").isGood(), "no container engine can be reached");
        assumeTrue(docker("compose", "version").isGood(), "no docker compose");
        assertThat(compose("--profile", "monitoring", "config", "--quiet")).isEqualTo(new Run(0, ""));
        try {
            Run up = compose("up", "--build", "--detach", "--wait");

            assertThat(up.exitCode()).as(up.output()).isZero();
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:9101/readyz"))
                    .build();
            assertThat(HttpClient.newHttpClient()
                            .send(request, HttpResponse.BodyHandlers.ofString())
                            .statusCode())
                    .isEqualTo(200);
            assertThat(compose("exec", "-T", "n1", "dsfm", "status").exitCode()).isZero();
        } finally {
            compose("down", "--volumes");
        }
    }

    private static Run compose(String... arguments) throws Exception {
        List<String> all = new ArrayList<>(List.of("compose", "--project-name", "dsfm-test", "--file", "compose.yaml"));
        all.addAll(List.of(arguments));
        return docker(all.toArray(String[]::new));
    }

    private static Run docker(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("docker"));
        command.addAll(List.of(arguments));
        return Programs.run(DOCKER, Map.of(), command);
    }

    @Test
    void theHealthCheckAsksTheHttpPortAndElseTheClientPort() throws Exception {
        Path dsfm = Files.writeString(directory.resolve("dsfm"), "#!/bin/sh\necho \"$@\"\nexit 4\n");
        assertThat(dsfm.toFile().setExecutable(true)).isTrue();
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        int[] status = {200};
        node.createContext("/readyz", exchange -> {
            byte[] reason = "it follows n1\n".getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status[0], reason.length);
            try (OutputStream body = exchange.getResponseBody()) {
                body.write(reason);
            }
        });
        node.start();
        int port = node.getAddress().getPort();
        try {
            assertThat(health(port)).isEqualTo(new Run(0, "it follows n1\n"));
            status[0] = 503;
            assertThat(health(port)).isEqualTo(new Run(1, "it follows n1\n"));
            status[0] = 400; // as a port with TLS answers
            assertThat(health(port).exitCode()).isEqualTo(4);
        } finally {
            node.stop(0);
        }
        assertThat(health(port)).isEqualTo(new Run(4, "status --self --deadline 3s --config /etc/dsfm/node.yaml\n"));
    }

    @Test
    void aNodeWithoutAQuorumIsAliveEvenIfOnlyTheClientPortCanBeAsked() throws Exception {
        Path dsfm = Files.writeString(directory.resolve("dsfm"), "#!/bin/sh\nexit 1\n");
        assertThat(dsfm.toFile().setExecutable(true)).isTrue();

        assertThat(health(0, "/livez").exitCode()).isZero();
        assertThat(health(0, "/readyz").exitCode()).isEqualTo(1);
        Files.writeString(dsfm, "#!/bin/sh\nexit 4\n");
        assertThat(health(0, "/livez").exitCode()).isEqualTo(4);
    }

    @Test
    void nothingButDataIsWrittenToTheVolume() throws Exception {
        assertThat(Files.readAllLines(DOCKER.resolve("Dockerfile")))
                .contains("VOLUME /var/lib/dsfm", "ENV HOME=/home/dsfm", "WORKDIR /home/dsfm");
    }

    private Run health(int port) throws Exception {
        return health(port, "");
    }

    private Run health(int port, String endpoint) throws Exception {
        return Programs.run(
                directory,
                Map.of(
                        "HOSTNAME",
                        "127.0.0.1",
                        "DSFM_HEALTH",
                        endpoint,
                        "DSFM_HTTP_PORT",
                        String.valueOf(port),
                        "PATH",
                        directory + ":" + System.getenv("PATH")),
                List.of("bash", DOCKER.resolve("health").toString()));
    }
}
