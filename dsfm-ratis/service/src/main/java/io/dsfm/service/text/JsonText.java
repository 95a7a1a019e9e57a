package io.dsfm.service.text;

import static io.dsfm.service.text.JsonSyntax.excerpt;
import static io.dsfm.service.text.JsonSyntax.printable;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.dsfm.service.Rejection;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.wire.CallMessages;
import io.dsfm.service.wire.Canonical;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.service.wire.SentCall;
import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The text format of a service: a method's name and its request as JSON, such as {@code Transfer {"from": 1, "to": 2}}.
 * Bytes that the schema cannot explain are shown in hexadecimal.
 *
 * <p>Threading: immutable.
 */
public final class JsonText implements TextFormat {

    /** A byte order mark may precede the body too, if that was read from a file. */
    private static final Pattern CALL =
            Pattern.compile("[\\s\\ufeff]*+([^\\s\\ufeff{]*+)[\\s\\ufeff]*+(.*)", Pattern.DOTALL);

    private static final Pattern IDENTIFIER = Pattern.compile("\\$?\\w{1,64}");
    private static final int EXAMPLE_DEPTH = 2;

    private final Schema schema;
    private final MessageParser parser;
    private final MessagePrinter printer;
    private final EventNames events;
    private final ReservedJson reserved;

    public JsonText(Schema schema) {
        this.schema = schema;
        this.parser = new MessageParser(schema::message);
        this.printer = new MessagePrinter(schema::message, false);
        this.events = new EventNames(schema);
        this.reserved = new ReservedJson(schema, printer);
    }

    @Override
    public byte[] parseInput(String text) {
        return parse(text, false);
    }

    @Override
    public byte[] parseQuery(String text) {
        return parse(text, true);
    }

    @Override
    public String formatInput(ByteBuffer input) {
        Envelope call = envelope(input);
        if (call == null) {
            return malformed(input);
        }
        JsonObject special = reserved.input(call.name(), call.body());
        if (special != null) {
            return excerpt(call.name()) + " " + JsonSyntax.format(special);
        }
        MethodDescriptor method = schema.method(call.name());
        return (method == null ? excerpt(call.name()) : call.name()) + " "
                + format(method == null ? null : method.getInputType(), call.body());
    }

    @Override
    public String formatQuery(ByteBuffer query) {
        return formatInput(query);
    }

    @Override
    public String formatInputType(ByteBuffer input) {
        Envelope call = envelope(input);
        return call != null && IDENTIFIER.matcher(call.name()).matches() ? call.name() : "malformed";
    }

    @Override
    public Map<String, Object> inputFields(ByteBuffer input) {
        Envelope call = envelope(input);
        JsonObject special = call == null ? null : reserved.input(call.name(), call.body());
        if (special != null) {
            return members(special);
        }
        MethodDescriptor method = call == null ? null : schema.method(call.name());
        return method == null ? Map.of() : fields(method.getInputType(), call.body());
    }

    @Override
    public String formatReply(ByteBuffer bytes) {
        Reply reply = reply(bytes);
        if (reply == null) {
            return bytes.hasRemaining() ? malformed(bytes) : ""; // a timer has no reply
        }
        JsonObject special = reservedResponse(reply);
        if (special != null) {
            return JsonSyntax.format(special);
        }
        return reply.code() == null
                ? format(responseType(reply), reply.response())
                : "rejected: " + reply.code() + ": " + printable(reply.message());
    }

    @Override
    public Map<String, Object> replyFields(ByteBuffer bytes) {
        Reply reply = reply(bytes);
        if (reply == null) {
            return Map.of();
        }
        JsonObject special = reservedResponse(reply);
        if (special != null) {
            return members(special);
        }
        return reply.code() == null
                ? fields(responseType(reply), reply.response())
                : Map.of("@rejected", new TreeMap<>(Map.of("code", reply.code().name(), "message", reply.message())));
    }

    @Override
    public String formatAnswer(ByteBuffer answer) {
        return formatReply(answer);
    }

    @Override
    public Map<String, Object> answerFields(ByteBuffer answer) {
        return replyFields(answer);
    }

    @Override
    public String formatReplyType(ByteBuffer bytes) {
        Reply reply = reply(bytes);
        return reply != null && IDENTIFIER.matcher(reply.method()).matches() ? reply.method() : "";
    }

    @Override
    public String formatEvent(int type, ByteBuffer bytes) {
        Envelope event = envelope(bytes);
        if (event == null) {
            return formatEventType(type) + " " + malformed(bytes);
        }
        Descriptor message = schema.message(event.name());
        return (message == null ? excerpt(event.name()) : schema.eventName(message)) + " "
                + format(message, event.body());
    }

    @Override
    public Map<String, Object> eventFields(int type, ByteBuffer bytes) {
        Envelope event = envelope(bytes);
        return event == null ? Map.of() : fields(schema.message(event.name()), event.body());
    }

    @Override
    public String formatEventType(int type) {
        return events.format(type);
    }

    @Override
    public int parseEventType(String text) {
        return events.parse(text);
    }

    @Override
    public boolean standsForSentCalls(long timerId) {
        return CallMessages.isFingerprint(timerId);
    }

    @Override
    public boolean describesSentCalls() {
        return true;
    }

    @Override
    public List<String> formatSentCalls(byte[] description) {
        try {
            return SentCall.read(description).stream().map(this::formatSentCall).toList();
        } catch (Rejection malformed) {
            return List.of();
        }
    }

    private String formatSentCall(SentCall call) {
        return call.method() + " to " + (call.group().isEmpty() ? "this group" : call.group()) + " "
                + format(schema.message(call.type()), call.request());
    }

