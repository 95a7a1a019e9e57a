package io.dsfm.ratis.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dsfm.ratis.archive.Programs.Run;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A pod with one container, whose command, variables, files, probes and hook all come from its manifest. */
final class Pod {

    /** Finds the files of a ConfigMap or Secret volume. */
    interface Volumes {
        Map<String, String> files(JsonNode volume) throws Exception;
    }

    private final Network network;
    private final String address;
    private final JsonNode container;
    private final Host host;
    private final Map<String, JsonNode> volumesInEtc = new HashMap<>();
    private volatile Process process;

    /** Starts the container, with {@code extra} added to its variables. */
    Pod(Network network, String name, String address, JsonNode spec, Volumes volumes, Map<String, String> extra)
            throws Exception {
        this.network = network;
        this.address = address;
        this.container = spec.at("/containers/0");
        Map<String, String> variables = new HashMap<>(extra);
        for (JsonNode variable : container.path("env")) {
            boolean isName =
                    variable.at("/valueFrom/fieldRef/fieldPath").asText().equals("metadata.name");
            variables.put(
                    variable.get("name").asText(),
                    isName ? name : variable.get("value").asText());
        }
        for (JsonNode mount : container.path("volumeMounts")) {
            String path = mount.get("mountPath").asText();
            for (JsonNode volume : spec.path("volumes")) {
                if (path.startsWith("/etc/") && volume.get("name").equals(mount.get("name"))) {
                    volumesInEtc.put(path, volume);
                }
            }
        }
        host = network.container(name, address, filesInEtc(volumes), variables);
        makeWritable("emptyDir");
        process = start();
    }

    private Map<String, String> filesInEtc(Volumes volumes) throws Exception {
        Map<String, String> files = new HashMap<>();
        for (Map.Entry<String, JsonNode> mount : volumesInEtc.entrySet()) {
            String directory = mount.getKey().substring("/etc/".length());
            JsonNode volume = mount.getValue();
            Map<String, String> content = volume.has("emptyDir") ? Map.of("mount-point", "") : volumes.files(volume);
            content.forEach((file, text) -> files.put(directory + "/" + file, text));
        }
        return files;
    }

    /** Covers the volumes of this kind in /etc with empty directories, and returns their paths. */
    private List<String> makeWritable(String kind) throws Exception {
        List<String> paths = volumesInEtc.keySet().stream()
                .filter(path -> volumesInEtc.get(path).has(kind))
                .toList();
        for (String path : paths) {
            host.output("mount", "-n", "-t", "tmpfs", "tmpfs", path);
        }
        return paths;
    }

    /** Replaces the ConfigMap's file under the running container, as the kubelet does after an upgrade. */
    void updateConfigMap(String file, String text) throws Exception {
        for (String path : makeWritable("configMap")) {
            host.output("sh", "-c", "printf %s \"$1\" >\"$0\"", path + "/" + file, text);
        }
    }

    /** Stops the container and starts it again in the same pod. */
    void restartContainer() throws Exception {
        terminate();
        process = start();
    }

    private Process start() throws IOException {
        List<String> command = strings(container.path("command"));
        command.addAll(strings(container.path("args")));
        command.replaceAll(argument -> argument.replace("$$", "$")); // Kubernetes's escape
        return host.start("container", command);
    }

    static List<String> strings(JsonNode array) {
        List<String> strings = new ArrayList<>();
        array.forEach(element -> strings.add(element.asText()));
        return strings;
    }

    static Map<String, String> entries(JsonNode object) {
        Map<String, String> entries = new HashMap<>();
        object.properties()
                .forEach(entry -> entries.put(entry.getKey(), entry.getValue().asText()));
        return entries;
    }

    Host host() {
        return host;
    }

    Process process() {
        return process;
    }

    String containerName() {
        return container.get("name").asText();
    }

    String address() {
        return address;
    }

    /** Runs the probe of this name once. Like the kubelet, it connects from the machine to the pod's address. */
    boolean passes(String name) throws Exception {
        JsonNode probe = container.get(name);
        if (probe.has("exec")) {
            return host.run(strings(probe.at("/exec/command"))).isGood();
        }
        if (probe.has("tcpSocket")) {
            String socket = "/dev/tcp/" + address + "/" + port(probe.at("/tcpSocket/port"));
            return network.machine().run("bash", "-c", ": <" + socket).isGood();
        }
        JsonNode get = probe.get("httpGet");
        String url = get.path("scheme").asText("HTTP") + "://" + address + ":" + port(get.get("port"))
                + get.get("path").asText();
        return network.machine()
                .run("curl", "--fail", "--insecure", "--max-time", "5", url)
                .isGood();
    }

    /** Waits until the probe passes. The container must keep running. */
    void await(String probe) throws Exception {
        Network.await(probe + " passes at " + address, () -> {
            assertThat(process.isAlive()).as(() -> host.log("container")).isTrue();
            return passes(probe);
        });
    }

    private int port(JsonNode name) {
        for (JsonNode port : container.get("ports")) {
            if (port.get("name").equals(name)) {
                return port.get("containerPort").asInt();
            }
        }
        throw new AssertionError("no port is named " + name);
    }

    Run preStop() throws Exception {
        return host.run(strings(container.at("/lifecycle/preStop/exec/command")));
    }

    /** Sends SIGTERM, and returns the exit code. */
    int terminate() throws Exception {
        process.destroy();
        return awaitExit();
    }

    int awaitExit() throws Exception {
        Network.await("the container at " + address + " exits", () -> !process.isAlive());
        return process.exitValue();
    }
}
