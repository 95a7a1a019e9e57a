package io.dsfm.ratis.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The container of a pod on an {@link Engine}, with the manifest's image, command, variables, volumes, security context and
 * memory limit. This class does the kubelet's part: it prepares the volumes, and translates the manifest into options.
 */
final class PodContainer {

    private final Engine engine;
    private final Path folder;
    private final String name;
    private final JsonNode spec;
    private final JsonNode container;

    /** @param folder for the pod's volumes */
    PodContainer(Engine engine, Path folder, String name, JsonNode workload) {
        this.engine = engine;
        this.folder = folder;
        this.name = name;
        this.spec = workload.at("/spec/template/spec");
        this.container = spec.at("/containers/0");
    }

    /** Starts the container under the DNS name that the chart's Service would give it. */
    void start(String network, JsonNode configMap) throws Exception {
        List<String> command = new ArrayList<>(List.of("run", "--detach", "--name=" + name, "--hostname=" + name));
        command.addAll(List.of("--network=" + network, "--network-alias=" + name + ".dsfm"));
        // Kubernetes ignores the image's VOLUME and HEALTHCHECK.
        command.addAll(List.of("--image-volume=ignore", "--no-healthcheck"));
        addSecurityContext(command);
        // Pods have no swap.
        String limit = container.at("/resources/limits/memory").asText().replace("Mi", "m");
        command.addAll(List.of("--memory=" + limit, "--memory-swap=" + limit));
        addVolumes(command, configMap);
        for (JsonNode variable : container.path("env")) {
            String value =
                    variable.has("valueFrom") ? name : variable.get("value").asText();
            command.add("--env=" + variable.get("name").asText() + "=" + value);
        }
        if (container.has("workingDir")) {
            command.add("--workdir=" + container.get("workingDir").asText());
        }
        command.add("--entrypoint=" + container.get("command"));
        command.add(container.get("image").asText());
        command.addAll(Pod.strings(container.path("args")));
        engine.podman(command);
    }

    /** Fails on a field that it would have to ignore. */
    private void addSecurityContext(List<String> command) {
        JsonNode ofPod = spec.get("securityContext");
        assertThat(ofPod.fieldNames())
                .toIterable()
                .containsExactlyInAnyOrder("runAsNonRoot", "runAsUser", "runAsGroup", "fsGroup", "seccompProfile");
        assertThat(ofPod.at("/seccompProfile/type").asText()).isEqualTo("RuntimeDefault"); // Podman's default too
        command.add("--user=" + ofPod.get("runAsUser") + ":" + ofPod.get("runAsGroup"));
        command.add("--group-add=" + ofPod.get("fsGroup"));

        JsonNode own = container.get("securityContext");
        assertThat(own.fieldNames())
                .toIterable()
                .containsExactlyInAnyOrder("allowPrivilegeEscalation", "readOnlyRootFilesystem", "capabilities");
        if (!own.get("allowPrivilegeEscalation").asBoolean()) {
            command.add("--security-opt=no-new-privileges");
        }
        // Unlike Kubernetes, Podman would add a writable /tmp, /var/tmp and /run.
        command.addAll(List.of("--read-only=" + own.get("readOnlyRootFilesystem"), "--read-only-tmpfs=false"));
        Pod.strings(own.at("/capabilities/drop")).forEach(capability -> command.add("--cap-drop=" + capability));
    }

    private void addVolumes(List<String> command, JsonNode configMap) throws Exception {
        for (JsonNode volume : spec.get("volumes")) {
            if (volume.has("configMap")) {
                Path directory = Files.createDirectories(
                        folder.resolve(volume.get("name").asText()));
                for (Map.Entry<String, String> file :
                        Pod.entries(configMap.get("data")).entrySet()) {
                    Files.writeString(directory.resolve(file.getKey()), file.getValue());
                }
            }
        }
        for (JsonNode mount : container.get("volumeMounts")) {
            Path directory = folder.resolve(mount.get("name").asText())
                    .resolve(mount.path("subPath").asText());
            Files.createDirectories(directory);
            String mode = mount.path("readOnly").asBoolean() ? "ro" : "rw";
            command.add("--volume=" + directory + ":" + mount.get("mountPath").asText() + ":" + mode);
        }
        // Volumes belong to root, and only fsGroup makes them accessible.
        String group = spec.at("/securityContext/fsGroup").asText();
        engine.machine().output("sh", "-ec", "chgrp -R $0 \"$1\"; chmod -R g+rwX,o= \"$1\"", group, folder.toString());
    }

    /** Waits until the HTTP probe passes. The container must keep running. */
    void await(String probe) throws Exception {
        JsonNode get = container.at("/" + probe + "/httpGet");
        Network.await(probe + " passes in " + name, () -> {
            assertThat(engine.inspect(name, ".State.Status")).isEqualTo("running");
            String url = url(get.get("port").asText()) + get.get("path").asText();
            return engine.machine()
                    .run("curl", "--fail", "--max-time", "5", url)
                    .isGood();
        });
    }

    /** The URL of the port with this name, which changes when the container restarts. */
    String url(String portName) throws Exception {
        String address =
                engine.podman("inspect", "--format={{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}", name);
        for (JsonNode port : container.get("ports")) {
            if (port.get("name").asText().equals(portName)) {
                return "http://" + address.strip() + ":" + port.get("containerPort");
            }
        }
        throw new AssertionError("no port is named " + portName);
    }
}
