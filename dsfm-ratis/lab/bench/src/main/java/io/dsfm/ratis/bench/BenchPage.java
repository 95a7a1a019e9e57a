package io.dsfm.ratis.bench;

import io.dsfm.ratis.harness.load.Load;
import io.dsfm.ratis.harness.report.Axis;
import io.dsfm.ratis.harness.report.Block;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.harness.report.Plot;
import io.dsfm.ratis.harness.report.Report;
import io.dsfm.ratis.harness.report.Report.Layout;
import io.dsfm.ratis.harness.report.Series;
import io.dsfm.ratis.harness.report.Series.Shape;
import io.dsfm.ratis.harness.report.Table;
import io.dsfm.ratis.harness.report.Text.Tone;
import io.dsfm.ratis.raft.Durability;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramIterationValue;

/** The HTML report of one or more runs: plots, then each run's tables. Empty plots are omitted. */
final class BenchPage {

    private static final String MILLIS = "latency (ms)";
    /** Points of a percentile curve for each halving of the distance to 100%. */
    private static final int CURVE_STEPS = 5;

    /** A figure that is plotted against each varied {@link Dimension}, either with a full window or with one request in flight. */
    private record Metric(String title, boolean isFullWindow, ToDoubleFunction<Round> value) {}

    private static final List<Metric> METRICS = List.of(
            new Metric("Latency, one in flight, p50 (ms)", false, round -> BenchTables.millis(round, 50)),
            new Metric("Full window, p50 (ms)", true, round -> BenchTables.millis(round, 50)),
            new Metric("Full window, p99 (ms)", true, round -> BenchTables.millis(round, 99)),
            new Metric(
                    "Full window, results/s", true, round -> round.measurement().perSecond()),
            new Metric("Full window, CPU s per million inputs", true, Round::cpuMicrosPerAnswer),
            new Metric("Full window, bytes allocated on the leader per input", true, Round::leaderBytesPerAnswer));

    private final List<PlottedSystem> systems;

    private BenchPage(List<BenchReport> runs) {
        this.systems = PlottedSystem.of(runs);
    }

    static Report of(List<BenchReport> runs) {
        BenchReport first = runs.get(0);
        Schedule schedule = first.options().schedule();
        Map<String, String> machine = new LinkedHashMap<>(first.machine());
        machine.remove("directory");
        String method = String.format(
                Locale.ROOT,
                "%s; %s of %.1f s for each load and side, after a warm-up of %.1f s; %s",
                first.started().truncatedTo(ChronoUnit.SECONDS),
                Numbers.count(schedule.rounds(), "round"),
                schedule.roundTime().toMillis() / 1e3,
                schedule.warmUp().toMillis() / 1e3,
                BenchTables.machine(machine));
        boolean isRelaxed = runs.stream().anyMatch(run -> run.options().durability() == Durability.RELAXED);
        Report report = new Report(
                        "DSFM benchmark",
                        BenchTables.title(first.options())
                                + (runs.size() == 1 ? "" : ", and " + Numbers.count(runs.size() - 1, "more run")))
                .section(
                        Layout.BARE,
                        "",
                        "",
                        Tone.QUIET.of(method),
                        Tone.QUIET.of(isRelaxed ? BenchTables.RELAXED : ""));
        new BenchPage(runs).addPlots(report);
        for (int i = 0; i < runs.size(); i++) {
            BenchReport run = runs.get(i);
            report.section(
                    i == 0 ? Layout.WIDE : Layout.COLLAPSED,
                    "Results: " + title(run),
                    BenchTables.UNITS,
                    BenchTables.results(run),
                    BenchTables.ratios(run),
                    BenchTables.notes(run));
        }
        for (BenchReport run : runs) {
            Table settings = new Table("side", "setting", "value");
            run.sides()
                    .forEach(side -> side.settings().forEach((name, value) -> settings.row(side.name(), name, value)));
            report.section(Layout.COLLAPSED, "Settings: " + title(run), "", settings);
        }
        return report;
    }

    private static String title(BenchReport run) {
        Baseline baseline = run.options().baseline();
        return BenchTables.title(run.options())
                + (baseline.isMeasured() ? ", against plain Ratis, " + BenchTables.label(baseline.settings()) : "");
    }

