package io.dsfm.ratis.archive;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.dsfm.ratis.archive.Programs.Run;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The image's health check, against each answer that a node can give. */
final class HealthCheckIT {

    private static final Path DOCKER =
            Path.of("../../../docker").toAbsolutePath().normalize();

    @TempDir
    private Path directory;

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
