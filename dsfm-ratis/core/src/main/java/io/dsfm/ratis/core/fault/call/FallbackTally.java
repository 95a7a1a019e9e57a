package io.dsfm.ratis.core.fault.call;

import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import java.util.Objects;
import java.util.Optional;

/**
 * Counts the {@linkplain Outcome#isFallback fallbacks} of an offline replay. The log does not record whether the group
 * accepted them, so only a later checkpoint can show that another variant's output won. It cannot even do that for a
 * timer, whose output may be empty either way.
 *
 * <p>Threading: one thread.
 */
public final class FallbackTally {

    private long count;
    private String first = "";
    private long lastSequence;
    private boolean hasTimer;
    private long checkedSequence;

    public void add(Outcome fallback, Throwable cause) {
        lastSequence = Objects.requireNonNull(fallback.response()).sequence();
        hasTimer |= fallback.kind() == OutcomeKind.TIMER_FIRED;
        count++;
        if (count == 1) {
            first = "firstSequence=" + lastSequence + ", cause=" + cause;
        }
    }

    /** The outputs through this sequence match a checkpoint. */
    public void onChecked(long sequence) {
        checkedSequence = sequence;
    }

    /** Returns a note for the user; empty if there was no fallback. */
    public Optional<String> note(String variant) {
        if (count == 0) {
            return Optional.empty();
        }
        String doubt = hasTimer || lastSequence > checkedSequence
                ? "; no checkpoint confirms that the group did too, so if it also ran another implementation, use that"
                        + " one and compare the digests"
                : ", as the group did";
        return Optional.of("variant " + variant + " failed on inputs and rolled them back" + doubt + ": inputs=" + count
                + ", " + first);
    }
}
