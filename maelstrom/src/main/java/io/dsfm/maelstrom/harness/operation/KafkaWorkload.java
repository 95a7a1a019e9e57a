package io.dsfm.maelstrom.harness.operation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.dsfm.maelstrom.protocol.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Generates {@code kafka} operations on per-key logs. A client without keys gets an assignment before it polls. In the
 * final phase, each client reads all logs from the start until a poll is empty.
 */
final class KafkaWorkload implements Workload {

    private static final int ACTIVE_KEYS = 4;
    private static final int MAX_SENDS = 150;

    private final Random random;
    private final List<String> keys = new ArrayList<>();
    private final int[] sends = new int[ACTIVE_KEYS];
    private final String[] active = new String[ACTIVE_KEYS];
    private int nextMessage;

    KafkaWorkload(Random random) {
        this.random = random;
        for (int slot = 0; slot < ACTIVE_KEYS; slot++) {
            rotateKey(slot);
        }
    }

    private void rotateKey(int slot) {
        active[slot] = Integer.toString(keys.size());
        sends[slot] = 0;
        keys.add(active[slot]);
    }

    @Override
    public Set<String> functions() {
        return Set.of("send", "poll");
    }

    @Override
    public Invocation next(int thread) {
        int kind = random.nextInt(20);
        if (kind < 9) {
            return send();
        }
        if (kind < 17) {
            return poll();
        }
        return kind < 19 ? Invocation.write("commit_offsets", NullNode.getInstance()) : assign();
    }

    private Invocation send() {
        int slot = random.nextInt(ACTIVE_KEYS);
        ArrayNode steps = Message.JSON.createArrayNode();
        steps.addArray().add("send").add(active[slot]).add(nextMessage++);
        if (++sends[slot] >= MAX_SENDS) {
            rotateKey(slot);
        }
        return Invocation.write("send", steps);
    }

    static Invocation poll() {
        ArrayNode steps = Message.JSON.createArrayNode();
        steps.addArray().add("poll");
        return Invocation.read("poll", steps);
    }

    /** Assigns a random non-empty subset of the active keys. */
    Invocation assign() {
        List<String> some = new ArrayList<>(List.of(active));
        Collections.shuffle(some, random);
        return assign(some.subList(0, 1 + random.nextInt(some.size())));
    }

    private static Invocation assign(List<String> keys) {
        return Invocation.read("assign", Message.JSON.valueToTree(keys));
    }

    @Override
    public List<Invocation> finals(int thread) {
        return List.of(assign(keys).asFinal(), poll().asFinal());
    }

    @Override
    public boolean mustRepeat(Invocation operation, JsonNode result) {
        return operation.function().equals("poll")
                && !result.get(0).get(1).valueStream().allMatch(JsonNode::isEmpty);
    }

    @Override
    public WorkloadClient client(NodeRpc rpc) {
        return new KafkaClient(rpc, this::assign);
    }
}
