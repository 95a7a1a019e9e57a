package io.dsfm.service.wire;

import static com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The fields of an encoded message, for the library's own messages, which have no generated code. An absent field has its
 * default value, and unknown fields are ignored.
 *
 * <p>Failure: malformed bytes are a {@link Rejection}. So is a singular field that occurs twice, because a node that checks
 * the message with another parser might see another value.
 */
public final class Fields {

    private static final int ABSENT = -1;
    private static final int FIRST_CAPACITY = 8;
    private static final byte[] EMPTY = {};

    private final byte[] bytes;
    private int[] tags = new int[FIRST_CAPACITY];
    /** A number, or the start and the end of a length-delimited value in the high and the low half. */
    private long[] values = new long[FIRST_CAPACITY];

    private int count;

    private Fields(byte[] bytes, int start, int end) {
        this.bytes = bytes;
        WireReader in = new WireReader(bytes, start, end);
        try {
            while (in.hasMore()) {
                int tag = in.tag();
                add(tag, read(in, tag & 7));
            }
        } catch (MalformedException e) {
            throw malformed(String.valueOf(e.getMessage()));
        }
    }

    /** Reads a message. The array must not be modified afterwards. */
    public static Fields of(byte[] bytes) {
        return new Fields(bytes, 0, bytes.length);
    }

    /** Whether the field occurs. */
    public boolean has(int number) {
        for (int i = 0; i < count; i++) {
            if (tags[i] >>> 3 == number) {
                return true;
            }
        }
        return false;
    }

    /** Returns a varint field: an integer, a bool or an enum. */
    public long number(int number) {
        int index = single(number, WIRETYPE_VARINT);
        return index == ABSENT ? 0 : values[index];
    }

    /** Returns a {@code fixed64} field. */
    public long fixed(int number) {
        int index = single(number, WIRETYPE_FIXED64);
        return index == ABSENT ? 0 : values[index];
    }

    public String string(int number) {
        int index = single(number, WIRETYPE_LENGTH_DELIMITED);
        return index == ABSENT ? "" : stringAt(index);
    }

    public byte[] bytes(int number) {
        int index = single(number, WIRETYPE_LENGTH_DELIMITED);
        return index == ABSENT ? EMPTY : Arrays.copyOfRange(bytes, start(index), end(index));
    }

    public Fields message(int number) {
        int index = single(number, WIRETYPE_LENGTH_DELIMITED);
        return index == ABSENT ? of(EMPTY) : messageAt(index);
    }

    public List<String> strings(int number) {
        return repeated(number).stream().map(this::stringAt).toList();
    }

    public List<Fields> messages(int number) {
        return repeated(number).stream().map(this::messageAt).toList();
    }

    private static long read(WireReader in, int wireType) throws MalformedException {
        if (wireType == WIRETYPE_VARINT || wireType == WIRETYPE_FIXED64) {
            return in.number(wireType);
        }
        if (wireType != WIRETYPE_LENGTH_DELIMITED) {
            in.skip(wireType);
            return 0;
        }
        int end = in.valueEnd();
        long range = (long) in.position << Integer.SIZE | end;
        in.position = end;
        return range;
    }

    private void add(int tag, long value) {
        if (count == tags.length) {
            tags = Arrays.copyOf(tags, 2 * count);
            values = Arrays.copyOf(values, 2 * count);
        }
        tags[count] = tag;
        values[count++] = value;
    }

    private int single(int number, int wireType) {
        int found = ABSENT;
        for (int i = 0; i < count; i++) {
            if (isField(i, number, wireType)) {
                if (found != ABSENT) {
                    throw malformed("field " + number + " is repeated");
                }
                found = i;
            }
        }
        return found;
    }

    private List<Integer> repeated(int number) {
        List<Integer> found = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (isField(i, number, WIRETYPE_LENGTH_DELIMITED)) {
                found.add(i);
            }
        }
        return found;
    }

    private boolean isField(int index, int number, int wireType) {
        if (tags[index] >>> 3 != number) {
            return false;
        }
        if ((tags[index] & 7) != wireType) {
            throw malformed("field " + number + " has wire type " + (tags[index] & 7));
        }
        return true;
    }

    private String stringAt(int index) {
        try {
            return new WireReader(bytes, start(index), end(index)).string(end(index));
        } catch (MalformedException e) {
            throw malformed(String.valueOf(e.getMessage()));
        }
    }

    private Fields messageAt(int index) {
        return new Fields(bytes, start(index), end(index));
    }

    private int start(int index) {
        return (int) (values[index] >>> Integer.SIZE);
    }

    private int end(int index) {
        return (int) values[index];
    }

    private static Rejection malformed(String problem) {
        return new Rejection(Code.INVALID_ARGUMENT, "malformed message: " + problem + "; accepted: see calls.proto");
    }
}
