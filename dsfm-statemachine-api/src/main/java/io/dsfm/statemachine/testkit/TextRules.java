package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * Checks that a variant's text format never throws or returns null. It formats inputs and outputs, and also passes
 * malformed inputs to the methods that format outputs.
 */
final class TextRules {

    /** One in this many inputs is checked, in addition to the first {@link #MALFORMED_TO_CHECK} malformed ones. */
    private static final int SAMPLE_INTERVAL = 64;

    private static final int MALFORMED_TO_CHECK = 4_096;
    private static final int MAX_TYPES = 16;

    private final TestInstance instance;
    private final boolean isExhaustive;
    private final TextFormat format;
    /** The event types seen so far. */
    private final Set<Integer> types = new TreeSet<>(Set.of(0));

    private long inputs;
    private long malformed;

    /** Checks a sample of the instance's inputs, or all of them if {@code isExhaustive}. */
    TextRules(TestInstance instance, boolean isExhaustive) {
        this.instance = instance;
        this.isExhaustive = isExhaustive;
        this.format = instance.variant().provider().textFormat();
    }

    /** Throws {@link Mismatch} if the last input or its output cannot be formatted. */
    void check(Step.Input input) {
        boolean isMalformed = input.kind() != Mutation.NONE;
        malformed += isMalformed ? 1 : 0;
        if (!isExhaustive && inputs++ % SAMPLE_INTERVAL != 0 && (!isMalformed || malformed > MALFORMED_TO_CHECK)) {
            return;
        }
        write("formatInput", input.bytes(), format::formatInput);
        write("formatReply", instance.output().replyBytes(), format::formatReply);
        write("replyFields", instance.output().replyBytes(), reply -> fields(format.replyFields(reply)));
        for (TestOutput.Event event : instance.output().events()) {
            writeEvent(event.type(), event.bytes());
            if (types.size() < MAX_TYPES) {
                types.add(event.type());
            }
        }
        if (isMalformed) {
            write("formatReply", input.bytes(), format::formatReply);
            write("formatQuery", input.bytes(), format::formatQuery);
            write("formatAnswer", input.bytes(), format::formatAnswer);
            write("replyFields", input.bytes(), reply -> fields(format.replyFields(reply)));
            write("answerFields", input.bytes(), answer -> fields(format.answerFields(answer)));
            types.forEach(type -> writeEvent(type, input.bytes()));
        }
    }

    private void writeEvent(int type, byte[] bytes) {
        write("formatEvent of type " + type, bytes, event -> format.formatEvent(type, event));
        write("formatEventType of " + type, bytes, event -> format.formatEventType(type));
        write("eventFields of type " + type, bytes, event -> fields(format.eventFields(type, event)));
    }

    /** Returns the fields as text, or null for null. Throws if a value has an unsupported type. */
    private static String fields(Map<?, ?> fields) {
        if (fields == null) {
            return null;
        }
        fields.forEach(TextRules::checkValue);
        return fields.toString();
    }

    private static void checkValue(Object name, Object value) {
        if (value instanceof Map<?, ?> part) {
            part.forEach(TextRules::checkValue);
        } else if (value instanceof List<?> list) {
            list.forEach(element -> checkValue(name, element));
        } else if (!(value == null
                || value instanceof String
                || value instanceof Integer
                || value instanceof Long
                || value instanceof Double
                || value instanceof Boolean)) {
            throw new IllegalArgumentException("unsupported field value: name='" + name + "', value=" + value
                    + ", accepted: String, Integer, Long, Double, Boolean, null, a map or list of these");
        }
    }

    private void write(String method, byte[] bytes, Function<ByteBuffer, String> writer) {
        String text;
        try {
            text = writer.apply(ByteBuffer.wrap(bytes).asReadOnlyBuffer());
        } catch (Throwable e) {
            throw failure("threw in " + method + " of " + hex(bytes) + ": " + e, e);
        }
        if (text == null) {
            throw failure("returned null from " + method + " of " + hex(bytes), null);
        }
    }

    private Mismatch failure(String what, Throwable cause) {
        String label = instance.label();
        return new Mismatch(Check.TEXT_FORMAT, label, "the textFormat of '" + label + "' " + what, cause);
    }

    private static String hex(byte[] bytes) {
        return bytes.length == 0 ? "no bytes" : HexFormat.of().formatHex(bytes);
    }
}
