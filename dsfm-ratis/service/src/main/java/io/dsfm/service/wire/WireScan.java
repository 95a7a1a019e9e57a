package io.dsfm.service.wire;

import static com.google.protobuf.WireFormat.WIRETYPE_END_GROUP;
import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_START_GROUP;

import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One pass over an encoded message that validates it and finds out whether it is canonical. If unsure, it says no, which
 * only costs a {@link Rewriter} pass.
 */
final class WireScan {

    private static final int NO_GROUP = 0;

    private final WireReader in;
    private final Origin origin;
    private boolean isCanonical = true;
    /** The first message that lacks a required field. */
    private @Nullable Layout incomplete;

    private WireScan(byte[] bytes, Origin origin) {
        this.in = new WireReader(bytes, 0, bytes.length);
        this.origin = origin;
    }

    /** Scans a message that is nested in {@code depth} others. */
    static WireScan of(Layout layout, byte[] bytes, Origin origin, int depth) throws MalformedException {
        WireScan scan = new WireScan(bytes, origin);
        scan.message(layout, depth, NO_GROUP);
        return scan;
    }

    boolean isCanonical() {
        return isCanonical && !in.isPadded;
    }

    /** Checks the required fields. This is valid only if no field is split or repeated, as in rewritten bytes. */
    void requireComplete() throws MalformedException {
        if (incomplete != null) {
            throw new MalformedException("a required field is missing; required: "
                    + Arrays.stream(incomplete.fields)
                            .filter(field -> field.isRequired)
                            .map(field -> field.name)
                            .collect(Collectors.joining(", ")));
        }
    }

    private void message(Layout layout, int depth, int groupNumber) throws MalformedException {
        if (depth > origin.depthMax) {
            throw MalformedException.tooDeep(origin.depthMax);
        }
        int previousTag = 0;
        int known = 0;
        int required = 0;
        long oneofs = 0; // indexes that are equal modulo 64 share a bit, which errs on the safe side
        MapKey previousKey = null;
        for (int tag = nextTag(groupNumber); tag != 0; previousTag = tag, tag = nextTag(groupNumber)) {
            WireField field = layout.field(tag >>> 3);
            boolean isAgain = tag == previousTag;
            isCanonical &= isAgain || tag >>> 3 > previousTag >>> 3;
            if (field == null) {
                isCanonical &= !layout.isMapEntry;
                unknown(tag, depth);
                continue;
            }
            known++;
            isCanonical &= !isAgain || (field.isRepeated && !field.isPacked);
            if (field.oneofIndex != WireField.NO_ONEOF) {
                isCanonical &= (oneofs & 1L << field.oneofIndex) == 0;
                oneofs |= 1L << field.oneofIndex;
            }
            if ((tag & 7) != field.wireType) {
                packed(field, tag & 7);
            } else if (field.isNumeric()) {
                long value = number(field);
                isCanonical &= !field.isPacked && !(value == 0 && field.omitsZero);
                required += field.isRequired && !field.isUnrecognized(value) ? 1 : 0;
            } else {
                int start = nested(field, depth);
                required += field.isRequired ? 1 : 0;
                if (field.isMap && isCanonical) {
                    MapKey key = MapKey.of(field, new WireReader(in.bytes, start, in.position));
                    isCanonical = !isAgain || previousKey == null || previousKey.compareTo(key) < 0;
                    previousKey = key;
                }
            }
        }
        isCanonical &= layout.anyTypes == null && (!layout.isMapEntry || known == 2);
        if (required < layout.requiredCount() && incomplete == null) {
            incomplete = layout;
        }
    }

    /** Returns 0 at the end of the message or group. */
    private int nextTag(int groupNumber) throws MalformedException {
        if (groupNumber == NO_GROUP && !in.hasMore()) {
            return 0;
        }
        int tag = in.tag();
        if ((tag & 7) != WIRETYPE_END_GROUP) {
            return tag;
        }
        if (tag >>> 3 != groupNumber) {
            throw new MalformedException("group " + (tag >>> 3) + " ends where none has started");
        }
        return 0;
    }

    private void unknown(int tag, int depth) throws MalformedException {
        if ((tag & 7) == WIRETYPE_START_GROUP) {
            message(Layout.UNKNOWN, depth + 1, tag >>> 3);
        } else {
            in.skip(tag & 7);
        }
    }

    private void packed(WireField field, int wireType) throws MalformedException {
        if (wireType != WIRETYPE_LENGTH_DELIMITED || !field.isRepeated || !field.isNumeric()) {
            throw new MalformedException("field " + field.name + " is of type " + field.typeName() + " (wire type "
                    + field.wireType + "), but has wire type " + wireType);
        }
        int outerEnd = in.end;
        in.end = in.valueEnd();
        isCanonical &= field.isPacked && in.hasMore();
        while (in.hasMore()) {
            number(field);
        }
        in.end = outerEnd;
    }

    private long number(WireField field) throws MalformedException {
        long value = in.number(field.wireType);
        if (!field.holds(value)) {
            throw new MalformedException(
                    "field " + field.name + " is of type " + field.typeName() + ", but has the varint " + value);
        }
        isCanonical &= value == field.canonical(value);
        return value;
    }

    /** Scans a group or a length-delimited value, and returns where its content starts. */
    private int nested(WireField field, int depth) throws MalformedException {
        if (field.wireType == WIRETYPE_START_GROUP) {
            int start = in.position;
            message(field.content, depth + 1, field.number);
            return start;
        }
        int end = in.valueEnd();
        int start = in.position;
        if (field.type == FieldDescriptor.Type.MESSAGE) {
            int outerEnd = in.end;
            in.end = end;
            message(field.content, depth + 1, NO_GROUP);
            in.end = outerEnd;
        } else if (field.type == FieldDescriptor.Type.STRING && origin == Origin.CLIENT && !in.isUtf8(end)) {
            throw new MalformedException("field " + field.name + " is not valid UTF-8");
        }
        isCanonical &= end > start || !field.omitsZero;
        in.position = end;
        return start;
    }
}
