package io.dsfm.service.text;

import static io.dsfm.service.text.JsonSyntax.excerpt;
import static io.dsfm.service.text.JsonSyntax.printable;
import static io.dsfm.service.text.JsonSyntax.tail;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.dsfm.service.wire.Canonical;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/**
 * Converts messages to Protobuf's JSON mapping. Unlike {@code JsonFormat}, it shows unknown fields, quotes only those
 * 64-bit numbers that JavaScript would round, keeps the whole numbers of a {@code Struct} whole, and can show values that
 * the mapping has no form for.
 */
final class MessagePrinter {

    /** The largest whole number that JavaScript reads exactly. */
    private static final long EXACT_MAX = (1L << 53) - 1;

    private final AnyTypes types;
    private final boolean isStrict;

    /** A strict printer throws {@link IllegalArgumentException} for a value that has no form in the mapping. */
    MessagePrinter(AnyTypes types, boolean isStrict) {
        this.types = types;
        this.isStrict = isStrict;
    }

    JsonElement print(Message message) {
        return message(message, 0);
    }

    JsonElement print(Message message, FieldDescriptor field) {
        return field(message, field, 0);
    }

    private JsonElement message(Message message, int depth) {
        Descriptor type = message.getDescriptorForType();
        List<FieldDescriptor> fields = type.getFields();
        return switch (JsonForm.of(type)) {
            case FIELDS -> fields(message, depth);
            case WRAPPER -> field(message, fields.get(0), depth);
            case ANY ->
                any((String) message.getField(fields.get(0)), (ByteString) message.getField(fields.get(1)), depth);
            case STRUCT ->
                type.getName().equals("Value") ? freeForm(message, depth) : field(message, fields.get(0), depth);
            case STRING -> {
                String text = StringForms.format(message);
                if (text != null) {
                    yield new JsonPrimitive(text);
                }
                JsonObject substitute = fields(message, depth);
                onNoForm(type.getFullName() + " has no form for " + excerpt(JsonSyntax.format(substitute)));
                yield substitute;
            }
        };
    }

    private JsonElement freeForm(Message value, int depth) {
        FieldDescriptor kind = value.getOneofFieldDescriptor(
                value.getDescriptorForType().getOneofs().get(0));
        if (kind == null || JsonForm.isNull(kind)) {
            return JsonNull.INSTANCE;
        }
        if (value.getField(kind) instanceof Double number) {
            if (isLong(number)) {
                return new JsonPrimitive(number.longValue());
            }
            if (!Double.isFinite(number)) {
                onNoForm("google.protobuf.Value has no form for the number " + number);
            }
        }
        return field(value, kind, depth);
    }

    /** Whether a long has exactly this value. A long has neither -0.0 nor 2^63, to which its maximum is rounded. */
    private static boolean isLong(Double number) {
        return Math.abs(number) < 0x1p63 && number.equals((double) number.longValue());
    }

    private JsonObject fields(Message message, int depth) {
        JsonObject object = new JsonObject();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (!field.hasPresence() || message.hasField(field)) {
                object.add(field.getName(), field(message, field, depth));
            }
        }
        addUnknown(object, message.getUnknownFields().toByteString());
        return object;
    }

    private JsonElement field(Message message, FieldDescriptor field, int depth) {
        Object value = message.getField(field);
        if (field.isMapField()) {
            return map(field, (List<?>) value, depth);
        }
        if (!field.isRepeated()) {
            return value(field, value, depth);
        }
        JsonArray array = new JsonArray();
        ((List<?>) value).forEach(element -> array.add(value(field, element, depth)));
        return array;
    }

    private JsonObject map(FieldDescriptor field, List<?> entries, int depth) {
        FieldDescriptor key = field.getMessageType().findFieldByNumber(JsonForm.MAP_KEY);
        FieldDescriptor value = field.getMessageType().findFieldByNumber(JsonForm.MAP_VALUE);
        JsonObject object = new JsonObject();
        for (Object each : entries) {
            Message entry = (Message) each;
            object.add(
                    value(key, entry.getField(key), depth).getAsString(),
                    value(value, entry.getField(value), depth + 1));
        }
        return object;
    }

    private JsonObject any(String url, ByteString content, int depth) {
        JsonObject object = new JsonObject();
        if (!url.isEmpty() || !content.isEmpty()) {
            object.addProperty(JsonForm.TYPE, url);
        }
        Descriptor type = types.find(url);
        if (type == null) {
            return opaque(object, content, "an unknown type; import its file in the service's .proto file");
        }
        if (depth >= Canonical.DEPTH_MAX) {
            return opaque(object, content, "too many levels of messages");
        }
        try {
            JsonElement json = message(DynamicMessage.parseFrom(type, content), depth + 1);
            if (JsonForm.of(type) == JsonForm.FIELDS) {
                json.getAsJsonObject().entrySet().forEach(member -> object.add(member.getKey(), member.getValue()));
            } else {
                object.add("value", json);
            }
            return object;
        } catch (InvalidProtocolBufferException e) {
            return opaque(object, content, "malformed content");
        }
    }

    private JsonObject opaque(JsonObject any, ByteString content, String problem) {
        if (!content.isEmpty()) {
            onNoForm("the Any " + printable(tail(any.get(JsonForm.TYPE).getAsString())) + " has " + problem);
        }
        addUnknown(any, content);
        return any;
    }

    private void onNoForm(String problem) {
        if (isStrict) {
            throw new IllegalArgumentException(problem);
        }
    }

    private JsonElement value(FieldDescriptor field, Object value, int depth) {
        return switch (field.getType()) {
            case MESSAGE, GROUP -> message((Message) value, depth + 1);
            case STRING -> new JsonPrimitive((String) value);
            case BYTES -> new JsonPrimitive(Base64.getEncoder().encodeToString(((ByteString) value).toByteArray()));
            case BOOL -> new JsonPrimitive((Boolean) value);
            case ENUM -> {
                EnumValueDescriptor constant = (EnumValueDescriptor) value;
                if (constant.getNumber() == 0 && JsonForm.isNull(field)) {
                    yield JsonNull.INSTANCE;
                }
                yield field.getEnumType().findValueByNumber(constant.getNumber()) == null
                        ? new JsonPrimitive(constant.getNumber())
                        : new JsonPrimitive(constant.getName());
            }
            case FLOAT, DOUBLE -> {
                Number real = (Number) value;
                yield Double.isFinite(real.doubleValue())
                        ? new JsonPrimitive(real)
                        : new JsonPrimitive(real.toString());
            }
            case INT32, SINT32, SFIXED32 -> new JsonPrimitive((Integer) value);
            case UINT32, FIXED32 -> new JsonPrimitive(Integer.toUnsignedLong((Integer) value));
            case INT64, SINT64, SFIXED64 -> {
                long number = (Long) value;
                yield number >= -EXACT_MAX && number <= EXACT_MAX
                        ? new JsonPrimitive(number)
                        : new JsonPrimitive(Long.toString(number));
            }
            case UINT64, FIXED64 -> {
                long number = (Long) value;
                yield number >= 0 && number <= EXACT_MAX
                        ? new JsonPrimitive(number)
                        : new JsonPrimitive(Long.toUnsignedString(number));
            }
        };
    }

    private static void addUnknown(JsonObject object, ByteString bytes) {
        if (!bytes.isEmpty()) {
            object.addProperty(JsonForm.UNKNOWN, HexFormat.of().formatHex(bytes.toByteArray()));
        }
    }
}
