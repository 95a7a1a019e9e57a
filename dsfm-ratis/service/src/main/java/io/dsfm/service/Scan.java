package io.dsfm.service;

import com.google.protobuf.Message;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A range of a {@link Table}'s rows, in ascending key order unless reversed. A scan is immutable, and reads rows only as
 * it is iterated. An iterator is valid until the handler returns.
 *
 * <p>A handler may write to the table while it iterates. Each step finds the next key as the table is then, so it sees
 * changes ahead of the previous key, and none behind it.
 *
 * @param <K> the key type
 * @param <V> the row type
 */
public interface Scan<K, V extends Message> extends Iterable<Row<K, V>> {

    /** Returns the same range in the opposite order. */
    Scan<K, V> reversed();

    /**
     * Returns a scan that ends after at most this many rows. As in SQL, the limit applies after the order, even if
     * {@link #reversed} is called later.
     *
     * @throws IllegalArgumentException if {@code rows} is negative
     */
    Scan<K, V> limit(long rows);

    /** Returns the first row, or null if there is none. */
    @Nullable
    Row<K, V> first();

    /** Returns the rows as a sequential stream. */
    Stream<Row<K, V>> stream();
}
