package io.dsfm.ratis.core.race;

import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Remembers which of the {@link Arbiter}'s results were fallbacks. Ordinary results cost no memory, since terms are
 * stored as runs.
 *
 * <p>Threading: one thread.
 *
 * <p>Invariant: every result from {@code firstPosition} on is known.
 */
final class ResultHistory {

    /** The number of fallbacks, and of terms, that are remembered. */
    static final int KEPT_MAX = 65_536;

    private static final long NO_TERM = -1;

    /** The term of each run of results, by its first position. */
    private final TreeMap<Long, Long> terms = new TreeMap<>();

    private final TreeSet<Long> fallbacks = new TreeSet<>();
    private long firstPosition = 1;
    private long lastTerm = NO_TERM;
    /** No fallback is above this position. */
    private long lastFallback;

    /** Records the next results. A fallback is always a run of its own. */
    void add(OutcomeRun run) {
        add(run, run.firstPosition());
    }

    /** Records the next result, which is the one at {@code position} in a run. */
    void add(OutcomeRun result, long position) {
        if (result.term() != lastTerm) {
            lastTerm = result.term();
            terms.put(position, lastTerm);
            if (terms.size() > KEPT_MAX) {
                terms.pollFirstEntry();
            }
        }
        if (result.isFallback()) {
            lastFallback = position;
            fallbacks.add(lastFallback);
            if (fallbacks.size() > KEPT_MAX) {
                firstPosition = fallbacks.first() + 1;
                fallbacks.pollFirst();
            }
        }
    }

    /** Forgets the results after {@code position}. */
    void truncate(long position) {
        terms.tailMap(position, false).clear();
        fallbacks.tailSet(position, false).clear();
        firstPosition = Math.min(firstPosition, position + 1);
        lastTerm = NO_TERM;
    }

    /** Forgets all results. The next one follows {@code position}. */
    void restart(long position) {
        truncate(0);
        firstPosition = position + 1;
    }

    boolean isFallback(long position) {
        return position <= lastFallback && fallbacks.contains(position);
    }

    /** Returns the verdict on a decided position. It is {@code NOT_YET} if the result is from another term's entry. */
    FallbackVerdict verdict(long term, long position) {
        Map.Entry<Long, Long> run = terms.floorEntry(position);
        if (position < firstPosition || run == null) {
            return FallbackVerdict.UNKNOWN;
        }
        if (run.getValue() != term) {
            return FallbackVerdict.NOT_YET;
        }
        return isFallback(position) ? FallbackVerdict.ACCEPTED : FallbackVerdict.SUCCEEDED;
    }
}
