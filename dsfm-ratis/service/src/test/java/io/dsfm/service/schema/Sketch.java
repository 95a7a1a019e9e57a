package io.dsfm.service.schema;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodOptions.IdempotencyLevel;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.dsfm.service.schema.Schema.TableType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Builds versions of a schema from a shorthand, since protoc cannot generate two versions of one message side by side.
 * The declarations are:
 *
 * <pre>
 * message Row: int64 cents 1, repeated Tag tags 2, oneof:kind string name 3, reserved 4, reserved old
 * enum Color: RED 0, reserved 1
 * rpc Put Request Reply
 * query Get Request Reply
 * table rows long Row
 * timer Expire
 * </pre>
 */
public final class Sketch {

    private Sketch() {}

    /** Builds the schema. */
    public static Schema of(String... declarations) {
        FileDescriptorProto.Builder file =
                FileDescriptorProto.newBuilder().setName("sketch.proto").setSyntax("proto3");
        ServiceDescriptorProto.Builder service = file.addServiceBuilder().setName("Sketched");
        for (String declaration : declarations) {
            String[] parts = declaration.split(": ", 2);
            String[] words = parts[0].split(" ", -1);
            List<String> members = parts.length == 1 ? List.of() : List.of(parts[1].split(", ", -1));
            if (words[0].equals("message")) {
                DescriptorProto.Builder message = file.addMessageTypeBuilder().setName(words[1]);
                members.forEach(member -> addField(file, message, List.of(member.split(" ", -1))));
            } else if (words[0].equals("enum")) {
                EnumDescriptorProto.Builder type = file.addEnumTypeBuilder().setName(words[1]);
                members.forEach(member -> addValue(type, member.split(" ", -1)));
            } else if (words[0].equals("rpc") || words[0].equals("query")) {
                service.addMethodBuilder()
                        .setName(words[1])
                        .setInputType(words[2])
                        .setOutputType(words[3])
                        .getOptionsBuilder()
                        .setIdempotencyLevel(
                                words[0].equals("query")
                                        ? IdempotencyLevel.NO_SIDE_EFFECTS
                                        : IdempotencyLevel.IDEMPOTENCY_UNKNOWN);
            }
        }
        try {
            return schema(FileDescriptor.buildFrom(file.build(), new FileDescriptor[0]), declarations);
        } catch (DescriptorValidationException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static Schema schema(FileDescriptor file, String[] declarations) {
        List<TableType> tables = new ArrayList<>();
        List<Descriptor> timers = new ArrayList<>();
        for (String declaration : declarations) {
            String[] words = declaration.split(" ", -1);
            if (words[0].equals("table")) {
                tables.add(new TableType(words[1], words[2], file.findMessageTypeByName(words[3])));
            } else if (words[0].equals("timer")) {
                timers.add(file.findMessageTypeByName(words[1]));
            }
        }
        return Schema.of(file.getServices().get(0), tables, timers);
    }

    private static void addField(
            FileDescriptorProto.Builder file, DescriptorProto.Builder message, List<String> words) {
        String first = words.get(0);
        String last = words.get(words.size() - 1);
        if (first.equals("reserved")) {
            if (Character.isDigit(last.charAt(0))) {
                int number = Integer.parseInt(last);
                message.addReservedRangeBuilder().setStart(number).setEnd(number + 1);
            } else {
                message.addReservedName(last);
            }
            return;
        }
        FieldDescriptorProto.Builder field = message.addFieldBuilder()
                .setName(words.get(words.size() - 2))
                .setNumber(Integer.parseInt(last))
                .setLabel(first.equals("repeated") ? Label.LABEL_REPEATED : Label.LABEL_OPTIONAL);
        String type = words.get(words.size() - 3);
        if (Character.isUpperCase(type.charAt(0))) {
            field.setTypeName(type);
        } else {
            field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + type.toUpperCase(Locale.ROOT)));
        }
        if (first.equals("required")) {
            file.setSyntax("proto2");
            field.setLabel(Label.LABEL_REQUIRED);
        } else if (first.equals("optional") || first.startsWith("oneof:")) {
            String oneof = first.replace("oneof:", "");
            if (message.getOneofDeclList().stream()
                    .noneMatch(each -> each.getName().equals(oneof))) {
                message.addOneofDeclBuilder().setName(oneof);
            }
            field.setOneofIndex(message.getOneofDeclCount() - 1).setProto3Optional(first.equals("optional"));
        }
    }

    private static void addValue(EnumDescriptorProto.Builder type, String[] words) {
        if (!words[0].equals("reserved")) {
            type.addValueBuilder().setName(words[0]).setNumber(Integer.parseInt(words[1]));
        } else if (Character.isDigit(words[1].charAt(0))) {
            int number = Integer.parseInt(words[1]);
            type.addReservedRangeBuilder().setStart(number).setEnd(number);
        } else {
            type.addReservedName(words[1]);
        }
    }
}
