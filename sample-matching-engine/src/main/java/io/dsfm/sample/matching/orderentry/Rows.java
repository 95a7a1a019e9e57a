package io.dsfm.sample.matching.orderentry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.sample.matching.domain.UndoLog;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.Revertible;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All state of order entry, as encoded rows. One table gives every kind of row its digest, its snapshot and its rollback.
 *
 * <p>Threading: one thread.
 */
final class Rows implements Revertible {

    private static final long[] NO_NUMBERS = {};
    private static final int MAX_ROW_BYTES = 1 << 16;

    private final NavigableMap<String, byte[]> rows = new TreeMap<>();
    private final UndoLog undo = new UndoLog(0);
    /** The sum of the rows' digests. */
    private long digest;

    boolean isEmpty() {
        return rows.isEmpty();
    }

    long digest() {
        return digest;
    }

    @Nullable
    Decoder get(String key) {
        byte[] row = rows.get(key);
        return row == null ? null : new Decoder(row);
    }

    long number(String key, long fallback) {
        Decoder row = get(key);
        return row == null ? fallback : row.number();
    }

    /** A view of the keys, without the prefix. */
    Stream<String> keysAfter(String prefix) {
        return rows.tailMap(prefix).keySet().stream()
                .takeWhile(key -> key.startsWith(prefix))
                .map(key -> key.substring(prefix.length()));
    }

    void put(String key, Encoder row) {
        change(key, row.toBytes());
    }

    void remove(String key) {
        change(key, null);
    }

    private void change(String key, byte @Nullable [] row) {
        byte[] before = set(key, row);
        undo.add(() -> set(key, before));
    }

    private byte @Nullable [] set(String key, byte @Nullable [] row) {
        byte[] before = row == null ? rows.remove(key) : rows.put(key, row);
        long keyDigest = Digest64.of(key.getBytes(UTF_8));
        digest += digestOf(keyDigest, row) - digestOf(keyDigest, before);
        return before;
    }

    private static long digestOf(long keyDigest, byte @Nullable [] row) {
        return row == null ? 0 : Digest64.append(keyDigest, row, 0, row.length);
    }

    @Override
    public void mark(long point) {
        undo.mark(point, NO_NUMBERS);
    }

    @Override
    public void revertTo(long point) {
        undo.revertTo(point, NO_NUMBERS);
    }

    @Override
    public void forgetBefore(long point) {
        undo.forgetBefore(point);
    }

    /** Also drops the rollback points. */
    void clear() {
        rows.clear();
        undo.clear();
        digest = 0;
    }

    void write(DataOutputStream out) throws IOException {
        out.writeInt(rows.size());
        for (Map.Entry<String, byte[]> row : rows.entrySet()) {
            out.writeUTF(row.getKey());
            out.writeInt(row.getValue().length);
            out.write(row.getValue());
        }
        out.writeLong(digest);
    }

    /** The table must be empty. */
    void read(DataInputStream in) throws IOException {
        int count = in.readInt();
        check(count > 0, "rows=" + count);
        for (int i = 0; i < count; i++) {
            String key = in.readUTF();
            int length = in.readInt();
            check(length >= 0 && length <= MAX_ROW_BYTES && rows.ceilingKey(key) == null, "a row is damaged");
            byte[] row = new byte[length];
            in.readFully(row);
            set(key, row);
        }
        check(in.readLong() == digest, "the digest differs");
    }

    private static void check(boolean isValid, String problem) throws IOException {
        if (!isValid) {
            throw new IOException("invalid order entry snapshot: " + problem);
        }
    }
}
