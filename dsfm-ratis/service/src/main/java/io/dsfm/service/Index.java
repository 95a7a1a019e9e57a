package io.dsfm.service;

import com.google.protobuf.Message;

/**
 * The rows of a {@link Table}, ordered by an index key and then by their own key. Declare one with {@link Table#index}.
 *
 * <p>Threading: as {@link Table}.
 *
 * <p>Failure: reading an incomplete index throws a {@link Rejection} with {@link Code#FAILED_PRECONDITION}.
 *
 * @param <I> the type of the index key
 * @param <K> the table's key type
 * @param <V> the row type
 */
public interface Index<I, K, V extends Message> {

    /** Whether the index can be read. It is false while DSFM fills the index after an upgrade. */
    boolean isComplete();

    /** Returns the rows with this index key. */
    Scan<K, V> find(I key);

    /** Returns the rows with this index key, starting at the table's key {@code from}. Use it for paging. */
    Scan<K, V> find(I key, K from);

    /** Returns all rows that have an index key. */
    Scan<K, V> scan();

    /** Returns the rows with index keys from {@code from}, inclusive, to {@code end}, exclusive. */
    Scan<K, V> scan(I from, I end);

    /** Returns the rows whose index keys have this prefix. */
    Scan<K, V> scan(Prefix<I> prefix);

    /** Returns the rows with index keys from {@code from}, inclusive. */
    Scan<K, V> scanFrom(I from);
}
