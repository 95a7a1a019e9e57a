package io.dsfm.ratis.cli.common;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.ratis.application.version.TimersAndCalls;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Recipient;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.VersionDifference.Given;
import io.dsfm.statemachine.VersionDifference.TimerChange;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Adds replies, answers and events to JSON output: as text, as bytes, and as fields if the application has any. */
public record OutputJson(TextFormat format) {

    /** Loads the mapper only when there are fields, since that is slow. */
    private static final class Mapper {
        static final ObjectMapper JSON = new ObjectMapper();
    }

    public void putRequest(ObjectNode node, byte[] input) {
        node.put("request", format.formatInput(ByteBuffer.wrap(input)))
                .put("requestHex", HexFormat.of().formatHex(input));
        putFields(node, "requestFields", format.inputFields(ByteBuffer.wrap(input)));
    }

    public void putReply(ObjectNode node, byte[] reply) {
        node.put("reply", format.formatReply(ByteBuffer.wrap(reply)))
                .put("replyHex", HexFormat.of().formatHex(reply));
        putFields(node, "replyFields", format.replyFields(ByteBuffer.wrap(reply)));
    }

    public void putOutput(ObjectNode node, Given output) {
        putReply(node, output.reply());
        ArrayNode events = node.putArray("events");
        output.events().forEach(event -> addEvent(events, event.type(), event.bytes(), event.audience()));
        ArrayNode timers = node.putArray("timers");
        TimersAndCalls changes = TimersAndCalls.of(output, format);
        if (!changes.sentCalls().isEmpty()) {
            node.put("sentCalls", changes.sentCalls());
        }
        if (!changes.calls().isEmpty()) {
            changes.calls().forEach(node.putArray("calls")::add);
        }
        for (TimerChange timer : changes.timers()) {
            ObjectNode change = timers.addObject().put("timerId", timer.timerId());
            if (timer.isScheduled()) {
                change.put("deadlineNanos", timer.deadlineNanos());
            } else {
                change.put("cancelled", true);
            }
        }
    }

    public void putAnswer(ObjectNode node, byte[] answer) {
        node.put("answer", format.formatAnswer(ByteBuffer.wrap(answer)))
                .put("answerHex", HexFormat.of().formatHex(answer));
        putFields(node, "answerFields", format.answerFields(ByteBuffer.wrap(answer)));
    }

    public void addEvent(ArrayNode events, int type, byte[] payload, @Nullable Audience audience) {
        ObjectNode event = events.addObject()
                .put("type", type)
                .put("name", format.formatEventType(type))
                .put("text", format.formatEvent(type, ByteBuffer.wrap(payload)))
                .put("hex", HexFormat.of().formatHex(payload));
        putFields(event, "fields", format.eventFields(type, ByteBuffer.wrap(payload)));
        if (audience != null) {
            putAudience(event.putObject("audience"), audience);
        }
    }

    private static void putAudience(ObjectNode node, Audience audience) {
        node.put("everybody", audience.isEverybody());
        ArrayNode callers = node.putArray("callers");
        ArrayNode clientIds = node.putArray("clientIds");
        for (Recipient each : audience.recipients()) {
            if (each.caller().isEmpty()) {
                clientIds.add(each.clientId());
            } else {
                callers.add(each.caller());
            }
        }
    }

    private static void putFields(ObjectNode node, String name, Map<String, Object> fields) {
        if (!fields.isEmpty()) {
            node.set(name, Mapper.JSON.valueToTree(fields));
        }
    }
}
