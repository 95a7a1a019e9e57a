package io.dsfm.ratis.wire;

import static com.google.protobuf.WireFormat.WIRETYPE_FIXED32;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;

/**
 * Finds the reserved names, which start with {@code $}, in the envelope of a service's input or query: {@code {1: name, 2:
 * body}}. Internal: it may change in any version.
 *
 * <p>Every input of every state machine passes through {@link #isReserved}, so it neither allocates nor throws, as
 * Protobuf's reader would on arbitrary bytes.
 *
 * <p>Invariants: if the service library accepts an envelope, this class finds the same name and body, wherever they are and
 * however their varints are padded. The library rejects an envelope that repeats either.
 */
public final class Envelopes {

    public static final char RESERVED = '$';

    private static final int NAME_TAG = 1 << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int BODY_TAG = 2 << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int VARINT_BYTES_MAX = 10;
    private static final int NONE = -1;

    private Envelopes() {}

    /** Whether the bytes from {@code start} to the exclusive {@code end} have a reserved name. */
    public static boolean isReserved(ByteBuf in, int start, int end) {
        int length = find(in, start, end, NAME_TAG);
        if (length == NONE || varint(in, length) == 0) {
            return false;
        }
        return in.getByte(varintEnd(in, length, end)) == RESERVED;
    }

    public static boolean isReserved(ByteBuffer call) {
        return isReserved(Unpooled.wrappedBuffer(call), 0, call.remaining());
    }

    /** Returns the name; empty if there is none. */
    public static String name(ByteBuffer call) {
        return new String(field(call, NAME_TAG), UTF_8);
    }

    /** Returns the body; empty if there is none. */
    public static byte[] body(ByteBuffer call) {
        return field(call, BODY_TAG);
    }

    private static byte[] field(ByteBuffer call, int tag) {
        ByteBuf in = Unpooled.wrappedBuffer(call);
        int end = call.remaining();
        int length = find(in, 0, end, tag);
        return length == NONE
                ? new byte[0]
                : ByteBufUtil.getBytes(in, varintEnd(in, length, end), (int) varint(in, length));
    }

    /** Returns the position of the length of the first complete field with this tag, or {@link #NONE}. */
    private static int find(ByteBuf in, int start, int end, int wanted) {
        int field = start;
        while (field != NONE) {
            int value = varintEnd(in, field, end);
            long tag = value == NONE ? 0 : varint(in, field);
            if (tag >>> 3 == 0) {
                return NONE;
            }
            field = valueEnd(in, (int) tag & 7, value, end);
            if (tag == wanted && field != NONE) {
                return value;
            }
        }
        return NONE;
    }

    private static int valueEnd(ByteBuf in, int wireType, int value, int end) {
        return switch (wireType) {
            case WIRETYPE_VARINT -> varintEnd(in, value, end);
            case WIRETYPE_FIXED32 -> advance(value, Integer.BYTES, end);
            case WIRETYPE_FIXED64 -> advance(value, Long.BYTES, end);
            case WIRETYPE_LENGTH_DELIMITED -> {
                int content = varintEnd(in, value, end);
                yield content == NONE ? NONE : advance(content, varint(in, value), end);
            }
            default -> NONE;
        };
    }

    private static int advance(int position, long bytes, int end) {
        return bytes >= 0 && bytes <= end - position ? position + (int) bytes : NONE;
    }

    private static int varintEnd(ByteBuf in, int start, int end) {
        int limit = Math.min(end, start + VARINT_BYTES_MAX);
        for (int i = start; i < limit; i++) {
            if (in.getByte(i) >= 0) {
                return i + 1;
            }
        }
        return NONE;
    }

    /** Reads a varint that is known to end. */
    private static long varint(ByteBuf in, int start) {
        long value = 0;
        for (int i = 0; ; i++) {
            byte next = in.getByte(start + i);
            value |= (next & 0x7fL) << (7 * i);
            if (next >= 0) {
                return value;
            }
        }
    }
}
