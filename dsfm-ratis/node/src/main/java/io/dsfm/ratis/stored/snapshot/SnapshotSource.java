package io.dsfm.ratis.stored.snapshot;

import io.dsfm.ratis.core.base.log.EntryId;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Another node's snapshot, which this node can fetch instead of writing its own.
 *
 * <p>Threading: the thread that fetches, except that any thread may call the accessors.
 */
public interface SnapshotSource {

    String node();

    EntryId entry();

    /** The size of the file, or 0 until it is known. */
    long sizeBytes();

    /**
     * Copies the whole file.
     *
     * @throws UnavailableException if the other node cannot supply it
     * @throws IOException if {@code out} throws it
     */
    void copyTo(OutputStream out) throws IOException;

    /** Reports that the snapshot is damaged or contradicts this node, so that it is not fetched again. */
    void reject();

    /** The source has failed, and this node has not. Another source may succeed. */
    final class UnavailableException extends IOException {

        private static final long serialVersionUID = 1;

        public UnavailableException(String message) {
            super(message);
        }
    }
}
