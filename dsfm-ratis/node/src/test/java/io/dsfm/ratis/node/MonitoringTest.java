package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.monitoring.Readiness;
import io.dsfm.ratis.support.metrics.NodeMetric;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a running group tells monitoring, and that docs/reference/metrics.md says the same. */
@Tag("slow")
final class MonitoringTest {

    private static final Path PAGE = Path.of("../../docs/reference/metrics.md");
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([a-z0-9_]+)` \\| ([a-z]+)[^|]* \\| ([^|]+) \\|$");
    private static final Pattern HELP = Pattern.compile("(?m)^# HELP (\\S+) (.*)$");
    private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE (\\S+) (.*)$");

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path directory;

    /** What a page or a scrape says of a metric. */
    private record Told(String type, String meaning) {}

    @Test
    void thePageHasEveryMetricWithItsTypeAndMeaningAndNoOther() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain+other", "plain", "other")
                        .withHttp()
                        .start();
                GroupClient client = group.client()) {
            client.submit(input("one")).get(30, TimeUnit.SECONDS);
            group.awaitCaughtUp();
            Map<String, Told> scraped = new TreeMap<>();
            for (String node : new String[] {"n1", "n2", "n3"}) {
                scraped.putAll(scraped(get(group, node, "/metrics").body()));
            }
            Map<String, Told> documented = documented();
            // Nodes of this test have neither a certificate nor a snapshot, and no faults, shadows, tokens or API port.
            documented.keySet().removeIf(name -> name.startsWith("dsfm_candidate_") || name.startsWith("dsfm_api_"));
            documented.keySet().removeIf(name -> name.matches("dsfm_(export|archive)_.*")); // not a node's
            documented.keySet().removeIf(name -> name.matches("dsfm_(method|table|calls)_.*")); // only a service's
            documented.remove(NodeMetric.SNAPSHOT_TIME.family().name());
            documented.remove(NodeMetric.CERTIFICATE.family().name());
            documented.remove(NodeMetric.HEAP_LIVE.family().name());
            documented.keySet().removeIf(name -> name.startsWith("dsfm_token_"));
            documented.remove(NodeMetric.STUCK.family().name());
            documented.remove(NodeMetric.LAST_FALLBACK.family().name());

            assertThat(scraped).isEqualTo(documented);
            String leader = group.awaitLeader();
            assertThat(get(group, leader, "/metrics").body())
                    .contains("dsfm_leader{group=\"test\",node=\"" + leader + "\"} 1.0");
            StringBuilder all = new StringBuilder(); // another may have led then
            for (String node : new String[] {"n1", "n2", "n3"}) {
                all.append(get(group, node, "/metrics").body());
            }
            assertThat(all)
                    .containsPattern(
                            "dsfm_release_seconds_count\\{group=\"test\",level=\"committed\",node=\"n\\d\"} 1\n");
        }
    }

    @Test
    void everyMetricOfANodeIsOnThePage() throws IOException {
        Map<String, Told> documented = documented();

        assertThat(Arrays.stream(NodeMetric.values()))
                .allSatisfy(metric -> assertThat(documented)
                        .containsEntry(
                                metric.family().name(),
                                new Told(
                                        metric.family().kind().name().toLowerCase(Locale.ROOT),
                                        metric.family().help())));
    }

    @Test
    void aNodeIsReadyWhileItDoesItsPart() throws Exception {
        try (TestGroup group = TestGroup.withTimers(directory, "broken", "plain", "other")
                        .withHttp()
                        .start();
                GroupClient client = group.client()) {
            eventually("n2 is ready", () -> get(group, "n2", "/readyz").statusCode() == 200);
            eventually(
                    "the leader has looked at itself since it is one",
                    () -> get(group, group.awaitLeader(), "/readyz").body().equals("leader\n"));

            client.submit(input("one")).get(30, TimeUnit.SECONDS);
            // What ends a session leaves no result behind that would have to be released.
            try (GroupClient passing = group.client()) {
                passing.submit(input("two")).get(30, TimeUnit.SECONDS);
            }
            eventually(
                    "its session has ended",
                    () -> group.status(group.awaitLeader()).getSessions() == 1);
            eventually("the leader does its part", () -> {
                Readiness readiness = group.node(group.awaitLeader()).parts().readiness();
                readiness.run();
                readiness.run();
                return readiness.ready().equals(new Readiness.Verdict(true, "leader"));
            });

            // While the others are paused, n1 cannot be rebuilt.
            List<Instance> others = group.othersThan("n1").stream()
                    .map(node -> group.node(node).parts().execution().mostAdvanced())
                    .toList();
            others.forEach(Instance::pause);
            var unused = client.submit(input("throw"));

            eventually(
                    "n1 is not ready",
                    () -> get(group, "n1", "/readyz").body().startsWith("no healthy instance: broken is "));
            assertThat(get(group, "n1", "/readyz").statusCode()).isEqualTo(503);
            assertThat(get(group, "n1", "/livez").statusCode()).isEqualTo(200);
            others.forEach(Instance::resume);
            eventually("n1 is rebuilt", () -> get(group, "n1", "/readyz").statusCode() == 200);

            group.stop("n1");
            group.stop("n3");
            eventually("n2 is alone", () -> get(group, "n2", "/readyz").statusCode() == 503);
            assertThat(get(group, "n2", "/livez").body()).isEqualTo("alive\n");
        }
    }

    private HttpResponse<String> get(TestGroup group, String node, String path) {
        try {
            return http.send(
                    HttpRequest.newBuilder(group.http(node).resolve(path)).build(),
                    HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new AssertionError("no answer: node=" + node + ", path=" + path, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }

    private static Map<String, Told> scraped(String text) {
        Map<String, String> types = new TreeMap<>();
        TYPE.matcher(text).results().forEach(type -> types.put(type.group(1), type.group(2)));
        Map<String, Told> told = new TreeMap<>();
        HELP.matcher(text)
                .results()
                .forEach(help -> told.put(help.group(1), new Told(types.get(help.group(1)), help.group(2))));
        return told;
    }

    private static Map<String, Told> documented() throws IOException {
        Map<String, Told> rows = new TreeMap<>();
        Matcher row = ROW.matcher(Files.readString(PAGE));
        while (row.find()) {
            assertThat(rows.put(row.group(1), new Told(row.group(2), row.group(3))))
                    .as(row.group(1))
                    .isNull();
        }
        return rows;
    }
}
