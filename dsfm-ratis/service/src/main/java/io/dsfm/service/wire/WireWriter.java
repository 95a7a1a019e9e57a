package io.dsfm.service.wire;

import static com.google.protobuf.WireFormat.WIRETYPE_FIXED32;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import com.google.protobuf.CodedOutputStream;
import java.util.Arrays;

/** Writes Protobuf's wire format to a growing array. */
final class WireWriter {

    private byte[] bytes;
    private int size;

    /** With the exact capacity, {@link #toBytes} does not copy. */
    WireWriter(int capacity) {
        bytes = new byte[capacity];
    }

    /** The number of bytes that {@link #unlessEmpty} writes, for a field number below 16. */
    static int sizeOf(byte[] value) {
        return value.length == 0 ? 0 : 1 + CodedOutputStream.computeByteArraySizeNoTag(value);
    }

    void tag(int number, int wireType) {
        varint((long) number << 3 | wireType);
    }

    /** Writes a varint or a fixed-width value. */
    void number(int wireType, long value) {
        if (wireType == WIRETYPE_VARINT) {
            varint(value);
            return;
        }
        int length = wireType == WIRETYPE_FIXED32 ? Integer.BYTES : Long.BYTES;
        reserve(length);
        for (int i = 0; i < length; i++) {
            bytes[size++] = (byte) (value >>> (8 * i));
        }
    }

    void delimited(int number, byte[] value) {
        tag(number, WIRETYPE_LENGTH_DELIMITED);
        varint(value.length);
        raw(value);
    }

    void unlessEmpty(int number, byte[] value) {
        if (value.length > 0) {
            delimited(number, value);
        }
    }

    void raw(byte[] value) {
        reserve(value.length);
        System.arraycopy(value, 0, bytes, size, value.length);
        size += value.length;
    }

    /** Returns what was written. The writer must not be used afterwards. */
    byte[] toBytes() {
        return size == bytes.length ? bytes : Arrays.copyOf(bytes, size);
    }

    private void varint(long value) {
        reserve(CodedOutputStream.computeUInt64SizeNoTag(value));
        long rest = value;
        for (; rest >>> 7 != 0; rest >>>= 7) {
            bytes[size++] = (byte) (rest | 0x80);
        }
        bytes[size++] = (byte) rest;
    }

    private void reserve(int length) {
        if (length > bytes.length - size) {
            bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(size, length), 2 * size));
        }
    }
}
