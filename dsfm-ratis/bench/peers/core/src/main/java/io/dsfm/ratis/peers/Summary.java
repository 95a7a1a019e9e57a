package io.dsfm.ratis.peers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.harness.report.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints a results file as tables. Each figure is the median over the selected runs. */
public final class Summary {

    private final List<JsonNode> rows;

    private Summary(List<JsonNode> rows) {
        this.rows = rows;
    }

    /** Arguments: the results file, and optionally a run id. Without one, all but quick runs are included. */
    public static void main(String[] args) throws IOException {
        if (!Files.exists(Path.of(args[0]))) {
            System.err.println("no results: file=" + args[0]
                    + "; run the benchmark first, and check that --setups matches a setup");
            System.exit(1);
        }
        List<JsonNode> rows = new ResultFile(Path.of(args[0]))
                .read().stream()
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
        List<String> rates = measurements("open-");
        List<String> columns =
                new ArrayList<>(List.of("1 in flight: p50", "p99", "CPU us/request", "runs", "spread of p50"));
        columns.addAll(columns(rates, "open-", "", List.of("/s: p50 / p99 / p99.9")));
        table(
                List.of("closed-1"),
                columns,
                setup -> Stream.concat(
                                Stream.of(
                                        setup.median("closed-1", "p50Micros"),
                                        setup.median("closed-1", "p99Micros"),
                                        setup.median("closed-1", "cpuMicrosPerRequest"),
                                        setup.runs("closed-1"),
                                        setup.spread("closed-1", "p50Micros")),
                                rates.stream().map(setup::openLoop))
                        .toList());

        System.out.println("\n## The network as measured (microseconds; round trips of a probe,"
                + " then the packets between nodes with 1 request in flight)\n");
        table(
                List.of("round-trip"),
                List.of(
                        "between nodes, TCP / UDP",
                        "client to node, TCP / UDP",
                        "one-way delay p50 / p99",
                        "packets/request",
                        "delay line CPU us/request"),
                setup -> List.of(
                        setup.pair("round-trip", "nodeTcpMicros", "nodeUdpMicros"),
                        setup.pair("round-trip", "clientTcpMicros", "clientUdpMicros"),
                        setup.pair("closed-1", "delayP50Micros", "delayP99Micros"),
                        setup.median("closed-1", "delayedPacketsPerRequest"),
                        setup.median("closed-1", "delayCpuMicrosPerRequest")));
        printVerdicts();
    }

    private void printLoad() {
        System.out.println("\n## Closed loop, 1 request in flight (microseconds)\n");
        table(
                List.of("closed-1"),
                List.of(
                        "p50",
                        "p99",
                        "p99.9",
                        "max",
                        "requests/s",
                        "CPU us/request",
                        "CPU % of the machine when idle",
                        "runs",
                        "spread of p50"),
                setup -> List.of(
                        setup.median("closed-1", "p50Micros"),
                        setup.median("closed-1", "p99Micros"),
                        setup.median("closed-1", "p999Micros"),
                        setup.median("closed-1", "maxMicros"),
                        setup.median("closed-1", "perSecond"),
                        setup.median("closed-1", "cpuMicrosPerRequest"),
                        setup.median("idle", "ownCpuPercent"),
                        setup.runs("closed-1"),
                        setup.spread("closed-1", "p50Micros")));

        System.out.println(
                "\n## Throughput with N requests in flight" + " (requests/s; latency p50 / p99 in microseconds)\n");
        List<String> windows = measurements("window-");
        table(
                windows,
                columns(windows, "window-", "N=", List.of(" req/s", " p50 / p99", " CPU us/req", " spread")),
                setup -> windows.stream()
                        .flatMap(window -> Stream.of(
                                setup.median(window, "perSecond"),
                                setup.pair(window, "p50Micros", "p99Micros"),
                                setup.median(window, "cpuMicrosPerRequest"),
                                setup.spread(window, "perSecond")))
                        .toList());

        System.out.println("\n## Open loop at a fixed rate (microseconds from the due time:"
                + " p50 / p99 / p99.9; the rate reached where it was not sustained)\n");
        List<String> rates = measurements("open-");
        table(
                rates,
                columns(rates, "open-", "", List.of("/s")),
                setup -> rates.stream().map(setup::openLoop).toList());
    }

    private void printFailovers() {
        for (String failover : measurements("failover-")) {
            System.out.println("\n## Failover under " + failover.substring("failover-".length()) + " requests/s:"
                    + " from kill -9 of the leader to the first result of a new request (milliseconds)\n");
            table(
                    List.of(failover),
                    List.of("median", "min", "max", "repetitions", "unknown outcomes", "restart to caught up, median"),
                    setup -> List.of(
                            setup.median(failover, "failoverMillis"), setup.min(failover, "failoverMillis"),
                            setup.max(failover, "failoverMillis"), setup.runs(failover),
                            setup.median(failover, "unknownOutcomes"), setup.median(failover, "rejoinMillis")));
        }
    }

