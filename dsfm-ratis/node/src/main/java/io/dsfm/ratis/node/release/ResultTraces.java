package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.InputBatch;
import io.dsfm.ratis.core.MachineCall;
import io.dsfm.ratis.core.Watermark;
import io.dsfm.ratis.node.instance.LastCalls;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Looks for any trace that an input or a timer has had a result, also from before a restart and from other nodes. Such a call
 * must never be skipped.
 *
 * <p>Threading: any thread that may block.
 *
 * @param watermark the last released result that this node knows of
 */
public record ResultTraces(
        Execution execution, LastCalls lastCalls, LongSupplier snapshotIndex, Supplier<Watermark> watermark) {

    /** Describes the first trace, or returns an empty string. */
    String find(MachineCall call) {
        String released = findReleased(call);
        return released.isEmpty() && hasFinished(call) ? "it has executed the input" : released;
    }

    /** Like {@link #find}, but ignores an outcome of this node that may not have been released. */
    String findReleased(MachineCall call) {
        Watermark released = watermark.get();
        boolean isStored =
                snapshotIndex.getAsLong() >= call.index() || execution.stream().newest() >= call.sequence();
        boolean isBelowWatermark = released.index() >= call.index() && released.sequence() >= call.sequence();
        if (isStored || isBelowWatermark) {
            return "it knows that a result with this sequence was released";
        }
        return hasCheckpoint(call) ? "its log records that a result with this sequence was released" : "";
    }

    /** A call of a later term has been executed after this one only if both are in the same log. */
    private boolean hasFinished(MachineCall call) {
        MachineCall last = lastCalls.finished();
        boolean isSameHistory = last.term() == call.term() || execution.feed().termAt(last.index()) == last.term();
        return last.position() >= call.position() && isSameHistory;
    }

    private boolean hasCheckpoint(MachineCall call) {
        EntryFeed feed = execution.feed();
        long through = feed.lastIndex();
        if (!feed.isOpen()) {
            throw new IllegalStateException("the log is not open");
        }
        Predicate<Input> isCheckpoint =
                later -> later instanceof Input.Checkpoint checkpoint && checkpoint.sequence() >= call.sequence();
        try {
            InputBatch batch = feed.read(call.index() - 1, through); // a quick call's checkpoint is in its own entry
            while (batch != null && batch.inputs().stream().noneMatch(isCheckpoint)) {
                batch = feed.read(batch.index(), through);
            }
            return batch != null;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the log: " + e.getMessage(), e);
        }
    }
}
