package io.dsfm.ratis.peers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.harness.report.Table;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/** The published table: the setups by durability, and DSFM's ratio to the best peer in each column. */
final class ComparisonTable {

    private static final String RATE = "perSecond";
    private static final List<Column> COLUMNS = List.of(
            new Column("single p50 us", false, "closed-1", "p50Micros"),
            new Column("p99 us", false, "closed-1", "p99Micros"),
            new Column("CPU us", false, "closed-1", "cpuMicrosPerRequest"),
            new Column("req/s, N=64", false, "window-64", RATE),
            new Column("N=256", false, "window-256", RATE),
            new Column("N=1024", false, "window-1024", RATE),
            new Column("RSS MB", false, "verdict", "peakResidentMegabytes"),
            new Column("delayed p50 us", true, "closed-1", "p50Micros"));

    private record Column(String title, boolean isDelayed, String measurement, String field) {
        double of(List<JsonNode> setup) {
            Stream<JsonNode> rows = setup.stream().filter(row -> row.has("delayMicros") == isDelayed);
            return new Summary.SetupRows(rows.toList()).value(measurement, field);
        }

        double best(List<List<JsonNode>> setups) {
            DoubleStream values = setups.stream().mapToDouble(this::of).filter(Double::isFinite);
            return (field.equals(RATE) ? values.max() : values.min()).orElse(Double.NaN);
        }
    }

    private ComparisonTable() {}

    static void print(List<JsonNode> rows) {
        Table table = new Table(line("durability", "setup", column -> ">" + column.title()));
        for (Setup.Durability durability : Setup.Durability.values()) {
            Map<String, List<JsonNode>> setups = rows.stream()
                    .filter(row -> row.path("promise").asText().equals(durability.title()))
                    .collect(Collectors.groupingBy(
                            row -> row.path("peer").asText() + ": " + Summary.setupTitle(row),
                            TreeMap::new,
                            Collectors.toList()));
            List<List<JsonNode>> peers =
                    setups.values().stream().filter(setup -> !isDsfm(setup)).toList();
            setups.forEach((name, setup) -> {
                table.row((Object[]) line(durability.title(), name, column -> Summary.figure(column.of(setup))));
                if (isDsfm(setup) && !peers.isEmpty()) {
                    table.row((Object[]) line(
                            "", "dsfm / best peer", column -> Numbers.fixed(column.of(setup) / column.best(peers), 2)));
                }
            });
        }
        if (!table.isEmpty()) {
            System.out.print("\n## Comparison by durability\n\n" + table.text());
        }
    }

    private static boolean isDsfm(List<JsonNode> setup) {
        return setup.get(0).path("peer").asText().equals("dsfm");
    }

    private static String[] line(String durability, String setup, Function<Column, String> cell) {
        return Stream.concat(Stream.of(durability, setup), COLUMNS.stream().map(cell))
                .toArray(String[]::new);
    }
}
