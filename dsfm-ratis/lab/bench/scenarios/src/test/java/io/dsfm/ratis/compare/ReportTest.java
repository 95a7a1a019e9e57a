package io.dsfm.ratis.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.Recorder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow") // a plain `mvn verify` does not build this module
final class ReportTest {

    private static final String BASELINE = "1.1.0";
    private static final double FAILED = Double.NaN;

    private Recorder recorder;

    @BeforeEach
    void createRecorder(@TempDir Path directory) {
        recorder = new Recorder(directory.resolve("results.jsonl"), Map.of(), line -> {});
    }

    @Test
    void findsALowerRateAndAHigherCostInEveryRound() throws IOException {
        record(BASELINE, Workload.COUNTER, Figures.PER_SECOND, 100, 200, 300);
        record(Report.CURRENT, Workload.COUNTER, Figures.PER_SECOND, 80, 160, 240);
        record(BASELINE, Workload.IDLE, Loads.IDLE_CPU, 10, 10, 10);
        record(Report.CURRENT, Workload.IDLE, Loads.IDLE_CPU, 12, 13, 14);

        assertThat(report().regressions())
                .satisfiesExactly(
                        first -> assertThat(first).contains("counter"),
                        second -> assertThat(second).contains("idle"));
    }

    @Test
    void takesOneEqualRoundForNoise() throws IOException {
        record(BASELINE, Workload.COUNTER, Figures.PER_SECOND, 100, 100, 100);
        record(Report.CURRENT, Workload.COUNTER, Figures.PER_SECOND, 50, 95, 50);

        assertThat(report().regressions()).isEmpty();
    }

    @Test
    void pairsTheRoundsAroundAFailedTurnButGivesNoVerdictOnTwo() throws IOException {
        record(BASELINE, Workload.COUNTER, Figures.PER_SECOND, 100, FAILED, 400);
        record(Report.CURRENT, Workload.COUNTER, Figures.PER_SECOND, 50, 100, 200);

        assertThat(report().table().text()).contains("0.50 (0.50 to 0.50)").doesNotContain("idle");
        assertThat(report().regressions()).isEmpty();
    }

    @Test
    void hasARowForEveryWorkload() {
        assertThat(Row.ALL).extracting(Row::workload).contains(Workload.values());
    }

    private void record(String build, Workload workload, String figure, double... rounds) throws IOException {
        for (double value : rounds) {
            recorder.record(build, workload.toString(), new Figures().add(figure, value));
        }
    }

    private Report report() {
        return new Report(recorder.results(), List.of(BASELINE));
    }
}
