package io.dsfm.ratis.loader;

import static com.google.protobuf.CodedOutputStream.computeByteArraySize;
import static com.google.protobuf.CodedOutputStream.computeStringSize;
import static io.dsfm.ratis.loader.RowFile.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Timestamp;
import com.google.protobuf.WireFormat;
import io.dsfm.ratis.network.api.ApiPorts;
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
public record RequestEncoder(MethodDescriptor method, TextFormat format) {
    private static final Pattern TIME = Pattern.compile(
            "([1-8]\\d{3})-(\\d\\d)-(\\d\\d)T(\\d\\d):(\\d\\d):(\\d\\d)(?:\\.(\\d{1,9}))?(Z|.\\d\\d:\\d\\d)");

    // Field numbers in a service's envelope and in its reply.
    private static final int METHOD_FIELD = 1;
    private static final int BODY_FIELD = 2;
    private static final int REPLY_CODE_FIELD = 3;

    /** Longer numbers are left to the text format. */
    private static final int PLAIN_NUMBER_CHARS_MAX = 29;

    public static RequestEncoder of(byte[] schema, String name) {
        var commands = ApiPorts.commands(schema);
        require(!commands.isEmpty(), "the group runs no service, or an older dsfm; use 'dsfm submit -'");
        var method = Fields.find(commands, name);
        var names = commands.stream().map(MethodDescriptor::getName).toList();
        require(method != null, "'" + name + "' is not a command of the service, accepted: " + names);
        return new RequestEncoder(method, ApiPorts.textFormat(schema).orElseThrow());
    }

    public byte[] encode(JsonNode request) throws IOException {
        byte[] body;
        try {
            body = message(method.getInputType(), request);
        } catch (IllegalArgumentException | DateTimeException uncommon) {
            return format.parseInput(method.getName() + " " + request);
        }
        byte[] input =
                new byte[computeStringSize(METHOD_FIELD, method.getName()) + computeByteArraySize(BODY_FIELD, body)];
        CodedOutputStream envelope = CodedOutputStream.newInstance(input);
        envelope.writeString(METHOD_FIELD, method.getName());
        envelope.writeByteArray(BODY_FIELD, body);
        return input;
    }

    /** Returns why a call was rejected, or null if it succeeded. */
    public @Nullable String rejection(byte[] reply) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(reply);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            boolean isField = in.skipField(tag);
            if (!isField) {
                break;
            }
            if (WireFormat.getTagFieldNumber(tag) == REPLY_CODE_FIELD) {
                return format.formatReply(ByteBuffer.wrap(reply)).substring("rejected: ".length());
            }
        }
        return null;
    }

    /** Finds a field by its own name or, failing that, by its JSON name. */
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

    /** Whether the text has only digits, a leading minus and, if allowed, one point between digits. */
    static boolean isPlainNumber(String text, boolean allowsPoint) {
        int start = text.startsWith("-") ? 1 : 0;
        int point = allowsPoint && !text.endsWith(".") ? text.indexOf('.', start + 1) : -1;
        for (int i = start; i < text.length(); i++) {
            if (i != point && (text.charAt(i) < '0' || text.charAt(i) > '9')) {
                return false;
            }
        }
        return text.length() > start && text.length() <= PLAIN_NUMBER_CHARS_MAX;
    }

    /** Throws {@link IllegalArgumentException} for a request that is left to the text format. No user sees its message. */
    private static byte[] message(Descriptor type, JsonNode json) throws IOException {
        require(json.isObject() && !type.getFullName().startsWith("google.protobuf."), "no plain message");
        var bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes, 64);
        int oneofs = 0;
        for (var member : json.properties()) {
            FieldDescriptor field = field(type, member.getKey());
            JsonNode value = member.getValue();
            require(field != null && !field.isMapField() && field.isRepeated() == value.isArray(), "no plain field");
            if (field.getRealContainingOneof() != null) {
                oneofs++;
            }
            require(oneofs <= 1, "may exclude another field");
            require(member.getKey().equals(field.getName()) || !json.has(field.getName()), "duplicate");
            for (int i = 0; i < (value.isArray() ? value.size() : 1); i++) {
                write(out, field, value.isArray() ? value.get(i) : value);
            }
        }
        out.flush();
        return bytes.toByteArray();
    }

    private static void write(CodedOutputStream out, FieldDescriptor field, JsonNode json) throws IOException {
        int number = field.getNumber();
        String text = json.asText();
        boolean isCommon = switch (field.getJavaType()) {
            case INT, LONG, FLOAT, DOUBLE -> isPlainNumber(text, true);
            case BOOLEAN -> text.equals("true") || text.equals("false");
            case STRING, BYTE_STRING -> json.isTextual() && new String(text.getBytes(UTF_8), UTF_8).equals(text);
            case ENUM -> json.isTextual() && field.getEnumType().findValueByName(text) != null;
            case MESSAGE -> true;
        };
        require(isCommon, "an uncommon value, such as a lone surrogate");
        switch (field.getType()) {
            case INT32 -> out.writeInt32(number, Integer.parseInt(text));
            case INT64 -> out.writeInt64(number, Long.parseLong(text));
            case UINT32 -> out.writeUInt32(number, Integer.parseUnsignedInt(text));
            case UINT64 -> out.writeUInt64(number, Long.parseUnsignedLong(text));
            case SINT64 -> out.writeSInt64(number, Long.parseLong(text));
            case FLOAT -> out.writeFloat(number, Float.parseFloat(text));
            case DOUBLE -> out.writeDouble(number, Double.parseDouble(text));
            case BOOL -> out.writeBool(number, text.equals("true"));
            case STRING -> out.writeByteArray(number, text.getBytes(UTF_8));
            case BYTES -> out.writeByteArray(number, Base64.getDecoder().decode(text));
            case ENUM ->
                out.writeEnum(number, field.getEnumType().findValueByName(text).getNumber());
            case MESSAGE ->
                out.writeByteArray(
                        number,
                        Fields.wellKnown(field).equals("Timestamp")
                                ? time(text)
                                : message(field.getMessageType(), json));
            default -> throw new IllegalArgumentException("an uncommon type");
        }
    }

    private static byte[] time(String text) {
        var time = TIME.matcher(text);
        require(time.matches(), "an uncommon time");
        int[] parts = new int[6];
        Arrays.setAll(parts, i -> Integer.parseInt(time.group(i + 1)));
        var local = LocalDateTime.of(parts[0], parts[1], parts[2], parts[3], parts[4], parts[5]);
        int nanos = TimeText.fractionNanos(time.group(7));
        var stamp = Timestamp.newBuilder().setSeconds(local.toEpochSecond(ZoneOffset.of(time.group(8))));
        return stamp.setNanos(nanos).build().toByteArray();
    }
}
