package io.dsfm.ratis.peers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.dsfm.ratis.harness.report.Columns;
import io.dsfm.ratis.harness.report.Numbers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints a results file as tables. Each figure is the median over the selected runs. */
public record Summary(List<JsonNode> rows) {

    /** Arguments: the results file, and optionally a run id. Without one, all but quick runs are included. */
    public static void main(String[] args) throws IOException {
        if (!Files.exists(Path.of(args[0]))) {
            System.err.println("no results: file=" + args[0]
                    + "; run the benchmark first, and check that --setups matches a setup");
            System.exit(1);
        }
        List<JsonNode> all = new ObjectMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(Path.of(args[0]).toFile())
                .readAll();
        List<JsonNode> rows = all.stream()
                .filter(row -> args.length == 1
                        ? !row.path("mode").asText().equals("quick")
                        : row.path("run").asText().equals(args[1]))
                .toList();
        Map<Boolean, List<JsonNode>> byNetwork = rows.stream()
                .collect(Collectors.partitioningBy(
                        row -> row.path("mode").asText().equals("network")));
        new Summary(byNetwork.get(false)).print();
        byNetwork.get(true).stream()
                .sorted(Comparator.comparingInt(Summary::durabilityRank))
                .collect(Collectors.groupingBy(Summary::networkTitle, TreeMap::new, Collectors.toList()))
                .forEach((title, group) -> new Summary(group).printNetwork(title));
        ComparisonTable.print(rows);
    }

    private static int durabilityRank(JsonNode row) {
        return Stream.of(Setup.Durability.values())
                .map(Setup.Durability::title)
                .toList()
                .indexOf(row.path("durability").asText());
    }

    private static String networkTitle(JsonNode row) {
        return row.path("delayMicros").asInt() + " us of one-way delay between nodes, none to the client, and "
                + row.path("workMicros").asInt() + " us of work per request";
    }

    private void print() {
        if (rows.stream().anyMatch(row -> row.path("measurement").asText().equals("idle"))) {
            printLoad();
        }
        printFailovers();
        ScenarioTables.print(rows);
        if (!rows.isEmpty()) {
            printVerdicts();
        }
    }

    private void printNetwork(String title) {
        System.out.println("\n## Latency with " + title + " (microseconds)\n");
        Columns<SetupRows> latency = columns()
                .add(">1 in flight: p50", setup -> setup.median("closed-1", "p50Micros"))
                .add(">p99", setup -> setup.median("closed-1", "p99Micros"))
                .add(">CPU us/request", setup -> setup.median("closed-1", "cpuMicrosPerRequest"))
                .add(">runs", setup -> setup.runs("closed-1"))
                .add(">spread of p50", setup -> setup.spread("closed-1", "p50Micros"));
        for (String rate : measurements("open-")) {
            latency.add(">" + size(rate) + "/s: p50 / p99 / p99.9", setup -> setup.openLoop(rate));
        }
        table(List.of("closed-1"), latency);

        System.out.println("\n## The network as measured (microseconds; round trips of a probe,"
                + " then the packets between nodes with 1 request in flight)\n");
        Columns<SetupRows> network = columns()
                .add(">between nodes, TCP / UDP", setup -> setup.pair("round-trip", "nodeTcpMicros", "nodeUdpMicros"))
                .add(
                        ">client to node, TCP / UDP",
                        setup -> setup.pair("round-trip", "clientTcpMicros", "clientUdpMicros"))
                .add(">one-way delay p50 / p99", setup -> setup.pair("closed-1", "delayP50Micros", "delayP99Micros"))
                .add(">packets/request", setup -> setup.median("closed-1", "delayedPacketsPerRequest"))
                .add(">delay line CPU us/request", setup -> setup.median("closed-1", "delayCpuMicrosPerRequest"));
        table(List.of("round-trip"), network);
        printVerdicts();
    }

