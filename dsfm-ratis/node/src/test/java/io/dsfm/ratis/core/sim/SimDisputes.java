package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.CheckpointAt;
import io.dsfm.ratis.core.DecisionKind;
import io.dsfm.ratis.core.DisputeCount;
import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.Stance;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The leader's count of a dispute, and an operator who knows the correct output. A poll takes no time, but partitions limit it. */
final class SimDisputes {

    private final SimNode leader;

    SimDisputes(SimNode leader) {
        this.leader = leader;
    }

    void tick() {
        SimCheckpoints own = leader.host.checkpoints;
        if (!leader.scenario.hasDisputes() || !own.isLeaderReady()) {
            return;
        }
        if (own.decisions.isHalted() || leader.host.isTied()) {
            askOperator();
            return;
        }
        List<SimCheckpoints> polled = leader.simulation
                .reachableFrom(leader)
                .filter(node -> node.disk.term == leader.disk.term)
                .map(node -> node.host.checkpoints)
                .filter(node -> !node.needsReplay && node.decisionIndex() >= own.decisions.lastIndex())
                .toList();
        List<CheckpointAt> disputed = polled.stream()
                .flatMap(node -> node.stances().stream())
                .map(Stance::dissent)
                .filter(Objects::nonNull)
                .sorted(Comparator.comparingLong(CheckpointAt::sequence))
                .toList();
        for (CheckpointAt result : disputed) {
            if (judge(result, polled) != DisputeCount.Verdict.UPHELD) {
                return;
            }
        }
    }

    private DisputeCount.Verdict judge(CheckpointAt disputed, List<SimCheckpoints> polled) {
        long sequence = disputed.sequence();
        List<List<Stance>> stances =
                polled.stream().map(SimCheckpoints::stances).toList();
        DisputeCount count = DisputeCount.of(sequence, stances, leader.scenario.nodes, true);
        DisputeCount.Verdict verdict = count.verdict(sequence <= leader.host.checkpoints.decisions.settledSequence());
        switch (verdict) {
            case UPHELD -> polled.forEach(node -> node.onUpheld(sequence));
            case HALT -> leader.decide(new Input.Decision(DecisionKind.HALT, sequence, disputed.chainDigest()));
            case IRREPRODUCIBLE -> askOperator();
            case OPEN -> {}
        }
        return verdict;
    }

    private void askOperator() {
        if (!leader.simulation.isSoon()) {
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
