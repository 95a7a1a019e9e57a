package io.dsfm.service.wire;

import static com.google.protobuf.WireFormat.WIRETYPE_END_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED32;
import static com.google.protobuf.WireFormat.WIRETYPE_FIXED64;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_START_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Turns any valid encoding of a message into the canonical one. It follows Protobuf's rules for parsing: the last
 * value of a singular field, oneof or map key wins, and the parts of a message field are merged. It works on bytes, so
 * the result does not depend on the library's version.
 */
final class Rewriter {

    private static final byte[] EMPTY = {};

    /** The order in which the library writes the values of an unknown field that has several wire types. */
    private static final List<Integer> UNKNOWN_ORDER = List.of(
            WIRETYPE_VARINT, WIRETYPE_FIXED32, WIRETYPE_FIXED64, WIRETYPE_LENGTH_DELIMITED, WIRETYPE_START_GROUP);

    private final Layout layout;
    private final Origin origin;
    private final int depth;
    private final SortedMap<Integer, List<Value>> valuesByNumber = new TreeMap<>();
    private final Map<Integer, WireField> membersByOneof = new HashMap<>();

    /** One occurrence of a field: a number, or the content of a group or length-delimited value. */
    record Value(int wireType, long number, byte[] content) {}

    private Rewriter(Layout layout, Origin origin, int depth) {
        this.layout = layout;
        this.origin = origin;
        this.depth = depth;
    }

    /** Validates a message that is nested in {@code depth} others. Returns {@code bytes} if they are canonical. */
    static byte[] canonical(Layout layout, byte[] bytes, Origin origin, int depth) throws MalformedException {
        WireScan scan = WireScan.of(layout, bytes, origin, depth);
        if (scan.isCanonical()) {
            scan.requireComplete();
            return bytes;
        }
        byte[] rewritten = new Rewriter(layout, origin, depth).rewrite(bytes);
        WireScan.of(layout, rewritten, origin, depth).requireComplete();
        return rewritten;
    }

    private byte[] rewrite(byte[] bytes) throws MalformedException {
        WireReader in = new WireReader(bytes, 0, bytes.length);
        while (in.hasMore()) {
            int tag = in.tag();
            add(tag >>> 3, read(in, tag & 7));
        }
        if (layout.isMapEntry) {
            valuesByNumber.tailMap(3).clear();
            for (WireField field : layout.fields) {
                valuesByNumber.putIfAbsent(field.number, List.of(new Value(field.wireType, 0, EMPTY)));
            }
        }
        if (layout.anyTypes != null) {
            rewriteAnyContent(layout.anyTypes);
        }
        WireWriter out = new WireWriter(bytes.length);
        for (Map.Entry<Integer, List<Value>> entry : valuesByNumber.entrySet()) {
            WireField field = layout.field(entry.getKey());
            if (field == null) {
                writeUnknown(out, entry.getKey(), entry.getValue());
            } else if (field.isMap) {
                writeMap(out, field, entry.getValue());
            } else if (field.isPacked) {
                writePacked(out, field, entry.getValue());
            } else {
                for (Value value : field.isRepeated ? entry.getValue() : List.of(merge(field, entry.getValue()))) {
                    writeKnown(out, field, value);
                }
            }
        }
        return out.toBytes();
    }

    static Value read(WireReader in, int wireType) throws MalformedException {
        if (wireType == WIRETYPE_LENGTH_DELIMITED) {
            return new Value(wireType, 0, in.delimited());
        }
        if (wireType != WIRETYPE_START_GROUP) {
            return new Value(wireType, in.number(wireType), EMPTY);
        }
        int start = in.position;
        int end = start;
        for (int open = 1; open > 0; ) {
            end = in.position;
            int inner = in.tag() & 7;
            switch (inner) {
                case WIRETYPE_START_GROUP -> open++;
                case WIRETYPE_END_GROUP -> open--;
                default -> in.skip(inner);
            }
        }
        return new Value(wireType, 0, Arrays.copyOfRange(in.bytes, start, end));
    }