    private void addPlots(Report report) {
        report.section(
                "Latency by rate",
                "At fixed rates, measured from the scheduled send time. A hollow mark means that the rate was not sustained.",
                latencyByRate(50),
                latencyByRate(99),
                latencyByRate(99.9));
        report.section(
                "Percentiles",
                "All rounds merged. In a closed loop (one in flight, or a window), a stall delays only the"
                        + " requests in flight. At a fixed rate, it delays every request that is scheduled during the stall.",
                systems.stream()
                        .flatMap(system -> system.columns().stream())
                        .map(Column::load)
                        .distinct()
                        .map(this::percentiles)
                        .toArray(Block[]::new));
        report.section(
                "Throughput by CPU",
                "One mark per load; a line joins the fixed rates. The clients run on the same machine, but their CPU time is not counted.",
                throughputByCores());
        for (Dimension dimension : Dimension.values()) {
            report.section(
                    "Scaling: " + dimension.title(),
                    "All other parameters are those of the first run.",
                    METRICS.stream().map(metric -> scaling(dimension, metric)).toArray(Block[]::new));
        }
        report.section(
                "Failover",
                "From just before the leader is killed to the first result of an input sent after the kill.",
                failovers());
    }

    private Plot latencyByRate(double percentile) {
        List<Series> all = series(Shape.LINE_WITH_MARKS, (system, series) -> {
            for (Column column : system.columns()) {
                if (column.load() instanceof Load.Open open) {
                    List<Round> rounds = system.rounds(column);
                    boolean isSustained = Column.isSustained(rounds);
                    series.add(
                            open.perSecond(),
                            positive(BenchTables.millis(Column.together(rounds), percentile)),
                            system.name() + (isSustained ? "" : ", not sustained"),
                            !isSustained);
                }
            }
        });
        return plot(
                "p" + Numbers.plain(percentile), Axis.logarithmic("inputs per second", Series.xs(all)), MILLIS, all);
    }

    private Plot percentiles(Load load) {
        List<Series> all = series(Shape.LINE, (system, series) -> {
            Histogram latencies =
                    system.merged(system.sweep().base(), load).measurement().latencies();
            if (latencies.getTotalCount() >= 2) {
                double last = 100 - 100.0 / latencies.getTotalCount(); // a higher percentile has less than one sample
                for (HistogramIterationValue value : latencies.percentiles(CURVE_STEPS)) {
                    if (value.getPercentileLevelIteratedTo() < last) {
                        series.add(value.getPercentileLevelIteratedTo(), positive(value.getValueIteratedTo() / 1e6));
                    }
                }
                series.add(last, positive(latencies.getMaxValue() / 1e6));
            }
        });
        return plot(load.title(), Axis.percentiles("percentile", Series.xs(all)), MILLIS, all);
    }

    private Plot throughputByCores() {
        List<Series> all = new ArrayList<>();
        for (PlottedSystem system : systems) {
            Series open = system.series(Shape.LINE_WITH_MARKS);
            Series closed = system.series(Shape.MARKS);
            for (Column column : system.columns()) {
                Round round = Column.together(system.rounds(column));
                (column.load() instanceof Load.Open ? open : closed)
                        .add(
                                round.cores(),
                                positive(round.measurement().perSecond()),
                                system.name() + ", " + column.load().title(),
                                false);
            }
            all.addAll(List.of(open, closed));
        }
        return plot("", Axis.linear("cores used by all servers", Series.xs(all)), "results per second", all);
    }

    private Plot scaling(Dimension dimension, Metric metric) {
        List<Series> all = series(Shape.LINE_WITH_MARKS, (system, series) -> {
            for (BenchReport run : system.sweep().along(dimension)) {
                Load load = new Load.Closed(
                        metric.isFullWindow() ? run.options().schedule().window() : 1);
                series.add(
                        dimension.of(run.options().subject()),
                        positive(metric.value().applyAsDouble(system.merged(run, load))));
            }
        });
        return plot(metric.title(), Axis.steps(dimension.title(), Series.xs(all)), "", all);
    }

    private Plot failovers() {
        List<Series> all = series(
                Shape.MARKS,
                (system, series) -> system.failovers()
                        .forEach(time -> series.add(systems.indexOf(system), positive(time.toNanos() / 1e6))));
        Axis names = Axis.steps("one mark per kill", Series.xs(all))
                .withFormat(index -> systems.get((int) index).name());
        return plot("", names, "failover (ms)", all);
    }

    /** Creates one series per system, and calls {@code fill} to add its points. */
    private List<Series> series(Shape shape, BiConsumer<PlottedSystem, Series> fill) {
        List<Series> all = new ArrayList<>();
        for (PlottedSystem system : systems) {
            Series series = system.series(shape);
            fill.accept(system, series);
            all.add(series);
        }
        return all;
    }

    private static Plot plot(String title, Axis x, String yTitle, List<Series> series) {
        return new Plot(title, x, Axis.logarithmic(yTitle, Series.ys(series)), series);
    }

    /** Turns a value that a logarithmic axis cannot show into NaN, which a series skips. */
    private static double positive(double value) {
        return value > 0 ? value : Double.NaN;
    }
}
