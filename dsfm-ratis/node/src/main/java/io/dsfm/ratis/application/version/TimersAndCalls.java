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
 */
public record TimersAndCalls(List<TimerChange> timers, String sentCalls) {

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
        return new TimersAndCalls(timers, sentCalls);
    }
}
