package io.dsfm.ratis.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The services of docker/compose.yaml, as Compose resolves them, with a client that has only the published ports. */
final class ComposeIT {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private Path folder;

    private final ObjectMapper json = new ObjectMapper();
    private final Map<String, Host> containers = new HashMap<>();
    private final Map<String, List<Process>> processes = new HashMap<>();

    @Test
    void aClientOnTheHostOutlivesTheOnlyNodeThatItWasGiven() throws Exception {
        Network.require("docker-compose", "socat");
        Image image = Image.build(folder);
        try (Network network = new Network(folder, image.environment())) {
            Host machine = network.machine();
            JsonNode services = json.readTree(machine.output(
                            "env",
                            "DSFM_JAVA_OPTS=" + Image.JAVA_OPTIONS,
                            "docker-compose",
                            "--file",
                            Image.DOCKER + "/compose.yaml",
                            "config",
                            "--format",
                            "json"))
                    .get("services");
            assertThat(services.findValues("build"))
                    .as("concurrent builds of one tag can fail")
                    .hasSize(1);
            for (String node : NODES) {
                start(network, node, services.get(node), nodeCommand());
            }
            start(network, "bootstrap", services.get("bootstrap"), Pod.strings(services.at("/bootstrap/entrypoint")));
            for (String node : NODES) {
                Network.await(
                        node + " is healthy",
                        () -> containers.get(node).run(Image.DOCKER + "/health").isGood());
            }
            assertThat(machine.run("getent", "hosts", "n1").isGood())
                    .as("the host resolves container names")
                    .isFalse();

            Traffic load = new Traffic(image, machine, "127.0.0.1:8101");
            load.awaitResults();
            assertThat(machine.output("dsfm", "status", "--deadline", "60s", "--nodes", "127.0.0.1:8102"))
                    .contains(NODES);
            machine.output("curl", "--fail", "http://127.0.0.1:9103/livez");

            containers.get("n1").output("dsfm", "safe-to-stop", "--config", "/etc/dsfm/node.yaml");
            for (Process process : processes.get("n1")) {
                process.destroy();
                Network.await("n1 has stopped", () -> !process.isAlive());
            }
            load.finish();
        }
    }

    /** The image's ENTRYPOINT and CMD. */
    private List<String> nodeCommand() throws Exception {
        List<String> command = new ArrayList<>();
        Matcher line = Pattern.compile("(?m)^(?:ENTRYPOINT|CMD) (.*)$")
                .matcher(Files.readString(Image.DOCKER.resolve("Dockerfile")));
        while (line.find()) {
            command.addAll(Pod.strings(json.readTree(line.group(1))));
        }
        command.add("--no-rehearsal");
        return command;
    }

    private void start(Network network, String name, JsonNode service, List<String> command) throws Exception {
        JsonNode mount = service.at("/volumes/0");
        String config = Files.readString(Path.of(mount.get("source").asText()))
                .replace("application: matching-engine", "application: counter")
                .replace("[tree, ladder]", "[long]");
        String address = network.newAddress();
        Map<String, String> files = Map.of(mount.get("target").asText().substring("/etc/".length()), config);
        Host host = network.container(name, address, files, Pod.entries(service.get("environment")));
        network.publish(name, address);
        List<Process> started = new ArrayList<>(List.of(host.start("container", command)));
        for (JsonNode port : service.path("ports")) { // a proxy for each, as Docker runs one
            String listen = "TCP-LISTEN:" + port.get("published").asText() + ",fork,nodelay,bind="
                    + port.get("host_ip").asText();
            started.add(network.machine()
                    .start(
                            "proxy",
                            List.of(
                                    "socat",
                                    listen,
                                    "TCP:" + address + ":" + port.get("target").asText() + ",nodelay")));
        }
        containers.put(name, host);
        processes.put(name, started);
    }
}
