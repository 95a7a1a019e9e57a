package io.dsfm.service.wire;

import static com.google.protobuf.WireFormat.WIRETYPE_END_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED32;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_START_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Reads Protobuf's wire format. {@code CodedInputStream} is not used, because what it tolerates and what it reports
 * vary between versions of the library.
 */
final class WireReader {

    private static final int FIELD_NUMBER_MAX = (1 << 29) - 1;

    final byte[] bytes;
    int position;
    /** The exclusive end of the message that is being read. */
    int end;
    /** Whether a varint so far was longer than necessary. */
    boolean isPadded;

    WireReader(byte[] bytes, int start, int end) {
        this.bytes = bytes;
        this.position = start;
        this.end = end;
    }

    /** Reads the remaining bytes of a buffer, without moving its position. */
    static WireReader of(ByteBuffer buffer) {
        byte[] copy = new byte[buffer.remaining()];
        buffer.get(buffer.position(), copy);
        return new WireReader(copy, 0, copy.length);
    }

    boolean hasMore() {
        return position < end;
    }

    /** Reads a tag, which is unsigned: the field number is {@code tag >>> 3}, and the wire type {@code tag & 7}. */
    int tag() throws MalformedException {
        long tag = varint();
        if (tag >>> 3 == 0 || tag >>> 3 > FIELD_NUMBER_MAX || (tag & 7) > WIRETYPE_FIXED32) {
            throw new MalformedException("invalid field tag " + Long.toUnsignedString(tag));
        }
        return (int) tag;
    }

    long varint() throws MalformedException {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            require(1);
            int next = bytes[position++];
            if (shift == 63 && (next & ~1) != 0) {
                throw new MalformedException("a varint has more than 64 bits");
            }
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                isPadded |= next == 0 && shift > 0;
                return value;
            }
        }
    }

    /** Reads a varint or a fixed-width value. */
    long number(int wireType) throws MalformedException {
        if (wireType == WIRETYPE_VARINT) {
            return varint();
        }
        int size = wireType == WIRETYPE_FIXED32 ? Integer.BYTES : Long.BYTES;
        require(size);
        long value = 0;
        for (int i = 0; i < size; i++) {
            value |= (bytes[position++] & 0xffL) << (8 * i);
        }
        return value;
    }

    /** Reads a length prefix, and returns the exclusive end of the value that follows it. */
    int valueEnd() throws MalformedException {
        long length = varint();
        require(length);
        return position + (int) length;
    }

    byte[] delimited() throws MalformedException {
        int valueEnd = valueEnd();
        byte[] value = Arrays.copyOfRange(bytes, position, valueEnd);
        position = valueEnd;
        return value;
    }

    String string() throws MalformedException {
        return string(valueEnd());
    }

    /** Reads a string whose length prefix has been read. */
    String string(int valueEnd) throws MalformedException {
        if (!isUtf8(valueEnd)) {
            throw new MalformedException("a string is not valid UTF-8");
        }
        String value = new String(bytes, position, valueEnd - position, StandardCharsets.UTF_8);
        position = valueEnd;
        return value;
    }

    /** Whether the bytes from the position to {@code valueEnd} are valid UTF-8. */
    boolean isUtf8(int valueEnd) {
        for (int i = position; i < valueEnd; i++) {
            if (bytes[i] < 0) {
                return UnsafeByteOperations.unsafeWrap(bytes, i, valueEnd - i).isValidUtf8();
            }
        }
        return true;
    }

    /** Skips a value that is not a group. */
    void skip(int wireType) throws MalformedException {
        switch (wireType) {
            case WIRETYPE_VARINT, WIRETYPE_FIXED32, WIRETYPE_FIXED64 -> number(wireType);
            case WIRETYPE_LENGTH_DELIMITED -> position = valueEnd();
            case WIRETYPE_START_GROUP, WIRETYPE_END_GROUP -> throw new MalformedException("unexpected group");
            default -> throw new IllegalArgumentException("wireType=" + wireType);
        }
    }

    private void require(long length) throws MalformedException {
        if (length < 0 || length > end - position) {
            throw new MalformedException("truncated in the middle of a field");
        }
    }
}
