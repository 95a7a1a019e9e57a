package io.dsfm.ratis.application.version;

import io.dsfm.ratis.proto.VersionOutput;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference.Event;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.TimerChange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Renders inputs and outputs with the application's text format, as single lines of bounded length. */
public final class OutputText {

    private static final int LENGTH_MAX = 1_000;
    private static final int PARTS_MAX = 32;
    private static final String NOTHING = "nothing";

    /** Keeps the joiners that Persian text and emoji need, and characters that are newer than the JDK. */
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}&&[^\\u200c\\u200d]]+");

    private OutputText() {}

    /** Returns the provider's text format, or the default hexadecimal format if the provider throws. */
    public static TextFormat format(StateMachineProvider provider) {
        try {
            return provider.textFormat();
        } catch (RuntimeException | Error e) {
            return new TextFormat() {};
        }
    }

    static VersionOutput of(Given given, TextFormat format) {
        VersionOutput.Builder output = VersionOutput.newBuilder();
        if (given.reply().length > 0) {
            output.setReply(line(() -> format.formatReply(view(given.reply()))));
        }
        for (Event event : given.events().stream().limit(PARTS_MAX).toList()) {
            String audience = audience(event.audience());
            output.addEvents(line(() -> format.formatEvent(event.type(), view(event.bytes())) + audience));
        }
        if (given.events().size() > PARTS_MAX) {
            output.addEvents("and " + (given.events().size() - PARTS_MAX) + " more");
        }
        TimersAndCalls changes = TimersAndCalls.of(given, format);
        for (TimerChange timer : changes.timers().stream().limit(PARTS_MAX).toList()) {
            output.addTimers(
                    timer.isScheduled()
                            ? "schedule " + timer.timerId() + " at " + timer.deadlineNanos()
                            : "cancel " + timer.timerId());
        }
        List<String> calls = changes.callLines();
        calls.stream().limit(PARTS_MAX).forEach(call -> output.addTimers(line(() -> call)));
        if (calls.size() > PARTS_MAX) {
            output.addTimers(TimersAndCalls.SENT_CALL + "s: " + (calls.size() - PARTS_MAX) + " more");
        }
        return output.build();
    }

    /** Returns what follows the text of an event. Names may come from a client's input, so they are kept on one line. */
    public static String audience(@Nullable Audience audience) {
        return audience == null ? "" : " for " + line(audience::toString);
    }

    static VersionOutput ofFailure(String failure) {
        return VersionOutput.newBuilder().setFailure(line(() -> failure)).build();
    }

    public static String output(byte[] output, byte[] sentCalls, TextFormat format) {
        return line(() -> output(OutputParts.read(output, sentCalls), format));
    }

    /** Returns the reply, the events and the timer changes as one line. */
    public static String output(Given given, TextFormat format) {
        return line(() -> String.join("; ", parts(of(given, format))));
    }

    /** Appends the described calls to the text of a result. */
    public static String withSentCalls(String result, byte[] sentCalls, TextFormat format) {
        List<String> parts = new ArrayList<>(result.equals(NOTHING) ? List.of() : List.of(result));
        format.formatSentCalls(sentCalls).forEach(call -> parts.add(TimersAndCalls.SENT_CALL + " " + call));
        return sentCalls.length == 0 ? result : line(() -> String.join("; ", parts));
    }

    /** Returns the failure, the reply, the events and the timer changes, or else the word "nothing". */
    public static List<String> parts(VersionOutput output) {
        List<String> parts = new ArrayList<>(List.of(output.getFailure(), output.getReply()));
        parts.removeIf(String::isEmpty);
        output.getEventsList().forEach(event -> parts.add("event " + event));
        output.getTimersList()
                .forEach(timer -> parts.add(timer.startsWith(TimersAndCalls.SENT_CALL) ? timer : "timer " + timer));
        return parts.isEmpty() ? List.of(NOTHING) : parts;
    }

    public static String input(ByteBuffer input, TextFormat format) {
        return line(() -> format.formatInput(input.slice()));
    }

    public static String inputType(ByteBuffer input, TextFormat format) {
        return line(() -> format.formatInputType(input.slice()));
    }

    static ByteBuffer view(byte[] bytes) {
        return ByteBuffer.wrap(bytes).asReadOnlyBuffer();
    }

    /** Calls application code for a line of text. If it throws, the exception becomes the text. */
    public static String line(Supplier<String> text) {
        String line;
        try {
            line = CONTROL.matcher(text.get()).replaceAll(" ");
        } catch (RuntimeException | Error e) {
            return "(the text format throws " + e + ")";
        }
        if (line.length() <= LENGTH_MAX) {
            return line;
        }
        return line.substring(0, Character.isLowSurrogate(line.charAt(LENGTH_MAX)) ? LENGTH_MAX - 1 : LENGTH_MAX)
                + " …";
    }
}
