package io.dsfm.service.testkit;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.dsfm.statemachine.testkit.SeededRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Generates messages from their descriptors. Most are <em>plain</em>, so that calls succeed: their values are small, or
 * come from a call that succeeded. The others also have boundary values, missing fields and unknown fields.
 */
final class MessageGenerator {

    /** Supplies values from earlier calls. */
    interface Reuse {

        Reuse NONE = field -> Optional.empty();

        /** Returns nothing if the field should get a new value. */
        Optional<Object> valueFor(FieldPath field);
    }

    private static final int ODD_ONE_IN = 6;
    private static final int DEPTH_MAX = 5;
    /** Bounds the nested messages in one request, so that recursive types stay small. */
    private static final int MESSAGES_MAX = 40;

    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final List<String> WORDS = List.of("a", "b", "c", "ab", "ann", "bob");
    /** They differ in case mapping, UTF-16 order and normalization, or are special in paths, JSON and C. */
    private static final List<String> ODD_WORDS = List.of(
            "",
            " ",
            "A",
            "I",
            "TITLE",
            "title",
            "\u0130",
            "\u00e9",
            "e\u0301",
            "\uffee",
            "\ud83d\ude00",
            "a\0",
            "a/b",
            "\"\n",
            "-1",
            "x".repeat(300));

    private static final List<Long> ODD_NUMBERS = List.of(
            0L,
            -1L,
            127L,
            128L,
            255L,
            65_536L,
            (long) Integer.MAX_VALUE,
            (long) Integer.MIN_VALUE,
            1L << 32,
            (1L << 53) + 1,
            Long.MAX_VALUE - 1,
            Long.MAX_VALUE,
            Long.MIN_VALUE);
    private static final List<Double> ODD_FRACTIONS =
            List.of(0.0, -0.0, -1.0, 0.1, Double.MIN_VALUE, Double.MAX_VALUE, Double.NaN, Double.POSITIVE_INFINITY);

    private final SeededRandom random;

    private Reuse reuse = Reuse.NONE;
    private long nowSeconds;
    private boolean isOdd;
    private int messagesLeft;

    MessageGenerator(SeededRandom random) {
        this.random = random;
    }

    /** Returns a new message; its timestamps are near the log time. */
    Message next(Descriptor type, FieldPath root, Reuse values, long nowNanos) {
        begin(values, nowNanos);
        return message(type, root, 0);
    }

    /** Returns the example with a new value in one field. */
    Message vary(Message example, FieldPath root, Reuse values, long nowNanos) {
        begin(values, nowNanos);
        Descriptor type = example.getDescriptorForType();
        if (type.getFields().isEmpty()) {
            return example;
        }
        FieldDescriptor field = pick(type.getFields());
        Message.Builder builder = DynamicMessage.newBuilder(example).clearField(field);
        fill(builder, field, root, 0);
        return builder.buildPartial();
    }

    private void begin(Reuse values, long nowNanos) {
        reuse = values;
        nowSeconds = nowNanos / NANOS_PER_SECOND;
        isOdd = random.chance(1, ODD_ONE_IN);
        messagesLeft = MESSAGES_MAX;
    }

    private boolean isOddValue() {
        return isOdd && random.chance(1, 3);
    }

    private Message message(Descriptor type, FieldPath path, int depth) {
        messagesLeft--;
        Message.Builder builder = DynamicMessage.newBuilder(type);
        switch (type.getFullName()) {
            case "google.protobuf.Timestamp" -> {
                // The odd values are the first and last valid ones, and the epoch.
                long seconds = isOddValue()
                        ? pick(List.of(-62_135_596_800L, 253_402_300_799L, 0L))
                        : nowSeconds + random.between(-10, 120);
                return builder.setField(type.findFieldByName("seconds"), seconds)
                        .build();
            }
            case "google.protobuf.Duration" -> {
                long seconds = isOddValue() ? pick(List.of(-1L, 0L, 315_576_000_000L)) : random.between(1, 120);
                return builder.setField(type.findFieldByName("seconds"), seconds)
                        .build();
            }
            case "google.protobuf.Any" -> {
                return builder.build(); // only an example can say which types the service expects
            }
            default -> fill(builder, path, depth);
        }
        if (isOddValue() && !type.getOptions().getMapEntry()) {
            builder.setUnknownFields(unknownFields(type));
        }
        return builder.buildPartial();
    }

