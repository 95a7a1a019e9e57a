package io.dsfm.export.mirror;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The type of a column, and the text from which PostgreSQL reads a value of it. No text depends on a server setting. */
enum SqlType {
    INT32("integer", Object::toString),
    UINT32("bigint", value -> Integer.toUnsignedString((Integer) value)),
    INT64("bigint", Object::toString),
    UINT64("numeric(20,0)", value -> Long.toUnsignedString((Long) value)),
    FLOAT("real", Object::toString),
    DOUBLE("double precision", Object::toString),
    BOOL("boolean", Object::toString),
    STRING("text", value -> SqlText.text((String) value)),
    BYTES("bytea", value -> "\\x" + HexFormat.of().formatHex(((ByteString) value).toByteArray())),
    ENUM("text", value -> name((EnumValueDescriptor) value)),
    TIMESTAMP("timestamp with time zone", value -> timestamp((Message) value)),
    DURATION("interval", value -> duration((Message) value)),
    /** Its value is JSON text. */
    JSON("jsonb", value -> SqlText.json((String) value));

    // The ranges that Protobuf defines: the years 1 to 9999, and 10,000 years.
    private static final long TIMESTAMP_SECONDS_MIN = -62_135_596_800L;
    private static final long TIMESTAMP_SECONDS_MAX = 253_402_300_799L;
    private static final long DURATION_SECONDS_MAX = 315_576_000_000L;

    private static final int NANOS_PER_SECOND = 1_000_000_000;

    /** As PostgreSQL's {@code format_type} prints it. */
    final String sql;

    @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
    private final Function<Object, @Nullable String> printer;

    SqlType(String sql, Function<Object, @Nullable String> printer) {
        this.sql = sql;
        this.printer = printer;
    }

    static SqlType of(FieldDescriptor field) {
        if (field.isRepeated()) {
            return JSON;
        }
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> INT32;
            case UINT32, FIXED32 -> UINT32;
            case INT64, SINT64, SFIXED64 -> INT64;
            case UINT64, FIXED64 -> UINT64;
            case FLOAT -> FLOAT;
            case DOUBLE -> DOUBLE;
            case BOOL -> BOOL;
            case STRING -> STRING;
            case BYTES -> BYTES;
            case ENUM -> ENUM;
            case MESSAGE, GROUP -> of(field.getMessageType());
        };
    }

    static SqlType of(Descriptor message) {
        return switch (message.getFullName()) {
            case "google.protobuf.Timestamp" -> TIMESTAMP;
            case "google.protobuf.Duration" -> DURATION;
            default -> isWrapper(message) ? of(message.getFields().get(0)) : JSON;
        };
    }

    /** Takes a name within a table's key type, such as {@code long}. */
    static SqlType ofKeyPart(String name) {
        return switch (name) {
            case "int" -> INT32;
            case "long" -> INT64;
            case "string" -> STRING;
            case "bytes" -> BYTES;
            default ->
                throw new IllegalArgumentException("unknown type of key: type=" + name + "; upgrade the exporter");
        };
    }

    /** Returns null for SQL's NULL. */
    @Nullable
    String print(Object value) {
        if (value instanceof Message message && isWrapper(message.getDescriptorForType())) {
            return printer.apply(field(message, 1));
        }
        return printer.apply(value);
    }

    private static boolean isWrapper(Descriptor message) {
        return message.getFile().getName().equals("google/protobuf/wrappers.proto");
    }

    private static Object field(Message message, int number) {
        return message.getField(message.getDescriptorForType().findFieldByNumber(number));
    }

    private static String name(EnumValueDescriptor value) {
        EnumValueDescriptor declared = value.getType().findValueByNumber(value.getNumber());
        return declared == null ? Integer.toString(value.getNumber()) : declared.getName();
    }

    /** A value out of range must not stop the mirror, because any client could send one. */
    private static @Nullable String timestamp(Message time) {
        long seconds = (Long) field(time, 1);
        int nanos = (Integer) field(time, 2);
        if (seconds < TIMESTAMP_SECONDS_MIN || seconds > TIMESTAMP_SECONDS_MAX) {
            return seconds < 0 ? "-infinity" : "infinity";
        }
        if (nanos < 0 || nanos >= NANOS_PER_SECOND) {
            return null;
        }
        return Instant.ofEpochSecond(seconds, nanos)
                .truncatedTo(ChronoUnit.MICROS)
                .toString();
    }

    private static @Nullable String duration(Message span) {
        long seconds = (Long) field(span, 1);
        if (seconds < -DURATION_SECONDS_MAX || seconds > DURATION_SECONDS_MAX) {
            return null;
        }
        Duration signed = Duration.ofSeconds(seconds, (Integer) field(span, 2));
        Duration length = signed.abs();
        return String.format(
                Locale.ROOT,
                "%s%d:%02d:%02d.%06d",
                signed.isNegative() ? "-" : "",
                length.toHours(),
                length.toMinutesPart(),
                length.toSecondsPart(),
                length.toNanosPart() / 1_000);
    }
}
