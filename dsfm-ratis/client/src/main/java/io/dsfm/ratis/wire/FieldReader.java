package io.dsfm.ratis.wire;

import static com.google.protobuf.WireFormat.WIRETYPE_FIXED32;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import com.google.protobuf.WireFormat;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * Reads Protobuf fields in place. Protobuf's own reader would copy a whole direct buffer first. Internal: the client and the
 * gateway share this class, and it may change in any version.
 *
 * <p>Each method takes {@code end}, the exclusive end of the enclosing message, and never uses a byte beyond it.
 *
 * <p>Threading: single-threaded. The reader borrows its buffer and never modifies it. After a change to the buffer,
 * call {@link #wrap} again.
 *
 * <p>Failure: {@link UnusualEncoding}.
 */
public final class FieldReader {

    /** The bytes are malformed, or use a rare encoding such as a group. The generated parser can tell which. */
    public static final class UnusualEncoding extends RuntimeException {
        private static final long serialVersionUID = 1;

        /** Records no stack trace, because every frame of a newer peer may cause one. */
        public UnusualEncoding(int position) {
            super("unusual Protobuf encoding: position=" + position, null, false, false);
        }
    }

    private static final int INT_VARINT_BYTES_MAX = 5;
    private static final byte[] EMPTY = {};
    private static final int VARINT_BYTES_MAX = 10;
    private static final int WINDOW_BYTES = 512;

    private ByteBuf bytes = Unpooled.EMPTY_BUFFER;
    private int position;
    /** A copy of the bytes from {@link #windowStart} on, because a buffer checks every access. */
    private byte[] window = EMPTY;

    private int windowStart;
    /** A varint that starts before this index is in the window, or else exceeds the buffer. */
    private int windowEnd;

    /** Continues at an index of another buffer. */
    public void wrap(ByteBuf buffer, int index) {
        bytes = buffer;
        position = index;
        windowEnd = 0;
    }

    public int position() {
        return position;
    }

    public void seek(int newPosition) {
        position = newPosition;
    }

    /** Reads a tag: the field number, followed by three bits for the wire type. */
    public int tag(int end) {
        int tag = naturalNumber(end);
        require(WireFormat.getTagFieldNumber(tag) != 0);
        return tag;
    }

    public static boolean isVarint(int tag) {
        return WireFormat.getTagWireType(tag) == WIRETYPE_VARINT;
    }

    public long varint(int end) {
        int first = firstByte(end);
        return first >= 0 ? first : restOfVarint(first, end);
    }

    private long restOfVarint(int first, int end) {
        int at = position - windowStart;
        long value = first & 0x7f;
        int shift = 0;
        byte next;
        do {
            next = window[at++];
            shift += 7;
            value |= (next & 0x7fL) << shift;
        } while (next < 0 && shift < Long.SIZE - 1);
        position = windowStart + at;
        require(position <= end);
        require(shift < Long.SIZE - 1 || next == 1); // the tenth byte holds only the highest bit
        return value;
    }

    /**
     * Reads consecutive varint fields into the table's last row. This is a fast path: it may stop before any field, and
     * stops before every unusual one.
     *
     * @param fieldSet has a bit for each field number to read, all of which are columns of the table
     */
    public void readNumbers(int fieldSet, FieldTable table, int end) {
        byte[] in = window;
        int at = position - windowStart;
        int messageEnd = end - windowStart;
        int tagsEnd = Math.min(end, windowEnd) - windowStart;
        while (at >= 0 && at < tagsEnd) {
            int tag = in[at];
            int field = tag >> 3;
            if (tag < 0 || !isVarint(tag) || (fieldSet & (1 << field)) == 0) {
                break;
            }
            int next = at + 1;
            byte part = in[next++];
            long value = part & 0x7f;
            for (int shift = 7; shift < Long.SIZE - 1 && part < 0; shift += 7) {
                part = in[next++];
                value |= (part & 0x7fL) << shift;
            }
            if (part < 0 || next > messageEnd) {
                break;
            }
            table.setNumber(field, value);
            at = next;
        }
        position = windowStart + at;
    }

    /** Reads the length of a nested message or of a bytes field, and returns where its content ends. */
    public int contentEnd(int end) {
        return endOf(naturalNumber(end), end);
    }

    /** Skips the value that follows a tag. */
    public void skip(int tag, int end) {
        switch (WireFormat.getTagWireType(tag)) {
            case WIRETYPE_VARINT -> varint(end);
            case WIRETYPE_LENGTH_DELIMITED -> seek(contentEnd(end));
            case WIRETYPE_FIXED32 -> seek(endOf(Integer.BYTES, end));
            case WIRETYPE_FIXED64 -> seek(endOf(Long.BYTES, end));
            default -> throw new UnusualEncoding(position);
        }
    }

    /** Copies a range without moving the position. */
    public byte[] copy(int start, int end) {
        if (start == end) {
            return EMPTY;
        }
        byte[] copy = new byte[end - start];
        if (copy.length > WINDOW_BYTES / 4) {
            bytes.getBytes(start, copy);
            return copy;
        }
        if (start < windowStart || end > windowEnd) {
            moveWindow(start); // the next short ranges are likely to be in it too
        }
        System.arraycopy(window, start - windowStart, copy, 0, copy.length);
        return copy;
    }

    private int naturalNumber(int end) {
        int start = position;
        int first = firstByte(end);
        if (first >= 0) {
            return first;
        }
        long value = restOfVarint(first, end);
        require(position - start <= INT_VARINT_BYTES_MAX && value <= Integer.MAX_VALUE);
        return (int) value;
    }

    private int endOf(int length, int end) {
        require(length <= end - position);
        return position + length;
    }

    /** Reads the first byte of a varint, and leaves the others in the window. */
    private byte firstByte(int end) {
        require(position < end);
        if (position >= windowEnd || position < windowStart) {
            moveWindow(position);
        }
        return window[position++ - windowStart];
    }

    private void moveWindow(int start) {
        int available = bytes.writerIndex() - start;
        int length = Math.min(available, WINDOW_BYTES);
        if (window.length < length + VARINT_BYTES_MAX) {
            window = new byte[length + VARINT_BYTES_MAX];
        }
        bytes.getBytes(start, window, 0, Math.min(available, length + VARINT_BYTES_MAX));
        windowStart = start;
        windowEnd = start + length;
    }

    private void require(boolean isUsual) {
        if (!isUsual) {
            throw new UnusualEncoding(position);
        }
    }
}
