package io.dsfm.sample.matching.orderentry;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads what {@link Encoder} has written.
 *
 * <p>Failure: bytes of another shape cause an {@link IllegalArgumentException}.
 */
final class Decoder {

    /** Starts every message: the code 13, which the books do not use, and "FIX". */
    static final int PREFIX = 0x0d464958;

    private static final Pattern DECIMAL = Pattern.compile("-?\\d{1,200}(\\.\\d{1,200})?");

    private final ByteBuffer bytes;

    Decoder(byte[] row) {
        bytes = ByteBuffer.wrap(row);
    }

    /** Skips the prefix, and leaves the buffer's position alone. */
    Decoder(ByteBuffer message) {
        require(isMessage(message), "prefix");
        bytes = message.slice().position(Integer.BYTES);
    }

    static boolean isMessage(ByteBuffer bytes) {
        return bytes.remaining() > Integer.BYTES
                && bytes.get(bytes.position()) == PREFIX >>> 24
                && bytes.slice().getInt() == PREFIX;
    }

    static void require(boolean isValid, String field) {
        if (!isValid) {
            throw invalid(field);
        }
    }

    static IllegalArgumentException invalid(String field) {
        return new IllegalArgumentException("an order entry message is malformed: field=" + field);
    }

    static <T> T known(@Nullable T constant) {
        if (constant == null) {
            throw invalid("code");
        }
        return constant;
    }

    int code() {
        return Byte.toUnsignedInt(left(1).get());
    }

    boolean flag() {
        return code() != 0;
    }

    <T> T oneOf(T[] constants) {
        int code = code();
        require(code < constants.length, "code");
        return constants[code];
    }

    long number() {
        return left(Long.BYTES).getLong();
    }

    byte[] bytes() {
        int length = left(Integer.BYTES).getInt();
        require(length >= 0 && length <= bytes.remaining(), "length");
        byte[] value = new byte[length];
        bytes.get(value);
        return value;
    }

    String text() {
        return new String(bytes(), UTF_8);
    }

    BigDecimal decimal() {
        String text = text();
        require(DECIMAL.matcher(text).matches(), "decimal");
        return new BigDecimal(text);
    }

    boolean hasMore() {
        return bytes.hasRemaining();
    }

    /** Returns the decoded value, if nothing follows it. */
    <T> T end(T value) {
        require(!hasMore(), "length");
        return value;
    }

    private ByteBuffer left(int sizeBytes) {
        require(bytes.remaining() >= sizeBytes, "length");
        return bytes;
    }
}
