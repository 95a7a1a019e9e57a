package io.dsfm.ratis.variants;

import io.dsfm.ratis.harness.report.Axis;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.harness.report.Plot;
import io.dsfm.ratis.harness.report.Series;
import io.dsfm.ratis.harness.report.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Presents the results as tables and as a plot. */
record Summary(Results results) {

    /** The plot ends at 99.99%. */
    private static final int NINES = 4;

    private static final int POINTS_PER_NINE = 10;

    /** Each run on a line of its own, so that the spread between rounds shows. */
    Table runs() {
        Table table = new Table(
                "setup",
                ">p50",
                ">p99.9",
                ">longest",
                ">GC pauses, sum",
                ">longest",
                ">both at once",
                ">node's longest");
        for (Scenario scenario : Scenario.values()) {
            for (Setup setup : scenario.setups()) {
                results.of(setup).forEach(run -> addRow(table, run));
            }
        }
        return table;
    }

    private static void addRow(Table table, Run run) {
        Waits waits = run.waits();
        Pauses pauses = run.pauses();
        boolean isPair = pauses.totalMillis().size() > 1;
        table.row(
                run.setup(),
                Numbers.fixed(waits.medianMillis(), 3),
                Numbers.fixed(waits.tailMillis(), 1),
                Numbers.fixed(waits.longestMillis(), 1),
                pauses.totalMillis().stream().map(sum -> Numbers.fixed(sum, 0)).collect(Collectors.joining(" + ")),
                Numbers.fixed(pauses.longestMillis(), 0),
                isPair ? Numbers.fixed(pauses.togetherMillis(), 0) : "",
                Numbers.fixed(pauses.nodeLongestMillis(), 0));
    }

    /** Each pair's waits as multiples of those of its better instance alone, over all rounds. */
    Table ratios() {
        Table table = new Table("pair / better instance alone", ">p50", ">p99.9", ">longest");
        for (Scenario scenario : Scenario.values()) {
            Optional<Waits> pair = scenario.isRace() ? results.waits(scenario.pair()) : Optional.empty();
            Optional<Waits> alone = results.betterAlone(scenario);
            if (pair.isPresent() && alone.isPresent()) {
                table.row(
                        scenario.pair().title(),
                        Numbers.fixed(pair.get().medianMillis() / alone.get().medianMillis(), 2),
                        Numbers.fixed(pair.get().tailMillis() / alone.get().tailMillis(), 3),
                        Numbers.fixed(pair.get().longestMillis() / alone.get().longestMillis(), 3));
            }
        }
        return table;
    }

    /** The waits by percentile under each collector, over all rounds. */
    Plot plot() {
        List<Series> lines = new ArrayList<>();
        addRace(lines, Scenario.PARALLEL, "Parallel", Series.ORANGE);
        addRace(lines, Scenario.G1, "G1", Series.BLUE);
        results.betterAlone(Scenario.ZGC).ifPresent(waits -> lines.add(line("ZGC alone", Series.TEAL, true, waits)));
        return new Plot(
                "Latency with a live heap of 1 GiB",
                Axis.percentiles("percentile", Series.xs(lines)),
                Axis.logarithmic("milliseconds", Series.ys(lines)),
                lines);
    }

    private void addRace(List<Series> lines, Scenario scenario, String collector, String colour) {
        results.betterAlone(scenario).ifPresent(waits -> lines.add(line(collector + " alone", colour, true, waits)));
        results.waits(scenario.pair()).ifPresent(waits -> lines.add(line(collector + " pair", colour, false, waits)));
    }

    private static Series line(String name, String colour, boolean isDashed, Waits waits) {
        Series line = new Series(name, colour, Series.Shape.LINE, isDashed);
        IntStream.rangeClosed(1, NINES * POINTS_PER_NINE)
                .mapToDouble(point -> 100 - Math.pow(10, 2 - (double) point / POINTS_PER_NINE))
                .forEach(percentile -> line.add(percentile, waits.millisAt(percentile)));
        return line;
    }
}
