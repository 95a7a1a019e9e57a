package io.dsfm.service.runtime;

import com.google.protobuf.Message;
import io.dsfm.service.Index;
import io.dsfm.service.Keys;
import io.dsfm.service.Pair;
import io.dsfm.service.Prefix;
import io.dsfm.service.Rejection;
import io.dsfm.service.Row;
import io.dsfm.service.Scan;
import io.dsfm.service.Table;
import io.dsfm.service.guard.Attempt;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** A typed index on top of {@link IndexRows}. An entry is a key of {@code entries}: the index key, then the row's key. */
record StoredIndex<I, K, V extends Message>(
        Indexes owner,
        IndexRows stored,
        StoredTable<K, V> table,
        StoredTable<Pair<I, K>, ?> entries,
        Keys<I> keys,
        Function<V, @Nullable I> function)
        implements Index<I, K, V> {

    @Override
    public boolean isComplete() {
        entries.requireRead();
        return stored.isCompleteIn(owner.version);
    }

    @Override
    public Scan<K, V> find(I key) {
        return range(keys.encode(key), StoredTable.endOfPrefix(keys.encode(key)));
    }

    @Override
    public Scan<K, V> find(I key, K from) {
        return range(entries.keys.encode(Pair.of(key, from)), StoredTable.endOfPrefix(keys.encode(key)));
    }

    @Override
    public Scan<K, V> scan() {
        return range(Rows.FIRST_KEY, null);
    }

    @Override
    public Scan<K, V> scan(I from, I end) {
        return range(keys.encode(from), keys.encode(end));
    }

    @Override
    public Scan<K, V> scan(Prefix<I> prefix) {
        return range(keys.encodePrefix(prefix), StoredTable.endOfPrefix(keys.encodePrefix(prefix)));
    }

    @Override
    public Scan<K, V> scanFrom(I from) {
        return range(keys.encode(from), null);
    }

    TableSlot source() {
        return table.slot();
    }

    /** Returns a row's entry, if it has one. */
    byte @Nullable [] entry(byte[] key, byte[] value) {
        V row = table.parse(value);
        I indexKey;
        owner.access.isInIndexFunction = true;
        try {
            indexKey = function.apply(row);
        } catch (Throwable thrown) {
            Attempt attempt = owner.rows.attempt;
            if (attempt != null) {
                attempt.onUncaught(thrown);
            }
            Failures.throwIfFatal(thrown);
            throw thrown instanceof Rejection rejection
                    ? rejection
                    : new IllegalStateException("the index function failed: index=" + name(), thrown);
        } finally {
            owner.access.isInIndexFunction = false;
        }
        if (indexKey == null) {
            return null;
        }
        byte[] entry = entries.keys.encode(Pair.of(indexKey, table.keys.decode(key)));
        entries.requireSize("key", entry, Table.KEY_BYTES_MAX);
        return entry;
    }

    /** Like {@link #entry}, for a row that an earlier version may have written. */
    byte @Nullable [] oldEntry(byte[] key, byte @Nullable [] value) {
        try {
            return value == null ? null : entry(key, value);
        } catch (RuntimeException e) {
            return null;
        }
    }

    void logUnindexed(byte[] key, RuntimeException cause) {
        long count = stored.unindexed.rowCount();
        if (Failures.isLogged(count)) {
            String message = "cannot index a row; change or delete it, or fix the function: index={}, key={}, count={}";
            LoggerFactory.getLogger(Index.class).warn(message, name(), table.keys.decode(key), count, cause);
        }
    }

    private Scan<K, V> range(byte[] from, byte @Nullable [] end) {
        if (!isComplete()) {
            throw owner.incomplete(name(), stored.unindexed.rowCount());
        }
        return new RangeScan<>(entries, (entry, empty) -> row(entry), from, end, false, Long.MAX_VALUE);
    }

    private Row<K, V> row(byte[] entry) {
        K key = entries.keys.decode(entry).second();
        byte[] value = table.read(key);
        if (value == null || (!stored.isFilled() && !Arrays.equals(entry, oldEntry(table.keys.encode(key), value)))) {
            throw owner.incomplete(name(), 0); // the function has changed, and the check has yet to notice
        }
        return new Row<>(key, table.parse(value));
    }

    String name() {
        return entries.slot().name();
    }
}
