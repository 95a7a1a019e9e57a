package io.dsfm.maelstrom.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.maelstrom.check.Checker;
import io.dsfm.maelstrom.harness.fault.FaultKind;
import io.dsfm.maelstrom.harness.net.Latency;
import io.dsfm.maelstrom.harness.net.NetworkOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Isolated;

/** {@code lin-kv} on three real nodes, of which the preferred leader lies. If no lie shows, a longer run follows. */
@EnabledOnOs(OS.LINUX)
@Isolated // its nodes have times to keep
@Tag("extended")
final class FaultyVariantIT {

    @Test
    void theMajorityPolicyHidesTheLiarThroughPartitionsAndKills() throws Exception {
        RunResult result = run("majority", "partition,kill", 20);
        if (result.isExpected() && !wasOutvoted(result)) {
            result = run("majority", "partition,kill", 80);
        }

        assertThat(result.outcome()).as(describe(result)).isEqualTo(RunResult.Outcome.VALID);
        assertThat(result.faults()).as(describe(result)).isNotEmpty();
        assertThat(wasOutvoted(result)).as(describe(result)).isTrue();
    }

    @Test
    void withoutThatPolicyTheCheckerCatchesTheLiar() throws Exception {
        RunResult result = run("earliest", "none", 10);
        if (result.outcome() != RunResult.Outcome.REFUTED) {
            result = run("earliest", "none", 60);
        }

        assertThat(result.outcome()).as(describe(result)).isEqualTo(RunResult.Outcome.REFUTED);
    }

    private static RunResult run(String policy, String faults, int seconds) throws Exception {
        RunOptions options = new RunOptions(
                "lin-kv",
                3,
                6,
                50,
                Duration.ofSeconds(seconds),
                new NetworkOptions(new Latency(Latency.Shape.UNIFORM, 1), 0, 0, 0),
                FaultKind.parseAll(faults),
                Duration.ofSeconds(3),
                "committed",
                seconds,
                RunOptions.DEFAULT_MINIMUM_OK,
                Path.of("dsfm-node"),
                Path.of("target", "consistency"));
        Map<String, String> environment =
                Map.of("DSFM_POLICY", policy, "DSFM_FAULT", "reply", "DSFM_DISPUTE", "trust-earliest");
        return new BuiltinRun(options, Checker.forWorkload("lin-kv"), environment)
                .withOvertime(TestRuns.OVERTIME)
                .run();
    }

    private static boolean wasOutvoted(RunResult result) {
        return RunReports.coverage(result).contains("faulty variant (divergences: ");
    }

    private static String describe(RunResult result) {
        return result.explanation() + ", folder=" + result.directory();
    }
}
