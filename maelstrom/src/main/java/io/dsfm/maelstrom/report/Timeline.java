package io.dsfm.maelstrom.report;

import io.dsfm.maelstrom.check.HistoryEvent;
import io.dsfm.maelstrom.check.Operation;
import io.dsfm.ratis.harness.report.Block;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.harness.report.Report;
import io.dsfm.ratis.harness.report.Text;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Draws a history like Jepsen's timeline: time runs downwards, each client has a column, and each operation is a box from its
 * invocation to its completion. Operations that a finding mentions are outlined in red.
 */
final class Timeline {

    /** Browsers become slow with more boxes. */
    private static final int MAX_OPERATIONS = 3_000;

    private static final int COLUMN_WIDTH = 130;
    private static final int ROW_HEIGHT = 18;
    private static final int FAULTS_WIDTH = 90;
    /** An operation in a checker's finding. The group is the index of its invocation. */
    private static final Pattern MENTION = Pattern.compile("\\[(\\d+)(?:-\\d+)? process \\d+ ");

    private static final String STYLE = """
            <style>
            #plot { position: relative; font-size: 12px; }
            #plot div { position: absolute; overflow: hidden; white-space: nowrap; padding: 0 3px; }
            .op { color: #1b1f27; border-radius: 2px; border: 1px solid #00000030; }
            .ok { background: #b7e1a1; } .fail { background: #f5d0a0; } .info { background: #f2a6a6; }
            .named { outline: 3px solid #d40000; z-index: 2; } .fault { background: var(--bad-soft); }
            </style>
            """;

    private Timeline() {}

    static String page(List<HistoryEvent> history, List<String> findings, int clients) {
        Set<Long> mentioned = findings.stream()
                .flatMap(finding -> MENTION.matcher(finding).results())
                .map(match -> Long.parseLong(match.group(1)))
                .collect(Collectors.toCollection(TreeSet::new));
        List<Operation> operations = Operation.of(history);
        int first = firstShown(operations, mentioned);
        List<Operation> shown = operations.subList(first, Math.min(operations.size(), first + MAX_OPERATIONS));
        String subtitle = shown.size() + " of " + operations.size() + " operations"
                + (shown.size() < operations.size()
                        ? ", starting at number " + (first + 1) + "; history.edn has all of them"
                        : "")
                + ". Time runs downwards, one row per event. Hover over a box for details.";
        List<Text> links = mentioned.stream()
                .map(index -> Text.link("operation " + index, "#op" + index))
                .toList();
        return new Report("Timeline", subtitle)
                .section("Operations mentioned in findings", "", new Block.Items(links))
                .section("", "", new Block.Html(draw(history, shown, mentioned, clients)))
                .html();
    }

    /** If not all operations fit, starts shortly before the first one that a finding mentions. */
    private static int firstShown(List<Operation> operations, Set<Long> mentioned) {
        long index = mentioned.stream().findFirst().orElse(0L);
        int earlier = (int) operations.stream()
                .filter(operation -> operation.start() < index)
                .count();
        return Math.max(0, Math.min(earlier - MAX_OPERATIONS / 3, operations.size() - MAX_OPERATIONS));
    }

    private static String draw(List<HistoryEvent> history, List<Operation> shown, Set<Long> mentioned, int clients) {
        // Row 0 has the column headings. Each invocation and completion takes one further row.
        List<HistoryEvent> events = shown.stream()
                .flatMap(operation ->
                        Stream.concat(Stream.of(operation.invoked()), Stream.ofNullable(operation.ended())))
                .sorted(Comparator.comparingLong(HistoryEvent::index))
                .toList();
        List<Long> indexes = events.stream().map(HistoryEvent::index).toList();
        int width = FAULTS_WIDTH + clients * COLUMN_WIDTH;
        StringBuilder html = new StringBuilder(STYLE + "<div id=\"plot\" style=\"height:"
                + (events.size() + 2) * ROW_HEIGHT + "px;width:" + width + "px\">\n");
        for (int client = 0; client < clients; client++) {
            int left = FAULTS_WIDTH + client * COLUMN_WIDTH;
            html.append(box("class=\"strong\"", left, COLUMN_WIDTH, 0, 1, "", "client " + client));
        }
        for (FaultWindow fault : FaultWindow.of(history)) {
            int top = rowAt(events, fault.fromNanos());
            int bottom = rowAt(events, fault.toNanos());
            if (bottom > top) {
                html.append(box(
                        "class=\"fault\"", 0, width, top, bottom, fault.kind() + ": " + fault.detail(), fault.kind()));
            }
        }
        for (Operation operation : shown) {
            HistoryEvent invoked = operation.invoked();
            HistoryEvent ended = operation.ended();
            String attributes = "class=\"op " + operation.type().name().toLowerCase(Locale.ROOT)
                    + (mentioned.contains(invoked.index()) ? " named" : "") + "\" id=\"op" + invoked.index() + "\"";
            int left = FAULTS_WIDTH + Math.floorMod(invoked.process(), clients) * COLUMN_WIDTH;
            int top = 1 + Collections.binarySearch(indexes, invoked.index());
            int bottom = 1 + (ended == null ? events.size() : Collections.binarySearch(indexes, ended.index()));
            String label = invoked.function() + " " + operation.value();
            html.append(box(attributes, left, COLUMN_WIDTH - 8, top, bottom, details(operation), label));
        }
        return html.append("</div>\n").toString();
    }

    private static int rowAt(List<HistoryEvent> events, long nanos) {
        long earlier =
                events.stream().filter(event -> event.timeNanos() < nanos).count();
        return 1 + (int) earlier;
    }

    private static String details(Operation operation) {
        HistoryEvent invoked = operation.invoked();
        HistoryEvent ended = operation.ended();
        String completion = ended == null
                ? "never completed"
                : operation.type().name().toLowerCase(Locale.ROOT) + " after "
                        + Numbers.fixed(operation.latencyMillis(), 3) + " ms: " + ended.value()
                        + (ended.error() == null ? "" : " " + ended.error());
        return "process " + invoked.process() + " at " + Numbers.fixed(invoked.timeNanos() / 1e9, 3) + " s\n"
                + invoked.function() + " " + invoked.value() + "\n" + completion;
    }

    private static String box(
            String attributes, int left, int width, int topRow, int bottomRow, String tooltip, String text) {
        return String.format(
                Locale.ROOT,
                "<div %s style=\"left:%dpx;width:%dpx;top:%dpx;height:%dpx\" title=\"%s\">%s</div>%n",
                attributes,
                left,
                width,
                topRow * ROW_HEIGHT,
                (bottomRow - topRow) * ROW_HEIGHT,
                Text.escape(tooltip),
                Text.escape(text));
    }
}
