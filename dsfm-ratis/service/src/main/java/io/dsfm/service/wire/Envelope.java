package io.dsfm.service.wire;

import static com.google.protobuf.WireFormat.WIRETYPE_LENGTH_DELIMITED;

import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32;

/**
 * An input, query, event or stored timer: {@code {1: name, 2: body}}.
 *
 * @param name the method's name in an input or query; the message's full name in an event or timer
 * @param body the encoded message; do not modify it
 */
public record Envelope(String name, byte[] body) {

    /** Bounds the names that rejections repeat. */
    private static final int NAME_LENGTH_MAX = 512;

    private static final int NAME_TAG = 1 << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final int BODY_TAG = 2 << 3 | WIRETYPE_LENGTH_DELIMITED;
    private static final byte[] EMPTY = {};

    public byte[] encode() {
        byte[] nameBytes = name.getBytes(StandardCharsets.UTF_8);
        WireWriter out = new WireWriter(WireWriter.sizeOf(nameBytes) + WireWriter.sizeOf(body));
        out.unlessEmpty(1, nameBytes);
        out.unlessEmpty(2, body);
        return out.toBytes();
    }

    /**
     * Decodes the remaining bytes of a buffer, without moving its position. Unknown fields are ignored.
     *
     * @throws Rejection if the bytes are not an envelope
     */
    public static Envelope decode(ByteBuffer bytes) {
        try {
            return read(WireReader.of(bytes));
        } catch (MalformedException e) {
            throw new Rejection(
                    Code.INVALID_ARGUMENT,
                    "malformed input: " + e.getMessage()
                            + "; accepted: a Protobuf message {1: method name, 2: request}");
        }
    }

    private static Envelope read(WireReader in) throws MalformedException {
        String name = null;
        byte[] body = null;
        while (in.hasMore()) {
            int tag = in.tag();
            if (tag == NAME_TAG && name == null) {
                name = in.string();
            } else if (tag == BODY_TAG && body == null) {
                body = in.delimited();
            } else if (tag >>> 3 <= 2) {
                throw new MalformedException("field " + (tag >>> 3) + " is repeated or not length-delimited");
            } else {
                in.skip(tag & 7);
            }
        }
        if (name == null || name.isEmpty() || name.length() > NAME_LENGTH_MAX) {
            throw new MalformedException("the name must have 1 to " + NAME_LENGTH_MAX + " characters");
        }
        return new Envelope(name, body == null ? EMPTY : body);
    }

    /** Returns the event type that subscribers filter by: the low 16 bits of the CRC-32 of the message's full name. */
    public static int eventType(String fullName) {
        CRC32 crc = new CRC32();
        crc.update(fullName.getBytes(StandardCharsets.UTF_8));
        return (int) crc.getValue() & 0xffff;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Envelope envelope && name.equals(envelope.name) && Arrays.equals(body, envelope.body);
    }

    @Override
    public int hashCode() {
        return 31 * name.hashCode() + Arrays.hashCode(body);
    }

    @Override
    public String toString() {
        return name + " " + HexFormat.of().formatHex(body);
    }
}
