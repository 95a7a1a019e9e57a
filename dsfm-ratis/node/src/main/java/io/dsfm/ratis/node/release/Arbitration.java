package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.base.outcome.ResultRun;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.core.fault.recovery.Headway;
import io.dsfm.ratis.core.fault.recovery.InstanceLife.State;
import io.dsfm.ratis.core.fault.recovery.RequiredState;
import io.dsfm.ratis.core.race.Arbiter;
import io.dsfm.ratis.core.race.ArbiterEffects;
import io.dsfm.ratis.core.race.Divergence;
import io.dsfm.ratis.core.race.FallbackRuling;
import io.dsfm.ratis.core.race.QuarantineReason;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.ratis.core.race.UncommittedTail;
import io.dsfm.ratis.core.release.CheckpointRule;
import io.dsfm.ratis.core.release.ReleaseGate;
import io.dsfm.ratis.core.release.ResultCheck;
import io.dsfm.ratis.core.release.SkipFilter;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.OutcomeQueue;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.query.PendingQueries;
import io.dsfm.statemachine.Digest64;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The first half of the release pipeline. It feeds the instances' outcomes to the {@link Arbiter}, passes each result to
 * the {@link ReleaseGate}, and carries out quarantines and readmissions.
 *
 * <p>Threading: the release duty cycle. Any thread may call {@link #isTied}, {@link #isBlocked} and {@link #hasLost}.
 */
final class Arbitration implements ArbiterEffects, CheckpointRule.Instances {

    private static final int OUTCOMES_PER_TURN = 1_024;

    /** A task may show no progress for this many stall timeouts more than an input. */
    private static final int TASK_STALLS = 2;

    final Arbiter arbiter;
    final FallbackAgent fallbacks;
    final Dissents dissents;
    final LocalStates states;
    private final List<Instance> instances;
    private final EntryFeed feed;
    private final LongUnaryOperator termAt;
    private final DivergenceAlarm alarm;
    private final ReleaseGate gate;
    private final SkipFilter skips;
    private final PendingQueries pendingQueries;
    private final ReleaseLevel level;
    final long stallNanos;
    /** By instance: whether its current rebuild has failed on an input that has an ordinary result, or may have missed a skip. */
    private final boolean[] isRebuildWrong;

    private final List<Headway> tasks;

    /** By instance: a contradiction that waits for the ruling on a fallback, which may explain it. */
    private final OutcomeQueue.@Nullable Contradicted[] contradictions;

    /** Not under the majority policy: one voter's success would quarantine the others, and could never get a majority. */
    private final boolean pollsOnFallback;

    private volatile boolean isTied;
    private volatile boolean isBlocked;
    private volatile boolean hasLost;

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
        this.termAt = index -> feed.isOpen() ? feed.termAt(index) : UncommittedTail.NO_TERM;
        this.alarm = alarm;
        this.gate = gate;
        this.pendingQueries = pendingQueries;
        this.level = rules.level();
        this.stallNanos = rules.arbiter().stall().toNanos();
        this.arbiter = new Arbiter(instances.size(), rules.leadMax(), rules.policy(), rules.dispute(), this);
        this.fallbacks = new FallbackAgent(arbiter, releaseCycle);
        this.skips = new SkipFilter(instances.size(), arbiter, gate);
        this.isRebuildWrong = new boolean[instances.size()];
        this.tasks = instances.stream().map(instance -> new Headway()).toList();
        this.dissents = new Dissents(instances, feed, arbiter, gate.check());
        this.states = new LocalStates(instances, this, alarm, releaseCycle);
        this.contradictions = new OutcomeQueue.Contradicted[instances.size()];

        this.pollsOnFallback = !(rules.policy() instanceof ReleasePolicy.Majority);
    }

    /** Applies a pending log truncation; returns whether there was one. */
    boolean takeTruncation() {
        EntryFeed.Next truncation = feed.truncationSince(instances.size());
        if (truncation.rollbackIndex() == EntryFeed.NOT_TRUNCATED) {
            return false;
        }
        long position = gate.onTruncated(truncation.rollbackIndex());
        arbiter.truncate(truncation.epoch(), truncation.rollbackIndex(), position);
        dissents.onTruncated(truncation.rollbackIndex());
        pendingQueries.failAll();
        return true;
    }

    /** Draws the consequences of new skips. */
    void takeSkips() {
        if (skips.onSkips(feed.skips(), termAt)) {
            for (Instance instance : instances) {
                // The outcomes of a rebuild are not seen here, so it may have executed the call.

                isRebuildWrong[instance.ordinal()] |=
                        instance.life().isCatchingUp() || instance.state() == State.OFFERED;
            }
        }
    }

    /** Arbitrates the queued outcomes and detects stalls; returns whether there were any outcomes. */
    boolean doWork(long nowNanos) {
        fallbacks.onTurn(nowNanos, gate);
        boolean isBusy = false;
        for (Instance instance : instances) {
            isBusy |= takeOutcomes(instance, nowNanos);
        }
        for (Instance instance : instances) {
            if (instance.isBusyWithTask() && isAdvancing(instance, nowNanos)) { // for example, writing a snapshot
                arbiter.excuse(instance.ordinal(), nowNanos);
            }
        }
        arbiter.tick(nowNanos, stallNanos);
        return isBusy;
    }

    private boolean isAdvancing(Instance instance, long nowNanos) {
        return tasks.get(instance.ordinal()).idleNanos(instance.taskSteps(), nowNanos) / TASK_STALLS <= stallNanos;
    }

    /** Draws the consequences of the results that this turn has decided. */
    void endTurn() {
        fallbacks.flush();
        for (Instance instance : instances) {
            takeContradiction(instance);
        }
        isTied = arbiter.isDisputed() && isTied;
        isBlocked = isTied || arbiter.lacksInstances();
    }

    /** An instance that has failed on an input, or executed a skipped one, does not dispute the result. */
    private void takeContradiction(Instance instance) {
        int ordinal = instance.ordinal();
        OutcomeQueue.Contradicted found = contradictions[ordinal];
        boolean isCounted = arbiter.isCounted(ordinal);
        if (found == null
                || isCounted && hasUndecidedFallback(ordinal, found.mismatch().sequence()) && !arbiter.isDisputed()) {
            return;
        }
        contradictions[ordinal] = null;
        boolean isVoid = isCounted
                ? arbiter.isTruncated(ordinal, found.entry().index())
                : !found.wasRebuilding() && instance.life().isDistrustedFor(QuarantineReason.SKIPPED);
        boolean isDissent = isCounted ? !isVoid : found.wasRebuilding() && !isRebuildWrong[ordinal];
        isRebuildWrong[ordinal] = false;
        if (isDissent) {
            CheckpointMismatch mismatch = found.mismatch();
            CheckpointAt result = new CheckpointAt(found.entry(), mismatch.sequence(), mismatch.leaderChainDigest());
            if (mismatch.isOfState()) {
                alarm.onStateContradicted(ordinal, result);
                Input.Checkpoint own = new Input.Checkpoint(result.sequence(), mismatch.chainDigest());
                dissents.add(ordinal, result, own, found.matchedSequence());
            } else {
                onContradicted(ordinal, result, mismatch.chainDigest(), found.matchedSequence());
            }
        }
        arbiter.onUntrusted(ordinal, QuarantineReason.DISAGREED);
        instance.onContradicted(
                isVoid
                        ? RequiredState.ANY
                        : RequiredState.including(found.entry().index()));
    }

    private boolean hasUndecidedFallback(int instance, long throughSequence) {
        return arbiter.undecidedOf(instance)
                .anyMatch(each -> each.isFallback() && each.sequenceAt(each.position()) <= throughSequence);
    }

    @Override
    public void onResultsContradict(CheckpointAt checkpoint) {
        hasLost = true;
        ResultCheck check = gate.check();
        for (int i = 0; i < instances.size(); i++) {
            if (arbiter.isCounted(i)) {
                long own = Objects.requireNonNull(check.resultAt(checkpoint.sequence()))
                        .chainDigest();
                onContradicted(i, checkpoint, own, check.checked().sequence());
                arbiter.onUntrusted(i, QuarantineReason.DISAGREED);
            }
        }
    }

    private void onContradicted(int instance, CheckpointAt result, long ownChainDigest, long matchedSequence) {
        // With several instances, the arbiter has usually reported both outputs, which says more.
        if (!arbiter.isDisputed()) {
            if (!awaitsTruncation(result)) {
                alarm.onContradicted(instance, result, ownChainDigest);
            }
            arbiter.forgetResults();
        }
        dissents.add(instance, result, new Input.Checkpoint(result.sequence(), ownChainDigest), matchedSequence);
    }

    /** A node can hear of a skip before its log has the decision. That log may still end in a deposed leader's checkpoint of the call. */
    private boolean awaitsTruncation(CheckpointAt checkpoint) {
        long releasedSequence = Math.max(
                gate.check().lastCommitted().sequence(), gate.check().checked().sequence());
        return feed.skips().all().stream()
                .filter(skip -> skip.index() > feed.decisions().lastIndex() && skip.sequence() > releasedSequence)
                .anyMatch(skip -> skip.sequence() <= checkpoint.sequence());
    }

    @Override
    public void dissent(int instance, Outcome own, CheckpointAt result, boolean isFirst) {
        if (!isFirst) {
            onContradicted(
                    instance, result, own.chainDigest(), gate.check().decided().sequence());
        } else if (own.isNewResult()) {
            long sequence = own.sequenceAt(own.position());
            dissents.add(new Dissent(
                    instance, result, new Input.Checkpoint(sequence, own.chainDigest()), sequence - 1, List.of(own)));
        }
    }

    private boolean takeOutcomes(Instance instance, long nowNanos) {
        for (int taken = 0; taken < OUTCOMES_PER_TURN; taken++) {
            Object next =
                    isAheadOfFallback(instance) ? null : instance.outcomes().poll();
            if (next == null) {
                return taken > 0;
            }
            takeSkips();
            if (gate.check().isOverruled()) {
                continue; // all instances are about to be restored
            }
            if (next instanceof OutcomeQueue.FailedByGroup failed) {
                skips.onFailedByGroup(instance.ordinal(), failed.position());
            } else if (next instanceof OutcomeQueue.RolledBack rolledBack) {
                takeTruncation(); // unless it has been processed already
                arbiter.onReverted(instance.ordinal(), rolledBack.epoch());
            } else if (next instanceof OutcomeQueue.Rebuilt rebuilt) {
                takeTruncation();
                readmit(instance, rebuilt);
                arbiter.excuse(instance.ordinal(), nowNanos); // its stall timeout starts now
            } else if (next instanceof OutcomeQueue.Replayed replayed) {
                isRebuildWrong[instance.ordinal()] |= arbiter.hasSucceeded(replayed.fallback());
            } else if (next instanceof OutcomeQueue.Contradicted contradicted) {
                contradictions[instance.ordinal()] = contradicted;
            } else if (next instanceof OutcomeQueue.Failed failed) {
                arbiter.onUntrusted(instance.ordinal(), failed.reason());
            } else {
                OutcomeRun run = (OutcomeRun) next;
                taken += run.size() - 1;
                // An instance restored from a snapshot repeats earlier outcomes.
                long from = Math.max(run.firstPosition(), arbiter.offeredPosition(instance.ordinal()) + 1);
                long forbidden = skips.firstForbidden(instance.ordinal(), run);
                long through = forbidden == 0 ? run.lastPosition() : forbidden - 1;
                if (from <= through) {
                    arbiter.offer(instance.ordinal(), run.slice(from, through), nowNanos);
                }
                if (run.isNewResult() && arbiter.offeredPosition(instance.ordinal()) == run.lastPosition()) {
                    dissents.onOffered(instance.ordinal(), run.sequenceAt(run.lastPosition()));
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
        OutcomeQueue.Rebuilt rebuilt = arbiter.isCounted(instance.ordinal())
                ? null
                : instance.outcomes().peekRebuilt();
        return rebuilt != null && rebuilt.position() > arbiter.decidedPosition() && arbiter.isAtFallback();
    }

    /** Trusts a rebuilt instance if its outputs lead to the same chain digest as the results, and it is not ahead of them. */
    private void readmit(Instance instance, OutcomeQueue.Rebuilt rebuilt) {
        boolean isWrong = isRebuildWrong[instance.ordinal()];
        isRebuildWrong[instance.ordinal()] = false;
        if (!isWrong
                && !arbiter.isContradicted(rebuilt.position(), rebuilt.chainDigest())
                && arbiter.tryReadmit(instance.ordinal(), rebuilt.position(), rebuilt.epoch())) {
            instance.readmit();
            dissents.onReadmitted(instance);
            alarm.onReadmitted(instance.ordinal());
        } else {
            instance.retry(!isWrong && rebuilt.position() > arbiter.decidedPosition());
        }
    }

    @Override
    public void first(OutcomeRun results) {
        requireSameChain(results);
        // Session ownership must never be revoked.
        boolean isOfSession = switch (results.kind()) {
            case SESSION_OPENED, SESSIONS_FULL, FOREIGN_CLIENT -> true;
            default -> false;
        };
        gate.offer(results, isOfSession ? ReleaseLevel.COMMITTED : ReleaseLevel.stricter(level, results.level()));
    }

    /** A checkpoint vouches for earlier results only if they all belong to one chain of digests. */
    private void requireSameChain(OutcomeRun run) {
        long first = run.firstPosition();
        long expected = gate.check().decided().chainDigest();
        if (run instanceof ResultRun results) {
            expected = Digest64.append(expected, results.outputDigestAt(first));
        } else if (run.isNewResult()) {
            expected = Digest64.append(
                    expected, Objects.requireNonNull(run.at(first).response()).outputDigest());
        }
        if (run.chainDigestAt(first) != expected) {
            throw new IllegalStateException("an outcome does not continue the results before it: position=" + first
                    + ", index=" + run.logIndex());
        }
    }

    @Override
    public void divergence(Divergence divergence) {
        alarm.raise(divergence);
    }

    @Override
    public void quarantine(int instance, QuarantineReason reason) {

        dissents.onQuarantined();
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
        isTied = true;
        alarm.onHalted(position);
    }

    @Override
    public void onFallback(Outcome fallback) {
        if (needsPoll(fallback)) {
            fallbacks.onFallback(fallback);
        }
    }

    @Override
    public FallbackRuling rule(Outcome fallback, boolean isUnanimous) {
        return needsPoll(fallback) ? fallbacks.rule(fallback, isUnanimous) : FallbackRuling.ACCEPT;
    }

    private boolean needsPoll(Outcome fallback) {
        return pollsOnFallback && !skips.isFailedByGroup(fallback);
    }

    void distrust(int instance, QuarantineReason reason) {
        arbiter.onUntrusted(instance, reason);
    }

    /** Resumes after a restored snapshot. */
    void restart(Progress restored) {
        hasLost = false;
        Arrays.fill(contradictions, null);
        Arrays.fill(isRebuildWrong, false);
        skips.restart(restored.index(), feed.skips());
        dissents.restart(restored.sequence());
        instances.forEach(instance -> instance.outcomes().clear()); // superseded by the snapshot
        arbiter.restart(restored.position(), feed.restartReader(instances.size()));
    }

    /** The last entry that a trusted instance has executed. */
    EntryId mostExecuted() {
        Progress most = mostProgress();
        return most == null ? EntryId.NONE : new EntryId(most.term(), most.index());
    }

    /** The index of {@link #mostExecuted}. Every turn needs it, so it allocates nothing. */
    long mostExecutedIndex() {
        Progress most = mostProgress();
        return most == null ? 0 : most.index();
    }

    private @Nullable Progress mostProgress() {
        Progress most = null;
        for (Instance instance : instances) {
            Progress progress = instance.progress();
            if (arbiter.isCounted(instance.ordinal()) && (most == null || progress.index() > most.index())) {
                most = progress;
            }
        }
        return most;
    }

    /** The position of the instance's last outcome, or -1 if it cannot answer queries. */
    long offeredBy(Instance instance) {
        boolean canAnswer = arbiter.isCounted(instance.ordinal()) && instance.state() != State.RESTORING;
        return canAnswer ? arbiter.offeredPosition(instance.ordinal()) : -1;
    }

    /** The first instance's last entry if all its outcomes are decided, otherwise 0. */
    @Override
    public long decidedIndex() {
        Progress progress = instances.get(0).progress();
        return progress.position() <= arbiter.decidedPosition() ? progress.index() : 0;
    }

    @Override
    public OptionalLong firstDissent() {
        List<Dissent> open = dissents.open();
        return open.isEmpty()
                ? OptionalLong.empty()
                : open.stream().mapToLong(each -> each.result().sequence()).min();
    }

    @Override
    public boolean hasDissentFromOwnResult() {
        return dissents.isAnyFromOwnResult();
    }

    @Override
    public boolean hasSeveralInstances() {
        return instances.size() > 1;
    }

    /** Whether the node's results contradict the log, so that no instance is rebuilt on its own. */
    boolean hasLost() {
        return hasLost;
    }

    boolean isBlocked() {
        return isBlocked;
    }

    /** Whether the instances disagree on an output, and none has a majority. */
    boolean isTied() {
        return isTied;
    }
}
