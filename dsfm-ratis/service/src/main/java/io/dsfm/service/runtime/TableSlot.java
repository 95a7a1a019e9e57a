package io.dsfm.service.runtime;

import io.dsfm.statemachine.Digest64;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** What the runtime knows about one stored table without asking the store. */
final class TableSlot {
    private static final long UNKNOWN = -1;

    private final String name;
    private final long nameHash;
    private long rowCount;
    private long writeCount;
    private byte @Nullable [] lastWrittenKey;

    /** Of all keys and values, or {@link #UNKNOWN}. */
    long sizeBytes;

    TableSlot(String name, long rowCount) {
        this.name = name;
        this.nameHash = hashOf(name);
        this.rowCount = rowCount;
        this.sizeBytes = rowCount == 0 ? 0 : UNKNOWN;
    }

    static long hashOf(String name) {
        return Digest64.of(name.getBytes(StandardCharsets.UTF_8));
    }

    long nameHash() {
        return nameHash;
    }

    String name() {
        return name;
    }

    long rowCount() {
        return rowCount;
    }

    /** Tells a scan whether the rows that it has read ahead may be stale. */
    long writeCount() {
        return writeCount;
    }

    boolean wasLastWritten(byte @Nullable [] key) {
        return Arrays.equals(key, lastWrittenKey);
    }

    /** Records a write, and returns the amount by which it changes the digest. */
    long onWrite(byte[] key, byte @Nullable [] before, byte @Nullable [] after) {
        rowCount += (after == null ? 0 : 1) - (before == null ? 0 : 1);
        if (sizeBytes != UNKNOWN) {
            sizeBytes +=
                    (after == null ? 0 : key.length + after.length) - (before == null ? 0 : key.length + before.length);
        }
        writeCount++;
        lastWrittenKey = key;
        long keyHash = Digest64.append(nameHash, key, 0, key.length);
        return hash(keyHash, after) - hash(keyHash, before);
    }

    /** Returns a row's share of the digest. */
    long hash(byte[] key, byte[] value) {
        return hash(Digest64.append(nameHash, key, 0, key.length), value);
    }

    private static long hash(long keyHash, byte @Nullable [] value) {
        return value == null ? 0 : Digest64.append(keyHash, value, 0, value.length);
    }
}
