package io.dsfm.maelstrom.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.dsfm.maelstrom.protocol.Message;
import io.dsfm.maelstrom.workload.store.Key;
import io.dsfm.maelstrom.workload.store.Result;
import io.dsfm.maelstrom.workload.store.Step;
import io.dsfm.maelstrom.workload.store.StepCodec;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** {@code kafka}: a log and a monotonic committed offset per key. */
final class Kafka extends Workload {
    /** The maximum number of messages per key in one poll. */
    private static final int MAX_POLLED = 256;

    Kafka() {
        super("kafka", "send", "poll", "commit_offsets", "list_committed_offsets");
    }

    @Override
    Request parse(String type, ObjectNode body) throws RequestException {
        return switch (type) {
            case "send" -> send(body);
            case "poll" -> poll(body);
            case "commit_offsets" -> commit(body);
            case "list_committed_offsets" -> listCommitted(body);
            default -> throw Json.unknown(type);
        };
    }

    private static Request send(ObjectNode body) throws RequestException {
        Step append = new Step.Append(log(name(Json.field(body, "key"))), Json.bytes(Json.field(body, "msg")));
        return new Request.Update(
                List.of(append), results -> Message.newBody("send_ok").put("offset", Json.number(results.get(0), 0)));
    }

    private static Request poll(ObjectNode body) throws RequestException {
        Map<String, Long> starts = new LinkedHashMap<>();
        List<Step> steps = new ArrayList<>();
        for (Map.Entry<String, JsonNode> entry : offsets(body)) {
            long from = Json.notNegative(entry.getValue(), "offset");
            starts.put(entry.getKey(), from);
            steps.add(new Step.Items(log(entry.getKey()), from, MAX_POLLED));
        }
        return read(steps, results -> polled(starts, results.iterator()));
    }

    private static Request read(List<Step> steps, Request.Answer answer) throws RequestException {
        return steps.isEmpty() ? new Request.Local(answer.reply(List.of())) : new Request.Read(steps, answer);
    }

    private static ObjectNode polled(Map<String, Long> starts, Iterator<Result> results) {
        ObjectNode messages = Json.object();
        starts.forEach((key, from) -> {
            long offset = from;
            for (JsonNode message : Json.values(results.next())) { // Maelstrom rejects keys without messages
                messages.withArrayProperty(key).addArray().add(offset++).add(message);
            }
        });
        return Message.newBody("poll_ok").set("msgs", messages);
    }

    private static Request commit(ObjectNode body) throws RequestException {
        List<Step> steps = new ArrayList<>();
        for (Map.Entry<String, JsonNode> entry : offsets(body)) {
            steps.add(new Step.RaiseTo(committed(entry.getKey()), Json.notNegative(entry.getValue(), "offset")));
        }
        return steps.isEmpty()
                ? new Request.Local(Message.newBody("commit_offsets_ok"))
                : new Request.Update(steps, results -> Message.newBody("commit_offsets_ok"));
    }

    private static Request listCommitted(ObjectNode body) throws RequestException {
        JsonNode requested = Json.field(body, "keys");
        if (!requested.isArray() || requested.size() > StepCodec.STEPS) {
            throw Json.malformed("keys: accepted: an array of up to " + StepCodec.STEPS);
        }
        List<String> keys = new ArrayList<>();
        List<Step> steps = new ArrayList<>();
        for (JsonNode key : requested) {
            keys.add(name(key));
            steps.add(new Step.Total(committed(name(key))));
        }
        return read(steps, results -> listed(keys, results));
    }

    private static ObjectNode listed(List<String> keys, List<Result> results) {
        ObjectNode offsets = Json.object();
        for (int i = 0; i < keys.size(); i++) {
            if (results.get(i) instanceof Result.Count count) {
                offsets.put(keys.get(i), count.number());
            }
        }
        return Message.newBody("list_committed_offsets_ok").set("offsets", offsets);
    }

    private static Set<Map.Entry<String, JsonNode>> offsets(ObjectNode body) throws RequestException {
        JsonNode offsets = Json.field(body, "offsets");
        if (!offsets.isObject() || offsets.size() > StepCodec.STEPS) {
            throw Json.malformed("offsets: accepted: an object of up to " + StepCodec.STEPS + " keys");
        }
        return offsets.properties();
    }

    /** Requires a string key. A numeric key could be sent to but never polled, because JSON field names are strings. */
    private static String name(JsonNode key) throws RequestException {
        if (!key.isTextual()) {
            throw Json.malformed("key=" + key + ", accepted: a string");
        }
        return key.textValue();
    }

    private static Key log(String key) throws RequestException {
        return Json.key(Space.KAFKA_LOG, TextNode.valueOf(key));
    }

    private static Key committed(String key) throws RequestException {
        return Json.key(Space.KAFKA_COMMITTED, TextNode.valueOf(key));
    }
}
