package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.fault.dispute.Hold;
import io.dsfm.ratis.core.fault.dispute.NodeStance;
import io.dsfm.ratis.core.fault.recovery.Wait;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.ratis.core.release.CheckpointRule;
import io.dsfm.ratis.core.release.ReleaseGate;
import io.dsfm.ratis.core.release.ResultCheck;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the checkpoints and decisions in the log to the {@link CheckpointRule}, and publishes its state to other threads.
 *
 * <p>Threading: the release duty cycle. Any thread may call the public methods.
 */
public final class CheckpointAgent {

    /** A committed entry, which has a checkpoint or has changed the decisions. */
    private record Committed(CheckpointAt checkpoint, Decisions decisions) {}

    private final EntryFeed feed;
    private final ReleaseGate gate;
    private final ResultCheck check;
    private final Arbitration arbitration;
    private final Executor releaseCycle;
    private final CheckpointRule rule;
    private final boolean needsMajority;
    private final Queue<Committed> committed = new ConcurrentLinkedQueue<>();
    private final Queue<CheckpointAt> appended = new ConcurrentLinkedQueue<>();

    private volatile CheckpointAt decided = CheckpointAt.NONE;
    private volatile long finalSequence;
    private volatile long finalIndex;
    private volatile long committedSequence;
    private volatile Consumer<CheckpointAt> computed = last -> {};

    CheckpointAgent(
            EntryFeed feed, ReleaseGate gate, Arbitration arbitration, ReleaseRules rules, Executor releaseCycle) {
        this.feed = feed;
        this.gate = gate;
        this.check = gate.check();
        this.arbitration = arbitration;
        this.releaseCycle = releaseCycle;
        this.rule = new CheckpointRule(gate, arbitration.arbiter, arbitration, rules.policy(), rules.trustsReleased());
        this.needsMajority = rules.policy() instanceof ReleasePolicy.Majority;
    }

    /** An entry is committed. Call it in log order, and before the feed learns of the commit. */
    public void onCommitted(EntryId id, byte[] entry) {
        Input.Decision decision = InputBatchCodec.decision(entry);
        if (decision != null) {

            feed.onDecision(id.index(), decision);
        }
        Input.Checkpoint checkpoint = decision == null ? InputBatchCodec.checkpoint(entry) : Input.Checkpoint.NONE;
        if (checkpoint != null) {
            committed.add(new Committed(new CheckpointAt(id, checkpoint), feed.decisions()));
        }
    }

    /** This node is appending a checkpoint. Call it before the entry can be replicated. */
    public void onAppended(CheckpointAt checkpoint) {
        appended.add(checkpoint);
    }

    /** See {@link CheckpointRule#due}. */
    public Input.Checkpoint due(long term, long decisionIndex) {
        return rule.due(term, decisionIndex);
    }

    void onLeader(long term, boolean leads) {
        rule.onLeader(term, leads);
    }

    /** The leader of this term runs a version that releases results without checkpoints. */
    public void onEarlierVersion(long leaderTerm) {
        releaseCycle.execute(() -> gate.waiveCheckpoints(rule.isLeader() ? 0 : leaderTerm));
    }

    /** Precedes the arbitration of a turn, and follows its truncation. */
    void takeCommitted(long commitIndex) {
        arbitration.takeSkips();
        for (CheckpointAt own = appended.poll(); own != null; own = appended.poll()) {
            gate.onCheckpointAppended(own);
        }
        while (!committed.isEmpty() && committed.element().checkpoint.entry().index() <= commitIndex) {
            Committed next = committed.remove();
            arbitration.takeSkips(); // a skip takes effect before its entry is queued

            rule.onCommitted(next.checkpoint, next.decisions, feed.decisions());
        }
        rule.beginTurn();
    }

    /** Follows the arbitration of a turn. */
    void follow() {
        rule.follow();
    }

    /** Ends a turn. */
    void publish(List<String> voters, boolean isSuspended) {
        finalSequence = gate.finalSequence(ReleaseLevel.COMMITTED);
        finalIndex = gate.finalIndex();
        committedSequence = check.lastCommitted().sequence();
        if (!check.decided().equals(decided)) {
            decided = check.decided();
            if (needsMajority && !rule.isLeader()) {
                computed.accept(decided);
            }
        }
        rule.endTurn(voters, isSuspended);
    }

    /** All instances were restored from a snapshot. */
    void restart(Progress restored, long reflectedIndex) {
        rule.restart(restored.index(), restored.sequence(), reflectedIndex, implied -> {
            feed.onDecision(restored.index(), implied);
            return feed.decisions();
        });
    }

    /** Sets where a follower reports each of its results under the majority policy. */
    public void reportComputed(Consumer<CheckpointAt> leader) {
        computed = leader;
    }

