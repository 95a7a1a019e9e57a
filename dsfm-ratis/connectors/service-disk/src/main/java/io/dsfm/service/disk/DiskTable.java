package io.dsfm.service.disk;

import io.dsfm.service.store.Page;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * A table as a range of RocksDB keys, which start with the table's number. Column families would each need their own
 * write buffers.
 *
 * <p>Threading: the store and each view have their own objects, because they see different empty ranges.
 */
final class DiskTable {

    private final int number;
    private final EmptyRanges empty = new EmptyRanges();

    DiskTable(int number) {
        this.number = number;
    }

    int number() {
        return number;
    }

    /** The same table, for a view. */
    DiskTable copy() {
        return new DiskTable(number);
    }

    byte @Nullable [] get(Database database, ReadOptions options, byte[] key) throws RocksDBException {
        return database.rocks.get(options, stored(number, key));
    }

    byte @Nullable [] put(Database database, ReadOptions options, byte[] key, byte @Nullable [] value)
            throws RocksDBException {
        database.requireWritable();
        byte[] stored = stored(number, key);
        byte[] previous = database.rocks.get(options, stored);
        if (value != null) {
            if (previous == null) {
                empty.onInserted(stored);
            }
            database.rocks.put(database.writeOptions, stored, value);
        } else if (previous != null) {
            database.rocks.delete(database.writeOptions, stored);
        }
        return previous;
    }

    List<byte[]> scan(
            RocksDB rocks, ReadOptions options, byte[] from, byte @Nullable [] end, boolean isDescending, int rowsMax)
            throws RocksDBException {
        Page page = new Page(rowsMax);
        byte[] lower = empty.narrowFrom(stored(number, from));
        byte[] upper = empty.narrowEnd(end == null ? stored(number + 1, new byte[0]) : stored(number, end));
        if (page.isFull() || !EmptyRanges.isBefore(lower, upper)) {
            return page.rows();
        }
        try (Slice lowerBound = new Slice(lower);
                Slice upperBound = new Slice(upper);
                ReadOptions bounded = new ReadOptions(options);
                RocksIterator rows = rocks.newIterator(
                        bounded.setIterateLowerBound(lowerBound).setIterateUpperBound(upperBound))) {
            fill(page, rows, isDescending);
        }
        learnEmptyRanges(page, lower, upper, isDescending);
        return page.rows();
    }

    private static void fill(Page page, RocksIterator rows, boolean isDescending) throws RocksDBException {
        if (isDescending) {
            rows.seekToLast();
        } else {
            rows.seekToFirst();
        }
        while (rows.isValid()) {
            byte[] key = rows.key();
            page.add(Arrays.copyOfRange(key, Integer.BYTES, key.length), rows.value());
            if (page.isFull()) {
                break;
            }
            if (isDescending) {
                rows.prev();
            } else {
                rows.next();
            }
        }
        // An iterator also becomes invalid on a read error, which must not pass for the end of the table.
        rows.status();
    }

    /** Records what lies between the page's rows and each bound that the scan has reached. */
    private void learnEmptyRanges(Page page, byte[] lower, byte[] upper, boolean isDescending) {
        List<byte[]> rows = page.rows();
        if (rows.isEmpty()) {
            empty.add(lower, upper);
            return;
        }
        byte[] first = rows.get(0);
        byte[] last = rows.get(rows.size() - 2);
        if (!isDescending || !page.isFull()) {
            empty.add(lower, stored(number, isDescending ? last : first));
        }
        if (isDescending || !page.isFull()) {
            empty.add(EmptyRanges.successor(stored(number, isDescending ? first : last)), upper);
        }
    }

    /** Returns a row's key in RocksDB. */
    byte[] stored(byte[] key) {
        return stored(number, key);
    }

    private static byte[] stored(int table, byte[] key) {
        return ByteBuffer.allocate(Integer.BYTES + key.length)
                .putInt(table)
                .put(key)
                .array();
    }
}
