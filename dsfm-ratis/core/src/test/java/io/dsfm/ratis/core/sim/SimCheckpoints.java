package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.fault.dispute.Stance;
import io.dsfm.ratis.core.fault.recovery.RequiredState;
import io.dsfm.ratis.core.race.Arbiter;
import io.dsfm.ratis.core.race.QuarantineReason;
import io.dsfm.ratis.core.release.AppendRule;
import io.dsfm.ratis.core.release.CheckpointRule;
import io.dsfm.ratis.core.release.ReleaseGate;
import io.dsfm.ratis.core.release.ResultCheck;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Runs a node's {@link CheckpointRule} and {@link AppendRule} on its simulated log and instances. */
final class SimCheckpoints implements CheckpointRule.Instances, AppendRule.View {

    private final SimNode node;
    private final ReleaseGate gate;
    private final ResultCheck check;
    private final Arbiter arbiter;
    final CheckpointRule rule;
    final AppendRule appends = new AppendRule(this);
    /** By instance: the result that it contradicts, until the group has upheld that result. */
    private final Map<Integer, CheckpointAt> dissents = new TreeMap<>();

    /** The first entry of this node's term as the leader. */
    private long termStartIndex;

    SimCheckpoints(SimNode node, ReleaseGate gate, Arbiter arbiter) {
        this.node = node;
        this.gate = gate;
        this.check = gate.check();
        this.arbiter = arbiter;
        rule = new CheckpointRule(gate, arbiter, this, node.scenario.policy, false);
        gate.waiveCheckpoints(node.scenario.rules.hasCheckpoints() ? 0 : Long.MAX_VALUE);
    }

    void restart(SimSnapshot snapshot) {
        dissents.clear();
        long index = snapshot.last().index();
        rule.restart(index, snapshot.sequence(), 0, implied -> decisions().with(index, implied));
        arbiter.onChoosing(!node.scenario.rules.hasCheckpoints());
    }

    void onElected() {
        termStartIndex = node.disk.log.last().index() + 1;
        appends.onTerm(node.disk.term);
    }

    void onFollower() {
        if (rule.isLeader()) {
            rule.onLeader(node.disk.term, false);
        }
    }

    void onCommitted(EntryId id, byte[] entry) {
        Decisions through = decisions().after(id.index(), entry);
        Input.Checkpoint checkpoint =
                Objects.requireNonNullElse(InputBatchCodec.checkpoint(entry), Input.Checkpoint.NONE);
        if (through.lastChoiceIndex() == id.index()) {
            node.checker.onChosen(through.choices().get(through.choices().size() - 1));
        }
        rule.onCommitted(new CheckpointAt(id, checkpoint), through, through);
    }

    Decisions decisions() {
        return rule.decisions();
    }

    boolean needsReplay() {
        return rule.needsReplay();
    }

    /** Runs a turn of the release pipeline, in which {@code arbitration} gives the arbiter outcomes. */
    void turn(Runnable arbitration) {
        if (!node.scenario.rules.hasCheckpoints()) {
            arbitration.run();
            return;
        }
        if (node.role == SimNode.Role.LEADER && !rule.isLeader() && hasAppliedEarlierTerms()) {
            rule.onLeader(node.disk.term, true);
        }
        rule.beginTurn();
        arbitration.run();
        rule.follow();
        rule.endTurn(node.scenario.needsMajority() ? node.voters.names() : List.of(), node.host.isLoading());
    }

    private boolean hasAppliedEarlierTerms() {
        return node.commitIndex >= termStartIndex && node.host.hasApplied(termStartIndex)
                || !node.scenario.rules.awaitsInheritedEntries();
    }

    @Override
    public boolean hasSeveralInstances() {
        return node.scenario.instances > 1;
    }

    @Override
    public long decidedIndex() {
        return 0;
    }

    // The leader's entries

    @Override
    public Input.Checkpoint dueCheckpoint(long term, long decisionIndex) {
        return rule.due(term, node.scenario.rules.awaitsOwnDecision() ? decisionIndex : 0);
    }

    @Override
    public void onCheckpointAppended(CheckpointAt checkpoint) {
        gate.onCheckpointAppended(checkpoint);
    }

    @Override
    public long decisionIndex() {
        return decisions().lastIndex();
    }

    @Override
    public boolean admits(Skips.Skip skip) {
        SimLog log = node.disk.log;
        return !node.disk.skips.covers(skip)
                && skip.index() > log.base().index()
                && log.termAt(skip.index()) == skip.term()
                && decisions()
                        .admits(
                                skip,
                                node.scenario.rules.checkpointToSpare(
                                        log.lastCheckpoint(),
                                        check.lastCommitted().checkpoint()));
    }

    // Dissent

    @Override
    public OptionalLong firstDissent() {
        return dissents.isEmpty()
                ? OptionalLong.empty()
                : dissents.values().stream().mapToLong(CheckpointAt::sequence).min();
    }

    @Override
    public boolean hasDissentFromOwnResult() {
        return dissents.values().stream().anyMatch(this::isOwnResult);
    }

    private boolean isOwnResult(CheckpointAt result) {
        return result.sequence() > check.checked().sequence() && result.equals(check.resultAt(result.sequence()));
    }

    @Override
    public void onResultsContradict(CheckpointAt checkpoint) {
        for (int i = 0; i < node.scenario.instances; i++) {
            onContradicted(i, checkpoint);
        }
    }

    private void onContradicted(int instance, CheckpointAt result) {
        if (arbiter.isCounted(instance)
                && !arbiter.isTruncated(instance, result.entry().index())) {
            onDissent(instance, result);
        }
        arbiter.onUntrusted(instance, QuarantineReason.DISAGREED);
    }

    void onDissent(int instance, CheckpointAt result) {
        if (node.scenario.hasStuckCalls()) {
            throw new AssertionError("a correct instance dissents: node=" + node.id + ", " + result);
        }
        if (node.scenario.hasDisputes()) {
            dissents.putIfAbsent(instance, result);
        }
    }

    /** A dissent from a truncated choice is void, and its instance may have been right. */
    void onTruncated(long toIndex) {
        dissents.forEach((ordinal, result) -> {
            if (result.entry().index() > toIndex) {
                node.host.instances[ordinal].life.stop(RequiredState.ANY);
            }
        });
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
        return needsReplay() || arbiter.countedInstances() == 0 && (hasDissent() || mustPassOnLog());
    }

    /** A node that has lost a dispute may still have the longest log. */
    private boolean mustPassOnLog() {
        boolean hasPassedOn = node.role == SimNode.Role.LEADER && node.commitIndex >= termStartIndex;
        return node.scenario.hasDisputes()
                && !hasPassedOn
                && Arrays.stream(node.host.instances).anyMatch(each -> each.life.hasDisagreed());
    }

    List<Stance> stances() {
        return Arrays.stream(node.host.instances).map(this::stance).toList();
    }

    private Stance stance(SimInstance instance) {
        CheckpointAt result = dissents.get(instance.ordinal);
        if (result == null) {
            long offered = instance.out.isEmpty() && !instance.isToRevert() ? instance.replica.sequence() : 0;
            return new Stance(Math.min(offered, check.checked().sequence()), null, arbiter.isCounted(instance.ordinal));
        }
        boolean isCommitted = node.host.committedIndex() >= result.entry().index()
                && check.lastCommitted().sequence() >= result.sequence()
                && !isOwnResult(result);
        return new Stance(0, isCommitted ? result : null, !isCommitted);
    }
}
