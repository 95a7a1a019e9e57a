package io.dsfm.ratis.node.release;

import io.dsfm.ratis.node.instance.Instance;

/**
 * Tells how much of the log is final. The group may fail or skip a committed call until a checkpoint covers it, even if this
 * node has executed it. A reader that cannot roll back, such as a shadow, must stop before such a call.
 *
 * <p>Threading: any thread. Read the entries, or the skips, after asking.
 */
public record FinalEntries(Execution execution) {

    /** Returns an index through which all entries are committed and executed, and have final results. It may decrease. */
    public long index() {
        return through(Math.min(execution.feed().committed().index(), execution.executedOfLog()));
    }

    /** Lowers an index that this node has executed, until no result up to it awaits a checkpoint. */
    public long through(long executedIndex) {
        long sequence = execution.instances().stream()
                .filter(Instance::isTrusted)
                .mapToLong(instance -> instance.progress().sequence())
                .reduce(0, Math::max);
        CheckpointAgent checkpoints = execution.release().checkpoints();
        return checkpoints.areAllFinal(sequence) ? executedIndex : Math.min(executedIndex, checkpoints.finalIndex());
    }

    /** Like {@link #through}, except that an archive must reach a halt, so that a restore refuses the disputed results. */
    public long archivableThrough(long executedIndex) {
        return execution.feed().decisions().isHalted() ? executedIndex : through(executedIndex);
    }
}
