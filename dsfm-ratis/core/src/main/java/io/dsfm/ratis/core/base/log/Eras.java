package io.dsfm.ratis.core.base.log;

/**
 * Divides Raft's terms into eras. A restore or a forced recovery starts a new era, so the terms in the log tell every
 * replica where inputs may have been lost.
 */
public final class Eras {

    /** Part of the log format. It exceeds the seconds since 1970, at which earlier versions started a restored group. */
    private static final long TERMS = 10_000_000_000L;

    private Eras() {}

    static long of(long term) {
        return term / TERMS;
    }

    /** Whether history may have been lost just before this entry. A choice counts, since ids and calls may be in revoked results. */
    public static boolean beginsWith(InputBatch batch, long previousTerm) {
        Input.Decision decision = InputBatchCodec.decision(batch.bytes());
        return of(batch.term()) > of(previousTerm) || (decision != null && decision.kind() == DecisionKind.CHOOSE);
    }

    /** Whether a restore or a forced recovery precedes this term. */
    public static boolean followsLostHistory(long term) {
        return of(term) > 0;
    }

    /**
     * Returns a term in the next era. It grows with the time, so that two restores of one backup do not write different
     * entries with the same term and index.
     */
    public static long nextTerm(long term, long epochSeconds) {
        return (of(term) + 1) * TERMS + epochSeconds;
    }

    /** Raises a term within its era to the one that {@link #nextTerm} would have chosen at this time. */
    public static long termAt(long term, long epochSeconds) {
        return Math.max(term, of(term) * TERMS + epochSeconds);
    }

    /** Returns the time at which a term that {@linkplain #followsLostHistory follows lost history} was chosen, plus the elections since. */
    public static long secondsOf(long term) {
        return term % TERMS;
    }

    /** Whether a term is in an earlier era than another. */
    public static boolean precedesEraOf(long term, long other) {
        return of(term) < of(other);
    }
}
