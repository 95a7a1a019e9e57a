package io.dsfm.statemachine.internal;

import java.util.List;

/**
 * The rows of a service as bytes, by table, in unsigned lexicographic key order. A table that was never written is empty.
 * Neither side modifies an array after passing or receiving it.
 *
 * <p>Threading: one thread at a time.
 */
public interface RowStore {

    /** A key and its value. */
    record Row(byte[] key, byte[] value) {}

    /** Returns a row's value, or null. */
    byte[] get(String table, byte[] key);

    /** Sets a row, or deletes it if {@code value} is null. Returns the previous value, or null. */
    byte[] put(String table, byte[] key, byte[] value);

    /**
     * Returns the first rows of a range. It may return fewer than {@code rowsMax}, so only an empty list means that the
     * range is empty.
     *
     * @param from the lower bound, inclusive
     * @param end the upper bound, exclusive; null for none
     */
    List<Row> scan(String table, byte[] from, byte[] end, boolean isDescending, int rowsMax);

    /** Returns the current rows as a store that must be closed, and must not be written or frozen. */
    RowStore freeze();

    /** Frees the resources. A second call does nothing. */
    void close();
}
