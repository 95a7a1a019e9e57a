package io.dsfm.ratis.core.race;

import io.dsfm.ratis.core.base.outcome.OutcomeRun;

/**
 * Whose outcomes an {@link Arbiter} counts, how far each instance has come, and which it must wait for.
 *
 * <p>An instance's thread runs ahead of the arbiter. Outcomes that it has queued before a failure still count, and those after a rebuild
 * count only from its readmission. So this view follows the instance's {@code InstanceLife} in the order of its outcomes.
 *
 * <p>Threading: one thread.
 */
final class InstanceTracker {

    /** How many instances must agree on a new result. */
    final int needed;

    private final boolean[] isCounted;
    /** By instance: the position of its last outcome. */
    private final long[] offered;
    /** By instance: the highest position when it was admitted. The arbiter does not wait for its outcomes up to there. */
    private final long[] admittedAt;
    /**
     * By instance: whether it was paused or rebuilt and has not caught up yet. Such an instance is stalled only if it
     * has also made no progress since {@code lastNanos}.
     */
    private final boolean[] isCatchingUp;

    private final long[] lastNanos;

    InstanceTracker(int instances, int needed) {
        this.needed = needed;
        isCounted = new boolean[instances];
        offered = new long[instances];
        admittedAt = new long[instances];
        isCatchingUp = new boolean[instances];
        lastNanos = new long[instances];
        restart(0);
    }

    int size() {
        return offered.length;
    }

    boolean isCounted(int instance) {
        return isCounted[instance];
    }

    long offered(int instance) {
        return offered[instance];
    }

    long admittedAt(int instance) {
        return admittedAt[instance];
    }

    void restart(long position) {
        for (int i = 0; i < offered.length; i++) {
            admit(i, position, position);
        }
    }

    void admit(int instance, long position, long highest) {
        isCounted[instance] = true;
        offered[instance] = position;
        admittedAt[instance] = highest;
        isCatchingUp[instance] = position < highest;
    }

    void exclude(int instance) {
        isCounted[instance] = false;
    }

    void onOffered(int instance, long position, long highest, long nowNanos) {
        offered[instance] = position;
        if (isCatchingUp[instance]) {
            lastNanos[instance] = nowNanos;
            isCatchingUp[instance] = position < highest;
        }
    }

    void truncate(long position) {
        for (int i = 0; i < offered.length; i++) {
            offered[i] = Math.min(offered[i], position);
            admittedAt[i] = Math.min(admittedAt[i], position);
        }
    }

    void excuse(int instance, long nowNanos) {
        isCatchingUp[instance] = true;
        lastNanos[instance] = nowNanos;
    }

    /** Whether an instance holds up results, and lags behind another by more than {@code stallNanos}. */
    boolean isStalled(int instance, OutcomeRing ring, long decided, long nowNanos, long stallNanos) {
        // A rebuilt instance that is still replaying holds up only a fallback, or a result that needs agreement.
        boolean isReplaying = offered[instance] < admittedAt[instance];
        long due = (isReplaying ? Math.max(offered[instance], decided) : offered[instance]) + 1;
        OutcomeSet next = ring.at(due);
        long sinceNanos = isCatchingUp[instance] ? Math.max(next.firstNanos, lastNanos[instance]) : next.firstNanos;
        boolean isLate = next.position == due && nowNanos - sinceNanos > stallNanos;
        return isCounted[instance] && isLate && (!isReplaying || needed > 1 || next.fallback(this) != null);
    }

    /**
     * Whether the next new result has too few outcomes without this instance. A follower does not wait for one that lags behind
     * the leader's checkpoints, or that holds up a fallback, which a checkpoint alone may not decide.
     */
    boolean isNeeded(int instance, OutcomeRing ring, long decided, boolean isChoosing) {
        boolean isLagging = offered[instance] < decided;
        for (long position = decided + 1; position <= mostOffered(); position++) {
            OutcomeRun next = ring.at(position).firstOutcome(this);
            if (next != null && next.isNewResult()) {
                boolean mayWait =
                        isChoosing ? !isLagging || countedInstances() == needed : !isLagging && !next.isFallback();
                return mayWait && couldSupplyMissing(position);
            }
        }
        return false;
    }

    /** A stalled instance stays counted. Once it moves again, it gets time to catch up. */
    void onSpared(int instance) {
        isCatchingUp[instance] = true;
    }

    /** Whether too few counted instances have offered the position, and the others could make up for that. */
    private boolean couldSupplyMissing(long position) {
        int offering = 0;
        for (int i = 0; i < offered.length; i++) {
            offering += isCounted[i] && offered[i] >= position ? 1 : 0;
        }
        return offering < needed && needed <= countedInstances();
    }

    boolean isOfferedByAll(long position) {
        return leastOffered() >= position;
    }

    boolean isAwaited(long position) {
        for (int i = 0; i < offered.length; i++) {
            if (isCounted[i] && offered[i] < position && admittedAt[i] < position) {
                return true;
            }
        }
        return false;
    }

    /** Returns the position of the slowest counted instance, or {@link Long#MAX_VALUE}. */
    long leastOffered() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < offered.length; i++) {
            least = isCounted[i] ? Math.min(least, offered[i]) : least;
        }
        return least;
    }

    /** Returns the position of the fastest counted instance, or 0. */
    long mostOffered() {
        long most = 0;
        for (int i = 0; i < offered.length; i++) {
            most = isCounted[i] ? Math.max(most, offered[i]) : most;
        }
        return most;
    }

    int countedInstances() {
        int count = 0;
        for (boolean each : isCounted) {
            count += each ? 1 : 0;
        }
        return count;
    }
}
