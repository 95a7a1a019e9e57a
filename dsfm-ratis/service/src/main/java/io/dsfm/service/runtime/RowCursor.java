package io.dsfm.service.runtime;

import io.dsfm.service.store.View;
import java.util.Arrays;
import java.util.List;

/** Reads a whole table in key order. Rows ahead of the cursor must not change. */
final class RowCursor {

    private static final int BATCH_ROWS = 1024;

    private final View view;
    private final String table;
    private List<byte[]> batch = List.of();
    private int index;

    RowCursor(View view, String table) {
        this.view = view;
        this.table = table;
    }

    /** Returns the lowest key that is above this one. */
    static byte[] successor(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    /** Moves to the next row. Not to be called again once it has returned false. */
    boolean next() {
        if (index + 2 < batch.size()) {
            index += 2;
            return true;
        }
        batch = view.scan(table, batch.isEmpty() ? Rows.FIRST_KEY : successor(key()), null, false, BATCH_ROWS);
        index = 0;
        return !batch.isEmpty();
    }

    byte[] key() {
        return batch.get(index);
    }

    byte[] value() {
        return batch.get(index + 1);
    }
}
