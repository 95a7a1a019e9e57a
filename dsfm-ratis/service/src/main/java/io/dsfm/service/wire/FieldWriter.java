package io.dsfm.service.wire;

import static com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import java.nio.charset.StandardCharsets;

/** Writes one of the library's own messages. Add the fields in the order of their numbers. Default values are left out. */
public final class FieldWriter {

    private static final int FIRST_CAPACITY_BYTES = 64;

    private final WireWriter out = new WireWriter(FIRST_CAPACITY_BYTES);

    /** Writes a varint field: an integer, a bool or an enum. */
    public FieldWriter number(int number, long value) {
        return scalar(number, WIRETYPE_VARINT, value);
    }

    /** Writes a {@code fixed64} field. */
    public FieldWriter fixed(int number, long value) {
        return scalar(number, WIRETYPE_FIXED64, value);
    }

    public FieldWriter string(int number, String value) {
        return value.isEmpty() ? this : element(number, value.getBytes(StandardCharsets.UTF_8));
    }

    public FieldWriter bytes(int number, byte[] value) {
        out.unlessEmpty(number, value);
        return this;
    }

    /** Writes a value even if it is empty, as a repeated field or a message needs. */
    public FieldWriter element(int number, byte[] value) {
        out.delimited(number, value);
        return this;
    }

    /** Returns the message. The writer must not be used afterwards. */
    public byte[] toBytes() {
        return out.toBytes();
    }

    private FieldWriter scalar(int number, int wireType, long value) {
        if (value != 0) {
            out.tag(number, wireType);
            out.number(wireType, value);
        }
        return this;
    }
}
