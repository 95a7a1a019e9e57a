package io.dsfm.service.runtime;

import com.google.protobuf.Message;
import io.dsfm.service.Row;
import io.dsfm.service.Scan;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * A scan of a key range. Its iterator reads ahead in batches, and discards a batch that a write may have made stale. The
 * size of a batch, which depends on the engine, thus never affects what a handler sees.
 */
record RangeScan<K, V extends Message>(
        StoredTable<?, ?> table,
        BiFunction<byte[], byte[], Row<K, V>> decoder,
        byte[] from,
        byte @Nullable [] end,
        boolean isDescending,
        long rowsMax)
        implements Scan<K, V> {

    private static final int FIRST_BATCH_ROWS = 4;
    private static final int BATCH_ROWS_MAX = 256;

    @Override
    public Scan<K, V> reversed() {
        return new RangeScan<>(table, decoder, from, end, !isDescending, rowsMax);
    }

    @Override
    public Scan<K, V> limit(long rows) {
        if (rows < 0) {
            throw new IllegalArgumentException("the limit of a scan is negative: rows=" + rows);
        }
        return new RangeScan<>(table, decoder, from, end, isDescending, Math.min(rows, rowsMax));
    }

    @Override
    public @Nullable Row<K, V> first() {
        Iterator<Row<K, V>> rows = limit(1).iterator();
        return rows.hasNext() ? rows.next() : null;
    }

    @Override
    public Iterator<Row<K, V>> iterator() {
        return new Steps();
    }

    @Override
    public Spliterator<Row<K, V>> spliterator() {
        return Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED | Spliterator.NONNULL);
    }

    @Override
    public Stream<Row<K, V>> stream() {
        return StreamSupport.stream(spliterator(), false);
    }

    private final class Steps implements Iterator<Row<K, V>> {

        private final long call = table.requireRead();
        private long rowsLeft = rowsMax;
        private List<byte[]> batch = List.of();
        private int index;
        private int batchRows = FIRST_BATCH_ROWS;
        private long writesSeen = table.slot().writeCount();
        private byte @Nullable [] previousKey;
        /** The row that {@link #hasNext} has promised. */
        private @Nullable Row<K, V> promised;

        @Override
        public boolean hasNext() {
            if (table.requireRead() != call) {
                throw new IllegalStateException("an iterator cannot be kept for a later call: table="
                        + table.slot().name() + "; store the last key in a table, and use scanFrom");
            }
            if (promised == null && rowsLeft > 0) {
                step();
            }
            return promised != null;
        }

        @Override
        public Row<K, V> next() {
            Row<K, V> row = hasNext() ? promised : null;
            if (row == null) {
                throw new NoSuchElementException(
                        "the scan has no more rows: table=" + table.slot().name());
            }
            promised = null;
            return row;
        }

        private void step() {
            long writes = table.slot().writeCount() - writesSeen;
            writesSeen += writes;
            // Updating or deleting the current row is common, and leaves the rows ahead as they are.
            if (writes > 1 || (writes == 1 && !table.slot().wasLastWritten(previousKey))) {
                index = batch.size();
                batchRows = 1;
            }
            if (index == batch.size()) {
                readAhead();
            }
            if (batch.isEmpty()) {
                rowsLeft = 0;
                return;
            }
            previousKey = batch.get(index);
            promised = decoder.apply(previousKey, batch.get(index + 1));
            index += 2;
            rowsLeft--;
        }

        private void readAhead() {
            int count = (int) Math.min(batchRows, rowsLeft);
            if (previousKey == null) {
                batch = table.batch(from, end, isDescending, count);
            } else if (isDescending) {
                batch = table.batch(from, previousKey, true, count);
            } else {
                batch = table.batch(RowCursor.successor(previousKey), end, false, count);
            }
            index = 0;
            batchRows = Math.min(4 * batchRows, BATCH_ROWS_MAX);
        }
    }
}
