package io.dsfm.service.wire;

import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;
import static com.google.protobuf.WireFormat.WIRETYPE_VARINT;

import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The reply to an input or query: {@code {1: method, 2: response, 3: code, 4: message}}.
 *
 * @param method the method's name; empty if the input was too malformed to name one
 * @param response the encoded response; empty if the call was rejected; do not modify it
 * @param code why the call was rejected, or null if it succeeded
 * @param message the rejection's message; empty if the call succeeded
 */
public record Reply(
        String method, byte[] response, @Nullable Code code, String message) {

    private static final int METHOD_TAG = 1 << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int RESPONSE_TAG = 2 << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int CODE_TAG = 3 << 3 | WIRETYPE_VARINT;
    private static final int MESSAGE_TAG = 4 << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final byte[] EMPTY = {};

    public static Reply ok(String method, byte[] response) {
        return new Reply(method, response, null, "");
    }

    public static Reply rejected(String method, Rejection rejection) {
        return new Reply(method, EMPTY, rejection.code(), Objects.requireNonNull(rejection.getMessage()));
    }

    public byte[] encode() {
        byte[] name = method.getBytes(StandardCharsets.UTF_8);
        byte[] text = message.isEmpty() ? EMPTY : message.getBytes(StandardCharsets.UTF_8);
        WireWriter out = new WireWriter(WireWriter.sizeOf(name)
                + WireWriter.sizeOf(response)
                + (code == null ? 0 : 2)
                + WireWriter.sizeOf(text));
        out.unlessEmpty(1, name);
        out.unlessEmpty(2, response);
        if (code != null) {
            out.tag(3, WIRETYPE_VARINT);
            out.number(WIRETYPE_VARINT, code.number());
        }
        out.unlessEmpty(4, text);
        return out.toBytes();
    }

    /**
     * Decodes the remaining bytes of a buffer, without moving its position. Unknown fields are ignored.
     *
     * @throws IllegalArgumentException if the bytes are not a reply. This is not a {@link Rejection}, which would tell
     *     the caller that the call had no effect.
     */
    public static Reply decode(ByteBuffer bytes) {
        try {
            return read(WireReader.of(bytes));
        } catch (MalformedException e) {
            throw new IllegalArgumentException(
                    "not the reply of a service: " + e.getMessage() + "; check which application the group runs", e);
        }
    }

    private static Reply read(WireReader in) throws MalformedException {
        String method = "";
        byte[] response = EMPTY;
        long code = 0;
        String message = "";
        while (in.hasMore()) {
            int tag = in.tag();
            switch (tag) {
                case METHOD_TAG -> method = in.string();
                case RESPONSE_TAG -> response = in.delimited();
                case CODE_TAG -> code = in.varint();
                case MESSAGE_TAG -> message = in.string();
                default -> {
                    if (tag >>> 3 <= 4) {
                        throw new MalformedException("field " + (tag >>> 3) + " has wire type " + (tag & 7));
                    }
                    in.skip(tag & 7);
                }
            }
        }
        if (method.isEmpty() && code == 0) {
            throw new MalformedException("it has neither a method nor a code");
        }
        return new Reply(method, response, code == 0 ? null : Code.of((int) code), message);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Reply reply
                && method.equals(reply.method)
                && Arrays.equals(response, reply.response)
                && code == reply.code
                && message.equals(reply.message);
    }

    @Override
    public int hashCode() {
        return Objects.hash(method, Arrays.hashCode(response), code, message);
    }

    @Override
    public String toString() {
        return method + " " + (code == null ? HexFormat.of().formatHex(response) : code + ": " + message);
    }
}