    @Override
    public String syntax() {
        List<String> lines = new ArrayList<>();
        lines.add("a method, then its request as JSON; omitted fields are zero or empty:");
        schema.service().getMethods().forEach(method -> lines.add("  " + usage(method)));
        return String.join(System.lineSeparator(), lines);
    }

    @Override
    public String syntaxOf(String text) {
        Matcher call = CALL.matcher(text);
        MethodDescriptor method = find(call.matches() ? call.group(1) : "");
        return method == null ? syntax() : "usage: " + usage(method);
    }

    private String usage(MethodDescriptor method) {
        return (Schema.isQuery(method) ? "query  " : "submit ") + method.getName() + " '"
                + JsonSyntax.format(printer.print(example(method.getInputType(), EXAMPLE_DEPTH))) + "'";
    }

    private byte[] parse(String text, boolean isQuery) {
        Matcher call = CALL.matcher(text);
        MethodDescriptor method = method(call.matches() ? call.group(1) : "", isQuery);
        Descriptor type = method.getInputType();
        String body = call.group(2).strip();
        if (body.length() > 1 && body.startsWith("'") && body.endsWith("'")) {
            body = body.substring(1, body.length() - 1); // quoted for a shell, but read from a file or by cmd.exe
        }
        Message request =
                body.isEmpty() ? DynamicMessage.getDefaultInstance(type) : parser.parse(type, JsonSyntax.parse(body));
        try {
            // What the group would reject, such as a missing required field, is not worth sending.
            byte[] bytes = Canonical.encode(Canonical.parseRequest(request, request.toByteArray()));
            return new Envelope(method.getName(), bytes).encode();
        } catch (Rejection e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private @Nullable MethodDescriptor find(String name) {
        List<MethodDescriptor> similar = schema.service().getMethods().stream()
                .filter(each -> each.getName().equalsIgnoreCase(name))
                .toList();
        return similar.size() == 1 ? similar.get(0) : schema.method(name);
    }

    private MethodDescriptor method(String name, boolean isQuery) {
        MethodDescriptor method = find(name);
        if (method == null) {
            String accepted = schema.service().getMethods().stream()
                    .filter(each -> Schema.isQuery(each) == isQuery)
                    .map(MethodDescriptor::getName)
                    .collect(Collectors.joining(", "));
            throw new IllegalArgumentException(
                    (name.isEmpty() ? "the method's name is missing" : "unknown method '" + excerpt(name) + "'")
                            + ", accepted: " + (accepted.isEmpty() ? "none" : accepted));
        }
        if (Schema.isQuery(method) != isQuery) {
            throw new IllegalArgumentException(method.getName()
                    + (isQuery ? " is a command: use 'dsfm submit'" : " is a query: use 'dsfm query'"));
        }
        return method;
    }

    /** Returns a message whose optional fields are present too, so that printing it shows their names. */
    private static Message example(Descriptor type, int levels) {
        DynamicMessage.Builder example = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            OneofDescriptor oneof = field.getRealContainingOneof();
            if (!field.hasPresence() || (oneof != null && example.hasOneof(oneof))) {
                continue;
            }
            if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
                example.setField(field, field.getDefaultValue());
            } else if (levels > 0) {
                example.setField(field, example(field.getMessageType(), levels - 1));
            }
        }
        return example.buildPartial();
    }

    private @Nullable JsonObject reservedResponse(Reply reply) {
        return reply.code() == null ? reserved.response(reply.method(), reply.response()) : null;
    }

    private @Nullable Descriptor responseType(Reply reply) {
        MethodDescriptor method = schema.method(reply.method());
        return method == null ? null : method.getOutputType();
    }

    private String format(@Nullable Descriptor type, byte[] bytes) {
        JsonElement json = json(type, bytes);
        return json != null
                ? JsonSyntax.format(json)
                : ((type == null ? "(unknown type) " : "(malformed) ")
                                + HexFormat.of().formatHex(bytes))
                        .strip();
    }

    private Map<String, Object> fields(@Nullable Descriptor type, byte[] bytes) {
        JsonElement json = json(type, bytes);
        if (json == null) {
            return Map.of();
        }
        return json instanceof JsonObject object ? members(object) : Collections.singletonMap("value", plain(json));
    }

    private @Nullable JsonElement json(@Nullable Descriptor type, byte[] bytes) {
        try {
            return type == null ? null : printer.print(DynamicMessage.parseFrom(type, bytes));
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    private static Map<String, Object> members(JsonObject object) {
        Map<String, Object> members = new LinkedHashMap<>();
        object.entrySet().forEach(member -> members.put(member.getKey(), plain(member.getValue())));
        return members;
    }

    /** Converts to the JDK's types, since the caller has another class loader. */
    private static @Nullable Object plain(JsonElement json) {
        if (json instanceof JsonObject object) {
            return members(object);
        }
        if (json instanceof JsonArray array) {
            return array.asList().stream().map(JsonText::plain).toList();
        }
        if (!(json instanceof JsonPrimitive value)) {
            return null;
        }
        if (!value.isNumber()) {
            return value.isBoolean() ? value.getAsBoolean() : value.getAsString();
        }
        Number number = value.getAsNumber();
        // Through the text, so that the float 0.1 does not become 0.10000000149.
        return number instanceof Integer || number instanceof Long ? number : Double.valueOf(number.toString());
    }

    private static @Nullable Envelope envelope(ByteBuffer bytes) {
        try {
            return Envelope.decode(bytes);
        } catch (Rejection e) {
            return null;
        }
    }

    private static @Nullable Reply reply(ByteBuffer bytes) {
        try {
            return Reply.decode(bytes);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static String malformed(ByteBuffer bytes) {
        return ("(malformed) " + HEXADECIMAL.formatInput(bytes)).strip();
    }
}
