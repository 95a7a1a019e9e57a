package io.dsfm.service.text;

import com.google.gson.JsonElement;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.wire.ProtoFiles;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts single messages between JSON and Protobuf's binary encoding, by the same rules as {@link JsonText}.
 *
 * <p>Threading: immutable.
 */
public final class JsonMessages {

    private final MessageParser parser;
    private final MessagePrinter printer;

    /** Creates a converter for which an {@code Any} may hold the messages that the file declares or imports. */
    public JsonMessages(FileDescriptor file) {
        this(Map.copyOf(ProtoFiles.messages(List.of(file)))::get);
    }

    /** Creates a converter for which an {@code Any} may hold the messages of the schema. */
    public JsonMessages(Schema schema) {
        this(schema::message);
    }

    private JsonMessages(AnyTypes types) {
        this.parser = new MessageParser(types);
        this.printer = new MessagePrinter(types, true);
    }

    /**
     * Encodes a message. Blank text is the empty message.
     *
     * @param valuesMax the maximum number of JSON values, which bounds the memory of the conversion
     * @throws IllegalArgumentException with one line that names the field and what is accepted
     */
    public byte[] parse(Descriptor type, String json, int valuesMax) {
        return json.isBlank()
                ? new byte[0]
                : parser.parse(type, JsonSyntax.parse(json, valuesMax)).toByteArray();
    }

    /**
     * Decodes a message to one line of JSON, which includes zero values.
     *
     * @throws IllegalArgumentException if the mapping has no form for a value; a program would misread any substitute
     */
    public String format(Descriptor type, byte[] message) throws InvalidProtocolBufferException {
        return JsonSyntax.format(printer.print(DynamicMessage.parseFrom(type, message)));
    }

    /** Like {@link #format(Descriptor, byte[])}, but prints a substitute for a value that has no form. */
    public static String show(Descriptor type, byte[] message, Function<String, @Nullable Descriptor> types) {
        try {
            return JsonSyntax.format(
                    new MessagePrinter(types::apply, false).print(DynamicMessage.parseFrom(type, message)));
        } catch (InvalidProtocolBufferException e) {
            return "{" + quote(JsonForm.UNKNOWN) + ": " + quote(HexFormat.of().formatHex(message)) + "}";
        }
    }

    /** Like {@link #show(Descriptor, byte[], Function)}, for the value of one field. */
    public static String show(Message message, FieldDescriptor field, Function<String, @Nullable Descriptor> types) {
        return JsonSyntax.format(new MessagePrinter(types::apply, false).print(message, field));
    }

    public static JsonElement tree(String json) {
        return JsonSyntax.parse(json);
    }

    /** Returns the text as a JSON string. */
    public static String quote(String text) {
        return JsonSyntax.quote(text);
    }
}
