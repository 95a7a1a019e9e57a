package io.dsfm.check.judge;

import io.dsfm.check.observed.Call;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What one replay of the log produced.
 *
 * @param steps the inputs and timers in order; the one with sequence {@code n} is at index {@code n - 1}
 * @param answers what the clients' queries gave, each at the earliest sequence that it could have seen; empty if the replay
 *     asked none
 * @param versionSwitch null if the version never changed
 * @param stop why the replay ended early, or null
 * @param mismatchSequence the first checkpoint that contradicts the steps; 0 for none
 */
record Transcript(
        List<Step> steps,
        List<Answer> answers,
        @Nullable Switch versionSwitch,
        @Nullable Stop stop,
        long mismatchSequence) {

    /**
     * An executed input or timer.
     *
     * @param digest covers the state, the timers and all outputs so far
     * @param fallbackCause what a service's handler threw, or null
     */
    record Step(
            long sequence,
            Subject subject,
            byte[] output,
            byte[] sentCalls,
            long digest,
            @Nullable Throwable fallbackCause) {}

    /** What a query returned after the step with this sequence. {@code bytes} is null if it threw. */
    record Answer(Call query, long sequence, byte @Nullable [] bytes) {}

    /** The state just after the switch to another version, which follows the step with this sequence. */
    record Switch(long sequence, int version, long digest) {}

    /**
     * The early end of a replay.
     *
     * @param subject what the replay was in, or had just executed
     */
    record Stop(Cause cause, long sequence, Subject subject, String description) {}

    enum Cause {
        /** The state machine threw, or called {@link System#exit}. */
        EXCEPTION,
        /** A call into the application did not return. */
        HANG,
        /** A probe has found what it looks for. */
        PROBE
    }

    Optional<Step> step(long sequence) {
        return sequence >= 1 && sequence <= steps.size()
                ? Optional.of(steps.get((int) sequence - 1))
                : Optional.empty();
    }
}
