package io.dsfm.ratis.cli.call;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.dsfm.ratis.application.version.OutputText;
import io.dsfm.ratis.cli.common.OutputJson;
import io.dsfm.ratis.proto.LoggedInput;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Formats a result of the stream, either as a line with the reply followed by one line per event, or as one line of
 * JSON. A recipient's result has only events.
 *
 * <p>Threading: immutable.
 */
record TailText(
        TextFormat format,
        boolean isJson,
        boolean isColoured,
        boolean isForRecipient,
        @Nullable LoggedInput request) {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("HH:mm:ss.SSSSSS", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final String EVENT_INDENT = " ".repeat(31);

    // ANSI codes.
    private static final int BOLD = 1;
    private static final int YELLOW = 33;
    private static final int CYAN = 36;

    /** Returns one or more lines, without a final line break. */
    String lines(StreamResult result) {
        return isJson ? json(result).toString() : plain(result);
    }

    private String plain(StreamResult result) {
        String time = TIME.format(Instant.ofEpochSecond(0, result.timestampNanos()));

        String sequence = coloured(BOLD, String.format(Locale.ROOT, "%12d", result.sequence()));
        StringBuilder lines =
                new StringBuilder(sequence + "  " + time + (isForRecipient ? "" : "  " + headline(result)));
        if (request != null) {
            lines.append(System.lineSeparator()).append(EVENT_INDENT).append(coloured(YELLOW, describe(request)));
        }
        for (StreamResult.Event event : result.events()) {
            lines.append(System.lineSeparator())
                    .append(EVENT_INDENT)
                    .append(coloured(CYAN, format.formatEvent(event.type(), ByteBuffer.wrap(event.payload()))))
                    .append(OutputText.audience(event.audience()));
        }
        return lines.toString();
    }

    /** The timer, or the client and its reply. */
    private String headline(StreamResult result) {
        if (result.isTimer()) {
            return "timer " + result.number();
        }
        String method = method(result);
        return result.clientId() + "#" + result.number() + "  " + (method.isEmpty() ? "" : method + " ")
                + format.formatReply(ByteBuffer.wrap(result.reply()));
    }

    private String describe(LoggedInput logged) {
        if (!logged.hasInput()) {
            return "request unavailable: " + whyUnavailable(logged);
        }
        String caller = logged.getCaller().isEmpty() ? "" : " by " + new TextNode(logged.getCaller());
        return "request" + caller + describeKey(logged) + ": "
                + format.formatInput(ByteBuffer.wrap(logged.getInput().toByteArray()));
    }

    private static String describeKey(LoggedInput logged) {
        if (!logged.getKey().isEmpty()) {
            return " with key " + new TextNode(logged.getKey());
        }
        return logged.getKeyHash().isEmpty() ? "" : " with key hash " + keyHash(logged);
    }

    private static String keyHash(LoggedInput logged) {
        return HexFormat.of().formatHex(logged.getKeyHash().toByteArray());
    }

    static String whyUnavailable(LoggedInput request) {
        return request.getAmbiguous() ? "several requests have this number" : "no longer in the log";
    }

    private String method(StreamResult result) {
        return result.isTimer() ? "" : format.formatReplyType(ByteBuffer.wrap(result.reply()));
    }

    private String coloured(int code, String text) {
        return isColoured ? "\u001b[" + code + "m" + text + "\u001b[0m" : text;
    }

    private ObjectNode json(StreamResult result) {
        OutputJson output = new OutputJson(format);
        ObjectNode node = JsonNodeFactory.instance
                .objectNode()
                .put("sequence", result.sequence())
                .put("index", result.index())
                .put("timestampNanos", result.timestampNanos());
        if (!isForRecipient) {
            putCall(node, result, output);
        }
        ArrayNode events = node.putArray("events");
        result.events().forEach(event -> output.addEvent(events, event.type(), event.payload(), event.audience()));
        return node;
    }

    private void putCall(ObjectNode node, StreamResult result, OutputJson output) {
        if (result.isTimer()) {
            node.put("timerId", result.number());
        } else {
            node.put("clientId", result.clientId()).put("requestNumber", result.number());
            String method = method(result);
            if (!method.isEmpty()) {
                node.put("method", method);
            }
            if (request != null && request.hasInput()) {
                output.putRequest(
                        node.put("caller", request.getCaller()),
                        request.getInput().toByteArray());
                if (!request.getKeyHash().isEmpty()) {
                    node.put("idempotencyKeyHash", keyHash(request));
                }
                if (!request.getKey().isEmpty()) {
                    node.put("idempotencyKey", request.getKey());
                }
            } else if (request != null) {
                node.put("requestUnavailable", whyUnavailable(request));
            }
            output.putReply(node, result.reply());
        }
        node.put("chainDigest", HexFormat.of().toHexDigits(result.chainDigest()));
    }
}
