package io.dsfm.ratis.peers;

import com.fasterxml.jackson.databind.JsonNode;
import io.dsfm.ratis.harness.report.Columns;
import io.dsfm.ratis.harness.report.Table;
import io.dsfm.ratis.peers.Summary.SetupRows;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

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
        return new Columns<JsonNode>()
                .add("peer", row -> row.path("peer").asText())
                .add("setup", row -> row.path("setup").asText())
                .add(">MiB", row -> row.path("stateMebibytes").asLong())
                .add(">rate", row -> row.path("rate").asLong())
                .add(">seconds", row -> figure(row, "seconds"))
                .add(">p50", row -> figure(row, "p50Millis"))
                .add(">p99", row -> figure(row, "p99Millis"))
                .add(">p99.99", row -> figure(row, "p9999Millis"))
                .add(">max", row -> figure(row, "maxMillis"))
                .add(">without answers", row -> figure(row, "stalledMillis"))
                .add(">failed requests", row -> row.path("failures").asLong())
                .add(">GC pause", row -> figure(row, "gcMillis"))
                .table(new SetupRows(rows).of("scenario"));
    }

    private static Table events(List<JsonNode> rows) {
        Map<List<String>, List<JsonNode>> byEvent = new SetupRows(rows)
                .of("event").stream()
                        .collect(Collectors.groupingBy(
                                row -> List.of(
                                        row.path("peer").asText(),
                                        row.path("setup").asText(),
                                        event(row),
                                        row.path("run").asText()),
                                LinkedHashMap::new,
                                Collectors.toList()));
        return new Columns<SetupRows>()
                .add("peer", events -> events.text("peer"))
                .add("setup", events -> events.text("setup"))
                .add("event", events -> event(events.rows().get(0)))
                .add(">times", events -> events.runs("event"))
                .add(">longest wait", events -> events.max("event", "maxMillis"))
                .add(">without answers", events -> Summary.figure(events.sum("stalledMillis")))
                .add(">GC pause", events -> events.max("event", "gcMillis"))
                .add(">lasted (s)", events -> events.max("event", "seconds"))
                .add(">in the quorum (s)", events -> events.max("event", "quorumSeconds"))
                .add(">caught up (s)", events -> events.max("event", "caughtUpSeconds"))
                .table(byEvent.values().stream().map(SetupRows::new).toList());
    }

    private static String event(JsonNode row) {
        return row.path("event").asText() + (row.has("problem") ? " (failed)" : "");
    }

    private static String figure(JsonNode row, String field) {
        return Summary.figure(row.path(field).asDouble());
    }
}
