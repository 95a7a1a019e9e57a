package io.dsfm.service.text;

import static io.dsfm.service.text.JsonSyntax.excerpt;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.util.JsonFormat;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts Protobuf's JSON mapping to messages. {@code JsonFormat} alone is too lenient (it reads {@code [5]} as 5),
 * and its errors often omit the field.
 *
 * <p>Failure: {@link IllegalArgumentException}, with one line that has the field's path and what is accepted.
 */
final class MessageParser {

    /** Finds the type of an {@code Any}'s content by its full name. */
    private final Function<String, @Nullable Descriptor> types;

    MessageParser(Function<String, @Nullable Descriptor> types) {
        this.types = types;
    }

    Message parse(Descriptor type, JsonElement json) {
        return message(type, json, "");
    }

    private Message message(Descriptor type, JsonElement json, String path) {
        JsonForm form = JsonForm.of(type);
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        if (json instanceof JsonObject object && form != JsonForm.STRUCT) {
            return form == JsonForm.ANY && object.size() > 0 ? any(type, object, path) : fields(type, object, path);
        }
        if (form == JsonForm.WRAPPER) {
            FieldDescriptor field = type.getFields().get(0);
            return message.setField(field, value(field, json, path)).build();
        }
        if (form == JsonForm.STRUCT || (form == JsonForm.STRING && json.isJsonPrimitive())) {
            try {
                JsonFormat.parser().merge(json.toString(), message);
                return message.build();
            } catch (InvalidProtocolBufferException e) {
                throw invalid(path, json, accepted(type));
            }
        }
        throw invalid(path, json, accepted(type));
    }

