package io.dsfm.sample.matching.orderentry;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Writes the fields of a message or a row, for {@link Decoder}. */
final class Encoder {

    private ByteBuffer bytes = ByteBuffer.allocate(128);

    /** Starts an input, a query or the answer to one. */
    static Encoder message(int code) {
        Encoder encoder = new Encoder();
        encoder.bytes.putInt(Decoder.PREFIX);
        return encoder.code(code);
    }

    Encoder code(int code) {
        room(1).put((byte) code);
        return this;
    }

    Encoder flag(boolean flag) {
        return code(flag ? 1 : 0);
    }

    Encoder number(long number) {
        room(Long.BYTES).putLong(number);
        return this;
    }

    Encoder bytes(byte[] value) {
        room(Integer.BYTES + value.length).putInt(value.length).put(value);
        return this;
    }

    Encoder text(String text) {
        return bytes(text.getBytes(UTF_8));
    }

    Encoder decimal(BigDecimal decimal) {
        return text(decimal.toPlainString());
    }

    byte[] toBytes() {
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    private ByteBuffer room(int sizeBytes) {
        if (bytes.remaining() < sizeBytes) {
            bytes = ByteBuffer.allocate(2 * bytes.capacity() + sizeBytes).put(bytes.flip());
        }
        return bytes;
    }
}
