package io.dsfm.service.store;

import java.util.ArrayList;
import java.util.List;

/** Collects the result of {@link View#scan}, and bounds its size. */
public final class Page {

    /** The page ends with the row that reaches this size. */
    private static final int SIZE_MAX_BYTES = 256 * 1024;

    /** About what the JVM adds to a row's two arrays. */
    private static final int ROW_OVERHEAD_BYTES = 48;

    private final List<byte[]> rows = new ArrayList<>();
    private final int rowsMax;
    private long sizeBytes;

    public Page(int rowsMax) {
        this.rowsMax = rowsMax;
    }

    public boolean isFull() {
        return rows.size() / 2 >= rowsMax || sizeBytes >= SIZE_MAX_BYTES;
    }

    public void add(byte[] key, byte[] value) {
        rows.add(key);
        rows.add(value);
        sizeBytes += (long) key.length + value.length + ROW_OVERHEAD_BYTES;
    }

    /** The rows, as key, value, key, value. */
    public List<byte[]> rows() {
        return rows;
    }
}
