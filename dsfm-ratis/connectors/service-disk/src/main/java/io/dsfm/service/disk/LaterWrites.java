package io.dsfm.service.disk;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * The values that rows had when a checkpoint began, for the rows that were written since. RocksDB can only capture its
 * latest state, and needs a flush for that. The store keeps taking writes meanwhile, and a restore undoes them.
 *
 * <p>Threading: the store's thread records. The checkpoint's thread reads after the recording has stopped.
 */
final class LaterWrites {

    private static final long BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;
    /** The objects that hold one row. */
    private static final int OVERHEAD_BYTES = 128;
    /** In place of a value's length. */
    private static final int ABSENT = -1;

    private final Map<ByteBuffer, Optional<byte[]>> values = new HashMap<>();
    private long sizeBytes;

    /** Records a write to a RocksDB key. {@code previous} is null if there was no such row. */
    void onWritten(byte[] key, byte @Nullable [] previous) {
        if (sizeBytes > BYTES_MAX) {
            return;
        }
        if (values.putIfAbsent(ByteBuffer.wrap(key), Optional.ofNullable(previous)) == null) {
            sizeBytes += OVERHEAD_BYTES + key.length + (previous == null ? 0 : previous.length);
        }
        if (sizeBytes > BYTES_MAX) {
            values.clear();
        }
    }

    void writeTo(DataOutputStream out) throws IOException {
        if (sizeBytes > BYTES_MAX) {
            throw new IOException("the rows that changed during the checkpoint need over an eighth of the heap");
        }
        out.writeInt(values.size());
        for (Map.Entry<ByteBuffer, Optional<byte[]>> row : values.entrySet()) {
            writeBytes(row.getKey().array(), out);
            if (row.getValue().isPresent()) {
                writeBytes(row.getValue().get(), out);
            } else {
                out.writeInt(ABSENT);
            }
        }
    }

    private static void writeBytes(byte[] bytes, DataOutputStream out) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    /** Writes the recorded values back. That is right however many of the later writes the database includes. */
    static void undo(DataInputStream in, Database database) throws IOException, RocksDBException {
        for (int left = in.readInt(); left > 0; left--) {
            byte[] key = in.readNBytes(in.readInt());
            int length = in.readInt();
            if (length == ABSENT) {
                database.rocks.delete(database.writeOptions, key);
            } else {
                database.rocks.put(database.writeOptions, key, in.readNBytes(length));
            }
        }
    }
}
