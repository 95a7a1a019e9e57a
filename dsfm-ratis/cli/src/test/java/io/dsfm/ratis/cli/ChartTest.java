package io.dsfm.ratis.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.config.ShardMap;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** docker/chart, as Helm renders it. */
@Tag("slow")
final class ChartTest {

    private static final String CHART = "../../docker/chart";

    @BeforeEach
    void requireHelm() {
        assumeTrue(Programs.find("helm").isPresent(), "no helm on the PATH; .ci/run installs it");
    }

    private static String run(int exitCode, String... command) throws Exception {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }

    /** Renders the chart as the release {@code orders}, and checks the result against the schema of Kubernetes. */
    private static List<JsonObject> render(String option, String values) throws Exception {
        String text = run(0, "helm", "template", "orders", CHART, option, "--set", values);
        List<JsonObject> manifests = new ArrayList<>();
        for (Object document : new Load(LoadSettings.builder().build()).loadAllFromString(text)) {
            JsonObject manifest = new Gson().toJsonTree(document).getAsJsonObject();
            KubernetesTest.validate(manifest);
            manifests.add(manifest);
        }
        return manifests;
    }

    private static List<JsonObject> ofKind(String kind, List<JsonObject> manifests) {
        return manifests.stream()
                .filter(manifest -> manifest.get("kind").getAsString().equals(kind))
                .toList();
    }

    private static String file(List<JsonObject> manifests, String file) {
        return ofKind("ConfigMap", manifests)
                .get(0)
                .getAsJsonObject("data")
                .get(file)
                .getAsString();
    }

    private static NodeConfig config(List<JsonObject> manifests, String file, String node) throws Exception {
        return NodeConfigReader.parse("node: " + node + "\n" + file(manifests, file), Path.of("/etc/dsfm", file));
    }

    @Test
    void theRenderedCopyIsCurrent() throws Exception {
        run(0, "helm", "lint", "--strict", CHART);
        assertThat(Files.readString(Path.of("../../docker/kubernetes.yaml")))
                .as("run docker/render >docker/kubernetes.yaml")
                .isEqualTo(run(0, "../../docker/render"));
    }

    @Test
    void allValuesTogetherGiveValidManifestsAndConfiguration() throws Exception {
        List<JsonObject> manifests = render(
                "--namespace=trading",
                "replicas=2,hostSuffix=.trading,externalAddresses={a:1,b:2},config.snapshots.every-entries=5000000,"
                        + "tls.secret=certificates,tls.secretPerNode=true,rollout.image=tools,storage.className=fast,"
                        + "imagePullPolicy=Always,imagePullSecrets[0].name=login,env[0].name=A,env[0].value=b,"
                        + "nodeSelector.disk=ssd,tolerations[0].key=dedicated,priorityClassName=high,podAnnotations.a=b,"
                        + "leaderPriorities.orders-1=2");

        NodeConfig config = config(manifests, "node.yaml", "orders-1");
        assertThat(config.self().clientAddress()).hasToString("orders-1.orders.trading:8000");
        assertThat(config.network().priorities().byNode()).isEqualTo(Map.of("orders-1", 2));
        assertThat(config.snapshots().everyEntries()).isEqualTo(5_000_000);
        assertThat(config.tls()).asString().contains("/etc/dsfm-tls/orders-1.key", "/etc/dsfm-tls/orders-1-ca.pem");
        assertThat(ofKind("StatefulSet", manifests).get(0).toString())
                .contains("certificates-1", "orders-1.key", "orders-1-ca.pem", "\"scheme\":\"HTTPS\"");
        assertThat(ofKind("Job", manifests)).hasSize(2);
    }

    @Test
    void aShardMapIsAValuesFileAndAChangeOutdatesThePods(@TempDir Path folder) throws Exception {
        ShardMap map = ShardMap.of(
                new NamedGroup("orders", List.of(HostPort.parse("orders-0.orders:8000"))),
                new NamedGroup("other", "restored", List.of(HostPort.parse("other-0.other:8000"))));
        Path file = Files.writeString(folder.resolve("shards.yaml"), map.toYaml());
        List<JsonObject> manifests = render("--values=" + file, "config.group=orders");

        assertThat(config(manifests, "node.yaml", "orders-0").network().shards())
                .isEqualTo(map);
        Path mounted = Files.writeString(folder.resolve("mounted.yaml"), file(manifests, "shards.yaml"));
        assertThat(ShardMap.read(mounted)).isEqualTo(map);

        Files.writeString(file, map.toYaml().replace("other-0", "other-1"));
        assertThat(ofKind("StatefulSet", render("--values=" + file, "config.group=orders")))
                .isNotEqualTo(ofKind("StatefulSet", manifests));
    }

    private static String spread(String values) throws Exception {
        JsonObject pod = ofKind("StatefulSet", render("--is-upgrade", values))
                .get(0)
                .getAsJsonObject("spec")
                .getAsJsonObject("template")
                .getAsJsonObject("spec");
        return String.valueOf(pod.get("topologySpreadConstraints")).replace('"', '\'');
    }

