package io.dsfm.ratis.peers;

import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.Results;
import io.dsfm.ratis.harness.report.Columns;
import io.dsfm.ratis.harness.report.Plot;
import io.dsfm.ratis.harness.report.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Prints a results file as tables. A figure is the median over the selected runs, with their range in parentheses. */
public final class Summary {

    private static final String CPU = "cpuMicrosPerRequest";

    private final Results results;
    private final StringBuilder text = new StringBuilder();

    private Summary(Results results) {
        this.results = results;
    }

    /** Arguments: the results file, and optionally a run id. Without one, all but quick runs are included. */
    public static void main(String[] args) throws IOException {
        Results all = Results.read(Path.of(args[0]));
        if (all.isEmpty()) {
            System.err.println("no results: file=" + args[0]
                    + "; run the benchmark first, and check that --setups matches a setup");
            System.exit(1);
        }
        Results selected = args.length == 1
                ? all.where(turn -> Set.of("full", "operations", "network", "race")
                        .contains(turn.path("mode").asText()))
                : all.where("run", args[1]);
        System.out.print(of(selected));
        if (!selected.where(turn -> turn.has(OfferedLoad.IN_TIME)).isEmpty()) {
            write(OfferedLoad.plot(selected), Path.of(args[0]).resolveSibling("overload.svg"));
        }
        if (!Race.of(selected).isEmpty()) {
            write(Race.plot(Race.of(selected)), Path.of(args[0]).resolveSibling("race.svg"));
        }
    }

    private static void write(Plot plot, Path file) throws IOException {
        System.out.println("\nplot: " + Files.writeString(file, plot.svg()));
    }

    /** Returns all tables that have a row. */
    public static String of(Results results) {
        Summary summary =
                new Summary(results.where(turn -> !turn.path("mode").asText().equals("network")));
        summary.addLoads();
        summary.addOfferedLoads();
        summary.addRace();
        summary.addFailovers();
        summary.addOperations();
        summary.addEvents();
        summary.addVerdicts();
        summary.add("Comparison by durability", ComparisonTable.of(results));
        for (Results network : results.where("mode", "network").groupBy("delayMicros", "workMicros")) {
            summary.text.append(ofNetwork(network));
        }
        return summary.text.toString();
    }

    /** The tables of the runs with one delay and one amount of work, which are not comparable with any others. */
    private static String ofNetwork(Results network) {
        List<Results> byDurability = Stream.of(Setup.Durability.values())
                .map(durability -> network.where("durability", durability.title()))
                .toList();
        Summary summary = new Summary(new Results(
                byDurability.stream().flatMap(group -> group.turns().stream()).toList()));
        summary.addLoads();
        summary.addDelays();
        summary.addVerdicts();
        return "\n# With " + network.text("delayMicros")
                + " us of one-way delay between nodes, none to the client, and " + network.text("workMicros")
                + " us of work per request\n" + summary.text;
    }

    private void addDelays() {
        Columns<Results> columns = columns()
                .add(">between nodes, TCP / UDP", setup -> medians(setup, "nodeTcpMicros", "nodeUdpMicros"))
                .add(">client to node, TCP / UDP", setup -> medians(setup, "clientTcpMicros", "clientUdpMicros"))
                .add(
                        ">one-way delay p50 / p99",
                        setup -> medians(setup.of("closed-1"), "delayP50Micros", "delayP99Micros"))
                .add(">packets/request", setup -> median(setup.of("closed-1"), "delayedPacketsPerRequest"))
                .add(">delay line CPU us/request", setup -> median(setup.of("closed-1"), "delayCpuMicrosPerRequest"));
        add(
                "The network as measured (microseconds; round trips of a probe,"
                        + " then the packets between nodes with 1 request in flight)",
                columns.table(bySetup(results)));
    }

    private void addLoads() {
        for (String load : measurements("(closed|window)-.*")) {
            add(
                    "Closed loop, " + size(load) + " in flight (microseconds)",
                    loadColumns().table(bySetup(results.of(load))));
        }
        for (String load : measurements("open-.*")) {
            double needed = PeerBench.SUSTAINED * size(load);
            Columns<Results> columns = loadColumns()
                    .add("", runs -> runs.spread(Figures.PER_SECOND).median() >= needed ? "" : "not sustained");
            add(
                    "Open loop at " + size(load) + " requests/s (microseconds from the due time)",
                    columns.table(bySetup(results.of(load))));
        }
    }

    private static Columns<Results> loadColumns() {
        return columns()
                .add(">requests/s", runs -> runs.spread(Figures.PER_SECOND).text())
                .add(">p50", runs -> runs.spread(Figures.P50).text())
                .add(">p99", runs -> runs.spread(Figures.P99).text())
                .add(">p99.9", runs -> median(runs, Figures.P999))
                .add(">max", runs -> median(runs, Figures.MAX))
                .add(">CPU us/request", runs -> median(runs, CPU))
                .add(">runs", Results::size);
    }

    private void addRace() {
        Columns<Results> columns = columns()
                .add(">p50", runs -> runs.millis(Figures.P50).text())
                .add(">p99", runs -> runs.millis(Figures.P99).text())
                .add(">p99.9", runs -> runs.millis(Figures.P999).text())
                .add(">max", runs -> runs.millis(Figures.MAX).text())
                .add(">runs", Results::size);
        add("A service that pauses (milliseconds from the due time)", columns.table(bySetup(results.of(Race.STEADY))));
        add("The same, while every node takes a snapshot", columns.table(bySetup(results.of(Race.SNAPSHOT))));
    }

