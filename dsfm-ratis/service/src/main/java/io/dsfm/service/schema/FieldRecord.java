package io.dsfm.service.schema;

import com.google.protobuf.Descriptors.FieldDescriptor;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * What a field number has meant so far.
 *
 * @param names every name that the field has had, sorted
 * @param type the type as a {@code .proto} file writes it, with full names
 * @param typeName the message or enum that its values have, or empty
 * @param oneof identifies the field's oneof even if that is renamed: the number of the first member that was recorded
 */
record FieldRecord(List<String> names, String type, String typeName, String cardinality, int oneof) {

    static final int NO_ONEOF = 0;
    static final String REQUIRED = "required";

    static FieldRecord of(FieldDescriptor field, int oneof) {
        return new FieldRecord(List.of(field.getName()), typeOf(field), typeNameOf(field), cardinalityOf(field), oneof);
    }

    FieldRecord withName(String name) {
        return new FieldRecord(union(names, List.of(name)), type, typeName, cardinality, oneof);
    }

    static List<String> union(List<String> some, List<String> others) {
        return Stream.concat(some.stream(), others.stream()).distinct().sorted().toList();
    }

    /** Returns the value field of a map's entries, or else the field itself. */
    static FieldDescriptor valueOf(FieldDescriptor field) {
        return field.isMapField() ? field.getMessageType().findFieldByNumber(2) : field;
    }

    static String typeOf(FieldDescriptor field) {
        if (field.isMapField()) {
            return "map<" + typeOf(field.getMessageType().findFieldByNumber(1)) + ", " + typeOf(valueOf(field)) + ">";
        }
        return switch (field.getType()) {
            case MESSAGE -> typeNameOf(field);
            case GROUP -> "group " + typeNameOf(field);
            case ENUM -> "enum " + typeNameOf(field);
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
    }

    private static String typeNameOf(FieldDescriptor field) {
        FieldDescriptor value = valueOf(field);
        return switch (value.getJavaType()) {
            case MESSAGE -> value.getMessageType().getFullName();
            case ENUM -> value.getEnumType().getFullName();
            default -> "";
        };
    }

    private static String cardinalityOf(FieldDescriptor field) {
        if (field.isRepeated()) {
            return "repeated";
        }
        return field.isRequired() ? REQUIRED : field.hasPresence() ? "optional" : "singular";
    }
}
