package io.dsfm.service.text;

import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_ENUM;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_GROUP;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_MESSAGE;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_STRING;

import com.google.protobuf.Any;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.Empty;
import com.google.protobuf.FieldMask;
import com.google.protobuf.StringValue;
import com.google.protobuf.Struct;
import com.google.protobuf.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A message with every scalar and well-known type in every position. For a type such as {@code int32}, it has the fields
 * {@code one_int32}, {@code optional_int32}, {@code many_int32}, {@code case_int32} in a oneof, {@code map_int32} with
 * that value, and {@code by_int32} with that key.
 */
final class EveryType {

    private static final List<FileDescriptor> IMPORTS = Stream.of(
                    Any.getDescriptor(),
                    Duration.getDescriptor(),
                    Empty.getDescriptor(),
                    FieldMask.getDescriptor(),
                    StringValue.getDescriptor(),
                    Struct.getDescriptor(),
                    Timestamp.getDescriptor())
            .map(Descriptor::getFile)
            .toList();

    static final Descriptor PROTO3 = build("proto3");
    /** Also has closed enums and a group. */
    static final Descriptor PROTO2 = build("proto2");

    private EveryType() {}

    private static Descriptor build(String syntax) {
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder()
                .setName("every.proto")
                .setPackage("every")
                .setSyntax(syntax);
        IMPORTS.forEach(imported -> file.addDependency(imported.getName()));
        EnumDescriptorProto.Builder color = file.addEnumTypeBuilder().setName("Color");
        color.addValueBuilder().setName("NONE").setNumber(0);
        color.addValueBuilder().setName("RED").setNumber(1);
        color.addValueBuilder().setName("infra_red").setNumber(-1);
        DescriptorProto.Builder every = file.addMessageTypeBuilder().setName("Every");
        every.addOneofDeclBuilder().setName("choice");
        List<FieldDescriptorProto> types = types();
        FieldDescriptorProto string = scalar(TYPE_STRING);
        types.forEach(type -> add(every, "case_", type).setOneofIndex(0));
        for (FieldDescriptorProto type : types) {
            add(every, "one_", type);
            add(every, "many_", type).setLabel(Label.LABEL_REPEATED);
            addMap(every, "map_", type.getName(), string, type);
            if (type.getName().matches("[su]?(int|fixed)\\d+|bool|string")) {
                addMap(every, "by_", type.getName(), type, string);
            }
            if (syntax.equals("proto3")) {
                add(every, "optional_", type).setProto3Optional(true).setOneofIndex(every.getOneofDeclCount());
                every.addOneofDeclBuilder().setName("_optional_" + type.getName());
            }
        }
        add(every, "renamed_", string).setJsonName("Other-Name");
        if (syntax.equals("proto2")) {
            add(every.addNestedTypeBuilder().setName("Part"), "one_", string);
            add(every, "", named(TYPE_GROUP, "every.Every.Part"));
        }
        try {
            return FileDescriptor.buildFrom(file.build(), IMPORTS.toArray(FileDescriptor[]::new))
                    .findMessageTypeByName("Every");
        } catch (DescriptorValidationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<FieldDescriptorProto> types() {
        List<FieldDescriptorProto> types = new ArrayList<>();
        Stream.of(FieldDescriptorProto.Type.values())
                .filter(type -> type != TYPE_GROUP && type != TYPE_MESSAGE && type != TYPE_ENUM)
                .forEach(type -> types.add(scalar(type)));
        types.add(named(TYPE_ENUM, "every.Color"));
        types.add(named(TYPE_ENUM, "google.protobuf.NullValue"));
        types.add(named(TYPE_MESSAGE, "every.Every"));
        IMPORTS.stream()
                .flatMap(file -> file.getMessageTypes().stream())
                .forEach(type -> types.add(named(TYPE_MESSAGE, type.getFullName())));
        return types;
    }

    private static FieldDescriptorProto scalar(FieldDescriptorProto.Type type) {
        return FieldDescriptorProto.newBuilder()
                .setName(type.name().substring("TYPE_".length()).toLowerCase(Locale.ROOT))
                .setLabel(Label.LABEL_OPTIONAL)
                .setType(type)
                .build();
    }

    private static FieldDescriptorProto named(FieldDescriptorProto.Type kind, String fullName) {
        return scalar(kind).toBuilder()
                .setName(fullName.substring(fullName.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT))
                .setTypeName("." + fullName)
                .build();
    }

    private static FieldDescriptorProto.Builder add(
            DescriptorProto.Builder message, String prefix, FieldDescriptorProto type) {
        return message.addFieldBuilder()
                .mergeFrom(type)
                .setName(prefix + type.getName())
                .setNumber(message.getFieldCount());
    }

    private static void addMap(
            DescriptorProto.Builder message,
            String prefix,
            String name,
            FieldDescriptorProto key,
            FieldDescriptorProto value) {
        String entryName = capitalized(prefix.replace("_", "")) + capitalized(name) + "Entry";
        DescriptorProto.Builder entry = message.addNestedTypeBuilder().setName(entryName);
        entry.getOptionsBuilder().setMapEntry(true);
        add(entry, "", key).setName("key");
        add(entry, "", value).setName("value");
        add(message, "", named(TYPE_MESSAGE, "every.Every." + entryName))
                .setName(prefix + name)
                .setLabel(Label.LABEL_REPEATED);
    }

    private static String capitalized(String word) {
        return Character.toUpperCase(word.charAt(0)) + word.substring(1);
    }
}