    private void addFailovers() {
        Columns<Results> columns = columns()
                .add(">failover", kills -> kills.spread("failoverMillis").text())
                .add(
                        ">restart until caught up",
                        kills -> kills.spread("rejoinMillis").text())
                .add(">unknown outcomes", kills -> median(kills, "unknownOutcomes"))
                .add(">kills", Results::size);
        for (Outage outage : Outage.values()) {
            for (String failover : measurements(outage.prefix() + ".*")) {
                String title = "Failover under " + size(failover) + " requests/s: from " + outage.description
                        + " to the first result of a new request (milliseconds)";
                add(title, columns.table(bySetup(results.of(failover))));
            }
        }
    }

    private void addOfferedLoads() {
        Columns<Results> columns = columns()
                .add(
                        ">answered in time/s",
                        runs -> runs.spread(OfferedLoad.IN_TIME).text())
                .add(
                        ">until all have ended (ms)",
                        runs -> runs.spread(OfferedLoad.RECOVERY).text());
        for (String load : measurements(OfferedLoad.PREFIX + ".*")) {
            add(
                    size(load) + " requests/s offered, with a deadline of " + OfferedLoad.DEADLINE.toSeconds() + " s",
                    columns.table(bySetup(results.of(load))));
        }
    }

    /** The runs of a {@link Drill} are not merged, because their worst cases are the point. */
    private void addOperations() {
        Columns<Results> columns = columns()
                .add(">MiB", run -> run.text("stateMebibytes"))
                .add(">rate", run -> run.text("rate"))
                .add(">seconds", run -> most(run, "seconds"))
                .add(">p50", run -> most(run, "p50Millis"))
                .add(">p99", run -> most(run, "p99Millis"))
                .add(">p99.99", run -> most(run, "p9999Millis"))
                .add(">max", run -> most(run, "maxMillis"))
                .add(">without answers", run -> most(run, "stalledMillis"))
                .add(">failed requests", run -> run.text("failures"))
                .add(">GC pause", run -> most(run, "gcMillis"));
        add(
                "Operations (milliseconds from the due time)",
                columns.table(results.of("scenario").groupBy("peer", Results.SETUP, "time")));
    }

    private void addEvents() {
        Columns<Results> columns = columns()
                .add(
                        "event",
                        events ->
                                events.text("event") + (events.texts("problem").isEmpty() ? "" : " (failed)"))
                .add(">times", Results::size)
                .add(">longest wait", events -> most(events, "maxMillis"))
                .add(
                        ">without answers",
                        events -> Figures.text(events.spread("stalledMillis").sum()))
                .add(">GC pause", events -> most(events, "gcMillis"))
                .add(">lasted (s)", events -> most(events, "seconds"));
        add(
                "Operations by event (milliseconds; worst case, and the sum of the time without answers)",
                columns.table(results.of("event").groupBy("peer", Results.SETUP, "event", "problem", "run")));
    }

    private void addVerdicts() {
        Columns<Results> columns = columns()
                .add("verdict", setup -> setup.text("verdict"))
                .add(">requests", setup -> median(setup, "acknowledged"))
                .add(">unknown", setup -> median(setup.of("verdict"), "unknownOutcomes"))
                .add(
                        ">peak RSS of a server (MB)",
                        setup -> setup.spread("peakResidentMegabytes").text())
                .add(">idle CPU %", setup -> median(setup.of("idle"), "ownCpuPercent"))
                .add(
                        ">CPU % used by others",
                        setup -> setup.spread("otherCpuPercent").text())
                .add(">stolen %", setup -> median(setup, "stolenCpuPercent"))
                .add(">load average", setup -> median(setup, "loadAverage"));
        add("Verdicts, memory and background load", columns.table(bySetup(results)));
    }

    private void add(String title, Table table) {
        if (!table.isEmpty()) {
            text.append("\n## ").append(title).append("\n\n").append(table.text());
        }
    }

    /** Runs with an explicit warm-up or with work get their own row, because they are not comparable with the others. */
    static List<Results> bySetup(Results selected) {
        return selected.groupBy("peer", Results.SETUP, "warmUpSeconds", "workMicros", "durability");
    }

    static String title(Results setup) {
        String warmUp = setup.text("warmUpSeconds");
        String work = setup.text("mode").equals("network") ? "" : setup.text("workMicros");
        return setup.setup()
                + (work.isEmpty() ? "" : ", " + work + " us of work")
                + (warmUp.isEmpty() ? "" : ", " + warmUp + " s warm-up");
    }

    /** The columns that identify a setup. */
    private static Columns<Results> columns() {
        return new Columns<Results>()
                .add("peer", setup -> setup.text("peer"))
                .add("setup", Summary::title)
                .add("durability", setup -> setup.text("durability"));
    }

    private List<String> measurements(String regex) {
        return results.texts(Results.MEASUREMENT).stream()
                .filter(name -> name.matches(regex))
                .sorted(Comparator.comparingInt(Summary::size))
                .toList();
    }

    /** The rate or window in a measurement's name. */
    private static int size(String measurement) {
        return Integer.parseInt(measurement.substring(measurement.indexOf('-') + 1));
    }

    private static String median(Results turns, String figure) {
        return Figures.text(turns.spread(figure).median());
    }

    private static String medians(Results turns, String first, String second) {
        return median(turns, first) + " / " + median(turns, second);
    }

    private static String most(Results turns, String figure) {
        return Figures.text(turns.spread(figure).most());
    }
}
