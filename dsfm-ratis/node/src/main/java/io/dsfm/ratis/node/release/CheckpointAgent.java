package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.CheckpointAt;
import io.dsfm.ratis.core.DecisionKind;
import io.dsfm.ratis.core.Decisions;
import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.InputBatchCodec;
import io.dsfm.ratis.core.MajorityTracker;
import io.dsfm.ratis.core.ReleaseGate;
import io.dsfm.ratis.core.ReleaseLevel;
import io.dsfm.ratis.core.ReleasePolicy;
import io.dsfm.ratis.core.ResultCheck;
import io.dsfm.ratis.core.Stance;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Connects the release pipeline to the checkpoints and decisions in the log. It passes the committed ones to the gate and the
 * arbiter. On the leader, it says which checkpoint to write next.
 *
 * <p>Threading: the release duty cycle. Any thread may call the public methods.
 */
public final class CheckpointAgent {

    private static final String REMEDY = "; see 'dsfm dispute'";

    /** A committed entry, which has a checkpoint or has changed the decisions. */
    private record Committed(CheckpointAt checkpoint, Decisions decisions) {}

    /** A checkpoint that this node may write, but only in this term and before any later decision. */
    private record Due(long term, long decisionIndex, Input.Checkpoint checkpoint) {
        static final Due NONE = new Due(0, 0, Input.Checkpoint.NONE);
    }

    private final EntryFeed feed;
    private final ReleaseGate gate;
    private final ResultCheck check;
    private final Arbitration arbitration;
    private final Executor releaseCycle;
    private final @Nullable MajorityTracker majority;
    private final boolean pausesAtDissent;
    private final Queue<Committed> committed = new ConcurrentLinkedQueue<>();
    private final Queue<CheckpointAt> appended = new ConcurrentLinkedQueue<>();

    private volatile Decisions decisions = Decisions.NONE;
    private volatile Due due = Due.NONE;
    private volatile Hold hold = Hold.NONE;
    private volatile CheckpointAt decided = CheckpointAt.NONE;
    private volatile long finalSequence;
    private volatile long committedSequence;
    private volatile boolean needsReplay;
    private volatile boolean isContradicted;
    private volatile Consumer<CheckpointAt> computed = last -> {};

    /** The term in which this node leads, or 0. */
    private long ledTerm;
    /** The last result that this node has chosen as the leader. */
    private long chosenSequence;
    /** The last entry of the snapshot from which the instances started. */
    private long restoredIndex;

    CheckpointAgent(
            EntryFeed feed, ReleaseGate gate, Arbitration arbitration, ReleaseRules rules, Executor releaseCycle) {
        this.feed = feed;
        this.gate = gate;
        this.check = gate.check();
        this.arbitration = arbitration;
        this.releaseCycle = releaseCycle;
        this.majority = rules.policy() instanceof ReleasePolicy.Majority ? new MajorityTracker(check) : null;
        this.pausesAtDissent = !rules.trustsReleased();
        arbitration.arbiter.onChoosing(false);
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

    /** Returns the checkpoint that this node may write as the leader of {@code term}, after the decision at that index. */
    public Input.Checkpoint due(long term, long decisionIndex) {
        Due known = due;
        return known.term == term && known.decisionIndex >= decisionIndex ? known.checkpoint : Input.Checkpoint.NONE;
    }

    void onLeader(long term, boolean leads) {
        ledTerm = leads ? term : 0;
        forgetChoices();
        if (leads) {
            gate.waiveCheckpoints(0);
        }
    }

    private void forgetChoices() {
        due = Due.NONE;
        arbitration.arbiter.onChoosing(false);
        if (majority != null) {
            majority.clear();
        }
    }

    /** The leader of this term runs a version that releases results without checkpoints. */
    public void onEarlierVersion(long leaderTerm) {
        releaseCycle.execute(() -> gate.waiveCheckpoints(ledTerm == 0 ? leaderTerm : 0));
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

            if (next.decisions.lastIndex() > decisions.lastIndex()) {
                onDecision(next.checkpoint.entry(), next.decisions);
            } else if (!feed.decisions().isRevoked(next.checkpoint.entry().index(), next.checkpoint.sequence())) {
                gate.onCheckpointCommitted(next.checkpoint);
            }
        }
        arbitration.arbiter.onChoosing(mayChoose());
    }

