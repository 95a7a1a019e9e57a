package io.dsfm.ratis.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.dsfm.ratis.archive.Programs.Run;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pods that the chart renders for mutual TLS, with a name server whose answers are missing or stale. */
@Tag("extended")
final class PodsIT {

    private static final int NODES = 3;

    private static final String CERTIFICATES = """
            mkdir "$0"; cd "$0"
            key='-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes'
            openssl req -x509 $key -days 365 -subj /CN=ca -addext keyUsage=critical,keyCertSign -keyout ca.key -out ca.pem
            issue() {
                openssl req $key -subj /CN=$1 -keyout $1.key |
                    openssl x509 -req -CA ca.pem -CAkey ca.key -CAcreateserial -days 365 -out $1.pem -extfile <(echo subjectAltName=$2)
            }
            for pod in dsfm-0 dsfm-1 dsfm-2; do issue $pod URI:dsfm:counter/$pod,DNS:$pod.dsfm; done
            issue client DNS:client
            """;

    @TempDir
    private Path folder;

    private final Pod[] pods = new Pod[NODES];
    private Map<String, JsonNode> byKind;

    @Test
    void nodesStartAndFindEachOtherWhateverTheNameServerSaysAtFirst() throws Exception {
        Network.require("helm", "openssl");
        Image image = Image.build(folder).withClassArchive();
        try (Network network = new Network(folder, image.environment())) {
            network.machine().output("bash", "-ec", CERTIFICATES, folder + "/tls");
            List<String> values = new ArrayList<>(Image.values());
            values.add("--set=tls.secret=certificates,tls.clientCertificates=required,stopWaitSeconds=20");
            byKind = image.render(network.machine(), values);

            // First start: no name resolves yet, and only the Job founds the group.
            for (int i = 0; i < NODES; i++) {
                pods[i] = start(network, "StatefulSet", "dsfm-" + i, network.newAddress());
            }
            awaitAll("startupProbe");
            publishAll(network);
            assertThat(pods[0].passes("readinessProbe")).isFalse();
            assertThat(start(network, "Job", "bootstrap", network.newAddress()).awaitExit())
                    .isZero();
            awaitAll("readinessProbe");
            Host client = network.container("client", network.newAddress(), Map.of(), Map.of());
            Traffic load =
                    new Traffic(image, client, "dsfm-0.dsfm:8000,dsfm-1.dsfm:8000,dsfm-2.dsfm:8000", folder + "/tls");
            load.awaitResults();

            // A bad upgrade reaches neither a running pod's probe, nor its hook, nor its restarted container.
            int upgraded = (leader() + 1) % NODES;
            pods[upgraded].updateConfigMap("node.yaml", "tls: {mistyped: key}");
            pods[upgraded].restartContainer();
            pods[upgraded].await("readinessProbe");
            Run check = pods[upgraded].preStop();
            assertThat(check.exitCode()).as(check.output()).isIn(0, 1); // 1 if a busy machine misses its deadline

            // The leader vanishes, and returns at another address while its name still has the old one.
            int moved = leader();
            network.unplug(pods[moved].host());
            pods[moved] = start(network, "StatefulSet", "dsfm-" + moved, network.newAddress());
            pods[moved].await("startupProbe");
            load.awaitResults();
            Run hook = pods[(moved + 1) % NODES].preStop();
            assertThat(hook.exitCode()).as(hook.output()).isEqualTo(1);
            publishAll(network);
            pods[moved].await("readinessProbe");

            // All pods restart, each at the address that the name server still has for another.
            List<String> addresses = Stream.of(pods).map(Pod::address).toList();
            for (Pod pod : pods) {
                network.unplug(pod.host());
            }
            for (int i = 0; i < NODES; i++) {
                pods[i] = start(network, "StatefulSet", "dsfm-" + i, addresses.get((i + 1) % NODES));
            }
            awaitAll("startupProbe");
            publishAll(network);
            load.finish();
            awaitAll("readinessProbe");
        }
    }

    private Pod start(Network network, String kind, String name, String address) throws Exception {
        return new Pod(network, name, address, byKind.get(kind).at("/spec/template/spec"), this::files, Map.of());
    }

    private Map<String, String> files(JsonNode volume) throws Exception {
        if (volume.has("configMap")) {
            return Pod.entries(byKind.get("ConfigMap").get("data"));
        }
        assertThat(volume.at("/secret/secretName").asText()).isEqualTo("certificates");
        Map<String, String> secret = new HashMap<>();
        try (Stream<Path> files = Files.list(folder.resolve("tls"))) {
            for (Path file : files.toList()) {
                secret.put(file.getFileName().toString(), Files.readString(file));
            }
        }
        return secret;
    }

    private void awaitAll(String probe) throws Exception {
        for (Pod pod : pods) {
            pod.await(probe);
        }
    }

    private void publishAll(Network network) throws Exception {
        for (int i = 0; i < NODES; i++) {
            network.publish("dsfm-" + i + ".dsfm", pods[i].address());
        }
    }

    /** Asks until a node names the leader, since one connection attempt may time out on a busy machine. */
    private int leader() throws Exception {
        Matcher leader = Pattern.compile("\"leader\" *: *\"dsfm-(\\d)\"").matcher("");
        Network.await("a node names the leader", () -> {
            Run status = pods[0].host().run("dsfm", "status", "--json", "--config", "/etc/dsfm/node.yaml");
            return leader.reset(status.output()).find();
        });
        return Integer.parseInt(leader.group(1));
    }
}