    private void printLoad() {
        System.out.println("\n## Closed loop, 1 request in flight (microseconds)\n");
        Columns<SetupRows> single = columns()
                .add(">p50", setup -> setup.median("closed-1", "p50Micros"))
                .add(">p99", setup -> setup.median("closed-1", "p99Micros"))
                .add(">p99.9", setup -> setup.median("closed-1", "p999Micros"))
                .add(">max", setup -> setup.median("closed-1", "maxMicros"))
                .add(">requests/s", setup -> setup.median("closed-1", "perSecond"))
                .add(">CPU us/request", setup -> setup.median("closed-1", "cpuMicrosPerRequest"))
                .add(">CPU % of the machine when idle", setup -> setup.median("idle", "ownCpuPercent"))
                .add(">runs", setup -> setup.runs("closed-1"))
                .add(">spread of p50", setup -> setup.spread("closed-1", "p50Micros"));
        table(List.of("closed-1"), single);

        System.out.println(
                "\n## Throughput with N requests in flight" + " (requests/s; latency p50 / p99 in microseconds)\n");
        List<String> windows = measurements("window-");
        Columns<SetupRows> throughput = columns();
        for (String window : windows) {
            String heading = ">N=" + size(window);
            throughput
                    .add(heading + " req/s", setup -> setup.median(window, "perSecond"))
                    .add(heading + " p50 / p99", setup -> setup.pair(window, "p50Micros", "p99Micros"))
                    .add(heading + " CPU us/req", setup -> setup.median(window, "cpuMicrosPerRequest"))
                    .add(heading + " spread", setup -> setup.spread(window, "perSecond"));
        }
        table(windows, throughput);

        System.out.println("\n## Open loop at a fixed rate (microseconds from the due time:"
                + " p50 / p99 / p99.9; the rate reached where it was not sustained)\n");
        List<String> rates = measurements("open-");
        Columns<SetupRows> open = columns();
        rates.forEach(rate -> open.add(">" + size(rate) + "/s", setup -> setup.openLoop(rate)));
        table(rates, open);
    }

    private void printFailovers() {
        for (String failover : measurements("failover-")) {
            System.out.println("\n## Failover under " + size(failover) + " requests/s:"
                    + " from kill -9 of the leader to the first result of a new request (milliseconds)\n");
            Columns<SetupRows> columns = columns()
                    .add(">median", setup -> setup.median(failover, "failoverMillis"))
                    .add(">min", setup -> setup.min(failover, "failoverMillis"))
                    .add(">max", setup -> setup.max(failover, "failoverMillis"))
                    .add(">repetitions", setup -> setup.runs(failover))
                    .add(">unknown outcomes", setup -> setup.median(failover, "unknownOutcomes"))
                    .add(">restart to caught up, median", setup -> setup.median(failover, "rejoinMillis"));
            table(List.of(failover), columns);
        }
    }

    private void printVerdicts() {
        System.out.println("\n## Verdicts, memory and background load\n");
        Columns<SetupRows> columns = columns()
                .add("verdict", SetupRows::verdicts)
                .add(">requests", setup -> setup.median("verdict", "acknowledged"))
                .add(">unknown", setup -> setup.median("verdict", "unknownOutcomes"))
                .add(">peak RSS of a server (MB)", setup -> setup.median("verdict", "peakResidentMegabytes"))
                .add(">CPU used by others % median", setup -> setup.median("", "otherCpuPercent"))
                .add(">max", setup -> setup.max("", "otherCpuPercent"))
                .add(">stolen %", setup -> setup.median("", "stolenCpuPercent"))
                .add(">load average", setup -> setup.median("", "loadAverage"));
        table(List.of("verdict"), columns);
    }

