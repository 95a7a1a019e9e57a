package io.dsfm.ratis.core.base.outcome;

import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;

/**
 * Outcomes at consecutive positions, from one entry and one instance, that are arbitrated and released alike. It is the
 * unit of work between an instance and the clients: either many ordinary results, or a single {@link Outcome}.
 *
 * <p>The methods mean the same as those of {@link Outcome}. Those without a position apply to the whole run.
 *
 * <p>Threading: immutable.
 */
public sealed interface OutcomeRun permits Outcome, ResultRun {
    long firstPosition();

    /** Returns the last position, inclusive. */
    long lastPosition();

    /** Returns the number of outcomes, at least 1. */
    default int size() {
        return (int) (lastPosition() - firstPosition() + 1);
    }

    OutcomeKind kind();

    long term();

    long logIndex();

    /** Returns the index of the entry that produced the responses, which for a retry is an earlier entry. */
    long executedIndex();

    ReleaseLevel level();

    Owner owner();

    boolean isFallback();

    /** Whether the state machine executed inputs, which adds results to the sequence. */
    default boolean isNewResult() {
        return kind() == OutcomeKind.EXECUTED || kind() == OutcomeKind.TIMER_FIRED;
    }

    /** Returns the sequence of a response, or 0 if there is none. */
    long sequenceAt(long position);

    long chainDigestAt(long position);

    /** Returns the size of an encoded output, or 0 if there is none. */
    int outputBytesAt(long position);

    int outputBytes();

    /** Returns one outcome as an object, which may copy its output. */
    Outcome at(long position);

    /** Returns the outcomes at the positions {@code from} to {@code through}, inclusive. */
    OutcomeRun slice(long from, long through);

    /** Whether two instances produced the same outcome at a position, judged by digest. */
    static boolean agree(OutcomeRun one, OutcomeRun other, long position) {
        return one instanceof ResultRun results && other instanceof ResultRun others
                ? results.agreesWith(others, position)
                : one.at(position).agreesWith(other.at(position));
    }
}
