package io.dsfm.service.text;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dsfm.service.wire.ProtoFiles;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts single messages between JSON and Protobuf's binary encoding, by the same rules as {@link JsonText}.
 *
 * <p>Threading: not thread-safe, and cheap to create.
 */
public final class JsonMessages {

    private final FileDescriptor file;
    private @Nullable Map<String, Descriptor> types;

    /** Creates a converter for which an {@code Any} may hold the messages that the file declares or imports. */
    public JsonMessages(FileDescriptor file) {
        this.file = file;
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
                : new MessageParser(this::type)
                        .parse(type, JsonSyntax.parse(json, valuesMax))
                        .toByteArray();
    }

    /** Decodes a message to one line of JSON, which includes zero values. */
    public String format(Descriptor type, byte[] message) throws InvalidProtocolBufferException {
        return JsonSyntax.format(new MessagePrinter(this::type).print(DynamicMessage.parseFrom(type, message)));
    }

    /** Returns the text as a JSON string. */
    public static String quote(String text) {
        return JsonSyntax.quote(text);
    }

    private @Nullable Descriptor type(String fullName) {
        if (types == null) {
            types = ProtoFiles.messages(ProtoFiles.withImports(List.of(file)));
        }
        return types.get(fullName);
    }
}