    @Test
    void podsSpreadOverZonesUnlessTheUserDecidesOtherwise() throws Exception {
        String zone = "topology.kubernetes.io/zone";
        String own =
                "topologySpreadConstraints[0].maxSkew=2,topologySpreadConstraints[0].whenUnsatisfiable=ScheduleAnyway,"
                        + "topologySpreadConstraints[0].topologyKey=";

        assertThat(spread("zoneSpread=null")).contains(zone, "'maxSkew':1", "ScheduleAnyway", "'app':'orders'");
        assertThat(spread("zoneSpread=required," + own + "rack")).contains(zone, "DoNotSchedule", "rack");
        assertThat(spread(own + zone)).containsOnlyOnce(zone).contains("'maxSkew':2");
        assertThat(spread("zoneSpread=none")).isEqualTo("null");
    }

    @Test
    void theArchiversRunApartFromTheNodesWithTheStoresCredentials() throws Exception {
        List<JsonObject> manifests = render(
                "--is-upgrade",
                "archive.location=s3://b/orders,archive.secret=keys,archive.options={--retain,30d},archive.volumeClaim=nfs,archive.serviceAccount=role,tls.secret=certificates");

        assertThat(ofKind("Deployment", manifests).get(0).toString().replace('"', '\''))
                .contains(
                        "['dsfm','archive','s3://b/orders',",
                        "['--retain','30d']",
                        "'secretRef':{'name':'keys'}",
                        "/etc/dsfm-tls")
                .doesNotContain("'app':'orders'");
    }

    @Test
    void theApiPortHasAServiceThatBalancesOverTheReadyPods() throws Exception {
        List<JsonObject> manifests = render("--is-upgrade", "api.enabled=true,config.api.max-calls=100");

        assertThat(config(manifests, "node.yaml", "orders-0").api())
                .extracting(api -> api.address().toString(), Api::maxCalls)
                .containsExactly("0.0.0.0:6100", 100);
        assertThat(ofKind("StatefulSet", manifests).get(0).toString()).contains("\"containerPort\":6100");
        assertThat(ofKind("Service", manifests).stream().map(JsonObject::toString))
                .filteredOn(service -> service.contains("orders-api"))
                .singleElement()
                .asString()
                .contains("\"port\":6100")
                .doesNotContain("clusterIP", "publishNotReadyAddresses");
    }

    @Test
    void anUpgradeFoundsNoGroupAndOnlyAJoiningPodListsItself() throws Exception {
        List<JsonObject> manifests = render("--is-upgrade", "replicas=5,join={orders-3,orders-4}");

        assertThat(ofKind("Job", manifests)).isEmpty();
        assertThat(config(manifests, "node.yaml", "orders-0").members()).hasSize(3);
        assertThat(config(manifests, "orders-4.join.yaml", "orders-4").members())
                .extracting(NodeConfig.Member::node)
                .containsExactly("orders-0", "orders-1", "orders-2", "orders-4");
    }

    @Test
    void onlyPodsInMaintenanceReachTheArchiveAndNothingRestartsThemOrWaitsForThem() throws Exception {
        String values = "archive.secret=keys,archive.volumeClaim=nfs,archive.serviceAccount=role,rollout.image=tools";
        String[] access = {"'secretRef':{'name':'keys'}", "'claimName':'nfs'", "'/archive'", "'role'"};
        List<JsonObject> manifests = render("--set=maintenance=true", values);
        List<JsonObject> usual = render("--set=maintenance=false", values);

        assertThat(ofKind("Job", manifests)).isEmpty();
        assertThat(ofKind("PodDisruptionBudget", manifests)).isEmpty();
        assertThat(ofKind("StatefulSet", manifests).get(0).toString().replace('"', '\''))
                .contains(access)
                .contains("readinessProbe")
                .doesNotContain("dsfm node", "startupProbe", "livenessProbe", "preStop");
        assertThat(ofKind("StatefulSet", usual).get(0).toString().replace('"', '\''))
                .contains("'serviceAccountName':'default'")
                .doesNotContain(access);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "replicas=10 | replicas",
                "replica=3 | replica",
                "config.members={a} | config.members is set by the chart",
                "config.api.address=a:1 | config.api.address is set by the chart",
                "config.api.max-calls=1 | set api.enabled",
                "config.shards=map.yaml | move the map to the value shards",
                "shards[0].name=a,shards[0].addresses={a:1} | config.group is 'sample'",
                "join={dsfm-3} | raise replicas",
                "leaderPriorities.dsfm-3=1 | leaderPriorities has 'dsfm-3'",
                "leaderPriorities.dsfm-0=101 | leaderPriorities",
                "zoneSpread=always | zoneSpread",
                "externalAddresses={a:1} | one for each of the 3 replicas",
                "tls.clientCertificates=required | tls.secret is empty"
            })
    void wrongValuesAreNamed(String value, String message) throws Exception {
        assertThat(run(1, "helm", "template", "dsfm", CHART, "--set", value)).contains(message);
    }
}
