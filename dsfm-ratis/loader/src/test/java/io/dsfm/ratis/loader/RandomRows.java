package io.dsfm.ratis.loader;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Duration;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.FieldMask;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnknownFieldSet;
import io.dsfm.service.schema.Schema;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/** Generates row types with awkward field names, and rows with awkward values. */
final class RandomRows {
    private static final List<String> NAMES = List.of(
            "key", "Key", "KEY", "row", "row_key", "rowKey", "table", "true", "mar1", "a_b", "ab", "aB", "_ab", "line",
            "sep", "NA");
    private static final List<String> SCALARS = List.of(
            "double float int32 int64 uint32 uint64 sint32 sint64 fixed32 fixed64 sfixed32 sfixed64 bool string bytes"
                    .split(" ", -1));
    private static final List<String> WELL_KNOWN = List.of(
            "Value Struct ListValue NullValue Any Timestamp Duration FieldMask Empty DoubleValue FloatValue Int64Value UInt64Value Int32Value UInt32Value BoolValue StringValue BytesValue"
                    .split(" ", -1));
    private static final List<String> TEXTS = List.of(
            ("| |a|key|row|Zoë😀|=1+1|'=1|''|'|a;=1|a;'=1|\t@x|\n- x|\r|\r\n|\"|\"a\"|a\n2,b|,|;|007|1.500|1,5|-0.0|1.23E+11|#N/A"
                            + "|NULL|null|None|NA|NaN|\\N|\\n|\\|\\x00|b'a'|true|{}|{\"a\":1}|{'a': 1}|[1]|@unknown|\0|\ufeff|\u2028|2026-07-01")
                    .split("\\|", -1));
    private static final List<Long> INTEGERS =
            List.of(0L, 1L, -1L, 1500L, 1L << 31, 1L << 53, Long.MIN_VALUE, Long.MAX_VALUE);
    private static final List<Double> FINITE =
            List.of(0.0, -0.0, 0.1, 1.234, 1500.0, -1e30, 1e-7, 0x1p63, Double.MIN_VALUE);
    private static final List<Double> NOT_FINITE =
            List.of(Double.NaN, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY);
    private static final int DEPTH_MAX = 3;

    private final Random random;

    RandomRows(long seed) {
        random = new Random(seed);
    }

    /** Returns a service whose method Put takes a Row. */
    Schema schema() {
        List<String> names = new ArrayList<>(NAMES);
        Collections.shuffle(names, random);
        StringBuilder fields = new StringBuilder();
        StringBuilder oneof = new StringBuilder();
        StringBuilder optionals = new StringBuilder();
        StringBuilder optionalNames = new StringBuilder();
        int count = 1 + random.nextInt(random.nextBoolean() ? 3 : names.size());
        int oneofs = 1;
        oneof.append("field { name: 'chosen' number: 99 type: TYPE_BOOL oneof_index: 0 }");
        for (int number = 1; number <= count; number++) {
            String start = "field { name: '" + names.get(number - 1) + "' number: " + number + " ";
            switch (random.nextInt(6)) {
                case 0 -> fields.append(start + type() + " label: LABEL_REPEATED }");
                case 1 -> oneof.append(start + type() + " oneof_index: 0 }");
                case 2 -> {
                    optionals.append(start + type() + " proto3_optional: true oneof_index: " + oneofs++ + " }");
                    optionalNames.append("oneof_decl { name: 'optional" + number + "' }");
                }
                case 3 ->
                    fields.append(start + "type_name: 'Map" + number + "' label: LABEL_REPEATED }")
                            .append("nested_type { name: 'Map" + number + "' options { map_entry: true }")
                            .append(" field { name: 'key' number: 1 type: "
                                    + pick(List.of("TYPE_STRING", "TYPE_INT64", "TYPE_BOOL")))
                            .append(" } field { name: 'value' number: 2 " + type() + " } }");
                default -> fields.append(start + type() + " }");
            }
        }
        return SeatRecorder.parse("""
                name: 'rows.proto' syntax: 'proto3'
                enum_type { name: 'Kind' value { name: 'NONE' number: 0 } value { name: 'NULL' number: 1 }
                            value { name: 'TRUE' number: 2 } value { name: 'True' number: -3 } }
                message_type { name: 'Row' %s %s %s oneof_decl { name: 'choice' } %s }
                service { name: 'Rows' method { name: 'Put' input_type: 'Row' output_type: 'Row' } }
                """.formatted(fields, oneof, optionals, optionalNames));
    }

