package io.dsfm.maelstrom.harness;

import io.dsfm.maelstrom.check.HistoryEvent;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * A period in which no operation succeeded although a quorum was available. Each new fault starts a new period.
 *
 * @param after the last nemesis event before the period ended, or empty if there was none
 */
public record Outage(Duration length, String after) {

    private static final Duration MAX_ACCEPTED = Duration.ofSeconds(5);

    private static final Set<String> FAULT_STARTS = Set.of("kill", "power-cut", "pause", "clock-jump");

    /** No outage. */
    public static final Outage NONE = new Outage(Duration.ZERO, "");

    /** Whether the group should have recovered sooner. */
    boolean isTooLong() {
        return length.compareTo(MAX_ACCEPTED) > 0;
    }

    /** The longest outage in the history of a group with the given number of nodes. */
    static Outage longest(List<HistoryEvent> history, int nodes) {
        Outage longest = NONE;
        String lastFault = "";
        boolean isMajorityDead = false;
        long sinceNanos = -1;
        for (HistoryEvent event : history) {
            boolean isFault = event.process() == HistoryEvent.NEMESIS;
            boolean isMajorityKilled = isFault && killsMajority(event, nodes);
            if (isFault && !event.function().equals("snapshot")) { // a request precedes every other fault
                lastFault = event.function() + " " + event.value().asText();
            }
            boolean isOver = isMajorityKilled
                    || !isMajorityDead && (event.type() == HistoryEvent.Type.OK || isFault && startsFault(event));
            if (isOver && sinceNanos >= 0) {
                Duration length = Duration.ofNanos(event.timeNanos() - sinceNanos);
                longest = length.compareTo(longest.length()) > 0 ? new Outage(length, lastFault) : longest;
            }
            if (isMajorityKilled) {
                isMajorityDead = true;
                sinceNanos = -1;
            } else if (isOver || isMajorityDead && event.function().equals("restart")) {
                isMajorityDead = false;
                sinceNanos = event.timeNanos();
            }
        }
        return longest;
    }

    private static boolean startsFault(HistoryEvent event) {
        return event.function().startsWith("start-") || FAULT_STARTS.contains(event.function());
    }

    private static boolean killsMajority(HistoryEvent event, int nodes) {
        boolean isDeath = event.function().equals("kill") || event.function().equals("power-cut");
        return isDeath && event.value().asText().split(",", -1).length > nodes / 2;
    }
}
