package io.dsfm.ratis.core.release;

import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.race.Arbiter;
import io.dsfm.ratis.core.race.QuarantineReason;
import java.util.List;
import java.util.function.LongUnaryOperator;

/**
 * Keeps an outcome from becoming a result if its instance has executed a call that the group has failed or skipped.
 *
 * <p>Threading: one thread.
 */
public final class SkipFilter {

    private final Arbiter arbiter;
    private final ReleaseGate gate;

    /** By instance: the position of the last call that it has failed because the group said so. */
    private final long[] failedPosition;

    private Skips skips = Skips.NONE;
    private long restoredIndex;

    public SkipFilter(int instances, Arbiter arbiter, ReleaseGate gate) {
        this.arbiter = arbiter;
        this.gate = gate;
        this.failedPosition = new long[instances];
    }

    /**
     * Takes the node's skips, and returns whether its log has a call that is newly skipped. Call it after an outcome has
     * arrived and before it is offered, so that whatever the arbiter has was computed without the new skips.
     *
     * @param termAt gives the term of a log entry
     */
    public boolean onSkips(Skips latest, LongUnaryOperator termAt) {
        Skips before = skips;
        if (latest.equals(before)) {
            return false;
        }
        skips = latest;
        List<Skips.Skip> added = latest.all().stream()
                .filter(skip -> !before.covers(skip)
                        && skip.index() > restoredIndex
                        && termAt.applyAsLong(skip.index()) == skip.term())
                .toList();
        added.forEach(this::overrule);
        return !added.isEmpty();
    }

    private void overrule(Skips.Skip skip) {
        for (int i = 0; i < failedPosition.length && arbiter.decidedPosition() < skip.position(); i++) {
            if (arbiter.offeredPosition(i) >= skip.position()) {
                arbiter.onUntrusted(i, QuarantineReason.SKIPPED);
            }
        }
        // Checked last, since one instance's quarantine can make another's outcome the result.
        if (arbiter.decidedPosition() >= skip.position()) {
            gate.onOverruled();
        }
    }

    /** The instance's next outcome is the failure that the group has decided on. */
    public void onFailedByGroup(int instance, long position) {
        failedPosition[instance] = position;
    }

    /** Whether an offered fallback is the failure that the group has decided on. */
    public boolean isFailedByGroup(Outcome fallback) {
        return skips.kindOf(fallback.term(), fallback.logIndex(), fallback.position()) == SkipKind.FAIL;
    }

    /** Returns the first position of a run that must not be offered, or 0. */
    public long firstForbidden(int instance, OutcomeRun run) {
        long position = run.firstPosition();
        boolean isOwnFallback = run.isFallback() && failedPosition[instance] != position;
        return isOwnFallback && skips.kindOf(run.term(), run.logIndex(), position) != null
                ? position
                : firstSkipped(run);
    }

    /** Returns the first position of a run whose outcome a skip replaces, or 0. */
    private long firstSkipped(OutcomeRun run) {
        long through = Math.min(run.lastPosition(), skips.lastPosition());
        for (long position = run.firstPosition(); position <= through; position++) {
            SkipKind kind = skips.kindOf(run.term(), run.logIndex(), position);
            if (kind != null && run.isNewResult() && !(kind == SkipKind.FAIL && run.isFallback())) {
                return position;
            }
        }
        return 0;
    }

    /** All instances continue after the entry at {@code index}, and will honor these skips. */
    public void restart(long index, Skips known) {
        restoredIndex = index;
        skips = known;
    }
}
