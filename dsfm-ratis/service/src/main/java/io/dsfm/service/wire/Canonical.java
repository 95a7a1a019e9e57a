package io.dsfm.service.wire;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import java.io.IOException;

/** Encodes equal messages as equal bytes. */
public final class Canonical {

    private Canonical() {}

    /** Returns the canonical bytes. */
    public static byte[] encode(Message message) {
        byte[] bytes = new byte[message.getSerializedSize()];
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        out.useDeterministicSerialization();
        try {
            message.writeTo(out);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        return bytes;
    }

    /** Parses a request, or rejects it. */
    @SuppressWarnings("unchecked")
    public static <M extends Message> M parseRequest(M prototype, byte[] bytes) {
        try {
            return (M) prototype.getParserForType().parseFrom(bytes);
        } catch (IOException e) {
            throw new Rejection(
                    Code.INVALID_ARGUMENT,
                    "malformed " + prototype.getDescriptorForType().getFullName());
        }
    }
}