    /** Prints a table with one row per setup that has any of the measurements. */
    private void table(List<String> measurements, Columns<SetupRows> columns) {
        Map<List<String>, List<JsonNode>> bySetup = rows.stream()
                .collect(Collectors.groupingBy(
                        row -> List.of(
                                row.path("peer").asText(),
                                setupTitle(row),
                                row.path("durability").asText()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        List<SetupRows> measured = bySetup.values().stream()
                .map(SetupRows::new)
                .filter(setup -> measurements.stream().anyMatch(name -> setup.runs(name) > 0))
                .toList();
        System.out.print(columns.table(measured).text());
    }

    /** The columns that identify a setup. */
    private static Columns<SetupRows> columns() {
        return new Columns<SetupRows>()
                .add("peer", setup -> setup.text("peer"))
                .add("setup", setup -> setupTitle(setup.rows().get(0)))
                .add("durability", setup -> setup.text("durability"));
    }

    /** The rate or window in a measurement's name. */
    private static int size(String measurement) {
        return Integer.parseInt(measurement.substring(measurement.indexOf('-') + 1));
    }

    /** Runs with an explicit warm-up get their own row, because they are not comparable with the others. */
    static String setupTitle(JsonNode row) {
        String setup = row.path("setup").asText();
        return row.has("warmUpSeconds") ? setup + ", " + row.get("warmUpSeconds") + " s warm-up" : setup;
    }

    private List<String> measurements(String prefix) {
        return rows.stream()
                .map(row -> row.path("measurement").asText())
                .filter(name -> name.startsWith(prefix))
                .distinct()
                .sorted(Comparator.comparingInt(Summary::size))
                .toList();
    }

    static String figure(double value) {
        return Numbers.fixed(value, Math.abs(value) < 10 ? 1 : 0);
    }

    record SetupRows(List<JsonNode> rows) {

        /** The rows of one measurement. An empty name selects all. */
        List<JsonNode> of(String name) {
            return rows.stream()
                    .filter(row ->
                            name.isEmpty() || row.path("measurement").asText().equals(name))
                    .toList();
        }

        /** The sorted values of a field. */
        private double[] values(String measurement, String field) {
            return of(measurement).stream()
                    .filter(row -> row.has(field))
                    .mapToDouble(row -> row.get(field).asDouble())
                    .sorted()
                    .toArray();
        }

        private String cell(String measurement, String field, ToDoubleFunction<double[]> function) {
            double[] values = values(measurement, field);
            return values.length == 0 ? "-" : figure(function.applyAsDouble(values));
        }

        /** A field that all these rows share. */
        String text(String field) {
            return rows.get(0).path(field).asText();
        }

        double sum(String field) {
            return Arrays.stream(values("", field)).sum();
        }

        /** The median, or NaN if the field was not measured. */
        double value(String measurement, String field) {
            return Numbers.median(values(measurement, field));
        }

        String median(String measurement, String field) {
            return cell(measurement, field, Numbers::median);
        }

        String pair(String measurement, String first, String second) {
            return median(measurement, first) + " / " + median(measurement, second);
        }

        String min(String measurement, String field) {
            return cell(measurement, field, values -> values[0]);
        }

        String max(String measurement, String field) {
            return cell(measurement, field, values -> values[values.length - 1]);
        }

        long runs(String measurement) {
            return of(measurement).size();
        }

        /** The range of the runs, relative to their median. */
        String spread(String measurement, String field) {
            ToDoubleFunction<double[]> percent = all -> 100 * (all[all.length - 1] - all[0]) / Numbers.median(all);
            return cell(measurement, field, percent) + "%";
        }

        String openLoop(String measurement) {
            double[] reached = values(measurement, "perSecond");
            if (reached.length == 0) {
                return "-";
            }
            String latency = Stream.of("p50Micros", "p99Micros", "p999Micros")
                    .map(field -> median(measurement, field))
                    .collect(Collectors.joining(" / "));
            return Numbers.median(reached) >= PeerBench.SUSTAINED * size(measurement)
                    ? latency
                    : "not sustained (" + figure(Numbers.median(reached)) + "/s)";
        }

        String verdicts() {
            return rows.stream()
                    .filter(row -> row.has("verdict"))
                    .map(row -> row.get("verdict").asText())
                    .distinct()
                    .collect(Collectors.joining("; "));
        }
    }
}
