package io.dsfm.service.text;

import static io.dsfm.service.text.JsonSyntax.excerpt;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.dsfm.service.Rejection;
import io.dsfm.service.wire.Canonical;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts Protobuf's JSON mapping to messages. {@code JsonFormat} reads only the well-known types: it takes {@code [5]}
 * for 5, its errors often omit the field, and it fails on enums if the application has an older Protobuf.
 *
 * <p>Failure: {@link IllegalArgumentException}, with one line that has the field's path and what is accepted.
 */
final class MessageParser {

    private static final String VALUE = "google.protobuf.Value";

    private final AnyTypes types;

    MessageParser(AnyTypes types) {
        this.types = types;
    }

    Message parse(Descriptor type, JsonElement json) {
        return message(type, json, "");
    }

    private Message message(Descriptor type, JsonElement json, String path) {
        Message message = switch (JsonForm.of(type)) {
            case FIELDS -> json instanceof JsonObject object ? fields(type, object, path) : null;
            case ANY -> json instanceof JsonObject object ? any(type, object, path) : null;
            case WRAPPER -> wrapper(type, json, path);
            case STRING -> stringForm(type, json, path);
            case STRUCT -> freeForm(type, json, path);
        };
        if (message == null) {
            throw invalid(path, json, accepted(type));
        }
        return message;
    }

    private Message wrapper(Descriptor type, JsonElement json, String path) {
        FieldDescriptor field = type.getFields().get(0);
        return json instanceof JsonObject object
                ? fields(type, object, path)
                : DynamicMessage.newBuilder(type)
                        .setField(field, value(field, json, path))
                        .build();
    }

    private @Nullable Message stringForm(Descriptor type, JsonElement json, String path) {
        if (json instanceof JsonObject object) {
            Message message = fields(type, object, path);
            // A list is the only way to send a path such as line_1, so a field mask needs no string form.
            boolean isValid = type.getName().equals("FieldMask") || StringForms.format(message) != null;
            return isValid ? message : null;
        }
        return json instanceof JsonPrimitive text && text.isString()
                ? StringForms.parse(type, text.getAsString())
                : null;
    }

    private static @Nullable Message freeForm(Descriptor type, JsonElement json, String path) {
        requireStorable(json, path);
        return StringForms.withJsonFormat(type, json);
    }

    /** Rejects the free-form values that {@code JsonFormat} would change. */
    private static void requireStorable(JsonElement json, String path) {
        if (json instanceof JsonObject object) {
            object.asMap().forEach((name, member) -> {
                requireStorable(new JsonPrimitive(name), path);
                requireStorable(member, child(path, name));
            });
        } else if (json instanceof JsonArray array) {
            for (int i = 0; i < array.size(); i++) {
                requireStorable(array.get(i), path + "[" + i + "]");
            }
        } else if (json instanceof JsonPrimitive number && number.isNumber()) {
            if (!Double.isFinite(number.getAsDouble())) {
                throw invalid(path, json, "a number that fits a double");
            }
        } else if (json instanceof JsonPrimitive text && !Scalars.isUnicode(text.getAsString())) {
            throw invalid(path, json, "Unicode text");
        }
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
        FieldDescriptor keyField = field.getMessageType().findFieldByNumber(JsonForm.MAP_KEY);
        FieldDescriptor valueField = field.getMessageType().findFieldByNumber(JsonForm.MAP_VALUE);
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
        if (json.isJsonNull() && JsonForm.isNull(field)) {
            return field.getEnumType().findValueByNumber(0);
        }
        Object value = json instanceof JsonPrimitive primitive ? Scalars.parse(field, primitive) : null;
        if (value == null) {
            throw invalid(path, json, Scalars.accepted(field));
        }
        return value;
    }

    private Message any(Descriptor any, JsonObject object, String path) {
        if (object.size() == 0) {
            return DynamicMessage.getDefaultInstance(any);
        }
        JsonObject rest = new JsonObject();
        object.asMap().forEach(rest::add);
        JsonElement typeMember = rest.remove(JsonForm.TYPE);
        String url = typeMember instanceof JsonPrimitive name ? name.getAsString() : "";
        boolean isUrl = url.contains("/");
        Descriptor type = types.find(url);
        // The first two cases accept what MessagePrinter shows for a type that it cannot decode.
        ByteString content;
        if (rest.size() == 1 && rest.has(JsonForm.UNKNOWN)) {
            content = hex(rest.get(JsonForm.UNKNOWN), child(path, JsonForm.UNKNOWN));
        } else if (type == null && rest.size() == 0 && isUrl) {
            content = ByteString.EMPTY;
        } else if (type == null || !isUrl) {
            throw invalid(
                    child(path, JsonForm.TYPE),
                    new JsonPrimitive(url),
                    "\"type.googleapis.com/\" and the full name of a well-known type, or of a message that the service declares or imports");
        } else {
            content = content(type, rest, path);
        }
        return DynamicMessage.newBuilder(any)
                .setField(any.findFieldByNumber(Any.TYPE_URL_FIELD_NUMBER), url)
                .setField(any.findFieldByNumber(Any.VALUE_FIELD_NUMBER), content)
                .build();
    }

    private ByteString content(Descriptor type, JsonObject members, String path) {
        JsonForm form = JsonForm.of(type);
        boolean isWrapped = form != JsonForm.FIELDS && members.has("value");
        boolean hasExtraMembers = isWrapped && members.size() > 1;
        boolean lacksValue = !isWrapped && type.getFullName().equals(VALUE);
        if (hasExtraMembers || lacksValue) {
            throw invalid(path, members, "\"@type\" and \"value\"");
        }
        Message content = message(type, isWrapped ? members.get("value") : members, path);
        if (form != JsonForm.STRUCT) {
            return content.toByteString();
        }
        try {
            // Unless the service imports the type, nothing else limits its depth or orders its keys for a retry.
            return ByteString.copyFrom(Canonical.request(content, content.toByteArray()));
        } catch (Rejection e) {
            throw invalid(path, members, accepted(type));
        }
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
        boolean isValue = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                && field.getMessageType().getFullName().equals(VALUE);
        return !field.isRepeated() && (isValue || JsonForm.isNull(field));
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
            case "google.protobuf.Struct" -> "an object, nested at most 20 levels deep";
            case "google.protobuf.ListValue" -> "an array, nested at most 20 levels deep";
            case VALUE -> "any value, nested at most 20 levels deep";
            default -> JsonForm.of(type) == JsonForm.STRING ? StringForms.accepted(type) : "an object";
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
