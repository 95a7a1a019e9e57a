package io.dsfm.ratis.core.release;

import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.fault.dispute.Hold;
import io.dsfm.ratis.core.fault.dispute.NodeStance;
import io.dsfm.ratis.core.fault.dispute.Stance;
import io.dsfm.ratis.core.fault.recovery.Headway;
import io.dsfm.ratis.core.race.Arbiter;
import io.dsfm.ratis.core.race.ReleasePolicy;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a node may choose results, which checkpoint it may write as the leader, and when it must replay its log.
 *
 * <p>Threading: one thread. Any thread may call the methods that only read a volatile field, and {@link #differs}.
 */
public final class CheckpointRule {

    /** The node's instances. */
    public interface Instances {

        boolean hasSeveralInstances();

        /** See {@link MajorityTracker#agreed}. */
        long decidedIndex();

        /** Returns the first sequence that an instance contradicts, and that the group has not upheld. */
        OptionalLong firstDissent();

        /** Whether an instance contradicts only a result of this node that no checkpoint has confirmed. */
        boolean hasDissentFromOwnResult();

        /** The decided results contradict a committed checkpoint, and so does every instance that has agreed with them. */
        void onResultsContradict(CheckpointAt checkpoint);
    }

    /** A checkpoint that this node may write, but only in this term and before any later decision. */
    private record Due(long term, long decisionIndex, Input.Checkpoint checkpoint) {
        static final Due NONE = new Due(0, 0, Input.Checkpoint.NONE);
    }

    /** After this long without a release, the voters compare one result at a time. */
    private static final long STEPWISE_NANOS = 500_000_000L;

    private final ReleaseGate gate;
    private final ResultCheck check;
    private final Arbiter arbiter;
    private final Instances instances;
    private final @Nullable MajorityTracker majority;
    private final boolean pausesAtDissent;

    private volatile Decisions decisions = Decisions.NONE;
    private volatile Due due = Due.NONE;
    private volatile Hold hold = Hold.NONE;
    private volatile boolean needsReplay;
    private volatile boolean isContradicted;

    /** The term in which this node leads, or 0. */
    private volatile long ledTerm;

    /** The last result that this node has chosen as the leader. */
    private long chosenSequence;

    /** The last entry of the snapshot from which the instances started. */
    private long restoredIndex;

    private final Headway releases = new Headway();

    /** The last result that was reported on its own, or -1. */
    private long steppedSequence = -1;

    public CheckpointRule(
            ReleaseGate gate, Arbiter arbiter, Instances instances, ReleasePolicy policy, boolean trustsReleased) {
        this.gate = gate;
        this.check = gate.check();
        this.arbiter = arbiter;
        this.instances = instances;
        this.majority = policy instanceof ReleasePolicy.Majority ? new MajorityTracker(check) : null;
        this.pausesAtDissent = !trustsReleased;
        arbiter.onChoosing(false);
    }

    /** A node leads only once the entries of earlier terms are committed. Pass those on before it may choose. */
    public void onLeader(long term, boolean leads) {
        ledTerm = leads ? term : 0;
        forgetChoices();
        if (leads) {
            gate.waiveCheckpoints(0);
        }
    }

    private void forgetChoices() {
        due = Due.NONE;
        arbiter.onChoosing(false);
        if (majority != null) {
            majority.clear();
        }
    }

    /**
     * Takes the next committed entry that has a checkpoint or a decision. The {@link SkipFilter} must know of its skip.
     *
     * @param through the decisions through that entry
     * @param latest all decisions that are known to be committed
     */
    public void onCommitted(CheckpointAt checkpoint, Decisions through, Decisions latest) {
        if (through.lastIndex() > decisions.lastIndex()) {
            onDecision(checkpoint.entry(), through);
        } else if (!latest.isRevoked(checkpoint.entry().index(), checkpoint.sequence())) {
            gate.onCheckpointCommitted(checkpoint);
        }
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

    /** Call it before the arbiter gets outcomes. */
    public void beginTurn() {
        arbiter.onChoosing(mayChoose());
    }

    private boolean mayChoose() {
        return ledTerm > 0 && check.hasComputedAll() && !needsReplay && !decisions.isHalted();
    }

    /** Takes the outcomes that match the committed checkpoints. Call it after the arbiter has got outcomes. */
    public void follow() {
        needsReplay |= check.isOverruled();
        CheckpointAt next = needsReplay ? null : check.next();
        while (next != null
                && arbiter.tryFollow(next, next.sequence() - check.decided().sequence())) {
            next = check.next();
        }
        arbiter.onChoosing(mayChoose());
        if (mayChoose()) {
            chosenSequence = check.decided().sequence();
        }

        // Without a trusted instance, the results never reach the checkpoint that would judge such a dissent.
        needsReplay |= next != null && arbiter.countedInstances() == 0 && instances.hasDissentFromOwnResult();

        CheckpointAt contradicted = check.contradicted();
        if (contradicted == null || needsReplay) {
            return;
        }
        // A leader does not wait for its other instances, nor any node for one that is being rebuilt. Those may be
        // right.
        needsReplay = chosenSequence > check.checked().sequence() && instances.hasSeveralInstances()
                || instances.hasDissentFromOwnResult();
        if (!needsReplay) {
            instances.onResultsContradict(contradicted);
        }
        isContradicted = true;
    }

    /** Updates {@link #due}. {@code isSuspended} says whether a snapshot is being installed. */
    public void endTurn(List<String> voters, boolean isSuspended) {
        CheckpointAt next = mayChoose() && !isSuspended ? nextCheckpoint(voters) : CheckpointAt.NONE;
        if (next.sequence() <= check.lastCommitted().sequence()) {
            due = Due.NONE;
        } else if (next.sequence() != due.checkpoint.sequence()) {
            due = new Due(ledTerm, decisions.lastIndex(), next.checkpoint());
        }
    }

    /** During a dispute, the leader records only the choices that its own instances contradict, so that all nodes can be counted. */
    private CheckpointAt nextCheckpoint(List<String> voters) {
        OptionalLong disputed = instances.firstDissent();
        if (hold.isDispute() || pausesAtDissent && disputed.isPresent()) {
            return majority != null
                    ? CheckpointAt.NONE
                    : Objects.requireNonNullElse(check.resultAt(disputed.orElse(0)), CheckpointAt.NONE);
        }
        return majority == null ? check.decided() : majority.agreed(voters, instances.decidedIndex());
    }

    /** Returns the checkpoint that this node may write as the leader of {@code term}, after the decision at that index. */
    public Input.Checkpoint due(long term, long decisionIndex) {
        Due known = due;
        return known.term == term && known.decisionIndex >= decisionIndex ? known.checkpoint : Input.Checkpoint.NONE;
    }

    /**
     * All instances were restored from the snapshot that ends at this index and sequence.
     *
     * @param reflectedIndex the state agrees with the choices through this entry, even those that follow it
     * @param implied records a decision that the snapshot implies, and returns all decisions
     */
    public void restart(long index, long sequence, long reflectedIndex, Function<Input.Decision, Decisions> implied) {
        restoredIndex = index;
        needsReplay = decisions.isRevoked(Math.max(index, reflectedIndex), sequence);
        isContradicted = false;
        chosenSequence = 0;
        forgetChoices();
        // No snapshot is published during a halt, so a later one contains the decision that ended it.
        if (decisions.isHalted() && restoredIndex > decisions.lastIndex()) {
            decisions = implied.apply(new Input.Decision(DecisionKind.UPHOLD, 0, 0));
        }
    }

    public void onComputed(String node, CheckpointAt last) {
        if (majority != null && ledTerm > 0) {
            majority.onComputed(node, last);
        }
    }

    /** See {@link MajorityTracker#differs}. */
    public boolean differs(String node) {
        return majority != null && majority.differs(node);
    }

    /** Takes the leader's verdict unless a decision has outdated it, and returns whether it may settle dissents. */
    public boolean onVerdict(long decisionIndex, Hold verdict) {
        if (decisionIndex < decisions.lastIndex()) {
            return false;
        }
        hold = verdict;
        return !decisions.isHalted();
    }

    public NodeStance stance(List<Stance> stances, boolean isBlocked, long nowNanos) {
        if (needsReplay) {
            return new NodeStance(
                    decisionIndex(),
                    CheckpointAt.NONE,
                    0,
                    false,
                    Collections.nCopies(stances.size(), new Stance(0, null, true)));
        }
        return new NodeStance(
                decisionIndex(), reportedResult(nowNanos), check.checked().sequence(), isBlocked, stances);
    }

    /** If two voters are wrong on different inputs, no last result has a majority, although the next one does. */
    private CheckpointAt reportedResult(long nowNanos) {
        long released = check.checked().sequence();
        if (majority == null || check.decided().sequence() <= released + 1) {
            return check.decided();
        }
        boolean isStuck = releases.idleNanos(released, nowNanos) > STEPWISE_NANOS;
        if (!isStuck && steppedSequence < released) {
            return check.decided();
        }
        steppedSequence = released + 1;
        return Objects.requireNonNull(check.resultAt(steppedSequence));
    }

    /** A node that started from a snapshot reflects the decisions in it, although it has not seen them. */
    public long decisionIndex() {
        return Math.max(decisions.lastIndex(), restoredIndex);
    }

    public boolean isLeader() {
        return ledTerm > 0;
    }

    public Decisions decisions() {
        return decisions;
    }

    public Hold hold() {
        return hold;
    }

    public boolean needsReplay() {
        return needsReplay;
    }

    public boolean isContradicted() {
        return isContradicted;
    }
}
