package io.dsfm.ratis.harness.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/**
 * Draws operations like Jepsen's timeline: time runs downwards, each client has a column, and each operation is a box from
 * its invocation to its completion. Every invocation and completion takes one row, however much time lies between them.
 *
 * @param columns the headings of the clients
 * @param boxes in the order of their invocations
 */
public record Timeline(List<String> columns, List<Box> boxes, List<Band> faults) {

    /** The end of an operation that never completed. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final int COLUMN_WIDTH = 165;
    private static final int ROW_HEIGHT = 18;
    private static final int TIME_WIDTH = 55;
    private static final int FAULTS_WIDTH = 95;
    private static final int GAP_WIDTH = 8;
    /** Shifts a box to the right for each earlier one of its client that is still in flight. */
    private static final int INDENT_WIDTH = 8;

    private static final int INDENTS_MAX = 3;
    private static final int ROWS_PER_TIME = 10;

    private static final String STYLE = """
            <style>
            .timeline { position: relative; font-size: 12px; }
            .timeline div { position: absolute; overflow: hidden; white-space: nowrap; text-overflow: ellipsis; padding: 0 3px; }
            .timeline .op { white-space: normal; overflow-wrap: anywhere; line-height: 17px; }
            .op { color: #1b1f27; border-radius: 2px; border: 1px solid #00000030; }
            .ok { background: #b7e1a1; } .rejected { background: #d5dae3; }
            .fail { background: #f5d0a0; } .info { background: #f2a6a6; }
            .named { outline: 3px solid #d40000; z-index: 2; scroll-margin-top: 40vh; } .fault { background: var(--bad-soft); }
            </style>
            """;

    /** How an operation ended. */
    public enum End {
        OK,
        /** It was executed, and the application rejected it. */
        REJECTED,
        /** It did not take effect. */
        FAIL,
        /** Its outcome is unknown. */
        INFO
    }

    /**
     * An operation.
     *
     * @param id the anchor for links
     * @param details the tooltip
     * @param isMarked whether to outline the box in red
     */
    public record Box(
            String id,
            int column,
            long fromNanos,
            long toNanos,
            End end,
            String label,
            String details,
            boolean isMarked) {}

    /** The time during which a fault was active. */
    public record Band(String kind, String detail, long fromNanos, long toNanos) {}

    /** The invocation or completion of the box with this index. */
    private record Event(long nanos, int box, boolean isEnd) {}

    /** {@code idPrefix} keeps the anchors unique if a page shows an operation twice. */
    Block draw(String idPrefix) {
        List<Event> events = events();
        int left = TIME_WIDTH + FAULTS_WIDTH;
        int width = left + columns.size() * COLUMN_WIDTH;
        StringBuilder html = new StringBuilder(STYLE + "<div class=\"timeline\" style=\"height:"
                + (events.size() + 2) * ROW_HEIGHT + "px;width:" + width + "px\">\n");
        // Row 0 has the headings, so event i is in row i + 1.
        for (int i = 0; i < columns.size(); i++) {
            html.append(div("class=\"strong\"", left + i * COLUMN_WIDTH, COLUMN_WIDTH, 0, 1, "", columns.get(i)));
        }
        for (int i = 0; i < events.size(); i += ROWS_PER_TIME) {
            String time = Numbers.fixed(events.get(i).nanos() / 1e9, 2) + " s";
            html.append(div("class=\"quiet\"", 0, TIME_WIDTH, i + 1, i + 2, "", time));
        }
        for (Band fault : faults) {
            int top = rowAt(events, fault.fromNanos());
            int bottom = rowAt(events, fault.toNanos());
            if (bottom > top) {
                String tooltip = fault.kind() + ": " + fault.detail();
                html.append(div("class=\"fault\"", TIME_WIDTH, width - TIME_WIDTH, top, bottom, tooltip, fault.kind()));
            }
        }
        drawBoxes(events, left, idPrefix, html);
        return new Block.Html(html.append("</div>\n").toString());
    }

    private List<Event> events() {
        List<Event> events = new ArrayList<>();
        for (int i = 0; i < boxes.size(); i++) {
            events.add(new Event(boxes.get(i).fromNanos(), i, false));
            if (boxes.get(i).toNanos() != NEVER) {
                events.add(new Event(boxes.get(i).toNanos(), i, true));
            }
        }
        events.sort(Comparator.comparingLong(Event::nanos));
        return events;
    }

    private void drawBoxes(List<Event> events, int left, String idPrefix, StringBuilder html) {
        int[] tops = new int[boxes.size()];
        int[] bottoms = new int[boxes.size()];
        int[] indents = new int[boxes.size()];
        int[] inFlight = new int[columns.size()];
        for (int i = 0; i < events.size(); i++) {
            Event event = events.get(i);
            int column = boxes.get(event.box()).column();
            if (event.isEnd()) {
                bottoms[event.box()] = i + 1;
                inFlight[column]--;
            } else {
                tops[event.box()] = i + 1;
                bottoms[event.box()] = events.size() + 1;
                indents[event.box()] = Math.min(inFlight[column], INDENTS_MAX) * INDENT_WIDTH;
                inFlight[column]++;
            }
        }
        for (int i = 0; i < boxes.size(); i++) {
            Box box = boxes.get(i);
            String attributes = "class=\"op " + box.end().name().toLowerCase(Locale.ROOT)
                    + (box.isMarked() ? " named" : "") + "\" id=\"" + Text.escape(idPrefix + box.id()) + "\"";
            int x = left + box.column() * COLUMN_WIDTH + indents[i];
            int width = COLUMN_WIDTH - GAP_WIDTH - indents[i];
            html.append(div(attributes, x, width, tops[i], bottoms[i], box.details(), box.label()));
        }
    }

    private static int rowAt(List<Event> events, long nanos) {
        return 1 + (int) events.stream().filter(event -> event.nanos() < nanos).count();
    }

    private static String div(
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
