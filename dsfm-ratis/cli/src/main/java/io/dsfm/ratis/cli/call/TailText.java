package io.dsfm.ratis.cli.call;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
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
 * JSON.
 *
 * <p>Threading: immutable.
 */
record TailText(
        TextFormat format,
        boolean isJson,
        boolean isColoured,
        @Nullable LoggedInput request) {

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("HH:mm:ss.SSSSSS", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final String EVENT_INDENT = " ".repeat(31);

    /** Returns one or more lines, without a final line break. */
    String lines(StreamResult result) {
        return isJson ? json(result).toString() : plain(result);
    }

    private String plain(StreamResult result) {
        String time = TIME.format(Instant.ofEpochSecond(0, result.timestampNanos()));
        String method = method(result);
        String who = result.isTimer()
                ? "timer " + result.number()
                : result.clientId() + "#" + result.number() + "  " + (method.isEmpty() ? "" : method + " ")
                        + format.formatReply(ByteBuffer.wrap(result.reply()));
        String sequence = coloured(1, String.format(Locale.ROOT, "%12d", result.sequence()));
        StringBuilder lines = new StringBuilder(sequence + "  " + time + "  " + who);
        if (request != null) {
            String caller = request.getCaller().isEmpty() ? "" : " by " + new TextNode(request.getCaller());
            String text = request.hasInput()
                    ? caller + ": "
                            + format.formatInput(
                                    ByteBuffer.wrap(request.getInput().toByteArray()))
                    : " unavailable: " + whyUnavailable(request);
            lines.append(System.lineSeparator()).append(EVENT_INDENT).append(coloured(33, "request" + text));
        }
        for (StreamResult.Event event : result.events()) {
            lines.append(System.lineSeparator())
                    .append(EVENT_INDENT)
                    .append(coloured(36, format.formatEvent(event.type(), ByteBuffer.wrap(event.payload()))));
        }
        return lines.toString();
    }

    private static String whyUnavailable(LoggedInput request) {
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
            } else if (request != null) {
                node.put("requestUnavailable", whyUnavailable(request));
            }
            output.putReply(node, result.reply());
        }
        node.put("chainDigest", HexFormat.of().toHexDigits(result.chainDigest()));
        ArrayNode events = node.putArray("events");
        result.events().forEach(event -> output.addEvent(events, event.type(), event.payload()));
        return node;
    }
}
