package io.dsfm.service.store;

import org.jspecify.annotations.Nullable;

/**
 * Named tables that map keys to values, in unsigned lexicographic key order. A table that was never written is empty. A
 * store is not durable: a node rebuilds it from a snapshot or a {@link Checkpoint}, and the log.
 *
 * <p>Only JDK types cross this interface, because another version's class loader may take a store over. Neither side modifies
 * an array after passing or receiving it.
 *
 * <p>Threading: one thread at a time. A frozen view may be read on another thread meanwhile.
 *
 * <p>Failure: a storage fault throws {@link java.io.IOError}.
 */
public interface Store extends View {

    /** Sets a row, or deletes it if {@code value} is null, and returns the previous value. */
    byte @Nullable [] put(String table, byte[] key, byte @Nullable [] value);

    /**
     * Returns the current rows, in a time that does not depend on their number. Several views may be open, and each
     * stays valid until it is closed, even after the store is.
     */
    View freeze();

    /** Begins a checkpoint of the current rows, as quickly as {@link #freeze}. Returns null if the store has no files. */
    default @Nullable Checkpoint checkpoint() {
        return null;
    }
}
