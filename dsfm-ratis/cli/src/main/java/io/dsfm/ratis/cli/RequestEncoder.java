package io.dsfm.ratis.cli;

import static com.google.protobuf.CodedOutputStream.computeByteArraySize;
import static com.google.protobuf.CodedOutputStream.computeStringSize;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Timestamp;
import io.dsfm.statemachine.TextFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Encodes JSON requests as the inputs of one method. The text format alone would limit a load's throughput, so common
 * values are encoded here. Any other request goes to the text format, which also explains what is invalid.
 */
record RequestEncoder(MethodDescriptor method, TextFormat format) {
    private static final Pattern UTC =
            Pattern.compile("([1-9]\\d{3})-(\\d\\d)-(\\d\\d)T(\\d\\d):(\\d\\d):(\\d\\d)(?:\\.(\\d{1,9}))?Z");

    byte[] encode(JsonNode request) throws IOException {
        byte[] body;
        try {
            body = tryMessage(method.getInputType(), request);
        } catch (IllegalArgumentException | DateTimeException e) {
            body = null;
        }
        if (body == null) {
            return format.parseInput(method.getName() + " " + request);
        }
        byte[] input = new byte[computeStringSize(1, method.getName()) + computeByteArraySize(2, body)];
        CodedOutputStream envelope = CodedOutputStream.newInstance(input);
        envelope.writeString(1, method.getName());
        envelope.writeByteArray(2, body);
        return input;
    }

    /** Returns why a call was rejected, or null if it succeeded. */
    @Nullable
    String rejection(byte[] reply) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(reply);
        for (int tag = in.readTag(); tag != 0 && in.skipField(tag); tag = in.readTag()) {
            if (tag >>> 3 == 3) { // Reply.code
                return format.formatReply(ByteBuffer.wrap(reply)).substring("rejected: ".length());
            }
        }
        return null;
    }

    static @Nullable FieldDescriptor field(Descriptor type, String name) {
        FieldDescriptor found = null;
        for (int i = 0; i < type.getFieldCount(); i++) {
            FieldDescriptor field = type.getField(i);
            if (field.getName().equals(name)) {
                return field;
            }
            found = field.getJsonName().equals(name) ? field : found;
        }
        return found;
    }

    static boolean isTimestamp(FieldDescriptor field) {
        return field.getMessageType().getFullName().equals("google.protobuf.Timestamp");
    }

    /** Whether the text has only digits, a leading minus and, if allowed, one point between digits. */
    static boolean isPlainNumber(String text, boolean allowsPoint) {
        int start = text.startsWith("-") ? 1 : 0;
        int point = allowsPoint && !text.endsWith(".") ? text.indexOf('.', start + 1) : -1;
        for (int i = start; i < text.length(); i++) {
            if (i != point && (text.charAt(i) < '0' || text.charAt(i) > '9')) {
                return false;
            }
        }
        return text.length() > start && text.length() < 30;
    }

    private static byte @Nullable [] tryMessage(Descriptor type, JsonNode json) throws IOException {
        if (!json.isObject() || type.getFullName().startsWith("google.protobuf.")) {
            return null;
        }
        var bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, 64);
        int oneofs = 0;
        for (var member : json.properties()) {
            FieldDescriptor field = field(type, member.getKey());
            JsonNode value = member.getValue();
            if (field == null
                    || field.isMapField()
                    || field.isRepeated() != value.isArray()
                    || (field.getRealContainingOneof() != null && ++oneofs > 1)
                    || (!member.getKey().equals(field.getName()) && json.has(field.getName()))) {
                return null;
            }
            for (int i = 0; i < (value.isArray() ? value.size() : 1); i++) {
                if (!tryValue(out, field, value.isArray() ? value.get(i) : value)) {
                    return null;
                }
            }
        }
        out.flush();
        return bytes.toByteArray();
    }

    /** Writes a value. If this returns false or throws, the output is unusable. */
    private static boolean tryValue(CodedOutputStream out, FieldDescriptor field, JsonNode json) throws IOException {
        int number = field.getNumber();
        String text = json.asText();
        switch (field.getType()) {
            case INT32 -> out.writeInt32(number, Integer.parseInt(text));
            case INT64 -> out.writeInt64(number, Long.parseLong(text));
            case UINT32 -> out.writeUInt32(number, Integer.parseUnsignedInt(text));
            case UINT64 -> out.writeUInt64(number, Long.parseUnsignedLong(text));
            case SINT64 -> out.writeSInt64(number, Long.parseLong(text));
            case FLOAT -> out.writeFloat(number, Float.parseFloat(text));
            case DOUBLE -> out.writeDouble(number, Double.parseDouble(text));
            case BOOL -> {
                out.writeBool(number, text.equals("true"));
                return text.equals("true") || text.equals("false");
            }
            case STRING -> {
                byte[] bytes = text.getBytes(UTF_8);
                out.writeByteArray(number, bytes);
                return json.isTextual() && new String(bytes, UTF_8).equals(text); // not with a lone surrogate
            }
            case BYTES -> {
                out.writeByteArray(number, Base64.getDecoder().decode(text));
                return json.isTextual();
            }
            case ENUM -> {
                var constant = field.getEnumType().findValueByName(text);
                out.writeEnum(number, constant == null ? 0 : constant.getNumber());
                return constant != null && json.isTextual();
            }
            case MESSAGE -> {
                byte[] bytes = isTimestamp(field) ? tryTimestamp(text) : tryMessage(field.getMessageType(), json);
                out.writeByteArray(number, bytes == null ? new byte[0] : bytes);
                return bytes != null;
            }
            default -> {
                return false;
            }
        }
        return isPlainNumber(text, true);
    }

    private static byte @Nullable [] tryTimestamp(String text) {
        var time = UTC.matcher(text);
        if (!time.matches()) {
            return null;
        }
        int[] parts = new int[6];
        Arrays.setAll(parts, i -> Integer.parseInt(time.group(i + 1)));
        var local = LocalDateTime.of(parts[0], parts[1], parts[2], parts[3], parts[4], parts[5]);
        int nanos = time.group(7) == null ? 0 : Integer.parseInt(time.group(7) + "00000000", 0, 9, 10);
        return Timestamp.newBuilder()
                .setSeconds(local.toEpochSecond(ZoneOffset.UTC))
                .setNanos(nanos)
                .build()
                .toByteArray();
    }
}
