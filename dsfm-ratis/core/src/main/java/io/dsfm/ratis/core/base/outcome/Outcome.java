package io.dsfm.ratis.core.base.outcome;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import org.jspecify.annotations.Nullable;

/**
 * What happened to one input on one instance: it was executed, deduplicated or rejected. All correct instances produce
 * the same outcomes in the same order.
 *
 * @param position numbers the outcomes of all kinds from 1; outcomes of different instances are matched by it
 * @param term the term of the entry that contains the input (for a retry, the retry's entry)
 * @param logIndex the index of that entry
 * @param clientId 0 for a timer
 * @param sessionId the session that sent the input, or the newly opened session; 0 for a timer
 * @param number the request number, the timer id, or an opened session's last executed request number
 * @param detail the expected request number, the session limit or {@link #MAY_BE_FORGOTTEN}, depending on {@code kind};
 *     otherwise 0
 * @param correlationId from {@link Input.OpenSession}
 * @param response the new or cached response, or null
 * @param chainDigest the digest of all outputs up to and including this one
 * @param stateDigest the digest of the state after the input, or 0 if none was taken
 * @param level the release level that the client requested
 * @param owner the sender; {@link Owner#NONE} if unknown or for a timer
 * @param isFallback whether the state machine {@linkplain io.dsfm.statemachine.Outputs#markFailed failed} on the input;
 *     false for a retry
 */
public record Outcome(
        OutcomeKind kind,
        long position,
        long term,
        long logIndex,
        long clientId,
        long sessionId,
        long number,
        long detail,
        long correlationId,
        @Nullable Response response,
        long chainDigest,
        long stateDigest,
        ReleaseLevel level,
        Owner owner,
        boolean isFallback)
        implements OutcomeRun {

    /** The detail of an opened session whose client id may have had requests that the group has forgotten. */
    public static final long MAY_BE_FORGOTTEN = 1;

    @Override
    public long firstPosition() {
        return position;
    }

    @Override
    public long lastPosition() {
        return position;
    }

    @Override
    public long executedIndex() {
        return response == null ? logIndex : Math.min(response.index(), logIndex);
    }

    @Override
    public long sequenceAt(long at) {
        return response == null ? 0 : response.sequence();
    }

    @Override
    public long chainDigestAt(long at) {
        return chainDigest;
    }

    @Override
    public int outputBytesAt(long at) {
        return outputBytes();
    }

    @Override
    public int outputBytes() {
        return response == null ? 0 : response.output().length;
    }

    @Override
    public Outcome at(long at) {
        return slice(at, at);
    }

    @Override
    public Outcome slice(long from, long through) {
        if (from != position || through != position) {
            throw new IllegalArgumentException(
                    "invalid range of outcomes: from=" + from + ", through=" + through + ", accepted: " + position);
        }
        return this;
    }

    /** Whether two instances produced the same outcome, judged by digest. Their states are for the group to judge. */
    public boolean agreesWith(Outcome other) {
        return position == other.position
                && kind == other.kind
                && isFallback == other.isFallback
                && term == other.term
                && logIndex == other.logIndex
                && responsesAgree(response, other.response)
                && clientId == other.clientId
                && sessionId == other.sessionId
                && number == other.number
                && detail == other.detail;
    }

    static boolean responsesAgree(@Nullable Response one, @Nullable Response other) {
        return one == null || other == null ? one == null && other == null : one.agreesWith(other);
    }
}
