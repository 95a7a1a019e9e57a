package io.dsfm.ratis.raft;

import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.race.UncommittedTail;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads this node's log, including entries that are not committed and may still be truncated.
 *
 * <p>Threading: any thread. {@link #read} may wait for the disk.
 */
public interface LogReader {

    /** The inputs of the entry at {@code index}; null if it has none or is not in the log. */
    @Nullable
    InputBatch read(long index) throws IOException;

    /** The term of the entry at {@code index}, or {@link UncommittedTail#NO_TERM}. */
    long termAt(long index);

    /** The term of the entry at {@code index} if it carries inputs, else {@link UncommittedTail#NO_TERM}. */
    long termOfInputsAt(long index) throws IOException;

    /** The index of the oldest retained entry; negative if the log is empty. */
    long startIndex();

    /** The index of the last entry, inclusive. */
    long lastIndex();

    long committedIndex();
}