    private Message fields(Descriptor type, JsonObject object, String path) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        Set<FieldDescriptor> seen = new HashSet<>();
        for (Map.Entry<String, JsonElement> member : object.entrySet()) {
            String at = child(path, member.getKey());
            JsonElement json = member.getValue();
            if (member.getKey().equals(JsonForm.UNKNOWN)) {
                message.setUnknownFields(unknownFields(json, at));
                continue;
            }
            FieldDescriptor field = field(type, member.getKey(), at);
            if (!seen.add(field)) {
                throw new IllegalArgumentException(
                        "duplicate field '" + at + "', accepted: " + field.getName() + " or " + field.getJsonName());
            }
            if (!json.isJsonNull() || holdsNull(field)) {
                set(message, field, json, at);
            }
        }
        return message.buildPartial();
    }

    private void set(DynamicMessage.Builder message, FieldDescriptor field, JsonElement json, String path) {
        OneofDescriptor oneof = field.getRealContainingOneof();
        if (oneof != null && message.hasOneof(oneof)) {
            throw new IllegalArgumentException("field '" + path + "' excludes '"
                    + message.getOneofFieldDescriptor(oneof).getName() + "', accepted: one of "
                    + names(oneof.getFields()));
        }
        if (field.isMapField()) {
            addEntries(message, field, json, path);
        } else if (!field.isRepeated()) {
            message.setField(field, value(field, json, path));
        } else if (json instanceof JsonArray array) {
            for (int i = 0; i < array.size(); i++) {
                message.addRepeatedField(field, value(field, array.get(i), path + "[" + i + "]"));
            }
        } else {
            throw invalid(path, json, "an array");
        }
    }

    private void addEntries(DynamicMessage.Builder message, FieldDescriptor field, JsonElement json, String path) {
        if (!(json instanceof JsonObject object)) {
            throw invalid(path, json, "an object");
        }
        FieldDescriptor keyField = field.getMessageType().findFieldByNumber(1);
        FieldDescriptor valueField = field.getMessageType().findFieldByNumber(2);
        Set<Object> keys = new HashSet<>();
        for (Map.Entry<String, JsonElement> member : object.entrySet()) {
            String at = child(path, member.getKey());
            Object key = value(keyField, new JsonPrimitive(member.getKey()), path);
            if (!keys.add(key)) {
                throw new IllegalArgumentException("duplicate key '" + at + "', accepted: each key at most once");
            }
            message.addRepeatedField(
                    field,
                    DynamicMessage.newBuilder(field.getMessageType())
                            .setField(keyField, key)
                            .setField(valueField, value(valueField, member.getValue(), at))
                            .buildPartial());
        }
    }

    private Object value(FieldDescriptor field, JsonElement json, String path) {
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            return message(field.getMessageType(), json, path);
        }
        Object value = json instanceof JsonPrimitive primitive ? Scalars.parse(field, primitive) : null;
        if (value == null) {
            throw invalid(path, json, Scalars.accepted(field));
        }
        return value;
    }

    private Message any(Descriptor any, JsonObject object, String path) {
        JsonObject rest = new JsonObject();
        object.asMap().forEach(rest::add);
        String url = rest.remove(JsonForm.TYPE) instanceof JsonPrimitive name ? name.getAsString() : "";
        Descriptor type = types.apply(JsonForm.typeName(url));
        ByteString content;
        if (rest.size() == 1 && rest.has(JsonForm.UNKNOWN)) {
            content = hex(rest.get(JsonForm.UNKNOWN), child(path, JsonForm.UNKNOWN));
        } else if (type == null && rest.size() == 0 && url.contains("/")) {
            content = ByteString.EMPTY;
        } else if (type == null || !url.contains("/")) {
            throw invalid(
                    child(path, JsonForm.TYPE),
                    new JsonPrimitive(url),
                    "\"type.googleapis.com/\" and the full name of a message that the service declares or imports");
        } else {
            boolean isWrapped = JsonForm.of(type) != JsonForm.FIELDS && rest.size() == 1 && rest.has("value");
            content = message(type, isWrapped ? rest.get("value") : rest, path).toByteString();
        }
        return DynamicMessage.newBuilder(any)
                .setField(any.findFieldByNumber(1), url)
                .setField(any.findFieldByNumber(2), content)
                .build();
    }

    private static FieldDescriptor field(Descriptor type, String name, String path) {
        List<FieldDescriptor> fields = type.getFields();
        return fields.stream()
                .filter(field -> field.getName().equals(name))
                .findFirst()
                .or(() -> fields.stream()
                        .filter(field -> field.getJsonName().equals(name))
                        .findFirst())
                .orElseThrow(() -> new IllegalArgumentException("unknown field '" + path + "' in " + type.getName()
                        + ", accepted: " + (fields.isEmpty() ? "no fields" : names(fields))));
    }

    /** Whether null is a value of the field. For all other fields it means absent. */
    private static boolean holdsNull(FieldDescriptor field) {
        return !field.isRepeated()
                && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                && field.getMessageType().getFullName().equals("google.protobuf.Value");
    }

    private static UnknownFieldSet unknownFields(JsonElement json, String path) {
        try {
            return UnknownFieldSet.parseFrom(hex(json, path));
        } catch (InvalidProtocolBufferException e) {
            throw invalid(path, json, "Protobuf fields in hexadecimal");
        }
    }

    private static ByteString hex(JsonElement json, String path) {
        if (json instanceof JsonPrimitive text
                && text.getAsString().length() % 2 == 0
                && text.getAsString().chars().allMatch(HexFormat::isHexDigit)) {
            return ByteString.copyFrom(HexFormat.of().parseHex(text.getAsString()));
        }
        throw invalid(path, json, "Protobuf fields in hexadecimal");
    }

    private static String accepted(Descriptor type) {
        return switch (type.getFullName()) {
            case "google.protobuf.Timestamp" -> "a time such as \"2030-01-31T12:00:00Z\"";
            case "google.protobuf.Duration" -> "seconds such as \"1.5s\"";
            case "google.protobuf.FieldMask" -> "paths such as \"owner,address.city\"";
            case "google.protobuf.Struct" -> "an object, nested at most 20 levels deep";
            case "google.protobuf.ListValue" -> "an array, nested at most 20 levels deep";
            case "google.protobuf.Value" -> "any value, nested at most 20 levels deep";
            default -> "an object";
        };
    }

    private static String names(List<FieldDescriptor> fields) {
        return fields.stream().map(FieldDescriptor::getName).collect(Collectors.joining(", "));
    }

    private static String child(String path, String name) {
        return path.isEmpty() ? excerpt(name) : JsonSyntax.tail(path) + "." + excerpt(name);
    }

    private static IllegalArgumentException invalid(String path, JsonElement json, String accepted) {
        return new IllegalArgumentException("invalid " + (path.isEmpty() ? "request" : "field '" + path + "'")
                + ": value=" + excerpt(JsonSyntax.format(json)) + ", accepted: " + accepted);
    }
}