    private void fill(Message.Builder builder, FieldPath path, int depth) {
        Descriptor type = builder.getDescriptorForType();
        // The first reused value decides which earlier call the others come from, so each field gets its turn at the
        // front.
        List<FieldDescriptor> fields = new ArrayList<>(type.getFields());
        Collections.rotate(fields, random.below(Integer.MAX_VALUE));
        for (FieldDescriptor field : fields) {
            boolean isLeftOut = !field.isRequired()
                    && !type.getOptions().getMapEntry()
                    && (field.hasPresence() ? random.chance(1, isOdd ? 3 : 8) : isOdd && random.chance(1, 8));
            if (field.getRealContainingOneof() == null && !isLeftOut) {
                fill(builder, field, path, depth);
            }
        }
        for (OneofDescriptor oneof : type.getRealOneofs()) {
            if (!isOddValue()) {
                fill(builder, pick(oneof.getFields()), path, depth);
            }
        }
    }

    private void fill(Message.Builder builder, FieldDescriptor field, FieldPath parent, int depth) {
        int count = !field.isRepeated() ? 1 : isOddValue() ? 20 : random.below(4);
        for (int i = 0; i < count; i++) {
            boolean isTooDeep = depth >= DEPTH_MAX || (messagesLeft <= 0 && !field.isRequired());
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE && isTooDeep) {
                return;
            }
            if (field.isRepeated()) {
                builder.addRepeatedField(field, value(field, parent.child(field), depth));
            } else {
                builder.setField(field, value(field, parent.child(field), depth));
            }
        }
    }

    private Object value(FieldDescriptor field, FieldPath path, int depth) {
        return switch (field.getJavaType()) {
            case MESSAGE -> nested(field.getMessageType(), path, depth + 1);
            case BOOLEAN -> random.chance(1, 2);
            case ENUM -> constant(field.getEnumType(), path);
            default -> isOddValue() ? scalar(field, true) : reuse.valueFor(path).orElseGet(() -> scalar(field, false));
        };
    }

    /** An id or a version may be a message, which is then needed as a whole. */
    private Object nested(Descriptor type, FieldPath path, int depth) {
        Optional<Object> whole = isOddValue() ? Optional.empty() : reuse.valueFor(path);
        return whole.orElseGet(() -> message(type, path, depth));
    }

    private Object scalar(FieldDescriptor field, boolean isBoundary) {
        long number = isBoundary ? pick(ODD_NUMBERS) : random.between(1, random.chance(1, 4) ? 1_000 : 6);
        double fraction = isBoundary ? pick(ODD_FRACTIONS) : number / 2.0;
        String word = pick(isBoundary ? ODD_WORDS : WORDS);
        if (!isBoundary && random.chance(1, 4)) {
            word += random.below(100); // some names must be new, however long the run
        }
        return switch (field.getJavaType()) {
            case INT -> (int) number;
            case LONG -> number;
            case FLOAT -> (float) fraction;
            case DOUBLE -> fraction;
            case STRING -> word;
            default -> isBoundary ? ByteString.copyFrom(random.bytes(random.below(20))) : ByteString.copyFromUtf8(word);
        };
    }

    private Object constant(EnumDescriptor type, FieldPath path) {
        if (isOddValue()) {
            return type.isClosed() || random.chance(1, 2)
                    ? type.getValues().get(0)
                    : type.findValueByNumberCreatingIfUnknown(9_999);
        }
        return reuse.valueFor(path).orElseGet(() -> pick(type.getValues()));
    }

    /** Fields from a later version of the message. */
    private UnknownFieldSet unknownFields(Descriptor type) {
        int number = 1_000 + random.below(3);
        while (type.findFieldByNumber(number) != null) {
            number++;
        }
        UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
        if (random.chance(1, 2)) {
            field.addVarint(pick(ODD_NUMBERS));
        } else {
            field.addLengthDelimited(ByteString.copyFromUtf8(pick(WORDS)));
        }
        return UnknownFieldSet.newBuilder().addField(number, field.build()).build();
    }

    private <T> T pick(List<T> values) {
        return values.get(random.below(values.size()));
    }
}
