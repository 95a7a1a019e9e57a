package io.dsfm.service.wire;

import com.google.protobuf.CodedInputStream;
import java.util.Arrays;

/** The key of a map entry. Numbers are ordered by value, and strings by their UTF-8 bytes. */
record MapKey(long number, byte[] text) implements Comparable<MapKey> {

    private static final byte[] NO_TEXT = {};

    /** Reads the key from a canonical entry of the map. */
    static MapKey of(WireField map, WireReader entry) throws MalformedException {
        WireField key = map.content.fields[0];
        entry.tag();
        if (!key.isNumeric()) {
            return new MapKey(0, entry.delimited());
        }
        long value = entry.number(key.wireType);
        long signed = switch (key.type) {
            case UINT64, FIXED64 -> value ^ Long.MIN_VALUE;
            case SINT32, SINT64 -> CodedInputStream.decodeZigZag64(value);
            case SFIXED32 -> (int) value;
            default -> value;
        };
        return new MapKey(signed, NO_TEXT);
    }

    @Override
    public int compareTo(MapKey other) {
        return number == other.number ? Arrays.compareUnsigned(text, other.text) : Long.compare(number, other.number);
    }
}
