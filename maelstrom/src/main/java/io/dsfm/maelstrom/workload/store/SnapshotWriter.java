package io.dsfm.maelstrom.workload.store;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/**
 * Writes snapshots. The big-endian format is a 4-byte magic number and three sections: registers, lists and numbers.
 * Each section has a 4-byte count and its entries in key order.
 *
 * <p>An entry starts with the space (1 byte) and the name (2-byte length). A register continues with its value (4-byte
 * length), a list with a 4-byte count and its values, and a number with 8 bytes.
 */
public final class SnapshotWriter {

    static final int MAGIC = 0x4d53_5401;

    private final DataOutputStream out;

    /** Writes the magic number. */
    public SnapshotWriter(OutputStream out) throws IOException {
        this.out = new DataOutputStream(out);
        this.out.writeInt(MAGIC);
    }

    /** Starts a section. */
    public void count(int entries) throws IOException {
        out.writeInt(entries);
    }

    public void register(Key key, byte[] value) throws IOException {
        StepCodec.key(out, key);
        StepCodec.value(out, value);
    }

    public void list(Key key, List<byte[]> items) throws IOException {
        StepCodec.key(out, key);
        out.writeInt(items.size());
        for (byte[] item : items) {
            StepCodec.value(out, item);
        }
    }

    public void number(Key key, long number) throws IOException {
        StepCodec.key(out, key);
        out.writeLong(number);
    }
}
