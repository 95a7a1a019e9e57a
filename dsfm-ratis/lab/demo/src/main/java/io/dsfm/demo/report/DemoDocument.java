package io.dsfm.demo.report;

import static io.dsfm.ratis.harness.report.Numbers.count;
import static io.dsfm.ratis.harness.report.Numbers.fixed;
import static io.dsfm.ratis.harness.report.Numbers.micros;

import io.dsfm.demo.load.Phase;
import io.dsfm.demo.report.DemoReport.Checks;
import io.dsfm.demo.report.DemoReport.InstanceLine;
import io.dsfm.demo.report.DemoReport.LatencyMicros;
import io.dsfm.demo.report.DemoReport.PhaseLine;
import io.dsfm.demo.report.DemoReport.RunLine;
import io.dsfm.demo.report.DemoReport.TimelinePoint;
import io.dsfm.ratis.harness.report.Axis;
import io.dsfm.ratis.harness.report.Block;
import io.dsfm.ratis.harness.report.Columns;
import io.dsfm.ratis.harness.report.Plot;
import io.dsfm.ratis.harness.report.Report;
import io.dsfm.ratis.harness.report.Report.Layout;
import io.dsfm.ratis.harness.report.Series;
import io.dsfm.ratis.harness.report.Series.Shape;
import io.dsfm.ratis.harness.report.Table;
import io.dsfm.ratis.harness.report.Text;
import io.dsfm.ratis.harness.report.Text.Tone;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Renders a {@link DemoReport}: a summary for the terminal, or the full report as an HTML page. */
public final class DemoDocument {

    private static final String FAILOVER = "From the signal to the first result of an order submitted after it.";

    private final DemoReport report;
    private final RunLine run;

    public DemoDocument(DemoReport report) {
        this.report = report;
        this.run = report.run();
    }

    /** Renders the report for a terminal of 80 columns. */
    public String text(boolean isColoured) {
        boolean hasPhases = !report.phases().isEmpty();
        String throughput = count(Math.round(report.throughputPerSecond())) + " results/s";
        String summary = run.flow() + "\n" + load() + ", " + throughput + "\n" + duration();
        return new Report("DSFM demo: " + nodeList(run.nodes()), summary)
                .verdict(report.passed(), report.passed() ? "PASSED" : "FAILED")
                .section("Checks against an independent model", "", checks())
                .section(
                        "Latency, from each order's due time to its result",
                        hasPhases ? LatencyTable.LEGEND : "",
                        hasPhases ? LatencyTable.of(report) : latencyTiles(),
                        latencyOverTime(
                                "p99 over time", List.of(latency("p99", Series.ORANGE, TimelinePoint::p99Micros))))
                .section("Failover", FAILOVER, faults(), failoverSummary())
                .section("First outputs by variant, all nodes together", "", new Block.Shares(report.wins()))
                .section("Heap at the end, and GC since each node last started", "", memory())
                .section("Events", "", Block.Items.of(Tone.PLAIN, report.events()))
                .section("Problems", "", problems())
                .text(isColoured);
    }

    /** Renders the report as a self-contained page. */
    public String html() {
        String summary = count(report.checks().orders(), "order") + " through "
                + count(run.nodes().size(), "node") + ", "
                + count(report.faults().size(), "fault") + ", " + run.startedAt();
        return new Report("DSFM demo", summary)
                .verdict(report.passed(), report.passed() ? "✓ passed" : "✗ failed")
                .section(Layout.BARE, "", "", headline())
                .section("Problems", "", problems())
                .section("Events", "", Block.Items.of(Tone.PLAIN, report.events()))
                .section("Latency by phase", LatencyTable.LEGEND, LatencyTable.of(report))
                .section(
                        "Latency over time",
                        "From each order's due time to its result. A dashed line marks where the leader was killed or paused.",
                        latencyOverTime(
                                "",
                                List.of(
                                        latency("max", Series.GREY, TimelinePoint::maxMicros),
                                        latency("p99", Series.ORANGE, TimelinePoint::p99Micros),
                                        latency("median", Series.BLUE, TimelinePoint::p50Micros))))
                .section(Layout.HALF, "Throughput over time", "Results per second, by arrival time.", throughput())
                .section(
                        Layout.HALF,
                        "Latency by percentile",
                        "Over the whole load, including failovers.",
                        percentiles())
                .section(Layout.HALF, "Checks", "Against an independent model outside the group.", checks())
                .section(Layout.HALF, "Run", "", facts())
                .section(Layout.HALF, "Failover", FAILOVER, faults(), failoverSummary())
                .section(
                        Layout.HALF,
                        "First outputs by variant",
                        "Which variant's output came first on its node. A node's only instance always wins.",
                        new Block.Shares(report.wins()))
                .section("Instances at the end", "", instances())
                .section("Heap at the end", "GC figures count from each node's last start.", memory())
                .html();
    }

