package io.dsfm.ratis.variants;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.Recorder;
import io.dsfm.ratis.bench.driver.Results;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow") // a plain `mvn verify` does not build this module
class SummaryTest {

    private static final String CONDITIONS = "2000 per second";
    private static final Setup FIRST = Scenario.G1.singles().get(0);
    private static final Setup SECOND = Scenario.G1.singles().get(1);
    private static final Setup PAIR = Scenario.G1.pair();

    @TempDir
    private Path directory;

    @Test
    void comparesAllRoundsOfThePairWithTheBetterInstance() throws IOException {
        store(FIRST, CONDITIONS, 1, 400);
        store(SECOND, CONDITIONS, 2, 100);
        store(PAIR, CONDITIONS, 3, 20);
        store(PAIR, CONDITIONS, 3, 10);

        assertThat(summary().ratios().text()).containsPattern("g1 a\\+b +1.50 +0.200 +0.200");
        assertThat(summary().plot().svg()).contains("G1 alone", "G1 pair").doesNotContain("ZGC");
    }

    @Test
    void comparesNothingUntilBothInstancesHaveRunAloneUnderTheseConditions() throws IOException {
        store(FIRST, CONDITIONS, 1, 400);
        store(SECOND, "500 per second", 2, 100);
        store(PAIR, CONDITIONS, 3, 20);

        assertThat(summary().ratios().isEmpty()).isTrue();
    }

    /** Stores a run in which one request in a hundred is slow. */
    private void store(Setup setup, String conditions, long usualMillis, long slowMillis) throws IOException {
        Histogram waits = new Histogram(3);
        waits.recordValueWithCount(TimeUnit.MILLISECONDS.toNanos(usualMillis), 990);
        waits.recordValueWithCount(TimeUnit.MILLISECONDS.toNanos(slowMillis), 10);
        new Recorder(directory.resolve("results.jsonl"), Map.of("conditions", conditions), line -> {})
                .record(setup.title(), "race", new Figures().addHistogram(waits));
    }

    private Summary summary() throws IOException {
        return new Summary(Results.read(directory.resolve("results.jsonl")).where("conditions", CONDITIONS));
    }
}
