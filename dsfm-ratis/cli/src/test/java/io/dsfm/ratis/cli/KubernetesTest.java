package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * docker/kubernetes.yaml against the schema of Kubernetes, as its Java client has it, and its parts against each other and the
 * nodes' configuration.
 */
final class KubernetesTest {

    private static final Path MANIFESTS = Path.of("../../docker/kubernetes.yaml");
    private static final String MODELS = "io.kubernetes.client.openapi.models.V1";

    private static final Gson GSON = new GsonBuilder()
            .registerTypeAdapter(OffsetDateTime.class, new TypeAdapter<OffsetDateTime>() {
                @Override
                public void write(JsonWriter out, OffsetDateTime time) throws IOException {
                    out.value(time.toString());
                }

                @Override
                public OffsetDateTime read(JsonReader in) throws IOException {
                    return OffsetDateTime.parse(in.nextString());
                }
            })
            .create();

    private final Map<String, JsonObject> byKind = new HashMap<>();

    @BeforeEach
    void read() throws IOException {
        for (Object document :
                new Load(LoadSettings.builder().build()).loadAllFromString(Files.readString(MANIFESTS))) {
            JsonObject manifest = GSON.toJsonTree(document).getAsJsonObject();
            byKind.put(manifest.get("kind").getAsString(), manifest);
        }
    }

    /** Refuses what is missing, unknown or of another type. */
    static void validate(JsonObject manifest) throws Exception {
        Class<?> model = Class.forName(MODELS + manifest.get("kind").getAsString());
        try {
            model.getMethod("validateJsonElement", JsonElement.class).invoke(null, manifest);
        } catch (InvocationTargetException e) {
            throw (Exception) e.getCause();
        }
        assertThat(GSON.fromJson(manifest, model)).isNotNull();
    }

    @Test
    void eachManifestIsOneOfKubernetes() throws Exception {
        assertThat(byKind.keySet())
                .isEqualTo(Set.of("Service", "PodDisruptionBudget", "ConfigMap", "StatefulSet", "Job"));
        for (JsonObject manifest : byKind.values()) {
            validate(manifest);
        }
    }

    @Test
    void theSchemaFindsMistakes() {
        JsonObject set = byKind.get("StatefulSet");
        JsonObject spec = set.getAsJsonObject("spec");

        spec.addProperty("replicaz", 3);
        assertThatThrownBy(() -> validate(set)).hasMessageContaining("`replicaz`");
        spec.remove("replicaz");
        spec.addProperty("replicas", "three");
        assertThatThrownBy(() -> validate(set)).hasMessageContaining("three");
        spec.addProperty("replicas", 3);
        spec.remove("selector");
        assertThatThrownBy(() -> validate(set)).hasMessageContaining("selector");
    }

    private static JsonObject at(JsonObject start, String... path) {
        JsonObject found = start;
        for (String key : path) {
            found = found.getAsJsonObject(key);
        }
        return found;
    }

    private static Map<String, Integer> ports(JsonElement list, String key) {
        Map<String, Integer> ports = new HashMap<>();
        list.getAsJsonArray()
                .forEach(port -> ports.put(
                        port.getAsJsonObject().get("name").getAsString(),
                        port.getAsJsonObject().get(key).getAsInt()));
        return ports;
    }

    @Test
    void eachPodHasTheConfigurationOfItsNode() throws ConfigException {
        JsonObject set = at(byKind.get("StatefulSet"), "spec");
        String service = set.get("serviceName").getAsString();
        JsonObject files = at(byKind.get("ConfigMap"), "data");
        Map<String, Integer> ports = ports(at(byKind.get("Service"), "spec").get("ports"), "port");
        int replicas = set.get("replicas").getAsInt();

        for (int i = 0; i < replicas; i++) {
            String pod = "dsfm-" + i;
            NodeConfig config = NodeConfigReader.parse(
                    "node: " + pod + "\n" + files.get("node.yaml").getAsString(), Path.of("/etc/dsfm/node.yaml"));

            assertThat(config.node()).isEqualTo(pod);
            assertThat(config.members()).hasSize(replicas);
            String host = pod + "." + service;
            assertThat(config.self())
                    .isEqualTo(new NodeConfig.Member(
                            pod,
                            new HostPort(host, ports.get("nodes")),
                            new HostPort(host, ports.get("clients")),
                            new HostPort(host, ports.get("http"))));
        }
    }

    /** Kubernetes refuses to change these fields, and the nodes' data is in these volumes. */
    @Test
    void aGroupFromTheEarlierManifestKeepsItsNamesAndVolumes() {
        JsonObject set = byKind.get("StatefulSet");
        JsonObject immutable = at(set, "spec").deepCopy();
        immutable.keySet().removeAll(Set.of("replicas", "template", "updateStrategy"));

        assertThat(at(set, "metadata").get("name").getAsString()).isEqualTo("dsfm");
        assertThat(immutable).isEqualTo(GSON.fromJson("""
                {serviceName: dsfm, podManagementPolicy: Parallel, selector: {matchLabels: {app: dsfm}},
                 volumeClaimTemplates: [{metadata: {name: data},
                    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: '10Gi'}}}}]}
                """, JsonObject.class));
        assertThat(at(byKind.get("ConfigMap"), "data").get("node.yaml").getAsString())
                .contains("group: sample\n", "data-directory: /var/lib/dsfm/data\n");
    }

    /** The engine's default is /var/tmp if that is writable, and otherwise /tmp, which is an emptyDir. */
    @Test
    void theDiskEnginesDirectoryIsOnThePersistentVolumeButOutsideTheDataDirectory() {
        JsonObject pod = at(byKind.get("StatefulSet"), "spec", "template", "spec");
        JsonObject container = pod.getAsJsonArray("containers").get(0).getAsJsonObject();

        assertThat(container.getAsJsonArray("volumeMounts"))
                .contains(GSON.fromJson("{name: data, mountPath: '/var/tmp', subPath: tables}", JsonObject.class));
    }

    @Test
    void podsAreFoundAskedAndStoppedAsNodesNeedIt() {
        JsonObject set = at(byKind.get("StatefulSet"), "spec");
        JsonObject pod = at(set, "template", "spec");
        JsonObject labels = at(set, "template", "metadata", "labels");
        JsonObject container = pod.getAsJsonArray("containers").get(0).getAsJsonObject();

        assertThat(at(set, "selector", "matchLabels")).isEqualTo(labels);
        assertThat(at(byKind.get("PodDisruptionBudget"), "spec", "selector", "matchLabels"))
                .isEqualTo(labels);
        assertThat(at(byKind.get("Service"), "spec", "selector")).isEqualTo(labels);
        assertThat(ports(container.get("ports"), "containerPort"))
                .isEqualTo(ports(at(byKind.get("Service"), "spec").get("ports"), "port"));
        assertThat(at(container, "readinessProbe", "httpGet").get("path").getAsString())
                .isEqualTo("/readyz");
        assertThat(pod.get("terminationGracePeriodSeconds").getAsLong())
                .isGreaterThan(NodeConfig.Timeouts.DEFAULT.shutdown().toSeconds());
    }
}