    private void onDecision(EntryId entry, Decisions changed) {
        due = Due.NONE;
        if (changed.lastChoiceIndex() == entry.index() && entry.index() > restoredIndex) {
            gate.onChosen(new CheckpointAt(
                    entry, changed.choices().get(changed.choices().size() - 1).chosen()));
            needsReplay = true;
        }
        decisions = changed;
        hold = Hold.NONE;
    }

    private boolean mayChoose() {
        return ledTerm > 0 && check.hasComputedAll() && !needsReplay && !decisions.isHalted();
    }

    /** Follows the arbitration of a turn. */
    void follow() {
        needsReplay |= check.isOverruled();
        CheckpointAt next = needsReplay ? null : check.next();
        while (next != null
                && arbitration.arbiter.tryFollow(
                        next, next.sequence() - check.decided().sequence())) {
            next = check.next();
        }
        arbitration.arbiter.onChoosing(mayChoose());
        if (mayChoose()) {
            chosenSequence = check.decided().sequence();
        }
        CheckpointAt contradicted = check.contradicted();
        if (contradicted == null || needsReplay) {
            return;
        }
        // A leader does not wait for its other instances, nor any node for one that is being rebuilt. Those may be
        // right.
        needsReplay = chosenSequence > check.checked().sequence() && arbitration.hasSeveralInstances()
                || arbitration.dissents.isAnyFromOwnResult();
        if (!needsReplay) {
            arbitration.onResultsContradict(contradicted);
        }
        isContradicted = true;
    }

    /** Ends a turn. */
    void publish(List<String> voters, boolean isSuspended) {
        finalSequence = gate.finalSequence(ReleaseLevel.COMMITTED);
        committedSequence = check.lastCommitted().sequence();
        if (!check.decided().equals(decided)) {
            decided = check.decided();
            if (majority != null && ledTerm == 0) {
                computed.accept(decided);
            }
        }
        CheckpointAt next = mayChoose() && !isSuspended ? nextCheckpoint(voters) : CheckpointAt.NONE;
        if (next.sequence() <= check.lastCommitted().sequence()) {
            due = Due.NONE;
        } else if (next.sequence() != due.checkpoint.sequence()) {
            due = new Due(ledTerm, decisions.lastIndex(), next.checkpoint());
        }
    }

    /** During a dispute, the leader records only the choices that its own instances contradict, so that all nodes can be counted. */
    private CheckpointAt nextCheckpoint(List<String> voters) {
        List<Dissent> dissents = arbitration.dissents.open();
        if (hold.isDispute() || pausesAtDissent && !dissents.isEmpty()) {
            long disputed = dissents.stream()
                    .mapToLong(each -> each.result().sequence())
                    .min()
                    .orElse(0);
            return majority != null
                    ? CheckpointAt.NONE
                    : Objects.requireNonNullElse(check.resultAt(disputed), CheckpointAt.NONE);
        }
        return majority == null ? check.decided() : majority.agreed(voters, arbitration.decidedIndex());
    }

    /** All instances were restored from a snapshot. */
    void restart(Progress restored) {
        restoredIndex = restored.index();
        needsReplay = decisions.isRevoked(restored.index(), restored.sequence());
        isContradicted = false;
        chosenSequence = 0;
        forgetChoices();
        // No snapshot is published during a halt, so a later one contains the decision that ended it.
        if (decisions.isHalted() && restoredIndex > decisions.lastIndex()) {
            feed.onDecision(restoredIndex, new Input.Decision(DecisionKind.UPHOLD, 0, 0));
            decisions = feed.decisions();
        }
    }

