package io.dsfm.maelstrom.report;

import io.dsfm.maelstrom.check.HistoryEvent;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The time during which a fault was active.
 *
 * @param detail the affected nodes
 * @param toNanos when the fault was healed, or the end of the history
 */
record FaultWindow(String kind, String detail, long fromNanos, long toNanos) {

    /** Maps an event that heals a fault to the event that started it. */
    private static final Map<String, String> ENDS =
            Map.of("restart", "kill", "resume", "pause", "end-change", "begin-change");

    private static final String START = "start-";
    private static final String STOP = "stop-";

    /** Events that add detail to an active fault, or have no duration. */
    private static final Set<String> REMARKS = Set.of("dropped", "flipped", "refused", "snapshot");

    /** Returns all fault windows of a history, by start time. */
    static List<FaultWindow> of(List<HistoryEvent> history) {
        List<FaultWindow> windows = new ArrayList<>();
        Map<String, HistoryEvent> open = new LinkedHashMap<>();
        long last = 0;
        for (HistoryEvent event : history) {
            last = Math.max(last, event.timeNanos());
            if (event.process() != HistoryEvent.NEMESIS || REMARKS.contains(event.function())) {
                continue;
            }
            String function = event.function().equals("power-cut") ? "kill" : event.function();
            boolean isClockReset =
                    function.equals("clock-jump") && event.value().asText().matches(".* 0 ms");
            String stopped = function.startsWith(STOP) ? START + function.substring(STOP.length()) : ENDS.get(function);
            String began = isClockReset ? function : stopped;
            HistoryEvent beginning = began != null ? open.remove(began) : open.put(function, event);
            if (beginning != null) {
                windows.add(window(beginning, event.timeNanos()));
            }
        }
        for (HistoryEvent beginning : open.values()) {
            windows.add(window(beginning, last));
        }
        windows.sort((one, other) -> Long.compare(one.fromNanos(), other.fromNanos()));
        return windows;
    }

    private static FaultWindow window(HistoryEvent beginning, long toNanos) {
        return new FaultWindow(
                beginning.function().replace(START, "").replace("begin-", ""),
                beginning.value().isTextual()
                        ? beginning.value().textValue()
                        : beginning.value().toString(),
                beginning.timeNanos(),
                toNanos);
    }
}
