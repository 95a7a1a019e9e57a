package io.dsfm.maelstrom.harness.operation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.harness.net.Latency;
import io.dsfm.maelstrom.harness.net.RpcException;
import io.dsfm.maelstrom.protocol.ErrorCode;
import io.dsfm.maelstrom.protocol.Message;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Generates {@code lin-kv} reads, writes and compare-and-sets. Clients form groups of twice the node count, half of
 * them readers. Each group works on one key at a time, and moves on before that key's history gets too long to check.
 */
final class RegisterWorkload implements Workload {

    private static final int VALUES = 5;
    private static final int MAX_OPERATIONS = 120;
    /** Each indeterminate operation doubles the checker's search space. */
    private static final int MAX_UNKNOWN = 6;

    private static final long MIN_TIMEOUT_MILLIS = 1000;
    private static final int TIMEOUT_LATENCIES = 10;

    private final Random random;
    private final int nodes;
    private final int groupSize;
    private final Key[] keys;
    private int nextKey;

    private final class Key {
        private final int number = nextKey++;
        private int operations;
        private int unknown;
    }

    RegisterWorkload(Random random, int nodes, int concurrency) {
        this.random = random;
        this.nodes = nodes;
        this.groupSize = Math.min(2 * nodes, concurrency);
        this.keys = new Key[(concurrency + groupSize - 1) / groupSize];
        Arrays.setAll(keys, group -> new Key());
    }

    @Override
    public Set<String> functions() {
        return Set.of("read", "write", "cas");
    }

    @Override
    public Invocation next(int thread) {
        int group = thread / groupSize;
        Key key = keys[group];
        if (key.operations >= MAX_OPERATIONS || key.unknown >= MAX_UNKNOWN) {
            key = new Key();
            keys[group] = key;
        }
        key.operations++;
        boolean isReader = groupSize == 2 * nodes ? thread % groupSize < nodes : random.nextBoolean();
        if (isReader) {
            return read(key.number);
        }
        ArrayNode value = Message.JSON.createArrayNode().add(key.number);
        if (random.nextInt(3) == 0) {
            return Invocation.write("write", value.add(random.nextInt(VALUES)));
        }
        value.addArray().add(random.nextInt(VALUES)).add(random.nextInt(VALUES));
        return Invocation.write("cas", value);
    }

    private static Invocation read(int key) {
        return Invocation.read("read", Message.JSON.createArrayNode().add(key).addNull());
    }

    @Override
    public void onInfo(Invocation operation) {
        for (Key key : keys) {
            if (key.number == operation.value().get(0).intValue()) {
                key.unknown++;
            }
        }
    }

    @Override
    public List<Invocation> finals(int thread) {
        return IntStream.range(0, nextKey).mapToObj(key -> read(key).asFinal()).toList();
    }

    @Override
    public Duration timeout(Latency latency) {
        return Duration.ofMillis(Math.max(MIN_TIMEOUT_MILLIS, (long) (TIMEOUT_LATENCIES * latency.meanMillis())));
    }

    @Override
    public boolean hasReusableClients() {
        return true;
    }

    @Override
    public WorkloadClient client(NodeRpc rpc) {
        return operation -> {
            JsonNode key = operation.value().get(0);
            JsonNode argument = operation.value().get(1);
            ObjectNode body = Message.newBody(operation.function());
            body.set("key", key);
            switch (operation.function()) {
                case "read" -> {
                    return Message.JSON.createArrayNode().add(key).add(readValue(rpc, body));
                }
                case "write" -> body.set("value", argument);
                default -> {
                    body.set("from", argument.get(0));
                    body.set("to", argument.get(1));
                }
            }
            rpc.ask(body);
            return operation.value();
        };
    }

    private static JsonNode readValue(NodeRpc rpc, ObjectNode body) throws RpcException, InterruptedException {
        try {
            return rpc.ask(body, "value").get("value");
        } catch (RpcException e) {
            if (e.code() == ErrorCode.KEY_DOES_NOT_EXIST.code()) {
                return NullNode.getInstance();
            }
            throw e;
        }
    }
}
