package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.fault.dispute.DisputeJudge;
import io.dsfm.ratis.core.fault.dispute.Hold;
import io.dsfm.ratis.core.fault.dispute.NodeStance;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The leader's {@link DisputeJudge}, and an operator who knows the correct output. A poll takes no time, but partitions limit it. */
final class SimDisputes {

    private static final long TOLERANCE_NANOS = 10 * SimNode.TICK_NANOS;

    private final SimNode leader;
    private @Nullable DisputeJudge judge;
    private long judgedTerm;
    private long judgedSince;

    SimDisputes(SimNode leader) {
        this.leader = leader;
    }

    void tick() {
        SimCheckpoints own = leader.host.checkpoints;
        if (!leader.scenario.hasDisputes() || !own.rule.isLeader()) {
            return;
        }
        long nowNanos = leader.clock * SimNode.TICK_NANOS;
        if (judge == null
                || judgedTerm != leader.disk.term
                || !judge.decisions().equals(own.decisions())) {
            judge = new DisputeJudge(
                    String.valueOf(leader.id),
                    leader.scenario.policy,
                    false,
                    own.decisions(),
                    own.rule::differs,
                    TOLERANCE_NANOS,
                    nowNanos);
            judgedTerm = leader.disk.term;
            judgedSince = leader.clock;
        }

        List<SimNode> polled = leader.simulation
                .reachableFrom(leader)
                .filter(node -> node.disk.term == leader.disk.term)
                .toList();
        Hold hold = judge.judge(reports(polled), leader.voters.names(), nowNanos);
        for (SimNode node : polled) {
            if (node.host.checkpoints.rule.onVerdict(own.rule.decisionIndex(), hold)) {
                node.host.checkpoints.onUpheld(judge.upheldSequence());
            }
        }

        if (judge.isHaltDue()) {
            leader.decide(new Input.Decision(
                    DecisionKind.HALT,
                    judge.disputed().sequence(),
                    judge.disputed().chainDigest()));
        } else if (judge.successor() != null) {
            leader.election.transferTo(leader.simulation.nodes[Integer.parseInt(judge.successor())]);
        } else if (own.decisions().isHalted() || hold.kind() == Hold.Kind.HALTED || leader.host.isTied()) {
            askOperator();
        } else if (judge.upheldSequence() > 0
                && polled.stream().noneMatch(node -> node.host.checkpoints.hasDissent())) {
            judge = null; // the trouble is over
        }
    }

    private Map<String, DisputeJudge.Report> reports(List<SimNode> polled) {
        Map<String, DisputeJudge.Report> reports = new TreeMap<>();
        for (SimNode node : polled) {
            SimCheckpoints other = node.host.checkpoints;
            NodeStance stance =
                    other.rule.stance(other.stances(), node.host.isBlocked(), node.clock * SimNode.TICK_NANOS);
            if (stance.decisionIndex() >= leader.host.checkpoints.decisionIndex()) {
                reports.put(String.valueOf(node.id), new DisputeJudge.Report(stance, EntryId.NONE));
            }
        }
        return reports;
    }

    private void askOperator() {
        boolean isPremature = leader.clock - judgedSince < 2; // the members have yet to apply the last decision
        if (isPremature || !leader.simulation.isSoon() || leader.host.checkpoints.needsReplay()) {
            return;
        }
        CheckpointAt released = leader.host.gate.check().lastCommitted();
        long wrongAt = leader.scenario.wrongAt;
        Map<Long, Long> correct = leader.checker.model.chainDigests();
        if (released.sequence() >= wrongAt && correct.get(released.sequence()) == released.chainDigest()) {
            leader.decide(new Input.Decision(DecisionKind.UPHOLD, released.sequence(), released.chainDigest()));
        } else if (leader.disk.snapshot.sequence() >= wrongAt) { // only correct instances write snapshots
            leader.decide(new Input.Decision(DecisionKind.UPHOLD, leader.disk.snapshot.sequence(), 0));
        } else if (correct.containsKey(wrongAt)) {
            leader.decide(new Input.Decision(DecisionKind.CHOOSE, wrongAt, correct.get(wrongAt)));
        }
    }
}