    private void add(int number, Value value) throws MalformedException {
        WireField field = layout.field(number);
        if (field != null && !field.isRepeated) {
            WireField present = field.oneofIndex == WireField.NO_ONEOF
                    ? field
                    : membersByOneof.getOrDefault(field.oneofIndex, field);
            List<Value> values = valuesByNumber.get(present.number);
            if (values != null && field.isUnrecognized(value.number) && !present.isUnrecognized(last(values).number)) {
                return; // another version's enum value, which the handler has overwritten
            }
            if (present.number != number) {
                valuesByNumber.remove(present.number);
            }
            membersByOneof.put(field.oneofIndex, field);
        }
        List<Value> values = valuesByNumber.computeIfAbsent(number, absent -> new ArrayList<>());
        if (field == null || value.wireType == field.wireType) {
            values.add(value);
            return;
        }
        WireReader packed = new WireReader(value.content, 0, value.content.length);
        while (packed.hasMore()) {
            values.add(read(packed, field.wireType));
        }
    }

    private void rewriteAnyContent(Map<String, Layout> types) throws MalformedException {
        List<Value> urls = valuesByNumber.get(1);
        if (urls == null) {
            return;
        }
        String url = new String(last(urls).content, StandardCharsets.UTF_8);
        Layout type = types.get(url.substring(url.lastIndexOf('/') + 1));
        if (type == null) {
            return;
        }
        List<Value> contents = valuesByNumber.get(2);
        try {
            byte[] content = canonical(type, contents == null ? EMPTY : last(contents).content, origin, depth + 1);
            valuesByNumber.put(2, List.of(new Value(WIRETYPE_LENGTH_DELIMITED, 0, content)));
        } catch (MalformedException e) {
            // A version that did not know the type may have stored any bytes. The row must remain writable.
            if (origin == Origin.CLIENT) {
                throw e;
            }
        }
    }

    private static Value merge(WireField field, List<Value> values) {
        if (values.size() == 1 || !field.isMessage()) {
            return last(values);
        }
        WireWriter parts = new WireWriter(0);
        values.forEach(value -> parts.raw(value.content));
        return new Value(field.wireType, 0, parts.toBytes());
    }

    private void writeKnown(WireWriter out, WireField field, Value value) throws MalformedException {
        long number = field.canonical(value.number);
        byte[] content = field.isMessage() ? nested(field.content, value) : value.content;
        if (!field.omitsZero || number != 0 || content.length > 0) {
            write(out, field.number, new Value(value.wireType, number, content));
        }
    }

    private void writeMap(WireWriter out, WireField field, List<Value> values) throws MalformedException {
        SortedMap<MapKey, byte[]> entries = new TreeMap<>();
        for (Value value : values) {
            byte[] entry = nested(field.content, value);
            entries.put(MapKey.of(field, new WireReader(entry, 0, entry.length)), entry);
        }
        entries.values().forEach(entry -> out.delimited(field.number, entry));
    }

    private static void writePacked(WireWriter out, WireField field, List<Value> values) {
        WireWriter packed = new WireWriter(values.size());
        values.forEach(value -> packed.number(field.wireType, field.canonical(value.number)));
        out.unlessEmpty(field.number, packed.toBytes());
    }

    private void writeUnknown(WireWriter out, int number, List<Value> values) throws MalformedException {
        values.sort(Comparator.comparingInt(value -> UNKNOWN_ORDER.indexOf(value.wireType)));
        for (Value value : values) {
            boolean isGroup = value.wireType == WIRETYPE_START_GROUP;
            write(out, number, isGroup ? new Value(value.wireType, 0, nested(Layout.UNKNOWN, value)) : value);
        }
    }

    private byte[] nested(Layout type, Value value) throws MalformedException {
        return new Rewriter(type, origin, depth + 1).rewrite(value.content);
    }

    static void write(WireWriter out, int number, Value value) {
        if (value.wireType == WIRETYPE_LENGTH_DELIMITED) {
            out.delimited(number, value.content);
            return;
        }
        out.tag(number, value.wireType);
        if (value.wireType == WIRETYPE_START_GROUP) {
            out.raw(value.content);
            out.tag(number, WIRETYPE_END_GROUP);
        } else {
            out.number(value.wireType, value.number);
        }
    }

    private static Value last(List<Value> values) {
        return values.get(values.size() - 1);
    }
}
