package io.dsfm.maelstrom.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.maelstrom.check.Checker;
import io.dsfm.maelstrom.harness.fault.FaultKind;
import io.dsfm.maelstrom.harness.net.Latency;
import io.dsfm.maelstrom.harness.net.NetworkOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Groups of the real node, under faults: a short selection of what {@code maelstrom/run --builtin campaign} and
 * {@code all} do for as long as they are asked to. A run that fails leaves its folder under {@code target/consistency}.
 */
@EnabledOnOs(OS.LINUX)
@Isolated // its nodes have times to keep
final class RealGroupIT {

    private static final Path NODE = Path.of("dsfm-node");
    private static final Path STORE = Path.of("target", "consistency");
    private static final Duration FAULT_INTERVAL = Duration.ofSeconds(3);
    private static final double RATE = 50;
    private static final long SEED = 20;
    /** Groups at a time: they wait for most of their time. */
    private static final int LANES = 2;

    /** One run; its seed tells them apart. */
    private record Case(
            String layer,
            String workload,
            String release,
            int nodes,
            int seconds,
            String faults,
            Latency latency,
            long seed) {}

    /** How soon groups serve again is for campaigns on machines that do nothing else. */
    @Test
    @Tag("extended")
    void nothingCommittedIsLostThroughEachKindOfFault() throws Exception {
        Series series = new Series(
                Duration.ofSeconds(15),
                RATE,
                Duration.ofMillis(1_500),
                SEED,
                RunOptions.DEFAULT_MINIMUM_OK,
                NODE,
                STORE);
        Campaign.Settings settings =
                new Campaign.Settings(new CampaignGoal(1, 1, 1, 1, 1), Duration.ofHours(1), LANES, series);

        List<RunResult> failures = new Campaign(settings, Checker::forWorkload, System.out)
                .withOvertime(TestRuns.OVERTIME).run().stream()
                        .filter(run -> !run.isExpected())
                        .toList();
        assertThat(failures)
                .as(() -> failures.stream()
                        .map(run -> run.verdict() + ": " + run.explanation() + ", folder=" + run.directory())
                        .collect(Collectors.joining("; ")))
                .isEmpty();
    }

    @Test
    void groupsAreConsistentAsTheirReleaseLevelPromises() throws Exception {
        assertConsistent(
                new Case("spi", "lin-kv", "committed", 3, 24, "isolated-leader", uniform(1), 1),
                new Case("spi", "txn-list-append", "covered", 3, 20, "power,pause,snapshot", exponential(5), 12),
                new Case("service", "txn-list-append", "committed", 3, 14, "kill,partition,snapshot", uniform(5), 18),
                new Case("spi", "txn-list-append", "committed", 3, 8, "power-all", uniform(1), 19));
    }

    @Test
    @Tag("extended")
    void groupsAreAlsoConsistentAtLocalAndWithFiveNodes() throws Exception {
        assertConsistent(
                new Case("spi", "lin-kv", "local", 3, 12, "partition", uniform(5), 17),
                new Case("spi", "txn-rw-register", "covered", 5, 12, "partition,clock", uniform(5), 15));
    }

    private static void assertConsistent(Case... cases) throws Exception {
        ExecutorService lanes = Executors.newFixedThreadPool(LANES);
        try {
            List<Future<RunResult>> runs = new ArrayList<>();
            for (Case each : cases) {
                runs.add(lanes.submit(() -> run(each)));
            }
            SoftAssertions softly = new SoftAssertions();
            for (Future<RunResult> run : runs) {
                check(run.get(), softly);
            }
            softly.assertAll();
        } finally {
            lanes.shutdownNow();
        }
    }

    private static RunResult run(Case run) throws Exception {

        RunOptions options = new RunOptions(
                run.workload(),
                run.nodes(),
                2 * run.nodes(),
                RATE,
                Duration.ofSeconds(run.seconds()),
                new NetworkOptions(run.latency(), 0, 0, 0),
                FaultKind.parseAll(run.faults()),
                FAULT_INTERVAL,
                run.release(),
                run.seed(),
                RunOptions.DEFAULT_MINIMUM_OK,
                NODE,
                STORE);
        return new BuiltinRun(options, Checker.forWorkload(options.workload()), Map.of("DSFM_LAYER", run.layer()))
                .withOvertime(TestRuns.OVERTIME)
                .run();
    }

    private static void check(RunResult result, SoftAssertions softly) {
        softly.assertThat(result.isExpected())
                .as("%s: %s, folder=%s", result.verdict(), result.explanation(), result.directory())
                .isTrue();
        softly.assertThat(result.faults().values().stream()
                        .mapToInt(Integer::intValue)
                        .sum())
                .as("faults that struck: %s, folder=%s", result.faults(), result.directory())
                .isPositive();
        softly.assertThat(result.elections().won())
                .as("elections in the node logs, folder=%s", result.directory())
                .isPositive();
    }

    private static Latency exponential(double meanMillis) {
        return new Latency(Latency.Shape.EXPONENTIAL, meanMillis);
    }

    private static Latency uniform(double meanMillis) {
        return new Latency(Latency.Shape.UNIFORM, meanMillis);
    }
}
