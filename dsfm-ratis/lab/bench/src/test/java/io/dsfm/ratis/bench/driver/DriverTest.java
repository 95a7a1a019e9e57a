package io.dsfm.ratis.bench.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.harness.load.Sender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DriverTest {

    @TempDir
    private Path directory;

    @Test
    void experimentsTakeTurnsInAnOrderThatMayReverse() {
        List<String> turns = new ArrayList<>();

        Rounds.of(2).run(List.of("a", "b"), (name, round) -> turns.add(name + round));
        Rounds.of(2).reversing().run(List.of("x", "y"), (name, round) -> turns.add(name + round));

        assertThat(turns).containsExactly("a1", "b1", "a2", "b2", "x1", "y1", "y2", "x2");
    }

    @Test
    void theResultsFileGivesEachSetupsSpreadAndTheRatiosOfEachRound() throws Exception {
        Path file = directory.resolve("new/results.jsonl");
        List<Experiment> experiments =
                List.of(experiment("a", 1.5, 300.4, 20.0), experiment("b", 3.0, Double.NaN, 10.0));

        Rounds.of(3).record(experiments, new Recorder(file, Map.of("run", "first"), line -> {}));

        Results results = Results.read(file).where("run", "first");
        assertThat(results.groupBy(Results.SETUP)).extracting(Results::setup).containsExactly("a", "b");
        Spread first = results.ofSetup("a").spread("seconds");
        assertThat(first.text()).isEqualTo("20 (1.50 to 300)");
        assertThat(first.dividedBy(results.ofSetup("b").spread("seconds")).values())
                .containsExactly(0.5, Double.NaN, 2.0);
        assertThat(results.spread("unmeasured").text()).isEqualTo("-");
    }

    private static Experiment experiment(String setup, Double... seconds) {
        Iterator<Double> values = List.of(seconds).iterator();
        return new Experiment(setup, "load", () -> new Figures().add("seconds", values.next()));
    }

    @Test
    void namesADamagedResultsFile() throws IOException {
        Path file = Files.writeString(directory.resolve("results.jsonl"), "{}\n{\"setup");

        assertThatThrownBy(() -> Results.read(file)).hasMessageContaining("file=" + file);
    }

    @Test
    void aStrictLoadEndsWithItsFirstFailure() {
        Sender failing = () -> CompletableFuture.failedFuture(new IOException("refused"));

        assertThatThrownBy(() -> StrictLoad.closed(4).apply(failing, Duration.ofMinutes(1)))
                .hasMessageContaining("failed=1")
                .hasRootCauseMessage("refused");
    }
}
