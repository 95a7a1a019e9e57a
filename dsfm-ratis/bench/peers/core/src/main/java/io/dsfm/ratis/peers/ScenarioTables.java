package io.dsfm.ratis.peers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dsfm.ratis.harness.report.Table;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/** Prints the results of {@link Drill}s. Runs are not merged, because their worst cases are the point. */
final class ScenarioTables {

    private ScenarioTables() {}

    static void print(List<JsonNode> rows) {
        print("Scenarios (milliseconds from the due time)", totals(rows));
        print("Scenarios by event (milliseconds; worst case, and the sum of the time without answers)", events(rows));
    }

    private static void print(String title, Table table) {
        if (!table.isEmpty()) {
            System.out.print("\n## " + title + "\n\n" + table.text());
        }
    }

    private static Table totals(List<JsonNode> rows) {
        Table table = new Table(
                "peer",
                "setup",
                ">MiB",
                ">rate",
                ">seconds",
                ">p50",
                ">p99",
                ">p99.99",
                ">max",
                ">without answers",
                ">failed requests",
                ">GC pause");
        for (JsonNode row : measurements(rows, "scenario")) {
            table.row(
                    row.path("peer").asText(),
                    row.path("setup").asText(),
                    row.path("stateMebibytes").asLong(),
                    row.path("rate").asLong(),
                    figure(row, "seconds"),
                    figure(row, "p50Millis"),
                    figure(row, "p99Millis"),
                    figure(row, "p9999Millis"),
                    figure(row, "maxMillis"),
                    figure(row, "stalledMillis"),
                    row.path("failures").asLong(),
                    figure(row, "gcMillis"));
        }
        return table;
    }

    private static Table events(List<JsonNode> rows) {
        Table table = new Table(
                "peer",
                "setup",
                "event",
                ">times",
                ">longest wait",
                ">without answers",
                ">GC pause",
                ">lasted (s)",
                ">in the quorum (s)",
                ">caught up (s)");
        Map<List<String>, List<JsonNode>> byEvent = measurements(rows, "event").stream()
                .collect(Collectors.groupingBy(
                        row -> List.of(
                                row.path("peer").asText(),
                                row.path("setup").asText(),
                                row.path("event").asText() + (row.has("problem") ? " (failed)" : ""),
                                row.path("run").asText()),
                        LinkedHashMap::new,
                        Collectors.toList()));
        byEvent.forEach((key, events) -> table.row(
                key.get(0),
                key.get(1),
                key.get(2),
                events.size(),
                max(events, "maxMillis"),
                Summary.figure(values(events, "stalledMillis").sum()),
                max(events, "gcMillis"),
                max(events, "seconds"),
                max(events, "quorumSeconds"),
                max(events, "caughtUpSeconds")));
        return table;
    }

    private static List<JsonNode> measurements(List<JsonNode> rows, String name) {
        return rows.stream()
                .filter(row -> row.path("measurement").asText().equals(name))
                .toList();
    }

    private static String figure(JsonNode row, String field) {
        return Summary.figure(row.path(field).asDouble());
    }

    private static String max(List<JsonNode> rows, String field) {
        OptionalDouble max = values(rows, field).max();
        return max.isPresent() ? Summary.figure(max.getAsDouble()) : "-";
    }

    private static DoubleStream values(List<JsonNode> rows, String field) {
        return rows.stream()
                .filter(row -> row.has(field))
                .mapToDouble(row -> row.get(field).asDouble());
    }
}
