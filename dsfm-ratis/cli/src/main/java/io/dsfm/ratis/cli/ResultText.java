package io.dsfm.ratis.cli;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.ratis.client.Result;
import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;

/**
 * Formats a result as one line: tab-separated sequence, reply and events, or a JSON object.
 *
 * <p>Threading: immutable.
 */
final class ResultText {

    private final TextFormat format;
    private final boolean json;

    ResultText(TextFormat format, boolean json) {
        this.format = format;
        this.json = json;
    }

    String line(Result result) {
        return json ? json(result).toString() : plain(result);
    }

    /** Formats the line for an input that failed. */
    String failure(String message) {
        return json
                ? JsonNodeFactory.instance.objectNode().put("error", message).toString()
                : "error\t" + String.join("; ", message.lines().toList());
    }

    /** Formats the answer to a query, which may span several lines. */
    String answer(byte[] answer) {
        if (!json) {
            return format.formatAnswer(ByteBuffer.wrap(answer));
        }
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        new OutputJson(format).putAnswer(node, answer);
        return node.toString();
    }

    private String plain(Result result) {
        StringBuilder line = new StringBuilder();
        line.append(result.sequence()).append('\t').append(format.formatReply(ByteBuffer.wrap(result.reply())));
        for (Result.Event event : result.events()) {
            line.append('\t').append(format.formatEvent(event.type(), ByteBuffer.wrap(event.payload())));
        }
        return line.toString();
    }

    private ObjectNode json(Result result) {
        ObjectNode node = JsonNodeFactory.instance
                .objectNode()
                .put("requestNumber", result.requestNumber())
                .put("index", result.index())
                .put("sequence", result.sequence())
                .put("timestampNanos", result.timestampNanos());
        OutputJson output = new OutputJson(format);
        output.putReply(node, result.reply());
        ArrayNode events = node.putArray("events");
        result.events().forEach(event -> output.addEvent(events, event.type(), event.payload()));
        return node;
    }
}
