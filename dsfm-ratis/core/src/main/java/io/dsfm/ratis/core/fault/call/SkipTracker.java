package io.dsfm.ratis.core.fault.call;

import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.Skips.Skip;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the committed decisions about calls, at the latest when the log gets a checkpoint that reflects them.
 *
 * <p>Threading: {@link #onAppended} on one thread at a time; {@link #onCommitted} on any thread.
 */
public final class SkipTracker {

    public interface Log {
        /** Returns null for an entry without inputs. */
        @Nullable
        InputBatch read(long index) throws IOException;
    }

    private final Log log;
    private final LongSupplier startIndex;
    private final Consumer<Skip> committed;
    private long appendedTerm;

    /** The last decision in the log, if it is about a call and no checkpoint follows it. */
    private @Nullable Skip unconfirmed;

    /** {@code committed} may get a skip more than once. */
    public SkipTracker(Log log, LongSupplier startIndex, Consumer<Skip> committed) {
        this.log = log;
        this.startIndex = startIndex;
        this.committed = committed;
    }

    /** A leader writes a checkpoint or a decision only once all earlier decisions are committed, so either proves that commit. */
    public void onAppended(long term, long index, byte[] entry) throws IOException {
        if (term != appendedTerm) { // after a restart, or a possible truncation
            appendedTerm = term;
            unconfirmed = unconfirmedBefore(index);
        }
        if (unconfirmed != null && confirmsEarlier(entry)) {
            committed.accept(unconfirmed);
            unconfirmed = null;
        }
        if (unconfirmed == null) {
            unconfirmed = skipIn(entry);
        }
    }

    private @Nullable Skip unconfirmedBefore(long end) throws IOException {
        for (long index = end - 1; index >= Math.max(0, startIndex.getAsLong()); index--) {
            InputBatch batch = log.read(index);
            if (batch != null && confirmsEarlier(batch.bytes())) {
                return skipIn(batch.bytes());
            }
        }
        return null;
    }

    private static boolean confirmsEarlier(byte[] entry) {
        Input.Decision decision = InputBatchCodec.decision(entry);
        if (decision != null) {
            return decision.kind() != DecisionKind.VOID;
        }
        Input.Checkpoint checkpoint = InputBatchCodec.checkpoint(entry);
        return checkpoint != null && checkpoint.sequence() > 0;
    }

    private static @Nullable Skip skipIn(byte[] entry) {
        Input.Decision decision = InputBatchCodec.decision(entry);
        return decision == null ? null : decision.skip();
    }

    /** Call it before the release pipeline learns of the commit. */
    public void onCommitted(byte[] entry) {
        Skip skip = skipIn(entry);
        if (skip != null) {
            committed.accept(skip);
        }
    }
}