    /** Formats nodes with their variants, such as {@code n1 tree+ladder, n2 ladder}. */
    public static String nodeList(Map<String, List<String>> nodes) {
        return nodes.entrySet().stream()
                .map(node -> node.getKey() + " " + String.join("+", node.getValue()))
                .collect(Collectors.joining(", "));
    }

    private Block latencyTiles() {
        LatencyMicros latency = report.latencyMicros();
        Map<String, String> figures = new LinkedHashMap<>();
        figures.put("p50", time(latency.p50()));
        figures.put("p90", time(latency.p90()));
        figures.put("p99", time(latency.p99()));
        figures.put("p99.9", time(latency.p999()));
        figures.put("max", time(latency.max()));
        return new Block.Tiles(figures);
    }

    private Block headline() {
        Map<String, String> figures = new LinkedHashMap<>();
        figures.put("acknowledged", count(report.checks().acknowledged()));
        figures.put("results per second", count(Math.round(report.throughputPerSecond())));
        PhaseLine steady = report.phases().get(Phase.STEADY_STATE);
        LatencyMicros typical = steady == null ? report.latencyMicros() : steady.latencyMicros();
        String scope = steady == null ? " latency" : ", steady state";
        figures.put("median" + scope, time(typical.p50()));
        figures.put("p99" + scope, time(typical.p99()));
        PhaseLine single = report.phases().get(Phase.SINGLE_ORDER);
        if (single != null) {
            figures.put("median, single order", time(single.latencyMicros().p50()));
        }
        figures.put(
                steady == null ? "max latency" : "max, whole load",
                time(report.latencyMicros().max()));
        List<Double> failovers = report.failoverMillis();
        if (!failovers.isEmpty()) {
            figures.put(
                    failovers.size() == 1 ? "failover" : "failover, max of " + failovers.size(),
                    micros(Collections.max(failovers) * 1e3));
        }
        return new Block.Tiles(figures);
    }

    private Table checks() {
        Checks checks = report.checks();
        Table table = new Table("", ">", "");
        long answered = checks.acknowledged();
        String total = "of " + count(checks.orders(), "order");
        check(table, answered == checks.orders(), "acknowledged", count(answered), total);
        checkZero(table, "lost", checks.lost(), "orders without a result");
        checkZero(table, "duplicated", checks.duplicated(), "extra results for an order or sequence");
        checkZero(table, "gaps", checks.gaps(), "sequences without a result");
        checkZero(table, "contradicted", checks.contradicted(), "results that differ from the model's");
        checkZero(table, "reordered", checks.reordered(), "results out of submission order");
        checkZero(table, "reversed", checks.reversed(), "index or timestamp went backwards");
        // A dead node reports no digest, and the line must not claim that it was compared.
        Set<String> compared =
                report.instances().stream().map(InstanceLine::node).collect(Collectors.toSet());
        List<String> missing = run.nodes().keySet().stream()
                .filter(node -> !compared.contains(node))
                .toList();
        check(
                table,
                checks.digestsEqual(),
                "digests",
                checks.digestsEqual() ? "equal" : "differ",
                count(report.instances().size(), "instance") + " on " + count(compared.size(), "node")
                        + (missing.isEmpty() ? "" : ", none from " + String.join(", ", missing)));
        return table;
    }

    private static void checkZero(Table table, String name, long value, String meaning) {
        check(table, value == 0, name, count(value), meaning);
    }

    private static void check(Table table, boolean isGood, String name, String value, String meaning) {
        table.row(
                Text.verdict(isGood, (isGood ? "✓ " : "✗ ") + name),
                Text.verdict(isGood, value),
                Tone.QUIET.of(meaning));
    }

    private Block problems() {
        return new Block.Items(Stream.concat(
                        report.deaths().stream().map(Tone.PLAIN::of),
                        report.findings().stream().map(Tone.BAD::of))
                .toList());
    }

    private Table faults() {
        Table table = new Table("signal", "leader", ">at", ">in flight", ">failover", ">caught up after");
        report.faults()
                .forEach(fault -> table.row(
                        fault.signal(),
                        fault.node(),
                        fixed(fault.atSeconds(), 1) + " s",
                        fault.inFlight() == null ? "-" : count(fault.inFlight()),
                        Tone.STRONG.of(micros(fault.failoverMillis() * 1e3)),
                        micros(fault.recoveryMillis() * 1e3)));
        return table;
    }

    /** Empty unless there are several failovers, or plain Ratis was measured for comparison. */
    private Table failoverSummary() {
        Table table = new Table("", ">failovers", ">median", ">max");
        if (report.faults().size() > 1 || !report.ratisFailoverMillis().isEmpty()) {
            summarize(table, "DSFM", report.failoverMillis());
            summarize(table, "plain Ratis, same election timeouts", report.ratisFailoverMillis());
        }
        return table;
    }

