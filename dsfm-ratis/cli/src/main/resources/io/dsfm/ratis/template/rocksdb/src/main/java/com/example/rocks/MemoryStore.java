package com.example.rocks;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** Keeps the rows on the heap. Read this variant first. */
final class MemoryStore extends Store {

    private final TreeMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);

    @Override
    byte[] get(byte[] key) {
        return rows.get(key);
    }

    @Override
    void put(byte[] key, byte[] value) {
        rows.put(key, value);
    }

    @Override
    void clear() {
        rows.clear();
    }

    @Override
    public void writeSnapshot(OutputStream stream) throws IOException {
        DataOutputStream out = new DataOutputStream(stream);
        for (Map.Entry<byte[], byte[]> row : rows.entrySet()) {
            writeRow(row.getKey(), row.getValue(), out);
        }
        writeEnd(out);
    }
}
