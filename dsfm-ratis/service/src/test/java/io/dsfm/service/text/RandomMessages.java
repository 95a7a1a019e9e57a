package io.dsfm.service.text;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import io.dsfm.service.wire.ProtoFiles;
import java.util.List;
import java.util.Random;

/** Generates messages that Protobuf's JSON mapping can write, with many values at the limits of their types. */
final class RandomMessages {

    private static final List<String> TEXTS = List.of(
            "",
            "a",
            "@type",
            "value",
            "null",
            "1",
            "NaN",
            "Zoë <&'=>",
            "\ud83d\ude00",
            "\"\\/\n\t\0\u007f\u2028\u202e");
    private static final List<Long> INTEGERS = List.of(
            0L, 1L, -1L, (1L << 31) - 1, 1L << 31, (1L << 53) - 1, (1L << 53) + 1, Long.MIN_VALUE, Long.MAX_VALUE);
    private static final List<Double> REALS = List.of(
            0.0,
            -0.0,
            3.0,
            0.1,
            12345678.0,
            0x1p53,
            0x1p63,
            -0x1p63,
            1e21,
            Double.MIN_VALUE,
            Double.MAX_VALUE,
            Double.NaN);
    private static final long SECONDS_MIN = -62_135_596_800L;
    private static final long SECONDS_MAX = 253_402_300_799L;
    private static final long DURATION_MAX = 315_576_000_000L;

    private final Random random;
    private final List<Descriptor> packable;

    RandomMessages(Descriptor root, long seed) {
        random = new Random(seed);
        packable = List.copyOf(ProtoFiles.messages(List.of(root.getFile())).values());
    }

    /** Returns a message that has the field, and a few others. */
    Message with(FieldDescriptor field) {
        Message.Builder message = next(field.getContainingType(), 2).toBuilder();
        set(message, field, 4);
        return message.build();
    }

    private Message next(Descriptor type, int levels) {
        int nanos = pick(List.of(0, 1, 999_999_999, 500_000_000, 1_000, random.nextInt(1_000_000_000)));
        int sign = pick(List.of(1, -1));
        return switch (type.getName()) {
            case "Timestamp" ->
                Timestamp.newBuilder()
                        .setSeconds(
                                pick(List.of(-1L, SECONDS_MIN, SECONDS_MAX, random.nextLong(SECONDS_MIN, SECONDS_MAX))))
                        .setNanos(nanos)
                        .build();
            case "Duration" ->
                Duration.newBuilder()
                        .setSeconds(sign * pick(List.of(0L, DURATION_MAX, random.nextLong(DURATION_MAX))))
                        .setNanos(sign * nanos)
                        .build();
            case "FieldMask" ->
                FieldMask.newBuilder()
                        .addAllPaths(
                                List.of("a", "zip_code.first_part", "line2").subList(0, random.nextInt(4)))
                        .build();
            case "Any" -> levels < 0 ? Any.getDefaultInstance() : Any.pack(next(pick(packable), levels - 1));
            case "Value" -> freeForm(type, levels);
            default -> {
                Message.Builder message = DynamicMessage.newBuilder(type);
                for (int left = levels < 0 || type.getFields().isEmpty() ? 0 : random.nextInt(4); left > 0; left--) {
                    set(message, pick(type.getFields()), levels);
                }
                yield message.build();
            }
        };
    }

    private Message freeForm(Descriptor type, int levels) {
        FieldDescriptor kind = pick(type.getFields());
        Object value = value(kind, levels);
        return DynamicMessage.newBuilder(type)
                .setField(kind, value instanceof Double number && !Double.isFinite(number) ? 7.0 : value)
                .build();
    }

    private void set(Message.Builder message, FieldDescriptor field, int levels) {
        if (!field.isRepeated()) {
            message.setField(field, value(field, levels));
            return;
        }
        if (field.getName().endsWith("_nullvalue")) {
            return; // Python cannot read the nulls that it writes in a list or map
        }
        for (int left = 1 + random.nextInt(2); left > 0; left--) {
            message.addRepeatedField(field, field.isMapField() ? entry(field, levels) : value(field, levels));
        }
    }

    private Message entry(FieldDescriptor map, int levels) {
        Message.Builder entry = DynamicMessage.newBuilder(map.getMessageType());
        map.getMessageType().getFields().forEach(field -> set(entry, field, levels));
        return entry.build();
    }

    private Object value(FieldDescriptor field, int levels) {
        boolean isSpecial = random.nextBoolean();
        return switch (field.getJavaType()) {
            case INT -> Integer.valueOf(isSpecial ? pick(INTEGERS).intValue() : random.nextInt());
            case LONG -> isSpecial ? pick(INTEGERS) : Long.valueOf(random.nextLong());
            case FLOAT -> Float.valueOf(isSpecial ? pick(REALS).floatValue() : Float.intBitsToFloat(random.nextInt()));
            case DOUBLE -> isSpecial ? pick(REALS) : Double.valueOf(Double.longBitsToDouble(random.nextLong()));
            case BOOLEAN -> isSpecial;
            case STRING -> pick(TEXTS);
            case BYTE_STRING -> {
                byte[] bytes = new byte[random.nextInt(7)];
                random.nextBytes(bytes);
                yield ByteString.copyFrom(bytes);
            }
            case ENUM ->
                isSpecial && !field.legacyEnumFieldTreatedAsClosed() && !JsonForm.isNull(field)
                        ? field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt())
                        : pick(field.getEnumType().getValues());
            case MESSAGE -> next(field.getMessageType(), levels - 1);
        };
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
