package io.dsfm.maelstrom.workload.store;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the format of {@link SnapshotWriter}.
 *
 * <p>Failure: throws {@link IOException} for a malformed snapshot. Lengths are validated before memory is allocated.
 */
public final class SnapshotReader {

    private final DataInputStream in;

    public SnapshotReader(InputStream in) {
        this.in = new DataInputStream(in);
    }

    /** Passes on all entries in order, and a list item by item. */
    public void read(BiConsumer<Key, byte[]> onRegister, BiConsumer<Key, byte[]> onItem, BiConsumer<Key, Long> onNumber)
            throws IOException {
        require(in.readInt() == SnapshotWriter.MAGIC, "wrong magic number");
        Key last = null;
        for (int left = count(); left > 0; left--) {
            last = key(last);
            onRegister.accept(last, value());
        }
        last = null;
        for (int left = count(); left > 0; left--) {
            last = key(last);
            int items = count();
            require(items > 0, "a list without items");
            for (int i = 0; i < items; i++) {
                onItem.accept(last, value());
            }
        }
        last = null;
        for (int left = count(); left > 0; left--) {
            last = key(last);
            onNumber.accept(last, in.readLong());
        }
        require(in.read() < 0, "trailing bytes");
    }

    private int count() throws IOException {
        int count = in.readInt();
        require(count >= 0, "count=" + count);
        return count;
    }

    private Key key(@Nullable Key before) throws IOException {
        int space = in.readUnsignedByte();
        Key key = new Key(space, bytes(in.readUnsignedShort(), Key.NAME_BYTES));
        require(before == null || before.compareTo(key) < 0, "keys are not in order");
        return key;
    }

    private byte[] value() throws IOException {
        return bytes(in.readInt(), StepCodec.VALUE_BYTES);
    }

    private byte[] bytes(int length, int most) throws IOException {
        require(length >= 0 && length <= most, "length=" + length);
        byte[] bytes = new byte[length];
        in.readFully(bytes);
        return bytes;
    }

    private static void require(boolean holds, String problem) throws IOException {
        if (!holds) {
            throw new IOException("malformed store snapshot: " + problem);
        }
    }
}
