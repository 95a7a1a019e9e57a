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

    /** The last index of the newest segment that a read has found damaged, or -1. */
    default long damagedThrough() {
        return -1;
    }

    /**
     * Rereads the entries from {@code fromIndex} on from their file, up to about {@code bytesMax}. If they are damaged, the
     * node repairs its log by itself, as it does after a failed {@link #read}.
     *
     * @return the index at which to continue, or -1 at the end of the log
     * @throws IOException if the file cannot be opened for a reason other than damage
     */
    default long verify(long fromIndex, int bytesMax) throws IOException {
        return -1;
    }
}
