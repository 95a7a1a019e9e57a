package io.dsfm.service.text;

import com.google.gson.JsonPrimitive;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts JSON values to the values of fields that are not messages. It never rounds or truncates an integer. */
final class Scalars {

    /** The exponent is bounded, because converting 1e999999999 to an integer takes minutes. */
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,400}(\\.[0-9]{1,400})?([eE][-+]?[0-9]{1,3})?");

    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");

    private Scalars() {}

    /** Returns the value as {@code DynamicMessage} expects it, or null if the field does not accept it. */
    static @Nullable Object parse(FieldDescriptor field, JsonPrimitive json) {
        String text = json.getAsString();
        return switch (field.getJavaType()) {
            case STRING -> json.isString() && isUnicode(text) ? text : null;
            case BYTE_STRING -> json.isString() ? base64(text) : null;
            case BOOLEAN -> text.equals("true") || text.equals("false") ? Boolean.valueOf(text) : null;
            case INT -> {
                BigInteger number = integer(field, text);
                yield number == null ? null : Integer.valueOf(number.intValue());
            }
            case LONG -> {
                BigInteger number = integer(field, text);
                yield number == null ? null : Long.valueOf(number.longValue());
            }
            case FLOAT ->
                NOT_FINITE.contains(text) || (isNumber(text) && Float.isFinite(Float.parseFloat(text)))
                        ? Float.valueOf(text)
                        : null;
            case DOUBLE ->
                NOT_FINITE.contains(text) || (isNumber(text) && Double.isFinite(Double.parseDouble(text)))
                        ? Double.valueOf(text)
                        : null;
            case ENUM -> constant(field, text);
            case MESSAGE -> null;
        };
    }

    /** Describes what {@link #parse} accepts. */
    static String accepted(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case STRING -> "Unicode text in double quotes";
            case BYTE_STRING -> "Base64 in double quotes";
            case BOOLEAN -> "true, false";
            case INT, LONG -> "an integer from " + min(field) + " to " + max(field);
            case FLOAT -> "a number that fits a float, \"NaN\", \"Infinity\", \"-Infinity\"";
            case DOUBLE -> "a number that fits a double, \"NaN\", \"Infinity\", \"-Infinity\"";
            case ENUM ->
                field.getEnumType().getValues().stream()
                        .map(value -> '"' + value.getName() + '"')
                        .collect(Collectors.joining(", "));
            case MESSAGE -> "an object";
        };
    }

    /** Whether the text has no lone surrogate, which Protobuf would replace with a question mark. */
    static boolean isUnicode(String text) {
        return StandardCharsets.UTF_8.newEncoder().canEncode(text);
    }

    private static boolean isNumber(String text) {
        return NUMBER.matcher(text).matches();
    }

    private static @Nullable BigInteger integer(FieldDescriptor field, String text) {
        if (!isNumber(text)) {
            return null;
        }
        BigDecimal decimal = new BigDecimal(text).stripTrailingZeros();
        BigInteger number = decimal.toBigInteger();
        return decimal.scale() <= 0 && number.compareTo(min(field)) >= 0 && number.compareTo(max(field)) <= 0
                ? number
                : null;
    }

    private static BigInteger min(FieldDescriptor field) {
        return isUnsigned(field) ? BigInteger.ZERO : max(field).not();
    }

    private static BigInteger max(FieldDescriptor field) {
        int bits = field.getJavaType() == FieldDescriptor.JavaType.LONG ? Long.SIZE : Integer.SIZE;
        return BigInteger.ONE.shiftLeft(isUnsigned(field) ? bits : bits - 1).subtract(BigInteger.ONE);
    }

    private static boolean isUnsigned(FieldDescriptor field) {
        return switch (field.getType()) {
            case UINT32, FIXED32, UINT64, FIXED64 -> true;
            default -> false;
        };
    }

    private static @Nullable EnumValueDescriptor constant(FieldDescriptor field, String text) {
        BigInteger number = integer(field, text);
        if (number == null) {
            return field.getEnumType().getValues().stream()
                    .filter(value -> value.getName().equals(text))
                    .findFirst()
                    .orElse(null);
        }
        return field.legacyEnumFieldTreatedAsClosed()
                ? field.getEnumType().findValueByNumber(number.intValue())
                : field.getEnumType().findValueByNumberCreatingIfUnknown(number.intValue());
    }

    private static @Nullable ByteString base64(String text) {
        try {
            return ByteString.copyFrom(
                    Base64.getDecoder().decode(text.replace('-', '+').replace('_', '/')));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
