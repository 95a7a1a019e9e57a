package io.dsfm.service;

import com.google.protobuf.Message;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A replicated map, ordered by key. A handler sees its own writes immediately, and they are undone if it throws.
 *
 * <p>Threading: usable only while DSFM is calling the service, and only on that thread. Any other use throws
 * {@link IllegalStateException}, as does a write in a query.
 *
 * @param <K> the key type; keys are never null
 * @param <V> the row type
 */
public interface Table<K, V extends Message> {

    /** The maximum size of an {@linkplain Keys#encode encoded} key. */
    int KEY_BYTES_MAX = 4096;

    /** The maximum size of a serialized row. */
    int ROW_BYTES_MAX = 16 << 20;

    /** Returns the row with this key, or null if there is none. */
    @Nullable
    V get(K key);

    /** Whether there is a row with this key. */
    boolean contains(K key);

    /**
     * Inserts or replaces a row. To update a row, start from its {@code toBuilder()}, which keeps the fields that only
     * other versions know.
     *
     * @throws Rejection with {@link Code#RESOURCE_EXHAUSTED} if the key or the row is too large
     */
    void put(K key, V value);

    /** Deletes a row, and returns whether it existed. */
    boolean delete(K key);

    /** Returns the number of rows, in constant time. */
    long size();

    /** Returns all rows. */
    Scan<K, V> scan();

    /** Returns the rows from {@code from}, inclusive, to {@code end}, exclusive. There are none unless from is below end. */
    Scan<K, V> scan(K from, K end);

    /** Returns the rows whose keys have this prefix, as in {@code orders.scan(Pair.prefix("ann"))}. */
    Scan<K, V> scan(Prefix<K> prefix);

    /** Returns the rows from {@code from}, inclusive, to the end of the table. */
    Scan<K, V> scanFrom(K from);

    /**
     * Declares an index, which every write keeps up to date. Call it in the service's constructor.
     *
     * @param name as for a table; tables and indexes share their names
     * @param function returns a row's index key, or null to leave the row out. It must depend only on the row
     */
    default <I> Index<I, K, V> index(String name, Keys<I> keys, Function<V, @Nullable I> function) {
        throw new UnsupportedOperationException("this table has no indexes: index=" + name);
    }
}