    /** Sets where a follower reports each of its results under the majority policy. */
    public void reportComputed(Consumer<CheckpointAt> leader) {
        computed = leader;
    }

    void onComputed(String node, CheckpointAt last) {
        if (majority != null && ledTerm > 0) {
            majority.onComputed(node, last);
        }
    }

    /** Whether a follower has reported other outputs than this leader's unreleased ones. */
    public boolean differs(String node) {
        return majority != null && majority.differs(node);
    }

    /** Applies the leader's verdict, unless a decision has been committed since the reports behind it. */
    public void onVerdict(long decisionIndex, long upheldSequence, Hold verdict) {
        releaseCycle.execute(() -> {
            if (decisionIndex >= decisions.lastIndex()) {
                hold = verdict;
            }
            if (decisionIndex >= decisions.lastIndex() && !decisions.isHalted()) {
                arbitration.dissents.onUpheld(upheldSequence);
            }
        });
    }

    NodeStance stance() {
        List<Stance> stances = arbitration.dissents.stances();
        if (needsReplay) {
            return new NodeStance(
                    decisionIndex(),
                    CheckpointAt.NONE,
                    0,
                    false,
                    Collections.nCopies(stances.size(), new Stance(0, null, true)));
        }
        return new NodeStance(
                decisionIndex(), check.decided(), check.checked().sequence(), arbitration.isBlocked(), stances);
    }

    /** A node that started from a snapshot reflects the decisions in it, although it has not seen them. */
    long decisionIndex() {
        return Math.max(decisions.lastIndex(), restoredIndex);
    }

    /** The last result that has a committed checkpoint, and matches it. */
    public long finalSequence() {
        return finalSequence;
    }

    /** Whether a committed checkpoint covers this result, as of the last turn. This node need not have computed it. */
    public boolean isReleased(long sequence) {
        return sequence <= committedSequence;
    }

    /** Looks up the sequence of the last committed checkpoint, whether or not this node has computed it. */
    public CompletableFuture<Long> lastSequence() {
        return CompletableFuture.supplyAsync(
                () -> Math.max(check.lastCommitted().sequence(), check.checked().sequence()), releaseCycle);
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

    /** Whether results wait for a majority of the voters to compute them. */
    public boolean awaitsMajority() {
        return majority != null && decided.sequence() > finalSequence;
    }

    /** Whether all instances must replay from a snapshot that is not revoked, because other outputs were chosen. */
    public boolean needsReplay() {
        return needsReplay;
    }

    /** Whether the node's own results contradict the log. It then releases nothing until all instances are restored together. */
    public boolean isContradicted() {
        return isContradicted;
    }

    /** Whether the node's instances are tied, or too few for the release policy. */
    public boolean isBlocked() {
        return arbitration.isBlocked();
    }

    /** Whether an output is disputed, or the group has halted. */
    public boolean isDisputed() {
        boolean isChoiceUnseen = feed.decisions().lastIndex() > decisions.lastIndex();
        return isChoiceUnseen
                || needsReplay
                || isContradicted
                || isHalted()
                || hold.isDispute()
                || !arbitration.dissents.open().isEmpty();
    }

    boolean isHalted() {
        return feed.decisions().isHalted() || arbitration.isHalted() || hold.kind() == Hold.Kind.HALTED;
    }

    /** Returns why no results are released, or null. */
    @Nullable
    String problem() {
        Decisions known = feed.decisions();
        Hold verdict = hold;
        if (known.isHalted()) {
            return "halted: instances disagree, and a released output or a state has no majority: sequence="
                    + known.haltedSequence() + REMEDY;
        }
        if (needsReplay) {
            return "waiting for a replay of the log, because the group has chosen other outputs";
        }
        if (arbitration.isHalted()) {
            return "halted: instances disagree and none has a majority" + REMEDY;
        }
        return verdict.refusesRequests() ? verdict.reason() + REMEDY : arbitration.states.problem();
    }
}
