package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.race.Arbiter;

/**
 * Tracks a node under {@code agree:N} from an operator's choice until N instances have the chosen state.
 *
 * <p>The losing instances are rebuilt from a snapshot, which may contain only decided outcomes. If those needed N instances,
 * the rebuild and the results would wait for each other. So the remaining instances decide the entries before the choice, and
 * the leader accepts no new input meanwhile.
 *
 * <p>Threading: the release duty cycle. Any thread may call {@link #isPending}.
 */
final class ChoiceRecovery {

    private final int instances;
    private final int instancesNeeded;

    /** The entry of the choice whose output this node has reproduced, or 0. */
    private long reproducedIndex;
    /** An instance that is still trusted at this position has the chosen state. */
    private long reproducedPosition;
    /** The entry of the choice whose state enough instances have reached, or 0. */
    private volatile long recoveredIndex;

    ChoiceRecovery(int instances, int instancesNeeded) {
        this.instances = instances;
        this.instancesNeeded = instancesNeeded;
    }

    /** Ends a turn in which no replay is due. The results through {@code checkedSequence} match the log. */
    void onTurn(Decisions decisions, long checkedSequence, Arbiter arbiter) {
        if (!isPending(decisions)) {
            return;
        }
        Decisions.Choice choice = decisions.choices().get(decisions.choices().size() - 1);
        if (checkedSequence < choice.chosen().sequence()) {
            return;
        }
        if (reproducedIndex != choice.index()) {
            reproducedIndex = choice.index();
            reproducedPosition = arbiter.decidedPosition();
        }
        long position = Math.min(reproducedPosition, arbiter.decidedPosition()); // the log may have been truncated
        int agreeing = 0;
        for (int i = 0; i < instances; i++) {
            agreeing += arbiter.isTrusted(i) && arbiter.offeredPosition(i) >= position ? 1 : 0;
        }
        if (agreeing >= instancesNeeded) {
            recoveredIndex = choice.index();
        }
    }

    /** All instances were restored from a snapshot, which may precede the choice. */
    void restart() {
        reproducedIndex = 0;
        recoveredIndex = 0;
    }

    boolean isPending(Decisions decisions) {
        return instancesNeeded > 1 && decisions.lastChoiceIndex() > recoveredIndex;
    }

    /** Returns the last entry whose outcomes need no N instances, or 0. */
    long waivedThroughIndex() {
        return reproducedIndex > recoveredIndex ? reproducedIndex : 0;
    }
}
