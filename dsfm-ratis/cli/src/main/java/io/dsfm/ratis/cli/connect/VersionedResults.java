package io.dsfm.ratis.cli.connect;

import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * Formats a service's result if the group cannot tell which version produced it. This uses the first
 * format that knows all of its types and fields. It does not parse requests.
 *
 * @param formats the most likely first
 */
record VersionedResults(List<TextFormat> formats) implements TextFormat {

    @Override
    public String formatInput(ByteBuffer input) {
        return choose(format -> format.formatInput(input.duplicate())).formatInput(input);
    }

    @Override
    public Map<String, Object> inputFields(ByteBuffer input) {
        return choose(format -> format.formatInput(input.duplicate())).inputFields(input);
    }

    @Override
    public String formatReply(ByteBuffer reply) {
        return ofReply(reply).formatReply(reply);
    }

    @Override
    public Map<String, Object> replyFields(ByteBuffer reply) {
        return ofReply(reply).replyFields(reply);
    }

    @Override
    public String formatReplyType(ByteBuffer reply) {
        return ofReply(reply).formatReplyType(reply);
    }

    @Override
    public String formatEvent(int type, ByteBuffer event) {
        return ofEvent(type, event).formatEvent(type, event);
    }

    @Override
    public Map<String, Object> eventFields(int type, ByteBuffer event) {
        return ofEvent(type, event).eventFields(type, event);
    }

    @Override
    public String formatEventType(int type) {
        String number = Integer.toString(type);
        return formats.stream()
                .map(format -> format.formatEventType(type))
                .filter(name -> !name.equals(number))
                .findFirst()
                .orElse(number);
    }

    @Override
    public int parseEventType(String text) {
        IllegalArgumentException first = null;
        for (TextFormat format : formats) {
            try {
                return format.parseEventType(text);
            } catch (IllegalArgumentException e) {
                first = first == null ? e : first;
            }
        }
        throw Objects.requireNonNull(first);
    }

    private TextFormat ofReply(ByteBuffer reply) {
        return choose(format -> format.formatReply(reply.duplicate()));
    }

    private TextFormat ofEvent(int type, ByteBuffer event) {
        return choose(format -> format.formatEvent(type, event.duplicate()));
    }

    private TextFormat choose(Function<TextFormat, String> text) {
        return formats.stream()
                .filter(format -> isComplete(text.apply(format)))
                .findFirst()
                .orElse(formats.get(0));
    }

    /** Looks for the marks that a service's format puts on bytes that its schema cannot explain. */
    private static boolean isComplete(String text) {
        return !text.contains("\"@unknown\"") && !text.contains("(unknown type)");
    }
}