    void onComputed(String node, CheckpointAt last) {
        rule.onComputed(node, last);
    }

    /** Whether a follower has reported other outputs than this leader's unreleased ones. */
    public boolean differs(String node) {
        return rule.differs(node);
    }

    /** Applies the leader's verdict, unless a decision has been committed since the reports behind it. */
    public void onVerdict(long decisionIndex, long upheldSequence, Hold verdict) {
        releaseCycle.execute(() -> {
            if (rule.onVerdict(decisionIndex, verdict)) {
                arbitration.dissents.onUpheld(upheldSequence);
            }
        });
    }

    NodeStance stance(boolean isSuspended) {
        return rule.stance(arbitration.dissents.stances(isSuspended), arbitration.isBlocked(), System.nanoTime());
    }

    long decisionIndex() {
        return rule.decisionIndex();
    }

    /** The last result that has a committed checkpoint, and matches it. */
    public long finalSequence() {
        return finalSequence;
    }

    /** The gate's {@link ReleaseGate#finalIndex}, as of the last turn. */
    long finalIndex() {
        return finalIndex;
    }

    /** Whether the results through {@code sequence} are final, and so are any later ones. */
    boolean areAllFinal(long sequence) {
        return Math.max(sequence, decided.sequence()) <= finalSequence;
    }

    /** Whether a committed checkpoint covers this result, as of the last turn. This node need not have computed it. */
    public boolean isReleased(long sequence) {
        return sequence <= committedSequence;
    }

    /** Looks up the last committed checkpoint, whether or not this node has computed it. */
    public CompletableFuture<Input.Checkpoint> lastReleased() {
        return CompletableFuture.supplyAsync(
                () -> (check.lastCommitted().sequence() > check.checked().sequence()
                                ? check.lastCommitted()
                                : check.checked())
                        .checkpoint(),
                releaseCycle);
    }

    public CompletableFuture<Long> lastSequence() {
        return lastReleased().thenApply(Input.Checkpoint::sequence);
    }

    /** Finds out whether this node's results match a checkpoint in its log, even an uncommitted one. */
    public CompletableFuture<Boolean> hasComputed(Input.Checkpoint checkpoint) {
        return CompletableFuture.supplyAsync(
                () -> {
                    CheckpointAt own = check.resultAt(checkpoint.sequence());
                    return own == null
                            ? checkpoint.sequence() < check.checked().sequence()
                            : own.chainDigest() == checkpoint.chainDigest();
                },
                releaseCycle);
    }

    /** Whether a replay is needed because the group has chosen other outputs, and not because it has failed or skipped a call. */
    public boolean hasLostChoice() {
        return needsReplay() && !check.isOverruled(); // in this order, since the first is published after the second
    }

    /** Finds out whether a call {@linkplain ResultCheck#fits fits} this node's results. Wrong results cannot object. */
    public CompletableFuture<Boolean> fits(Skips.Skip call) {
        return CompletableFuture.supplyAsync(
                () -> isContradicted() || (!needsReplay() && check.fits(call, arbitration.arbiter.decidedPosition())),
                releaseCycle);
    }

    /** Whether results wait for a majority of the voters to compute them. */
    public boolean awaitsMajority() {
        return needsMajority && decided.sequence() > finalSequence;
    }

    /** Whether the leader has found that no majority of the voters computes its next output. */
    public boolean lacksMajority() {
        return needsMajority && rule.hold().kind() == Hold.Kind.NO_AGREEMENT;
    }

    /** Whether all instances must replay from a snapshot that is not revoked, because other outputs were chosen. */
    public boolean needsReplay() {
        return rule.needsReplay();
    }

    /** Whether the node's own results contradict the log. It then releases nothing until all instances are restored together. */
    public boolean isContradicted() {
        return rule.isContradicted();
    }

    /** Whether the node's instances are tied, or too few for the release policy. */
    public boolean isBlocked() {
        return arbitration.isBlocked();
    }

    /** Whether a result of this node may be wrong. That starts with the first dissent, before there is any {@link #problem}. */
    public boolean doubtsResults() {
        boolean isChoiceUnseen = feed.decisions().lastIndex() > rule.decisions().lastIndex();
        return isChoiceUnseen
                || Wait.isHalt(problem()) // before the replay, which would hide it
                || rule.needsReplay()
                || rule.isContradicted()
                || rule.hold().isDispute()
                || !arbitration.dissents.open().isEmpty();
    }

    /** Returns why no results are released, or null. */
    @Nullable
    Wait problem() {
        return Wait.ofResults(
                feed.decisions(), rule.needsReplay(), arbitration.isTied(), rule.hold(), arbitration.states.hold());
    }
}
