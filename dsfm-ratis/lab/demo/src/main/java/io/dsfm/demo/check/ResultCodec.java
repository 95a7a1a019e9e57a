package io.dsfm.demo.check;

import io.dsfm.ratis.bench.PlainResult;
import io.dsfm.ratis.client.Result;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/** The journal's encoding of a result: its request number, and then a {@link PlainResult}. */
public final class ResultCodec {

    private ResultCodec() {}

    public static byte[] encode(Result result) {
        PlainResult outputs = new PlainResult();
        outputs.reply(result.reply());
        result.events().forEach(event -> outputs.event(event.type(), event.payload()));
        return encode(result, outputs);
    }

    /** Encodes a result with other outputs. Two outputs are equal if and only if their encodings are. */
    static byte[] encode(Result result, PlainResult outputs) {
        byte[] rest = outputs.encode(result.index(), result.sequence(), result.timestampNanos());
        return ByteBuffer.allocate(Long.BYTES + rest.length)
                .putLong(result.requestNumber())
                .put(rest)
                .array();
    }

    /** Throws {@link IllegalArgumentException} if the bytes are not an encoded result. */
    public static Result decode(byte[] encoded) {
        ByteBuffer in = ByteBuffer.wrap(encoded);
        try {
            return PlainResult.decode(in.getLong(), in);
        } catch (BufferUnderflowException | NegativeArraySizeException e) {
            throw new IllegalArgumentException("not a result: sizeBytes=" + encoded.length, e);
        }
    }
}
