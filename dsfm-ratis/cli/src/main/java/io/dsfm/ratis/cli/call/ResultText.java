package io.dsfm.ratis.cli.call;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.ratis.cli.common.OutputJson;
import io.dsfm.ratis.cli.connect.Formats;
import io.dsfm.ratis.client.Result;
import io.dsfm.statemachine.TextFormat;
import java.nio.ByteBuffer;

/**
 * Formats a result as one line: tab-separated sequence, reply and events, or a JSON object.
 *
 * <p>Threading: one thread at a time.
 */
record ResultText(Formats formats, boolean json) {

    ResultText(TextFormat format, boolean json) {
        this(Formats.of(format), json);
    }

    String line(Result result) {
        TextFormat format = formats.at(result.index());
        return json ? json(result, format).toString() : plain(result, format);
    }

    String failure(String message) {
        return json
                ? JsonNodeFactory.instance.objectNode().put("error", message).toString()
                : "error\t" + String.join("; ", message.lines().toList());
    }

    /** Formats the answer to a query, which may span several lines. */
    String answer(byte[] answer) {
        if (!json) {
            return formats.active().formatAnswer(ByteBuffer.wrap(answer));
        }
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        new OutputJson(formats.active()).putAnswer(node, answer);
        return node.toString();
    }

    private static String plain(Result result, TextFormat format) {
        StringBuilder line = new StringBuilder();
        line.append(result.sequence()).append('\t').append(format.formatReply(ByteBuffer.wrap(result.reply())));
        for (Result.Event event : result.events()) {
            line.append('\t').append(format.formatEvent(event.type(), ByteBuffer.wrap(event.payload())));
        }
        return line.toString();
    }

    private static ObjectNode json(Result result, TextFormat format) {
        ObjectNode node = JsonNodeFactory.instance
                .objectNode()
                .put("requestNumber", result.requestNumber())
                .put("index", result.index())
                .put("sequence", result.sequence())
                .put("timestampNanos", result.timestampNanos());
        OutputJson output = new OutputJson(format);
        output.putReply(node, result.reply());
        ArrayNode events = node.putArray("events");
        result.events().forEach(event -> output.addEvent(events, event.type(), event.payload(), null));
        return node;
    }
}
