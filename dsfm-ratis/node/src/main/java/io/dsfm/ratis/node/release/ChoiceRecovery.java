package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.race.Arbiter;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.ratis.node.instance.Instance;
import java.util.List;

/**
 * Tracks a node from an operator's choice of an output or a state until enough instances have the chosen state: N of its own
 * under {@code agree:N}, or those of most voters under {@code majority}.
 *
 * <p>The losing instances are rebuilt from a snapshot, which may contain only final results. If those needed agreement,
 * the rebuild and the results would wait for each other. So the remaining instances decide the entries before the choice, and
 * the leader accepts no new input meanwhile.
 *
 * <p>Threading: the release duty cycle. Any thread may call {@link #onCommitted}, {@link #isPending} and {@link #awaitsVoters}.
 */
final class ChoiceRecovery {

    private record Choice(long index, boolean isOfState) {}

    private final List<Instance> instances;
    private final int instancesNeeded;
    private final boolean needsMajority;

    private volatile Choice last = new Choice(0, false);
    /** The entry of the choice whose output or state this node has reproduced, or 0. */
    private long reproducedIndex;
    /** An instance that is still trusted at this position has the chosen output. */
    private long reproducedPosition;
    /** The entry of the choice whose state enough instances have reached, or 0. */
    private volatile long recoveredIndex;
    /** Most voters have recovered from the choices through this entry. Only a leader finds that out. */
    private volatile long majorityIndex;

    ChoiceRecovery(List<Instance> instances, ReleasePolicy policy) {
        this.instances = instances;
        this.instancesNeeded = ReleasePolicy.instancesNeeded(policy);
        this.needsMajority = policy instanceof ReleasePolicy.Majority;
    }

    /** A decision is committed. Call it before the decision ends the halt, so that no input is admitted in between. */
    void onCommitted(long index, DecisionKind kind) {
        if (kind == DecisionKind.CHOOSE || kind == DecisionKind.UPHOLD || kind == DecisionKind.CHOOSE_STATE) {
            last = new Choice(index, kind == DecisionKind.CHOOSE_STATE);
        }
    }

    /** Ends a turn in which no replay is due. The results through {@code checkedSequence} match the log. */
    void onTurn(Decisions decisions, long checkedSequence, Arbiter arbiter) {
        Choice choice = last;
        if (!isPending() || decisions.lastIndex() < choice.index || checkedSequence < decisions.settledSequence()) {
            return;
        }
        if (reproducedIndex != choice.index) {
            if (agreeing(choice, 0, arbiter) == 0) {
                return;
            }
            reproducedIndex = choice.index;
            reproducedPosition = arbiter.decidedPosition();
        }
        long position = Math.min(reproducedPosition, arbiter.decidedPosition()); // the log may have been truncated
        if (agreeing(choice, position, arbiter) >= instancesNeeded) {
            recoveredIndex = choice.index;
        }
    }

    private long agreeing(Choice choice, long position, Arbiter arbiter) {
        return instances.stream()
                .filter(each ->
                        arbiter.isTrusted(each.ordinal()) && arbiter.offeredPosition(each.ordinal()) >= position)
                // An instance with another state stops at the choice, before it publishes that progress.
                .filter(each -> !choice.isOfState || each.progress().index() >= choice.index && each.isTrusted())
                .count();
    }

    /** All instances were restored from a snapshot, which may precede the choice. */
    void restart() {
        reproducedIndex = 0;
        recoveredIndex = 0;
    }

    void onMajorityRecovered(long decisionIndex) {
        majorityIndex = decisionIndex;
    }

    /** Whether too few of this node's instances have the chosen state. */
    boolean isPending() {
        return (instancesNeeded > 1 || needsMajority) && last.index > recoveredIndex;
    }

    /** Whether too few voters are known to have the chosen state. */
    boolean awaitsVoters() {
        return needsMajority && last.index > majorityIndex;
    }

    /** Returns the last entry whose outcomes need no agreement, or 0. */
    long waivedThroughIndex() {
        return reproducedIndex > (needsMajority ? majorityIndex : recoveredIndex) ? reproducedIndex : 0;
    }
}
