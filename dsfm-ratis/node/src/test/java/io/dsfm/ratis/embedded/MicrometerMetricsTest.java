package io.dsfm.ratis.embedded;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.support.metrics.MetricFamily.Kind;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.search.RequiredSearch;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class MicrometerMetricsTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private NodeBuilder group(String... members) {
        NodeBuilder builder = EmbeddedNode.builder()
                .group("red")
                .dataDirectory(directory.resolve("${node}"))
                .variants(new Tally("plain"));
        for (String member : members) {
            List<Integer> ports = FreePorts.find(2);
            builder.member(member, "127.0.0.1:" + ports.get(0), "127.0.0.1:" + ports.get(1));
        }
        return builder;
    }

    private static void submit(EmbeddedNode node) {
        try (GroupClient client = node.connect()) {
            client.submit(new byte[1], TIMEOUT).join();
        }
    }

    private static double sequence(MeterRegistry registry, String node) {
        return registry.get("dsfm.instance.sequence")
                .tags("group", "red", "node", node, "variant", "plain")
                .gauge()
                .value();
    }

    @Test
    void twoNodesShareARegistryAndEachTakesItsMetersAway() throws Exception {
        MeterRegistry registry = new SimpleMeterRegistry();
        NodeBuilder builder = group("n1", "n2");
        EmbeddedNode first = builder.node("n1").start();
        try (first) {
            new MicrometerMetrics(first).bindTo(registry);
            assertThat(sequence(registry, "n1")).isZero();
            assertThat(registry.find("ratis.peer.match.index").meters()).isEmpty();

            try (EmbeddedNode second = builder.node("n2").start()) {
                new MicrometerMetrics(second).bindTo(registry);
                submit(second);

                eventually("new values", () -> sequence(registry, "n1") == 1 && sequence(registry, "n2") == 1);
                eventually(
                        "a meter that only a leader has",
                        () -> registry.find("ratis.peer.match.index").gauge() != null);
            }
            assertThat(registry.getMeters())
                    .isNotEmpty()
                    .allMatch(meter -> "n1".equals(meter.getId().getTag("node")));
        }
        new MicrometerMetrics(first).bindTo(registry);
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void aPrometheusRegistryHasEveryMetricOfTheNode() throws Exception {
        PrometheusMeterRegistry registry =
                new PrometheusMeterRegistry(PrometheusConfig.DEFAULT).throwExceptionOnRegistrationFailure();
        try (EmbeddedNode node = group("n1").start()) {
            submit(node);
            Set<String> expected = new TreeSet<>();
            node.readMetrics().join().forEach((family, point) -> {
                String base = family.name().replace("_seconds", "");
                expected.add(family.kind() == Kind.SUMMARY ? base + "_percentile_seconds" : family.name());
            });

            new MicrometerMetrics(node).bindTo(registry);

            assertThat(expected).contains("dsfm_leader", "dsfm_results_total", "ratis_log_sync_percentile_seconds");
            assertThat(registry.scrape().lines().filter(line -> line.startsWith("# TYPE ")))
                    .map(line -> line.split(" ", -1)[2])
                    .containsAll(expected)
                    .noneMatch(name -> name.startsWith("jvm_"));
            FunctionTimer timer =
                    registry.get("dsfm.release").tag("level", "committed").functionTimer();
            eventually("the result is timed", () -> timer.count() == 1 && timer.totalTime(TimeUnit.SECONDS) > 0);
            assertBucketsOfOneResult(registry, timer.totalTime(TimeUnit.SECONDS));
        }
        assertThat(registry.scrape()).isEmpty();
    }

    private static void assertBucketsOfOneResult(MeterRegistry registry, double seconds) {
        RequiredSearch buckets = registry.get("dsfm.release.histogram").tag("level", "committed");
        eventually(
                "the last bucket",
                () -> buckets.functionCounters().stream()
                        .anyMatch(bucket -> "+Inf".equals(bucket.getId().getTag("le")) && bucket.count() == 1));
        assertThat(buckets.functionCounters()).hasSizeGreaterThan(10).allSatisfy(bucket -> {
            String bound = String.valueOf(bucket.getId().getTag("le")).replace("+Inf", "Infinity");
            assertThat(bucket.count()).isEqualTo(seconds <= Double.parseDouble(bound) ? 1 : 0);
        });
    }
}
