package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Formats bytes for the kit's messages, on one line each. A broken text format must not hide the failure that is being
 * reported, so this class falls back to hexadecimal.
 */
record SafeText(Supplier<TextFormat> format) {

    static final SafeText HEXADECIMAL = new SafeText(() -> TextFormat.HEXADECIMAL);

    private static final String THREW = " (its textFormat threw ";

    static SafeText of(StateMachineProvider provider) {
        return new SafeText(provider::textFormat);
    }

    /** Appends the bytes if the text does not identify them, as with many malformed inputs. */
    String input(byte[] input) {
        return exact(input, TextFormat::formatInput, TextFormat::parseInput);
    }

    /** Like {@link #input}. */
    String query(byte[] query) {
        return exact(query, TextFormat::formatQuery, TextFormat::parseQuery);
    }

    String reply(byte[] reply) {
        String text = text(reply, TextFormat::formatReply);
        return text.isEmpty() ? "(empty)" : text;
    }

    String answer(byte[] answer) {
        return text(answer, TextFormat::formatAnswer);
    }

    String event(TestOutput.Event event) {
        String text = text(event.bytes(), (own, bytes) -> own.formatEvent(event.type(), bytes));
        return text + (text.equals(event.type() + " ") ? "(empty)" : "") + event.audienceSuffix();
    }

    /** Describes two different answers, with their bytes if they have the same text. */
    List<String> answers(String label, byte[] answer, String otherLabel, byte[] other) {
        boolean isAlike = answer(answer).equals(answer(other));
        return List.of(
                label + ": " + answer(answer) + (isAlike ? bytesSuffix(answer) : ""),
                otherLabel + ": " + answer(other) + (isAlike ? bytesSuffix(other) : ""));
    }

    private String exact(
            byte[] bytes,
            BiFunction<TextFormat, ByteBuffer, String> formatter,
            BiFunction<TextFormat, String, byte[]> parser) {
        String text = text(bytes, formatter);
        if (text.equals(hex(bytes)) || text.startsWith(hex(bytes) + THREW)) {
            return text;
        }
        try {
            return Arrays.equals(parser.apply(format.get(), text), bytes) ? text : text + bytesSuffix(bytes);
        } catch (Throwable e) {
            return text + bytesSuffix(bytes);
        }
    }

    private String text(byte[] bytes, BiFunction<TextFormat, ByteBuffer, String> formatter) {
        ByteBuffer view = ByteBuffer.wrap(bytes).asReadOnlyBuffer();
        String problem = "";
        try {
            String text = formatter.apply(format.get(), view.duplicate());
            if (text != null && !text.isBlank()) {
                return text.replace("\r", "\\r").replace("\n", "\\n");
            }
        } catch (Throwable e) {
            problem = THREW + e + ")";
        }
        return formatter.apply(TextFormat.HEXADECIMAL, view) + problem;
    }

    private static String bytesSuffix(byte[] bytes) {
        return bytes.length == 0 ? " (no bytes)" : " (bytes " + hex(bytes) + ")";
    }

    static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