    private static void summarize(Table table, String system, List<Double> millis) {
        List<Double> sorted = millis.stream().sorted().toList();
        if (!sorted.isEmpty()) {
            table.row(
                    system,
                    sorted.size(),
                    Tone.STRONG.of(micros(sorted.get((sorted.size() - 1) / 2) * 1e3)),
                    micros(Collections.max(sorted) * 1e3));
        }
    }

    private Table memory() {
        Table table = new Table("node", ">heap", ">young GCs", ">full GCs", ">GC time");
        report.memory()
                .forEach(node -> table.row(
                        node.node(),
                        count(node.heapMegabytes()) + " of " + count(node.heapMaxMegabytes()) + " MB",
                        count(node.collections() - node.fullCollections()),
                        count(node.fullCollections()),
                        micros(node.collectionMillis() * 1e3)));
        return table;
    }

    private Table instances() {
        return new Columns<InstanceLine>()
                .add("node", InstanceLine::node)
                .add("variant", InstanceLine::variant)
                .add(">sequence", line -> count(line.sequence()))
                .add(">digest", InstanceLine::digest)
                .add(">first", line -> count(line.wins()))
                .add(">later", line -> count(line.duplicates()))
                .add(">median lead", line -> lead(line.leadP50Micros()))
                .add(">p99 lead", line -> lead(line.leadP99Micros()))
                .table(report.instances());
    }

    /** Formats by how much an instance's outputs were ahead. The only instance on a node has no such lead. */
    private static String lead(double leadMicros) {
        return leadMicros == 0 ? "-" : micros(leadMicros);
    }

    private Table facts() {
        return new Table("", "")
                .row("nodes", nodeList(run.nodes()))
                .row("flow", run.flow())
                .row("load", load())
                .row("release level", run.release())
                .row("duration", duration())
                .row("machine", run.machine())
                .row("Java", run.java());
    }

    private String load() {
        return count(run.clients(), "client") + ", "
                + (run.rate() == 0
                        ? "up to " + count(run.window()) + " in flight"
                        : count(Math.round(run.rate())) + " orders/s");
    }

    private String duration() {
        return fixed(run.loadSeconds(), 1) + " s of load, " + fixed(run.totalSeconds(), 1) + " s in total";
    }

    private Series latency(String name, String colour, Function<TimelinePoint, @Nullable Long> percentile) {
        Series series = new Series(name, colour, Shape.LINE);
        for (TimelinePoint point : report.timeline().points()) {
            Long value = percentile.apply(point);
            series.add(point.seconds(), value == null ? Double.NaN : Math.max(1, value.doubleValue()));
        }
        return series;
    }

    private Plot latencyOverTime(String title, List<Series> series) {
        return new Plot(title, timeAxis(), latencyAxis(series), series, markers(), true);
    }

    private Plot throughput() {
        List<TimelinePoint> points = report.timeline().points();
        Series series = new Series("results per second", Series.TEAL, Shape.AREA);
        // The last interval is incomplete.
        points.stream()
                .limit(Math.max(0, points.size() - 1))
                .forEach(point -> series.add(
                        point.seconds(),
                        point.answered() * 1e3 / report.timeline().intervalMillis()));
        return new Plot("", timeAxis(), Axis.linear("", Series.ys(List.of(series))), List.of(series), markers(), false);
    }

    private Plot percentiles() {
        Series series = new Series("latency", Series.BLUE, Shape.LINE);
        // 100% is infinitely far away on a percentile axis. The preceding point already has the maximum.
        report.percentiles().stream()
                .filter(point -> point.percentile() < 100)
                .forEach(point -> series.add(point.percentile(), (double) Math.max(1, point.micros())));
        List<Series> all = List.of(series);
        return new Plot("", Axis.percentiles("", Series.xs(all)), latencyAxis(all), all);
    }

    private Axis timeAxis() {
        return Axis.seconds(
                report.timeline().points().size() * report.timeline().intervalMillis() / 1e3);
    }

    /** Spans whole decades, so that ordinary jitter does not look like a spike. */
    private static Axis latencyAxis(List<Series> series) {
        List<Double> decades = Series.ys(series).stream()
                .map(Math::log10)
                .flatMap(exponent -> Stream.of(Math.pow(10, Math.floor(exponent)), Math.pow(10, Math.ceil(exponent))))
                .toList();
        return Axis.logarithmic("", decades).withFormat(value -> micros(value).replaceFirst("\\.0+ ", " "));
    }

    private List<Plot.Marker> markers() {
        return report.faults().stream()
                .map(fault ->
                        new Plot.Marker(fault.atSeconds(), fault.atSeconds(), fault.signal() + " " + fault.node(), ""))
                .toList();
    }

    private static String time(long latencyMicros) {
        return micros((double) latencyMicros);
    }
}
