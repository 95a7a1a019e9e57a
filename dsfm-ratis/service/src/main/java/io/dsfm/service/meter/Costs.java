package io.dsfm.service.meter;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.dsfm.service.Row;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The prices of work that the meter cannot see instruction by instruction. They are estimates, at up to a nanosecond per
 * step, and they are the same for every storage engine.
 *
 * <p>Determinism: a price decides whether a call fails, so a service needs a new version if one changes.
 */
final class Costs {

    static final long LOOP_STEPS = 4;
    static final int CALL_STEPS = 24;
    static final int ARITHMETIC_CALL_STEPS = 4;
    static final int SLOW_CALL_STEPS = 3_000;
    static final int EXCEPTION_STEPS = 5_000;
    static final int OUTPUT_STEPS = 100_000;
    static final int MILLISECOND_STEPS = 1_000_000;
    static final int SCAN_STEPS = 500;
    static final int READ_STEPS = 4_000;
    static final int WRITE_STEPS = 8_000;
    /** For each byte of a row. */
    static final int PARSE_STEPS = 4;

    static final int SORT_PASSES = 16;
    /** A buffer that doubles needs its old and its new array at the same time. */
    static final int BUFFER_FACTOR = 3;

    static final int HEADER_BYTES = 16;
    static final int REFERENCE_BYTES = 8;
    /** An entry of a collection, or an object of a library. */
    static final int ELEMENT_BYTES = 48;

    static final int WRITE_BYTES = 96;
    /** A row up to this size is assumed to be garbage soon, so that a call can scan a large table. */
    static final int SMALL_ROW_BYTES = 1024;

    /** A parsed message is larger than its encoding. */
    private static final int MESSAGE_FACTOR = 3;

    private Costs() {}

    /** Estimates the size of a value, without the objects that it refers to. */
    static long bytesOf(@Nullable Object value) {
        if (value instanceof ByteString bytes) {
            return bytes.size();
        } else if (value != null && value.getClass().isArray()) {
            return (long) Array.getLength(value) * (value instanceof byte[] ? 1 : REFERENCE_BYTES);
        } else if (value == null || value.getClass().getClassLoader() != null) {
            return bytesOfMessage(value); // the methods of other classes may have side effects
        } else if (value instanceof CharSequence text) {
            return text.length();
        } else if (value instanceof Collection<?> collection) {
            return (long) collection.size() * REFERENCE_BYTES;
        } else if (value instanceof Map<?, ?> map) {
            return (long) map.size() * ELEMENT_BYTES;
        } else if (value instanceof BigInteger number) {
            return number.bitLength() / Byte.SIZE;
        } else if (value instanceof BigDecimal number) {
            return bytesOf(number.unscaledValue());
        }
        return 0;
    }

    /** Estimates the size of a message or a row. Returns 0 for any other value. */
    static long bytesOfMessage(@Nullable Object value) {
        if (value instanceof Row<?, ?> row) {
            return bytesOf(row.key()) + bytesOfMessage(row.value());
        }
        return value instanceof MessageLite message
                ? (long) Math.max(0, message.getSerializedSize()) * MESSAGE_FACTOR
                : 0;
    }

    /** Multiplying large numbers takes more than linear time. */
    static long stepsToCompute(@Nullable Object value) {
        long bytes = value instanceof Number ? bytesOf(value) : 0;
        return bytes * (long) Math.sqrt((double) bytes) * 2;
    }

    /** A set or a map finds a value without visiting the others. */
    static long stepsToVisit(@Nullable Object value) {
        boolean isIndexed = value instanceof Map || value instanceof Collection && !(value instanceof List);
        return isIndexed ? 0 : bytesOf(value);
    }
}
