package io.dsfm.ratis.core.race;

import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import org.jspecify.annotations.Nullable;

/**
 * Merges the results that an {@link Arbiter} decides one by one back into runs, and keeps them in order with its other
 * effects.
 *
 * <p>Threading: one thread.
 */
final class ResultMerger implements ArbiterEffects {
    private final ArbiterEffects next;
    /** The source of the results that are not passed on yet, or null. */
    private @Nullable OutcomeRun source;

    private long from;
    private long through;

    ResultMerger(ArbiterEffects next) {
        this.next = next;
    }

    /** Adds the next result, which is held until {@link #flush} or another effect. */
    void add(OutcomeRun run, long position) {
        if (run != source) {
            flush();
            source = run;
            from = position;
        }
        through = position;
    }

    void flush() {
        OutcomeRun run = source;
        if (run != null) {
            source = null;
            next.first(run.slice(from, through));
        }
    }

    @Override
    public void first(OutcomeRun results) {
        flush();
        next.first(results);
    }

    @Override
    public void divergence(Divergence divergence) {
        flush();
        next.divergence(divergence);
    }

    @Override
    public void dissent(int instance, Outcome own, CheckpointAt result, boolean isFirst) {
        flush();
        next.dissent(instance, own, result, isFirst);
    }

    @Override
    public void quarantine(int instance, QuarantineReason reason) {
        flush();
        next.quarantine(instance, reason);
    }

    @Override
    public void halted(long position) {
        flush();
        next.halted(position);
    }

    @Override
    public void onFallback(Outcome fallback) {
        flush();
        next.onFallback(fallback);
    }

    @Override
    public FallbackRuling rule(Outcome fallback, boolean isUnanimous) {
        flush();
        return next.rule(fallback, isUnanimous);
    }
}