    private void printVerdicts() {
        System.out.println("\n## Verdicts, memory and background load\n");
        table(
                List.of("verdict"),
                List.of(
                        "verdict",
                        "requests",
                        "unknown",
                        "peak RSS of a server (MB)",
                        "CPU used by others % median",
                        "max",
                        "stolen %",
                        "load average"),
                setup -> List.of(
                        setup.verdicts(), setup.median("verdict", "acknowledged"),
                        setup.median("verdict", "unknownOutcomes"), setup.median("verdict", "peakResidentMegabytes"),
                        setup.median("", "otherCpuPercent"), setup.max("", "otherCpuPercent"),
                        setup.median("", "stolenCpuPercent"), setup.median("", "loadAverage")));
    }

    /** Prints a table with one row per setup that has any of the measurements. */
    private void table(List<String> measurements, List<String> columns, Function<SetupRows, List<String>> cells) {
        List<String> header = new ArrayList<>(List.of("peer", "setup", "durability"));
        columns.forEach(column -> header.add(column.equals("verdict") ? column : ">" + column));
        Table table = new Table(header.toArray(String[]::new));
        Map<List<String>, List<JsonNode>> bySetup = rows.stream()
                .collect(Collectors.groupingBy(
                        row -> List.of(
                                row.path("peer").asText(),
                                setupTitle(row),
                                row.path("durability").asText()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        bySetup.forEach((key, setupRows) -> {
            if (setupRows.stream()
                    .anyMatch(
                            row -> measurements.contains(row.path("measurement").asText()))) {
                List<String> line = new ArrayList<>(key);
                line.addAll(cells.apply(new SetupRows(setupRows)));
                table.row(line.toArray());
            }
        });
        System.out.print(table.text());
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
                .sorted(Comparator.comparingInt(name -> Integer.parseInt(name.substring(prefix.length()))))
                .toList();
    }

    private static List<String> columns(List<String> names, String prefix, String newPrefix, List<String> suffixes) {
        return names.stream()
                .flatMap(name -> suffixes.stream().map(suffix -> newPrefix + name.substring(prefix.length()) + suffix))
                .toList();
    }

    static String figure(double value) {
        return Numbers.fixed(value, Math.abs(value) < 10 ? 1 : 0);
    }

    /** The results of one setup. */
    record SetupRows(List<JsonNode> rows) {

        /** The sorted values of a field. An empty measurement name selects all measurements. */
        private double[] values(String measurement, String field) {
            return rows.stream()
                    .filter(row -> (measurement.isEmpty()
                                    || measurement.equals(
                                            row.path("measurement").asText()))
                            && row.has(field))
                    .mapToDouble(row -> row.get(field).asDouble())
                    .sorted()
                    .toArray();
        }

        private String cell(String measurement, String field, ToDoubleFunction<double[]> function) {
            double[] values = values(measurement, field);
            return values.length == 0 ? "-" : figure(function.applyAsDouble(values));
        }

        private static double medianOf(double[] ascending) {
            int middle = ascending.length / 2;
            return ascending.length % 2 == 1 ? ascending[middle] : (ascending[middle - 1] + ascending[middle]) / 2;
        }

        /** The median, or NaN if the field was not measured. */
        double value(String measurement, String field) {
            double[] values = values(measurement, field);
            return values.length == 0 ? Double.NaN : medianOf(values);
        }

        String median(String measurement, String field) {
            return cell(measurement, field, SetupRows::medianOf);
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

        String runs(String measurement) {
            return Long.toString(rows.stream()
                    .filter(row -> measurement.equals(row.path("measurement").asText()))
                    .count());
        }

        /** The range of the runs, relative to their median. */
        String spread(String measurement, String field) {
            return cell(measurement, field, values -> 100 * (values[values.length - 1] - values[0]) / medianOf(values))
                    + "%";
        }

        String openLoop(String measurement) {
            double[] reached = values(measurement, "perSecond");
            if (reached.length == 0) {
                return "-";
            }
            double rate = Double.parseDouble(measurement.substring("open-".length()));
            String latency = Stream.of("p50Micros", "p99Micros", "p999Micros")
                    .map(field -> median(measurement, field))
                    .collect(Collectors.joining(" / "));
            return medianOf(reached) >= PeerBench.SUSTAINED * rate
                    ? latency
                    : "not sustained (" + figure(medianOf(reached)) + "/s)";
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
