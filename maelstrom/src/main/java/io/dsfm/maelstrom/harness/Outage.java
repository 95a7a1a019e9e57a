package io.dsfm.maelstrom.harness;

import io.dsfm.maelstrom.check.HistoryEvent;
import io.dsfm.maelstrom.harness.fault.Nemesis;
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

    /** Events that accompany other faults. */
    private static final Set<String> NOT_FAULTS = Set.of("snapshot", Nemesis.NO_QUORUM, Nemesis.QUORUM);

    public static final Outage NONE = new Outage(Duration.ZERO, "");

    double seconds() {
        return length.toMillis() / 1000.0;
    }

    /** Whether the group should have recovered sooner. */
    boolean isTooLong() {
        return length.compareTo(MAX_ACCEPTED) > 0;
    }

    static Outage longest(List<HistoryEvent> history) {
        Outage longest = NONE;
        String lastFault = "";
        boolean lacksQuorum = false;
        long sinceNanos = -1;
        List<HistoryEvent> afterStartup = history.stream()
                .dropWhile(event -> event.type() != HistoryEvent.Type.OK)
                .toList();
        for (HistoryEvent event : afterStartup) {
            boolean isFault = event.process() == HistoryEvent.NEMESIS;
            boolean losesQuorum = event.function().equals(Nemesis.NO_QUORUM);
            if (isFault && !NOT_FAULTS.contains(event.function())) {
                lastFault = event.function() + " " + event.value().asText();
            }
            boolean isOver = losesQuorum
                    || !lacksQuorum && (event.type() == HistoryEvent.Type.OK || isFault && startsFault(event));
            if (isOver && sinceNanos >= 0) {
                Duration length = Duration.ofNanos(event.timeNanos() - sinceNanos);
                longest = length.compareTo(longest.length()) > 0 ? new Outage(length, lastFault) : longest;
            }
            if (losesQuorum) {
                lacksQuorum = true;
                sinceNanos = -1;
            } else if (isOver || event.function().equals(Nemesis.QUORUM)) {
                lacksQuorum = false;
                sinceNanos = event.timeNanos();
            }
        }
        return longest;
    }

    private static boolean startsFault(HistoryEvent event) {
        return event.function().startsWith("start-") || FAULT_STARTS.contains(event.function());
    }
}
