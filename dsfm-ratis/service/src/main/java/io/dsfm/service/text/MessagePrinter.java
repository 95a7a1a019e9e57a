package io.dsfm.service.text;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.dsfm.service.wire.Canonical;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts messages to Protobuf's JSON mapping. Unlike {@code JsonFormat}, it shows zero values and unknown fields,
 * uses the names in the .proto file, quotes only those 64-bit numbers that JavaScript would round, and accepts every message.
 */
final class MessagePrinter {

    private static final long EXACT_MAX = (1L << 53) - 1;

    /** Finds the type of an {@code Any}'s content by its full name. */
    private final Function<String, @Nullable Descriptor> types;

    MessagePrinter(Function<String, @Nullable Descriptor> types) {
        this.types = types;
    }

    JsonElement print(Message message) {
        return message(message, 0);
    }

    private JsonElement message(Message message, int depth) {
        if (!message.getUnknownFields().asMap().isEmpty()) {
            return fields(message, depth);
        }
        List<FieldDescriptor> fields = message.getDescriptorForType().getFields();
        return switch (JsonForm.of(message.getDescriptorForType())) {
            case FIELDS -> fields(message, depth);
            case WRAPPER -> value(fields.get(0), message.getField(fields.get(0)), depth);
            case ANY ->
                any((String) message.getField(fields.get(0)), (ByteString) message.getField(fields.get(1)), depth);
            case STRING, STRUCT -> {
                try {
                    yield JsonSyntax.parse(JsonFormat.printer().print(message));
                } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
                    yield fields(message, depth); // a value without a JSON form, such as the year 10000
                }
            }
        };
    }

    private JsonObject fields(Message message, int depth) {
        JsonObject object = new JsonObject();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.isMapField()) {
                object.add(field.getName(), map(field, (List<?>) message.getField(field), depth));
            } else if (field.isRepeated()) {
                JsonArray array = new JsonArray();
                ((List<?>) message.getField(field)).forEach(element -> array.add(value(field, element, depth)));
                object.add(field.getName(), array);
            } else if (!field.hasPresence() || message.hasField(field)) {
                object.add(field.getName(), value(field, message.getField(field), depth));
            }
        }
        addUnknown(object, message.getUnknownFields().toByteString());
        return object;
    }

    private JsonObject map(FieldDescriptor field, List<?> entries, int depth) {
        FieldDescriptor key = field.getMessageType().findFieldByNumber(1);
        FieldDescriptor value = field.getMessageType().findFieldByNumber(2);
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
        Descriptor type = types.apply(JsonForm.typeName(url));
        if (type == null || depth >= Canonical.DEPTH_MAX) {
            addUnknown(object, content);
            return object;
        }
        try {
            JsonElement json = message(DynamicMessage.parseFrom(type, content), depth + 1);
            if (JsonForm.of(type) == JsonForm.FIELDS) {
                json.getAsJsonObject().entrySet().forEach(member -> object.add(member.getKey(), member.getValue()));
            } else {
                object.add("value", json);
            }
        } catch (InvalidProtocolBufferException e) {
            addUnknown(object, content);
        }
        return object;
    }

    private JsonElement value(FieldDescriptor field, Object value, int depth) {
        return switch (field.getType()) {
            case MESSAGE, GROUP -> message((Message) value, depth + 1);
            case STRING -> new JsonPrimitive((String) value);
            case BYTES -> new JsonPrimitive(Base64.getEncoder().encodeToString(((ByteString) value).toByteArray()));
            case BOOL -> new JsonPrimitive((Boolean) value);
            case ENUM -> {
                EnumValueDescriptor constant = (EnumValueDescriptor) value;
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
