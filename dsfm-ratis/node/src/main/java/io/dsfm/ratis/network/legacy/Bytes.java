package io.dsfm.ratis.network.legacy;

import io.dsfm.ratis.proto.Peer;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** A message that is being written, big endian. */
final class Bytes {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    static Peer.EntryId readEntry(ByteBuffer in) {
        return Peer.EntryId.newBuilder()
                .setTerm(in.getLong())
                .setIndex(in.getLong())
                .build();
    }

    Bytes int8(int value) {
        out.write(value);
        return this;
    }

    Bytes flag(boolean value) {
        return int8(value ? 1 : 0);
    }

    Bytes int32(int value) {
        return raw(ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
    }

    Bytes int64(long... values) {
        ByteBuffer all = ByteBuffer.allocate(values.length * Long.BYTES);
        all.asLongBuffer().put(values);
        return raw(all.array());
    }

    Bytes entry(Peer.EntryId entry) {
        return int64(entry.getTerm(), entry.getIndex());
    }

    Bytes raw(byte[] bytes) {
        out.writeBytes(bytes);
        return this;
    }

    byte[] toArray() {
        return out.toByteArray();
    }
}
