package io.dsfm.maelstrom.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.maelstrom.harness.fault.FaultKind;
import io.dsfm.maelstrom.harness.net.NetworkCounts;
import io.dsfm.maelstrom.harness.net.NetworkOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which refutations are what the documentation says. */
final class RunResultTest {

    private static final Elections FAILOVER = new Elections(2, 1, 1);

    @ParameterizedTest
    @CsvSource({
        "lin-kv, local, PARTITION, true, true",
        "unique-ids, local, PARTITION, true, true",
        "lin-kv, local, PARTITION, false, false",
        "lin-kv, local, CLOCK, true, false",
        "echo, local, PARTITION, true, false",
        "lin-kv, covered, PARTITION, true, false",
        "lin-kv, committed, PARTITION, true, false",
    })
    void atLocalWhatACutTailExplainsIsExpected(
            String workload, String release, FaultKind fault, boolean isTruncatedTail, boolean isExpected) {
        RunResult result = refuted(workload, release, fault, Map.of(fault, 1), FAILOVER, isTruncatedTail);

        assertThat(result.isExpected()).isEqualTo(isExpected);
        assertThat(result.verdict()).isEqualTo(isExpected ? "refuted, as documented" : "REFUTED");
    }

    @Test
    void aFaultThatWasSelectedButNeverInjectedExplainsNothing() {
        RunResult result = refuted("lin-kv", "local", FaultKind.PARTITION, Map.of(), FAILOVER, true);

        assertThat(result.isExpected()).isFalse();
        assertThat(result.verdict()).isEqualTo("REFUTED");
    }

    @Test
    void aFaultThatCausedNoElectionExplainsNothing() {
        RunResult result =
                refuted("lin-kv", "local", FaultKind.KILL, Map.of(FaultKind.KILL, 2), new Elections(1, 0, 0), true);

        assertThat(result.verdict()).isEqualTo("REFUTED");
        assertThat(RunReports.coverage(result))
                .isEqualTo("effective faults: kill=2; leader changes: 0; no failover was tested");
    }

    private static RunResult refuted(
            String workload,
            String release,
            FaultKind fault,
            Map<FaultKind, Integer> injected,
            Elections elections,
            boolean isTruncatedTail) {
        RunOptions options = new RunOptions(
                workload,
                3,
                6,
                10,
                Duration.ofSeconds(1),
                NetworkOptions.PERFECT,
                List.of(fault),
                Duration.ofSeconds(1),
                release,
                1,
                1,
                Path.of("node"),
                Path.of("store"));
        return new RunResult(
                options,
                RunResult.Outcome.REFUTED,
                "as planted",
                Path.of("run"),
                "maelstrom/run",
                Map.of(),
                1,
                injected,
                elections,
                0,
                Outage.NONE,
                new NetworkCounts(0, 0, 0, 0, 0, 0, 0),
                isTruncatedTail);
    }
}
