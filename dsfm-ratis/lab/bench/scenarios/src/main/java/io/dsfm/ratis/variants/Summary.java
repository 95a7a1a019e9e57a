package io.dsfm.ratis.variants;

import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.Results;
import io.dsfm.ratis.harness.report.Axis;
import io.dsfm.ratis.harness.report.Columns;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.harness.report.Plot;
import io.dsfm.ratis.harness.report.Series;
import io.dsfm.ratis.harness.report.Table;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Presents the results as tables and as a plot. */
record Summary(Results results) {

    Table waits() {
        return new Columns<Results>()
                .add("setup", Results::setup)
                .add(">p50", runs -> runs.millis(Figures.P50).text())
                .add(">p99", runs -> runs.millis(Figures.P99).text())
                .add(">p99.9", runs -> runs.millis(Figures.P999).text())
                .add(">longest", runs -> runs.millis(Figures.MAX).text())
                .add(">runs", Results::size)
                .table(results.groupBy(Results.SETUP));
    }

    Table pauses() {
        return new Columns<Results>()
                .add("setup", Results::setup)
                .add(">sum, first instance", runs -> runs.spread(Pauses.FIRST).text())
                .add(">second", runs -> runs.spread(Pauses.SECOND).text())
                .add(">both paused", runs -> runs.spread(Pauses.TOGETHER).text())
                .add(">longest", runs -> runs.spread(Pauses.LONGEST).text())
                .add(">node's longest", runs -> runs.spread(Pauses.NODE_LONGEST).text())
                .table(results.groupBy(Results.SETUP));
    }

    /** Each pair's waits as multiples of those of its better instance alone, over all rounds. */
    Table ratios() {
        Table table = new Table("pair / better instance alone", ">p50", ">p99.9", ">longest");
        for (Scenario scenario : Scenario.values()) {
            Optional<Results> pair = scenario.isRace() ? merged(scenario.pair()) : Optional.empty();
            Optional<Results> alone = betterAlone(scenario);
            if (pair.isPresent() && alone.isPresent()) {
                table.row(
                        scenario.pair().title(),
                        Numbers.fixed(millis(pair.get(), 50) / millis(alone.get(), 50), 2),
                        Numbers.fixed(millis(pair.get(), 99.9) / millis(alone.get(), 99.9), 3),
                        Numbers.fixed(millis(pair.get(), 100) / millis(alone.get(), 100), 3));
            }
        }
        return table;
    }

    /** The waits of all runs of the setup together, or empty if it has none. */
    private Optional<Results> merged(Setup setup) {
        Results runs = results.ofSetup(setup.title());
        return runs.isEmpty() ? Optional.empty() : Optional.of(runs);
    }

    /** The waits of the instance with the lower p99.9 alone, or empty until each instance has run alone. */
    private Optional<Results> betterAlone(Scenario scenario) {
        List<Results> measured = scenario.singles().stream()
                .flatMap(setup -> merged(setup).stream())
                .toList();
        if (measured.size() < scenario.singles().size()) {
            return Optional.empty();
        }
        return measured.stream().min(Comparator.comparingDouble(waits -> millis(waits, 99.9)));
    }

    private static double millis(Results runs, double percentile) {
        return runs.latencies().getValueAtPercentile(percentile) / 1e6;
    }

    /** The waits by percentile under each collector, over all rounds. */
    Plot plot() {
        List<Series> lines = new ArrayList<>();
        addRace(lines, Scenario.PARALLEL, "Parallel", Series.ORANGE);
        addRace(lines, Scenario.G1, "G1", Series.BLUE);
        betterAlone(Scenario.ZGC).ifPresent(waits -> lines.add(waits.percentiles("ZGC alone", Series.TEAL, true)));
        return new Plot(
                "Latency with a live heap of 1 GiB",
                Axis.percentiles("percentile", Series.xs(lines)),
                Axis.logarithmic("milliseconds", Series.ys(lines)),
                lines);
    }

    private void addRace(List<Series> lines, Scenario scenario, String collector, String colour) {
        betterAlone(scenario).ifPresent(waits -> lines.add(waits.percentiles(collector + " alone", colour, true)));
        merged(scenario.pair()).ifPresent(waits -> lines.add(waits.percentiles(collector + " pair", colour)));
    }
}
