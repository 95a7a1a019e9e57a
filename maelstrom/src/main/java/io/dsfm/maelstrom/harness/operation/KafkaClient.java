package io.dsfm.maelstrom.harness.operation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.harness.net.RpcException;
import io.dsfm.maelstrom.protocol.Message;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** A {@code kafka} client, which tracks its position in each assigned key. */
final class KafkaClient implements WorkloadClient {

    private final NodeRpc rpc;
    private final Supplier<Invocation> assignment;

    /** The next offset to poll, per assigned key. */
    private final Map<String, Long> positions = new TreeMap<>();

    /** The highest polled but uncommitted offset, per key. */
    private final Map<String, Long> uncommitted = new TreeMap<>();

    KafkaClient(NodeRpc rpc, Supplier<Invocation> assignment) {
        this.rpc = rpc;
        this.assignment = assignment;
    }

    @Override
    public Invocation prepare(Invocation operation) {
        boolean isCommit = operation.function().equals("commit_offsets");
        if (positions.isEmpty() && (isCommit || operation.function().equals("poll"))) {
            return assignment.get();
        }
        if (isCommit && uncommitted.isEmpty()) {
            return KafkaWorkload.poll();
        }
        return isCommit ? Invocation.write("commit_offsets", Message.JSON.valueToTree(uncommitted)) : operation;
    }

    @Override
    public JsonNode invoke(Invocation operation) throws RpcException, InterruptedException {
        return switch (operation.function()) {
            case "send" -> send(operation.value().get(0));
            case "poll" -> poll();
            case "assign" -> assign(operation);
            default -> commit(operation);
        };
    }

    private JsonNode send(JsonNode step) throws RpcException, InterruptedException {
        ObjectNode body = Message.newBody("send");
        body.set("key", step.get(1));
        body.set("msg", step.get(2));
        JsonNode offset = rpc.ask(body, "offset").get("offset");
        rpc.require(offset.isIntegralNumber(), "offset is not an integer", body, offset);
        ArrayNode result = Message.JSON.createArrayNode();
        result.addArray().add("send").add(step.get(1)).addArray().add(offset).add(step.get(2));
        return result;
    }

    private JsonNode poll() throws RpcException, InterruptedException {
        ObjectNode body = Message.newBody("poll");
        body.set("offsets", Message.JSON.valueToTree(positions));
        JsonNode messages = rpc.ask(body, "msgs").get("msgs");
        rpc.require(messages.isObject(), "not an object", body, messages);
        for (Map.Entry<String, JsonNode> log : messages.properties()) {
            rpc.require(positions.containsKey(log.getKey()), "a key that was not requested", body, messages);
            rpc.require(log.getValue().isArray(), "not an array", body, messages);
            rpc.require(!log.getValue().isEmpty(), "a key without messages", body, messages);
            for (JsonNode pair : log.getValue()) {
                boolean isPair = pair.size() == 2 && pair.get(0).isIntegralNumber();
                rpc.require(isPair, "not an [offset, message] pair", body, messages);
                long offset = pair.get(0).longValue();
                positions.merge(log.getKey(), offset + 1, Math::max);
                uncommitted.merge(log.getKey(), offset, Math::max);
            }
        }
        ArrayNode result = Message.JSON.createArrayNode();
        result.addArray().add("poll").add(messages);
        return result;
    }

    /** Changes the assignment, and returns the committed offsets of the assigned keys that have one. */
    private JsonNode assign(Invocation operation) throws RpcException, InterruptedException {
        ObjectNode body = Message.newBody("list_committed_offsets");
        body.set("keys", operation.value());
        JsonNode committed = rpc.ask(body, "offsets").get("offsets");
        rpc.require(committed.isObject(), "not an object", body, committed);
        for (JsonNode offset : committed) {
            rpc.require(offset.isIntegralNumber(), "offset is not an integer", body, committed);
        }
        Map<String, Long> next = new TreeMap<>();
        for (JsonNode key : operation.value()) {
            String name = key.textValue();
            Long known = positions.get(name);
            long position = known == null ? committed.path(name).asLong(0) : known;
            next.put(name, operation.isFinal() ? 0 : position);
        }
        positions.clear();
        positions.putAll(next);
        uncommitted.keySet().retainAll(next.keySet());
        return committed;
    }

    private JsonNode commit(Invocation operation) throws RpcException, InterruptedException {
        rpc.ask(Message.newBody("commit_offsets").set("offsets", operation.value()));
        uncommitted.clear();
        return operation.value();
    }
}
