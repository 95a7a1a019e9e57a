package io.dsfm.service.meter;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Collection;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Estimates sizes from the values alone, so that they are equal on every JVM. Calls no method of the application. */
final class Sizes {

    /** A parsed message is larger than its encoding. */
    private static final int MESSAGE_FACTOR = 2;

    /** A larger collection is a view, such as that of {@code nCopies}. */
    private static final long VISITED_BYTES_MAX = 1L << 30;

    private static final ClassValue<Field[]> FIELDS = new ClassValue<>() {
        @Override
        protected Field[] computeValue(Class<?> type) {
            try {
                return Stream.of(type.getDeclaredFields())
                        .filter(field -> !Modifier.isStatic(field.getModifiers())
                                && !field.getType().isPrimitive()
                                && field.trySetAccessible())
                        .toArray(Field[]::new);
            } catch (NoClassDefFoundError e) {
                return new Field[0]; // a field has the type of an optional library
            }
        }
    };

    private Sizes() {}

    /** The size of a value, without the objects that it refers to. */
    static long own(@Nullable Object value) {
        if (value != null && value.getClass().isArray()) {
            return (long) Array.getLength(value) * (value instanceof byte[] ? 1 : Costs.REFERENCE_BYTES);
        } else if (!isOfJdk(value)) {
            return data(value);
        } else if (value instanceof CharSequence text) {
            return text.length();
        } else if (value instanceof StringJoiner text) {
            return text.length();
        } else if (value instanceof Collection<?> collection) {
            return (long) collection.size() * Costs.REFERENCE_BYTES;
        } else if (value instanceof Map<?, ?> map) {
            return (long) map.size() * Costs.ELEMENT_BYTES;
        } else if (value instanceof BigInteger number) {
            return number.bitLength() / Byte.SIZE;
        }
        return value instanceof BigDecimal number ? own(number.unscaledValue()) : 0;
    }

    /** What a collection keeps alive through this element: data from a table, or an object that wraps such data. */
    static long kept(@Nullable Object value) {
        if (value == null || isOfJdk(value) || value instanceof MessageLite || value instanceof ByteString) {
            return data(value);
        }
        long bytes = 0;
        for (Field field : FIELDS.get(value.getClass())) {
            try {
                bytes += data(field.get(value));
            } catch (IllegalAccessException e) {
                throw new IllegalStateException(e);
            }
        }
        return bytes;
    }

    /** The size of a value and, if it is a collection, of what it keeps. */
    static long withElements(@Nullable Object value) {
        long bytes = own(value);
        Object elements = isOfJdk(value) && value instanceof Map<?, ?> map ? map.values() : value;
        if (bytes < VISITED_BYTES_MAX && isOfJdk(elements) && elements instanceof Collection<?> collection) {
            for (Object element : collection) {
                bytes += kept(element);
            }
        }
        return bytes;
    }

    private static long data(@Nullable Object value) {
        if (value instanceof String text) {
            return text.length();
        } else if (value instanceof ByteString bytes) {
            return bytes.size();
        }
        return value instanceof MessageLite message
                ? Costs.ELEMENT_BYTES + (long) Math.max(0, message.getSerializedSize()) * MESSAGE_FACTOR
                : 0;
    }

    private static boolean isOfJdk(@Nullable Object value) {
        return value != null && value.getClass().getClassLoader() == null;
    }
}
