package io.dsfm.service.store;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Rows packed into one array in key order. A few dozen rows share three objects, and an update allocates nothing that
 * survives, so the garbage collector has little to trace or copy.
 */
final class Leaf extends Node {

    /** The size at which a leaf is split, offsets included. */
    private static final int WEIGHT_MAX_BYTES = 1024;

    /** Longer values are kept by reference, so that writing their neighbours does not copy them. */
    private static final int PACKED_VALUE_MAX_BYTES = 256;

    private static final int CACHE_LINE_BYTES = 64;
    private static final byte[] EMPTY = {};

    private int count;
    private byte[] bytes = EMPTY;

    /** Row {@code i} has its key at {@code offsets[2i]} and its value at {@code offsets[2i+1]}, up to the next row. */
    private int[] offsets = {0};

    /** The values that are not packed, by row. Null until there is one; then it has room for as many rows as offsets. */
    private byte @Nullable [] @Nullable [] large;

    Leaf(long generation) {
        super(generation);
    }

    @Override
    Leaf copy(long newGeneration) {
        Leaf copy = new Leaf(newGeneration);
        copy.count = count;
        copy.bytes = bytes.clone();
        copy.offsets = offsets.clone();
        copy.large = large == null ? null : large.clone();
        return copy;
    }

    @Override
    byte @Nullable [] get(byte[] key) {
        prefetch();
        int row = search(key);
        return row < 0 ? null : value(row);
    }

    @Override
    void scan(byte[] from, byte @Nullable [] end, boolean isDescending, Page page) {
        int first = ceiling(from);
        int last = (end == null ? count : ceiling(end)) - 1;
        for (int i = 0; i <= last - first && !page.isFull(); i++) {
            int row = isDescending ? last - i : first + i;
            page.add(key(row), value(row));
        }
    }

    @Override
    byte @Nullable [] put(byte[] key, byte @Nullable [] value, boolean isRightmost, Generations generations) {
        int row = search(key);
        if (row < 0) {
            if (value != null) {
                insert(~row, key, value);
            }
            return null;
        }
        byte[] previous = value(row);
        if (value == null) {
            remove(row);
        } else {
            setValue(row, value);
        }
        return previous;
    }

    @Override
    int weight() {
        return weightBefore(count);
    }

    @Override
    boolean isOverfull() {
        return weight() > WEIGHT_MAX_BYTES && count > 1;
    }

    @Override
    boolean isUnderfull() {
        return weight() < WEIGHT_MAX_BYTES / 4;
    }

    @Override
    boolean endsWith(byte[] key) {
        return search(key) == count - 1;
    }

    @Override
    Split split(boolean isAppend, long newGeneration) {
        int kept = count - 1;
        while (!isAppend && kept > 1 && weightBefore(kept) > weight() / 2) {
            kept--;
        }
        Leaf right = new Leaf(newGeneration);
        right.append(this, kept);
        count = kept;
        bytes = Arrays.copyOf(bytes, offsets[2 * count]);
        setRowCapacity(count);
        return new Split(right.key(0), right);
    }

    @Override
    void absorb(byte[] separator, Node right) {
        append((Leaf) right, 0);
    }

    /**
     * Reads from every cache line, so that the misses overlap. A binary search would wait for them one after the other.
     * Java has no prefetch instruction, and the JIT compiler removes reads whose result is unused.
     */
    private void prefetch() {
        int bits = 0;
        for (int i = 0; i < offsets.length; i += CACHE_LINE_BYTES / Integer.BYTES) {
            bits |= offsets[i];
        }
        for (int i = 0; i < Math.min(bytes.length, WEIGHT_MAX_BYTES); i += CACHE_LINE_BYTES) {
            bits += bytes[i] & 1;
        }
        if (bits < 0) {
            throw new IllegalStateException("a leaf has a negative offset");
        }
    }

    /** Returns the key's row, or the complement of the row at which to insert it. */
    private int search(byte[] key) {
        long prefix = KeyPrefix.of(key);
        int low = 0;
        int high = count - 1;
        while (low <= high) {
            int row = (low + high) >>> 1;
            int start = offsets[2 * row];
            int end = offsets[2 * row + 1];
            int order = Long.compare(KeyPrefix.of(bytes, start, end), prefix);
            if (order == 0) {
                order = Arrays.compareUnsigned(bytes, start, end, key, 0, key.length);
            }
            if (order == 0) {
                return row;
            }
            if (order < 0) {
                low = row + 1;
            } else {
                high = row - 1;
            }
        }
        return ~low;
    }

    private int ceiling(byte[] key) {
        int row = search(key);
        return row < 0 ? ~row : row;
    }

    private int weightBefore(int row) {
        return offsets[2 * row] + row * 2 * Integer.BYTES;
    }

    private byte[] key(int row) {
        return Arrays.copyOfRange(bytes, offsets[2 * row], offsets[2 * row + 1]);
    }

    private byte[] value(int row) {
        byte[] value = large == null ? null : large[row];
        return value != null ? value : Arrays.copyOfRange(bytes, offsets[2 * row + 1], offsets[2 * row + 2]);
    }

    private void insert(int row, byte[] key, byte[] value) {
        if (count == offsets.length / 2) {
            setRowCapacity(count + count / 2 + 4);
        }
        System.arraycopy(offsets, 2 * row, offsets, 2 * row + 2, 2 * (count - row) + 1);
        offsets[2 * row + 1] = offsets[2 * row];
        if (large != null) {
            System.arraycopy(large, row, large, row + 1, count - row);
        }
        count++;
        setField(2 * row, key);
        setValue(row, value);
    }

    private void remove(int row) {
        setField(2 * row, EMPTY);
        setField(2 * row + 1, EMPTY);
        count--;
        System.arraycopy(offsets, 2 * row + 2, offsets, 2 * row, 2 * (count - row) + 1);
        if (large != null) {
            System.arraycopy(large, row + 1, large, row, count - row);
            large[count] = null;
        }
    }

    private void setValue(int row, byte[] value) {
        boolean isLarge = value.length > PACKED_VALUE_MAX_BYTES;
        setField(2 * row + 1, isLarge ? EMPTY : value);
        if (isLarge && large == null) {
            large = new byte[offsets.length / 2][];
        }
        if (large != null) {
            large[row] = isLarge ? value : null;
        }
    }

    /** Replaces the key or value at {@code offsets[field]}, and moves what follows it. */
    private void setField(int field, byte[] content) {
        int end = offsets[field + 1];
        int growth = content.length - (end - offsets[field]);
        if (growth != 0) {
            int used = offsets[2 * count];
            int needed = used + growth;
            if (needed > bytes.length) {
                bytes = Arrays.copyOf(bytes, needed + Math.min(needed, WEIGHT_MAX_BYTES / 8));
            }
            System.arraycopy(bytes, end, bytes, end + growth, used - end);
            for (int i = field + 1; i <= 2 * count; i++) {
                offsets[i] += growth;
            }
            if (bytes.length - needed > WEIGHT_MAX_BYTES) {
                bytes = Arrays.copyOf(bytes, needed);
            }
        }
        System.arraycopy(content, 0, bytes, offsets[field], content.length);
    }

    private void setRowCapacity(int rows) {
        offsets = Arrays.copyOf(offsets, 2 * rows + 1);
        if (large != null) {
            large = Arrays.copyOf(large, rows);
        }
    }

    private void append(Leaf source, int firstRow) {
        for (int row = firstRow; row < source.count; row++) {
            insert(count, source.key(row), source.value(row));
        }
    }
}
