package io.dsfm.ratis.application.version;

import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.TimerChange;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * An output's timer changes, without the one by which a service makes its sent calls part of the output.
 *
 * @param sentCalls the fingerprint of those calls in hexadecimal, or empty if there are none
 * @param calls a line for each call; empty if only their fingerprint is known
 */
public record TimersAndCalls(List<TimerChange> timers, String sentCalls, List<String> calls) {

    static final String SENT_CALL = "sent call";

    public static TimersAndCalls of(Given output, TextFormat format) {
        List<TimerChange> timers = new ArrayList<>();
        String sentCalls = "";
        for (TimerChange change : output.timers()) {
            if (!change.isScheduled() && format.standsForSentCalls(change.timerId())) {
                sentCalls = HexFormat.of().toHexDigits(change.timerId());
            } else {
                timers.add(change);
            }
        }
        return new TimersAndCalls(
                timers, sentCalls, sentCalls.isEmpty() ? List.of() : format.formatSentCalls(output.sentCalls()));
    }

    /** Returns the calls for a report. Each line starts with {@link #SENT_CALL}. */
    public List<String> callLines() {
        if (calls.isEmpty() && !sentCalls.isEmpty()) {
            return List.of(SENT_CALL + "s " + sentCalls);
        }
        return calls.stream().map(call -> SENT_CALL + " " + call).toList();
    }
}
