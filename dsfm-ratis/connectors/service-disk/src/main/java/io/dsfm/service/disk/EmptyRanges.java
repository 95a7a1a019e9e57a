package io.dsfm.service.disk;

import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Key ranges of one table in which scans have found no row. RocksDB steps over each deleted key until compaction
 * removes it, so without this cache, taking the first row of a queue would cost more with every row taken.
 */
final class EmptyRanges {

    private static final int RANGES_MAX = 128;

    /** From the inclusive start to the exclusive end. Ranges neither overlap nor touch. */
    private final NavigableMap<byte[], byte[]> ranges = new TreeMap<>(Arrays::compareUnsigned);

    /** The smallest key that is greater than this one. */
    static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    /** Raises an inclusive lower bound without excluding a row. */
    byte[] narrowFrom(byte[] from) {
        Map.Entry<byte[], byte[]> range = ranges.floorEntry(from);
        return range != null && isBefore(from, range.getValue()) ? range.getValue() : from;
    }

    /** Lowers an exclusive upper bound without excluding a row. */
    byte[] narrowEnd(byte[] end) {
        Map.Entry<byte[], byte[]> range = ranges.lowerEntry(end);
        return range != null && !isBefore(range.getValue(), end) ? range.getKey() : end;
    }

    void add(byte[] from, byte[] end) {
        if (isBefore(from, end)) {
            byte[] mergedFrom = narrowEnd(from);
            byte[] mergedEnd = narrowFrom(end);
            ranges.subMap(mergedFrom, mergedEnd).clear();
            if (ranges.size() >= RANGES_MAX) {
                ranges.clear();
            }
            ranges.put(mergedFrom, mergedEnd);
        }
    }

    void onInserted(byte[] key) {
        Map.Entry<byte[], byte[]> range = ranges.floorEntry(key);
        if (range != null && isBefore(key, range.getValue())) {
            ranges.remove(range.getKey());
            add(range.getKey(), key);
            add(successor(key), range.getValue());
        }
    }

    static boolean isBefore(byte[] key, byte[] other) {
        return Arrays.compareUnsigned(key, other) < 0;
    }
}