    private String type() {
        return switch (random.nextInt(9)) {
            case 0 -> "type_name: '" + pick(List.of("Kind", "Row")) + "'";
            case 1 -> pick(List.of("type: TYPE_STRING", "type_name: 'google.protobuf.Value'"));
            case 2, 3, 4 -> "type: TYPE_" + pick(SCALARS).toUpperCase(Locale.ROOT);
            default -> "type_name: 'google.protobuf." + pick(WELL_KNOWN) + "'";
        };
    }

    String text() {
        return random.nextInt(4) == 0 ? pick(TEXTS) + pick(TEXTS) : pick(TEXTS);
    }

    Message message(Descriptor type, int depth) {
        int nanos = pick(List.of(0, 1, 120_000_000));
        return switch (type.getFullName()) {
            case "google.protobuf.Timestamp" ->
                Timestamp.newBuilder()
                        .setSeconds(pick(List.of(-62_135_596_800L, -1L, 0L, 253_402_300_799L)))
                        .setNanos(nanos)
                        .build();
            case "google.protobuf.Duration" -> {
                int sign = pick(List.of(1, -1));
                yield Duration.newBuilder()
                        .setSeconds(sign * pick(List.of(0L, 315_576_000_000L)))
                        .setNanos(sign * nanos)
                        .build();
            }
            case "google.protobuf.FieldMask" ->
                FieldMask.newBuilder()
                        .addAllPaths(
                                pick(List.of(List.of(), List.of("null"), List.of("a_b", "c.d"), List.of("line_1"))))
                        .build();
            case "google.protobuf.Any" ->
                random.nextBoolean()
                        ? Any.pack(message(Timestamp.getDescriptor(), depth))
                        : Any.newBuilder()
                                .setTypeUrl("other/Type")
                                .setValue(ByteString.copyFromUtf8(text()))
                                .build();
            case "google.protobuf.Value" -> {
                FieldDescriptor kind = type.getFields().get(random.nextInt(depth < DEPTH_MAX ? 6 : 4));
                Object value = kind.getName().equals("number_value") ? pick(FINITE) : value(kind, depth);
                yield DynamicMessage.newBuilder(type).setField(kind, value).build();
            }
            default -> fields(type, depth);
        };
    }

    private Message fields(Descriptor type, int depth) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        boolean isEntry = type.getOptions().getMapEntry();
        for (FieldDescriptor field : type.getFields()) {
            if (!isEntry && (depth >= DEPTH_MAX || random.nextInt(4) == 0)) {
                continue;
            }
            if (!field.isRepeated()) {
                message.setField(field, value(field, depth));
            }
            for (int left = field.isRepeated() ? random.nextInt(3) : 0; left > 0; left--) {
                message.addRepeatedField(field, value(field, depth));
            }
        }
        if (type.getName().equals("Row") && random.nextInt(20) == 0) {
            var field = UnknownFieldSet.Field.newBuilder().addVarint(3).build();
            message.setUnknownFields(
                    UnknownFieldSet.newBuilder().addField(200, field).build());
        }
        return message.build();
    }

    private Object value(FieldDescriptor field, int depth) {
        Double real = pick(random.nextInt(4) == 0 ? NOT_FINITE : FINITE);
        return switch (field.getJavaType()) {
            case INT -> pick(INTEGERS).intValue();
            case LONG -> pick(INTEGERS);
            case FLOAT -> real.floatValue();
            case DOUBLE -> real;
            case BOOLEAN -> random.nextBoolean();
            case STRING -> text();
            case BYTE_STRING ->
                ByteString.copyFrom(
                        Base64.getDecoder().decode(pick(List.of("", "NULL", "None", "+w==", "1234", "true", "AA=="))));
            case ENUM -> {
                int number = field.getEnumType().getName().equals("Kind") ? random.nextInt(9) - 4 : 0;
                yield field.getEnumType().findValueByNumberCreatingIfUnknown(number);
            }
            case MESSAGE -> message(field.getMessageType(), depth + 1);
        };
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
