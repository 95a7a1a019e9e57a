package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.Arbiter;
import io.dsfm.ratis.core.CheckpointAt;
import io.dsfm.ratis.core.DecisionKind;
import io.dsfm.ratis.core.Decisions;
import io.dsfm.ratis.core.EntryId;
import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.InputBatchCodec;
import io.dsfm.ratis.core.MajorityTracker;
import io.dsfm.ratis.core.QuarantineReason;
import io.dsfm.ratis.core.ReleaseGate;
import io.dsfm.ratis.core.ResultCheck;
import io.dsfm.ratis.core.Stance;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Connects a node's gate and arbiter to the checkpoints and decisions in its log, as {@code CheckpointAgent} does. */
final class SimCheckpoints {

    private final SimNode node;
    private final ReleaseGate gate;
    private final ResultCheck check;
    private final Arbiter arbiter;
    private final MajorityTracker majority;
    /** By instance: the result that it contradicts, until the group has upheld that result. */
    private final Map<Integer, CheckpointAt> dissents = new TreeMap<>();

    Decisions decisions = Decisions.NONE;
    boolean needsReplay;
    private long restoredIndex;
    /** The last result that this node has chosen as the leader. */
    private long chosenSequence;
    /** The leader writes no checkpoint before it has applied this entry: its first one, or its last decision. */
    private long barrierIndex;

    private Input.Checkpoint written = Input.Checkpoint.NONE;

    SimCheckpoints(SimNode node, ReleaseGate gate, Arbiter arbiter) {
        this.node = node;
        this.gate = gate;
        this.check = gate.check();
        this.arbiter = arbiter;
        majority = new MajorityTracker(check);
        gate.waiveCheckpoints(node.scenario.rules.hasCheckpoints() ? 0 : Long.MAX_VALUE);
    }

    void restart(SimSnapshot snapshot) {
        restoredIndex = snapshot.last().index();
        needsReplay = false;
        chosenSequence = 0;
        dissents.clear();
        majority.clear();
        if (decisions.isHalted()) { // a later snapshot contains the end of the halt
            decisions = decisions.with(restoredIndex, new Input.Decision(DecisionKind.UPHOLD, 0, 0));
        }
    }

    /** The next entry begins this node's term, or is a decision. */
    void raiseBarrier() {
        barrierIndex = node.disk.log.last().index() + 1;
        written = Input.Checkpoint.NONE;
        majority.clear();
    }

    void onCommitted(EntryId id, byte[] entry) {
        Input.Checkpoint checkpoint = InputBatchCodec.checkpoint(entry);
        if (checkpoint != null) {
            gate.onCheckpointCommitted(new CheckpointAt(id, checkpoint));
        }
        decisions = decisions.after(id.index(), entry);
        if (decisions.lastChoiceIndex() == id.index()) {
            Decisions.Choice choice =
                    decisions.choices().get(decisions.choices().size() - 1);
            node.checker.onChosen(choice);
            gate.onChosen(new CheckpointAt(id, choice.chosen()));
            needsReplay = true;
        }
    }

    /** This node's state reflects the decisions through this entry. */
    long decisionIndex() {
        return needsReplay ? 0 : Math.max(decisions.lastIndex(), restoredIndex);
    }

    boolean isLeaderReady() {
        return node.role == SimNode.Role.LEADER
                && node.commitIndex >= barrierIndex
                && node.host.hasApplied(barrierIndex)
                && !needsReplay;
    }

    private boolean mayChoose() {
        return isLeaderReady() && check.hasComputedAll() && !decisions.isHalted();
    }

    /** Call it before and after the arbiter gets outcomes. */
    void follow() {
        if (!node.scenario.rules.hasCheckpoints()) {
            return;
        }
        arbiter.onChoosing(mayChoose());
        CheckpointAt next = needsReplay ? null : check.next();
        while (next != null
                && arbiter.tryFollow(next, next.sequence() - check.decided().sequence())) {
            next = check.next();
        }
        arbiter.onChoosing(mayChoose());
        chosenSequence = mayChoose() ? check.decided().sequence() : chosenSequence;
        CheckpointAt contradicted = check.contradicted();
        if (contradicted != null && !needsReplay) {
            needsReplay = chosenSequence > check.checked().sequence() && node.scenario.instances > 1;
            for (int i = 0; i < node.scenario.instances && !needsReplay; i++) {
                onContradicted(i, contradicted);
            }
        }
    }

    // The leader's checkpoints

    boolean isDue() {
        return node.scenario.rules.hasCheckpoints()
                && due().sequence()
                        > Math.max(written.sequence(), check.lastCommitted().sequence());
    }

    private CheckpointAt due() {
        if (!mayChoose()) {
            return CheckpointAt.NONE;
        }
        return node.scenario.needsMajority() ? majority.agreed(voters(), 0) : check.decided();
    }

    private List<String> voters() {
        return IntStream.range(0, node.scenario.nodes).mapToObj(String::valueOf).toList();
    }

    /** Gives the entry that is being appended its checkpoint. */
    void complete(EntryId id, byte[] entry) {
        if (isDue()) {
            written = due().checkpoint();
            gate.onCheckpointAppended(new CheckpointAt(id, written));
        }
        InputBatchCodec.replaceCheckpoint(entry, written);
    }

    void onComputed(int follower, CheckpointAt last) {
        if (node.scenario.needsMajority() && isLeaderReady()) {
            majority.onComputed(String.valueOf(follower), last);
        }
    }

    boolean isOutvoted() {
        return node.scenario.needsMajority()
                && 2 * voters().stream().filter(majority::differs).count() > node.scenario.nodes;
    }

    // Dissent

    void onContradicted(int instance, CheckpointAt result) {
        if (arbiter.isTrusted(instance)
                && !arbiter.isTruncated(instance, result.entry().index())) {
            onDissent(instance, result);
        }
        arbiter.onUntrusted(instance, QuarantineReason.DISAGREED);
    }

    void onDissent(int instance, CheckpointAt result) {
        if (node.scenario.hasDisputes()) {
            dissents.putIfAbsent(instance, result);
        }
    }

    void onTruncated(long toIndex) {
        dissents.values().removeIf(result -> result.entry().index() > toIndex);
    }

    void onUpheld(long sequence) {
        dissents.values().removeIf(result -> result.sequence() <= sequence);
    }

    boolean hasDissent() {
        return !dissents.isEmpty();
    }

    boolean dissents(int instance) {
        return dissents.containsKey(instance);
    }

    /** Whether this node could lead only as a caretaker. */
    boolean isContradicting() {
        return needsReplay || hasDissent() && arbiter.trustedCount() == 0;
    }

    List<Stance> stances() {
        return Arrays.stream(node.host.instances).map(this::stance).toList();
    }

    private Stance stance(SimInstance instance) {
        CheckpointAt result = dissents.get(instance.ordinal);
        if (result == null) {
            long offered = instance.out.isEmpty() && !instance.isToRevert() ? instance.replica.sequence() : 0;
            return new Stance(Math.min(offered, check.checked().sequence()), null, arbiter.isTrusted(instance.ordinal));
        }
        boolean isCommitted = node.host.committedIndex() >= result.entry().index()
                && check.lastCommitted().sequence() >= result.sequence();
        return new Stance(0, isCommitted ? result : null, !isCommitted);
    }
}
