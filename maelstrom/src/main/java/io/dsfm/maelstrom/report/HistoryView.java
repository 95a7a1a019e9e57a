package io.dsfm.maelstrom.report;

import io.dsfm.maelstrom.check.HistoryEvent;
import io.dsfm.maelstrom.check.Operation;
import io.dsfm.ratis.harness.report.Block;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.harness.report.Report;
import io.dsfm.ratis.harness.report.Text;
import io.dsfm.ratis.harness.report.Timeline;
import io.dsfm.ratis.harness.report.TimelinePage;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Shows a history on a {@link TimelinePage}. Operations that a finding mentions are outlined in red. */
final class HistoryView {

    /** Browsers become slow with more boxes. */
    private static final int MAX_OPERATIONS = 3_000;

    /** An operation in a checker's finding. The group is the index of its invocation. */
    private static final Pattern MENTION = Pattern.compile("\\[(\\d+)(?:-\\d+)? process \\d+ ");

    private HistoryView() {}

    static String page(List<HistoryEvent> history, List<String> findings, int clients) {
        Set<Long> mentioned = findings.stream()
                .flatMap(finding -> MENTION.matcher(finding).results())
                .map(match -> Long.parseLong(match.group(1)))
                .collect(Collectors.toCollection(TreeSet::new));
        List<Operation> operations = Operation.of(history);
        int first = firstShown(operations, mentioned);
        int shown = Math.min(operations.size(), MAX_OPERATIONS);

        String subtitle = shown + " of " + operations.size() + " operations"
                + (shown < operations.size()
                        ? ", starting at number " + (first + 1) + "; history.edn has all of them"
                        : "");
        List<Text> links = mentioned.stream()
                .map(index -> Text.link("operation " + index, "#op" + index))
                .toList();
        Report page = new Report("Timeline", subtitle)
                .section("Operations mentioned in findings", "", new Block.Items(links));
        TimelinePage<Operation> timeline = timeline(history, operations, mentioned, clients);
        timeline.addFaults(page);
        timeline.addExcerpt(page, "Operations", first, first + shown);
        return page.html();
    }

    /** If not all operations fit, starts shortly before the first one that a finding mentions. */
    private static int firstShown(List<Operation> operations, Set<Long> mentioned) {
        long index = mentioned.stream().findFirst().orElse(0L);
        int earlier = (int) operations.stream()
                .filter(operation -> operation.start() < index)
                .count();
        return Math.max(0, Math.min(earlier - MAX_OPERATIONS / 3, operations.size() - MAX_OPERATIONS));
    }

    private static TimelinePage<Operation> timeline(
            List<HistoryEvent> history, List<Operation> operations, Set<Long> mentioned, int clients) {
        List<String> columns = IntStream.range(0, clients)
                .mapToObj(client -> "client " + client)
                .toList();
        List<Timeline.Band> faults = FaultWindow.of(history).stream()
                .map(fault -> new Timeline.Band(fault.kind(), fault.detail(), fault.fromNanos(), fault.toNanos()))
                .toList();
        return new TimelinePage<>(
                columns,
                operations,
                faults,
                operation -> operation.invoked().timeNanos(),
                operation -> mentioned.contains(operation.invoked().index()),
                operation -> box(operation, mentioned, clients));
    }

    private static Timeline.Box box(Operation operation, Set<Long> mentioned, int clients) {
        HistoryEvent invoked = operation.invoked();
        HistoryEvent ended = operation.ended();
        Timeline.End end = switch (operation.type()) {
            case OK -> Timeline.End.OK;
            case FAIL -> Timeline.End.FAIL;
            case INVOKE, INFO -> Timeline.End.INFO;
        };
        return new Timeline.Box(
                "op" + invoked.index(),
                Math.floorMod(invoked.process(), clients),
                invoked.timeNanos(),
                ended == null ? Timeline.NEVER : ended.timeNanos(),
                end,
                invoked.function() + " " + operation.value(),
                details(operation),
                mentioned.contains(invoked.index()));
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
}
