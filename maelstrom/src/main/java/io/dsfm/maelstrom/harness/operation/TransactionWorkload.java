package io.dsfm.maelstrom.harness.operation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.dsfm.maelstrom.protocol.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Generates transactions of one to four micro-operations for {@code txn-list-append} and {@code txn-rw-register}. As in
 * Elle's generator, values are unique per key, the key distribution is skewed, and a key is retired after a number of
 * writes.
 */
final class TransactionWorkload implements Workload {

    private static final int MAX_LENGTH = 4;
    private static final int ACTIVE_KEYS = 6;
    private static final int MAX_WRITES = 16;
    /** The number of keys per transaction when the final phase reads all keys. */
    private static final int FINAL_KEYS = 32;

    private final String writeFunction;
    private final Random random;
    private final int[] activeKeys = new int[ACTIVE_KEYS];
    private final Map<Integer, Integer> writes = new HashMap<>();
    private int nextKey;

    TransactionWorkload(String writeFunction, Random random) {
        this.writeFunction = writeFunction;
        this.random = random;
        Arrays.setAll(activeKeys, slot -> nextKey++);
    }

    @Override
    public Set<String> functions() {
        return Set.of("txn");
    }

    @Override
    public Invocation next(int thread) {
        ArrayNode steps = Message.JSON.createArrayNode();
        int length = 1 + random.nextInt(MAX_LENGTH);
        boolean hasEffect = false;
        for (int i = 0; i < length; i++) {
            int slot = slot();
            if (random.nextBoolean()) {
                read(steps, activeKeys[slot]);
            } else {
                write(steps, slot);
                hasEffect = true;
            }
        }
        return new Invocation("txn", steps, hasEffect, false);
    }

    /** Picks a slot from an exponential distribution: each is half as likely as the previous one. */
    private int slot() {
        return Math.min(Integer.numberOfTrailingZeros(random.nextInt()), ACTIVE_KEYS - 1);
    }

    private static void read(ArrayNode steps, int key) {
        steps.addArray().add("r").add(key).addNull();
    }

    private void write(ArrayNode steps, int slot) {
        int key = activeKeys[slot];
        int value = writes.merge(key, 1, Integer::sum);
        steps.addArray().add(writeFunction).add(key).add(value);
        if (value >= MAX_WRITES) {
            activeKeys[slot] = nextKey++;
        }
    }

    @Override
    public List<Invocation> finals(int thread) {
        List<Invocation> finals = new ArrayList<>();
        for (int first = 0; first < nextKey; first += FINAL_KEYS) {
            ArrayNode steps = Message.JSON.createArrayNode();
            for (int key = first; key < Math.min(first + FINAL_KEYS, nextKey); key++) {
                read(steps, key);
            }
            finals.add(Invocation.read("txn", steps).asFinal());
        }
        return finals;
    }

    @Override
    public boolean hasReusableClients() {
        return true;
    }

    @Override
    public WorkloadClient client(NodeRpc rpc) {
        return operation -> {
            JsonNode done = rpc.ask(Message.newBody("txn").set("txn", operation.value()), "txn")
                    .get("txn");
            rpc.require(matches(operation.value(), done), "a different transaction", operation.value(), done);
            return done;
        };
    }

    /** Whether the reply is the requested transaction with its reads filled in. */
    private boolean matches(JsonNode request, JsonNode done) {
        boolean matches = done.isArray() && done.size() == request.size();
        for (int i = 0; matches && i < request.size(); i++) {
            JsonNode step = done.get(i);
            matches = step.isArray()
                    && step.size() == 3
                    && step.get(0).equals(request.get(i).get(0))
                    && step.get(1).equals(request.get(i).get(1))
                    && (request.get(i).get(0).asText().equals("r")
                            ? isReadable(step.get(2))
                            : step.get(2).equals(request.get(i).get(2)));
        }
        return matches;
    }

    private boolean isReadable(JsonNode value) {
        return value.isNull() || (writeFunction.equals("append") ? value.isArray() : value.isIntegralNumber());
    }
}
