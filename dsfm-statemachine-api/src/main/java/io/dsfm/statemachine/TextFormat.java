package io.dsfm.statemachine;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Converts an application's inputs, queries and outputs to and from text, for the command line and for logs. It has no
 * effect on what is replicated.
 *
 * <p>Threading: must be immutable; called from any thread.
 *
 * <p>Failure: the {@code parse} methods throw {@link IllegalArgumentException} with a one-line message that names the
 * bad value and what is accepted. The other methods must not throw, whatever the bytes.
 */
public interface TextFormat {

    /** Formats everything as lower-case hexadecimal. */
    TextFormat HEXADECIMAL = new TextFormat() {};

    /** Parses one line of text as an input. */
    default byte[] parseInput(String text) {
        return Hexadecimal.parse(text);
    }

    /** Parses one line of text as a query. */
    default byte[] parseQuery(String text) {
        return Hexadecimal.parse(text);
    }

    /** Formats an input as one line. If the input is valid, {@link #parseInput} must accept that line. */
    default String formatInput(ByteBuffer input) {
        return Hexadecimal.format(input);
    }

    /**
     * Names the input's type in one word, for statistics. The default is the first word of {@link #formatInput}, or
     * {@code input} if that method returns hexadecimal.
     */
    default String formatInputType(ByteBuffer input) {
        String text = formatInput(input.duplicate());
        int end = text.indexOf(' ');
        return text.equals(Hexadecimal.format(input)) ? "input" : end < 0 ? text : text.substring(0, end);
    }

    /**
     * Formats a query as one line. The default is the text of {@link #formatInput} if {@link #parseQuery} turns that back
     * into the same bytes, and otherwise hexadecimal.
     */
    default String formatQuery(ByteBuffer query) {
        try {
            String text = formatInput(query.duplicate());
            return ByteBuffer.wrap(parseQuery(text)).equals(query) ? text : Hexadecimal.format(query);
        } catch (RuntimeException | Error e) { // a format without queries may throw anything
            return Hexadecimal.format(query);
        }
    }

    /** Formats a reply as one line. */
    default String formatReply(ByteBuffer reply) {
        return Hexadecimal.format(reply);
    }

    /** Names the kind of request that a reply answers, in one word. Empty by default, and if the reply does not say. */
    default String formatReplyType(ByteBuffer reply) {
        return "";
    }

    /** Formats an event as one line. */
    default String formatEvent(int type, ByteBuffer event) {
        return type + " " + Hexadecimal.format(event);
    }

    /**
     * Returns an event's fields by name and in order, for JSON output. Values are strings, {@link Integer}s,
     * {@link Long}s, {@link Double}s, booleans, null, or maps or lists of such values. The map is empty if the event is
     * only opaque bytes.
     */
    default Map<String, Object> eventFields(int type, ByteBuffer event) {
        return Map.of();
    }

    /** Like {@link #eventFields}, for a reply. */
    default Map<String, Object> replyFields(ByteBuffer reply) {
        return Map.of();
    }

    /** Like {@link #eventFields}, for an input. */
    default Map<String, Object> inputFields(ByteBuffer input) {
        return Map.of();
    }

    /** Like {@link #eventFields}, for the answer to a query. */
    default Map<String, Object> answerFields(ByteBuffer answer) {
        return Map.of();
    }

    /** Names an event type. {@link #parseEventType} must accept the name. */
    default String formatEventType(int type) {
        return Integer.toString(type);
    }

    /** Parses the name of an event type. The type's number must always be accepted too. */
    default int parseEventType(String text) {
        if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) > 65_535) {
            throw new IllegalArgumentException("unknown event type: text='" + text + "', accepted: 0 to 65535");
        }
        return Integer.parseInt(text);
    }

    /** Formats the answer to a query as one or more lines. */
    default String formatAnswer(ByteBuffer answer) {
        return Hexadecimal.format(answer);
    }

    /** Internal: whether the cancellation of this timer is the fingerprint of the calls that a service has sent. */
    default boolean standsForSentCalls(long timerId) {
        return false;
    }

    /** Internal: whether this is a service that describes its sent calls, and compares them as calls. */
    default boolean describesSentCalls() {
        return false;
    }

    /** Internal: formats each call of {@link Outputs#describeSentCalls} as one line. */
    default List<String> formatSentCalls(byte[] description) {
        return List.of();
    }

    /** Describes the syntax that {@link #parseInput} and {@link #parseQuery} accept, in one or more lines. */
    default String syntax() {
        return "inputs and queries are bytes in hexadecimal digits, such as 00ff7a";
    }

    /** Describes the part of the {@link #syntax} that helps to correct a text that could not be parsed. */
    default String syntaxOf(String text) {
        return syntax();
    }
}

final class Hexadecimal {

    private Hexadecimal() {}

    static byte[] parse(String text) {
        try {
            return HexFormat.of().parseHex(text.strip());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "not hexadecimal: text='" + text + "', accepted: an even number of digits 0-9 and a-f", e);
        }
    }

    static String format(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.duplicate().get(copy);
        return HexFormat.of().formatHex(copy);
    }
}
