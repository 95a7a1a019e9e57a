package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.Arbiter;
import io.dsfm.ratis.core.ArbiterEffects;
import io.dsfm.ratis.core.DisputePolicy;
import io.dsfm.ratis.core.Divergence;
import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.FallbackRuling;
import io.dsfm.ratis.core.Outcome;
import io.dsfm.ratis.core.OutcomeRun;
import io.dsfm.ratis.core.QuarantineReason;
import io.dsfm.ratis.core.ReleaseGate;
import io.dsfm.ratis.core.ReleaseLevel;
import io.dsfm.ratis.core.ReleasePolicy;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.InstanceState;
import io.dsfm.ratis.node.instance.OutcomeQueue;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * The first half of the release pipeline. It feeds the instances' outcomes to the {@link Arbiter}, passes each result to
 * the {@link ReleaseGate}, and carries out quarantines and readmissions.
 *
 * <p>Threading: the release duty cycle. Any thread may call {@link #isHalted}.
 */
final class Arbitration implements ArbiterEffects {

    private static final int OUTCOMES_PER_TURN = 1_024;

    final Arbiter arbiter;
    final FallbackAgent fallbacks;
    private final List<Instance> instances;
    private final EntryFeed feed;
    private final DivergenceAlarm alarm;
    private final ReleaseGate gate;
    private final PendingQueries pendingQueries;
    private final ReleaseLevel level;
    private final long stallNanos;
    /** By instance: whether its current rebuild has failed on an input that has an ordinary result. */
    private final boolean[] isRebuildWrong;

    private volatile boolean isHalted;

    Arbitration(
            List<Instance> instances,
            EntryFeed feed,
            ReleaseRules rules,
            DivergenceAlarm alarm,
            ReleaseGate gate,
            PendingQueries pendingQueries,
            Executor releaseCycle) {
        this.instances = instances;
        this.feed = feed;
        this.alarm = alarm;
        this.gate = gate;
        this.pendingQueries = pendingQueries;
        this.level = rules.level();
        this.stallNanos = rules.arbiter().stall().toNanos();
        this.arbiter = new Arbiter(
                instances.size(),
                rules.leadMax(),
                ReleasePolicy.parse(rules.arbiter().policy()),
                DisputePolicy.valueOf(rules.arbiter().dispute().name()),
                this);
        this.fallbacks = new FallbackAgent(arbiter, releaseCycle);
        this.isRebuildWrong = new boolean[instances.size()];
    }

    /** Applies a pending log truncation; returns whether there was one. */
    boolean takeTruncation() {
        EntryFeed.Next truncation = feed.truncationSince(instances.size());
        if (truncation.rollbackIndex() == EntryFeed.NOT_TRUNCATED) {
            return false;
        }
        long position = gate.onTruncated(truncation.rollbackIndex());
        arbiter.truncate(truncation.epoch(), truncation.rollbackIndex(), position);
        pendingQueries.failAll();
        return true;
    }

    /** Arbitrates the queued outcomes and detects stalls; returns whether there were any outcomes. */
    boolean doWork(long nowNanos) {
        fallbacks.onTime(nowNanos);
        boolean isBusy = false;
        for (Instance instance : instances) {
            isBusy |= takeOutcomes(instance, nowNanos);
        }
        for (Instance instance : instances) {
            if (instance.isBusyWithTask()) { // for example, writing a snapshot
                arbiter.excuse(instance.ordinal(), nowNanos);
            }
        }
        arbiter.tick(nowNanos, stallNanos);
        fallbacks.flush();
        long compared = arbiter.comparedPosition();
        for (Instance instance : instances) {
            if (arbiter.isTrusted(instance.ordinal())) {
                instance.outcomes().fallbacks().onCompared(compared);
            }
        }
        isHalted = arbiter.isDisputed() && isHalted;
        return isBusy;
    }

    private boolean takeOutcomes(Instance instance, long nowNanos) {
        for (int taken = 0; taken < OUTCOMES_PER_TURN; taken++) {
            Object next =
                    isAheadOfFallback(instance) ? null : instance.outcomes().poll();
            if (next == null) {
                return taken > 0;
            }
            if (next instanceof OutcomeQueue.RolledBack rolledBack) {
                takeTruncation(); // unless it has been processed already
                arbiter.onReverted(instance.ordinal(), rolledBack.epoch());
            } else if (next instanceof OutcomeQueue.Rebuilt rebuilt) {
                takeTruncation();
                readmit(instance, rebuilt);
            } else if (next instanceof OutcomeQueue.Replayed replayed) {
                isRebuildWrong[instance.ordinal()] |= arbiter.hasSucceeded(replayed.fallback());
            } else if (next instanceof OutcomeQueue.Failed failed) {
                arbiter.onUntrusted(instance.ordinal(), failed.reason());
            } else {
                OutcomeRun run = (OutcomeRun) next;
                taken += run.size() - 1;
                // An instance restored from a snapshot repeats earlier outcomes.
                long from = Math.max(run.firstPosition(), arbiter.offeredPosition(instance.ordinal()) + 1);
                long forbidden = feed.skips().firstForbidden(run);
                long through = forbidden == 0 ? run.lastPosition() : forbidden - 1;
                if (from <= through) {
                    arbiter.offer(instance.ordinal(), run.slice(from, through), nowNanos);
                }
                if (forbidden != 0) {
                    arbiter.onUntrusted(instance.ordinal(), QuarantineReason.SKIPPED);
                }
            }
        }
        return true;
    }

    /** Whether a rebuilt instance must wait for a fallback to be decided. Rejecting it would cost another rebuild. */
    private boolean isAheadOfFallback(Instance instance) {
        OutcomeQueue.Rebuilt rebuilt = arbiter.isTrusted(instance.ordinal())
                ? null
                : instance.outcomes().peekRebuilt();
        return rebuilt != null && rebuilt.position() > arbiter.decidedPosition() && arbiter.isAtFallback();
    }

    private void readmit(Instance instance, OutcomeQueue.Rebuilt rebuilt) {
        boolean isWrong = isRebuildWrong[instance.ordinal()];
        isRebuildWrong[instance.ordinal()] = false;
        if (!isWrong
                && !arbiter.isContradicted(rebuilt.position(), rebuilt.chainDigest())
                && arbiter.tryReadmit(instance.ordinal(), rebuilt.position(), rebuilt.epoch())) {
            instance.quarantine().readmit();
            alarm.onReadmitted(instance.ordinal());
        } else {
            instance.retry();
        }
    }

    @Override
    public void first(OutcomeRun results) {
        // Session ownership must never be revoked.
        boolean isOfSession = switch (results.kind()) {
            case SESSION_OPENED, SESSIONS_FULL, FOREIGN_CLIENT -> true;
            default -> false;
        };
        gate.offer(results, isOfSession ? ReleaseLevel.COMMITTED : ReleaseLevel.stricter(level, results.level()));
    }

    @Override
    public void divergence(Divergence divergence) {
        alarm.raise(divergence);
    }

    @Override
    public void quarantine(int instance, QuarantineReason reason) {
        // An instance that stopped itself may already have been rebuilt.
        if (!reason.isReported()) {
            instances.get(instance).distrust(reason);
        }
        instances.forEach(Instance::signal); // others may be waiting for this instance
        alarm.onQuarantine(instance, reason);
        pendingQueries.failAll(); // the instance may never answer its queries
    }

    @Override
    public void halted(long position) {
        isHalted = true;
        alarm.onHalted(position);
    }

    @Override
    public void onFallback(Outcome fallback) {
        fallbacks.onFallback(fallback);
    }

    @Override
    public FallbackRuling rule(Outcome fallback, boolean isUnanimous) {
        return fallbacks.rule(fallback, isUnanimous);
    }

    void distrust(int instance, QuarantineReason reason) {
        if (reason == QuarantineReason.DISAGREED) { // with the leader's checkpoint
            arbiter.forgetResults();
        }
        arbiter.onUntrusted(instance, reason);
    }

    /** Resumes after the outcome at {@code position}, the last in a restored snapshot. */
    void restart(long position) {
        instances.forEach(instance -> instance.outcomes().clear()); // superseded by the snapshot
        arbiter.restart(position, feed.restartReader(instances.size()));
    }

    /** The last entry that a trusted instance has executed. */
    EntryId mostExecuted() {
        Progress most = null;
        for (Instance instance : instances) {
            Progress progress = instance.progress();
            if (arbiter.isTrusted(instance.ordinal()) && (most == null || progress.index() > most.index())) {
                most = progress;
            }
        }
        return most == null ? EntryId.NONE : new EntryId(most.term(), most.index());
    }

    /** The position of the instance's last outcome, or -1 if it cannot answer queries. */
    long offeredBy(Instance instance) {
        boolean canAnswer = arbiter.isTrusted(instance.ordinal()) && instance.state() != InstanceState.RESTORING;
        return canAnswer ? arbiter.offeredPosition(instance.ordinal()) : -1;
    }

    boolean isHalted() {
        return isHalted;
    }
}
