package io.dsfm.service.text;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;

/** How Protobuf's JSON mapping writes a message type. */
enum JsonForm {
    /** An object with one member for each field. */
    FIELDS,
    /** An object with the content's type and fields. */
    ANY,
    /** The bare value of its only field. */
    WRAPPER,
    /** A string: see {@link StringForms}. */
    STRING,
    /** Free-form JSON. */
    STRUCT;

    /** The member that names the type of an {@code Any}'s content. */
    static final String TYPE = "@type";

    /** The member that holds, in hexadecimal, the fields that the schema does not know. */
    static final String UNKNOWN = "@unknown";

    // The field numbers in the entry of a map.
    static final int MAP_KEY = 1;
    static final int MAP_VALUE = 2;

    static JsonForm of(Descriptor type) {
        return switch (type.getFile().getName()) {
            case "google/protobuf/any.proto" -> ANY;
            case "google/protobuf/wrappers.proto" -> WRAPPER;
            case "google/protobuf/timestamp.proto",
                    "google/protobuf/duration.proto",
                    "google/protobuf/field_mask.proto" -> STRING;
            case "google/protobuf/struct.proto" -> STRUCT;
            default -> FIELDS;
        };
    }

    /** Whether the field's type is the enum whose only value is written as null. */
    static boolean isNull(FieldDescriptor field) {
        return field.getJavaType() == FieldDescriptor.JavaType.ENUM
                && field.getEnumType().getFullName().equals("google.protobuf.NullValue");
    }
}
