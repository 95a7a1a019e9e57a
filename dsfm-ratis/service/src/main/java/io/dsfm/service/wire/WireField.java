package io.dsfm.service.wire;

import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_START_GROUP;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** One field of a {@link Layout}, with the rules for its values. A value is the raw varint or fixed-width number. */
final class WireField {

    static final int NO_ONEOF = -1;

    private static final long FLOAT_NAN = Float.floatToIntBits(Float.NaN);
    private static final long DOUBLE_NAN = Double.doubleToLongBits(Double.NaN);

    final String name;
    final int number;
    final FieldDescriptor.Type type;
    /** The wire type of one value that is not packed. */
    final int wireType;

    final boolean isRepeated;
    final boolean isPacked;
    final boolean isMap;
    final boolean isRequired;
    /** Whether a zero or empty value is the same as none, and is not written. */
    final boolean omitsZero;

    final int oneofIndex;
    /** The content of a message or group. */
    final Layout content;

    /** The sorted values of a closed enum. */
    private final int @Nullable [] closedValues;

    WireField(FieldDescriptor field, Layout content) {
        OneofDescriptor oneof = field.getRealContainingOneof();
        this.name = field.getFullName();
        this.number = field.getNumber();
        this.type = field.getType();
        this.wireType = field.getLiteType().getWireType();
        this.isRepeated = field.isRepeated();
        this.isPacked = field.isPacked();
        this.isMap = field.isMapField();
        this.isRequired = field.isRequired();
        this.omitsZero = !isRepeated
                && !field.hasPresence()
                && !field.getContainingType().getOptions().getMapEntry();
        this.oneofIndex = oneof == null ? NO_ONEOF : oneof.getIndex();
        this.content = content;
        this.closedValues = type == FieldDescriptor.Type.ENUM && field.legacyEnumFieldTreatedAsClosed()
                ? field.getEnumType().getValues().stream()
                        .mapToInt(EnumValueDescriptor::getNumber)
                        .sorted()
                        .toArray()
                : null;
    }

    boolean isNumeric() {
        return wireType != WIRETYPE_LENGTH_DELIMITED && wireType != WIRETYPE_START_GROUP;
    }

    boolean isMessage() {
        return type == FieldDescriptor.Type.MESSAGE || type == FieldDescriptor.Type.GROUP;
    }

    String typeName() {
        return type.name().toLowerCase(Locale.ROOT);
    }

    /** Whether the type holds the value. The library would silently cut off the high bits. */
    boolean holds(long value) {
        return switch (type) {
            case INT32, ENUM -> value == (int) value;
            case UINT32, SINT32 -> value >>> 32 == 0;
            case BOOL -> value >>> 1 == 0;
            default -> true;
        };
    }

    /**
     * Maps all NaNs to one, since their bits depend on the CPU. Maps -0.0 to 0.0 where zero is omitted, since the
     * builders that older versions of protoc generate drop it when they copy a message.
     */
    long canonical(long value) {
        if (type == FieldDescriptor.Type.FLOAT) {
            float real = Float.intBitsToFloat((int) value);
            return Float.isNaN(real) ? FLOAT_NAN : real == 0 && omitsZero ? 0 : value;
        }
        if (type == FieldDescriptor.Type.DOUBLE) {
            double real = Double.longBitsToDouble(value);
            return Double.isNaN(real) ? DOUBLE_NAN : real == 0 && omitsZero ? 0 : value;
        }
        return value;
    }

    /** Whether the library keeps the value among the unknown fields, because a closed enum does not have it. */
    boolean isUnrecognized(long value) {
        return closedValues != null && Arrays.binarySearch(closedValues, (int) value) < 0;
    }
}
