package io.dsfm.maelstrom.harness.operation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.harness.net.RpcException;
import io.dsfm.maelstrom.protocol.Message;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Generates Maelstrom's two grow-only set workloads, {@code g-set} and {@code broadcast}. */
final class SetWorkload implements Workload {

    private final String addFunction;
    private final String addKey;
    private final String readKey;
    private final Random random;
    private int nextElement;

    private SetWorkload(String addFunction, String addKey, String readKey, Random random) {
        this.addFunction = addFunction;
        this.addKey = addKey;
        this.readKey = readKey;
        this.random = random;
    }

    static SetWorkload growOnlySet(Random random) {
        return new SetWorkload("add", "element", "value", random);
    }

    static SetWorkload broadcast(Random random) {
        return new SetWorkload("broadcast", "message", "messages", random);
    }

    @Override
    public Set<String> functions() {
        return Set.of(addFunction, "read");
    }

    @Override
    public Invocation next(int thread) {
        return random.nextBoolean()
                ? Invocation.write(addFunction, IntNode.valueOf(nextElement++))
                : Invocation.read("read", NullNode.getInstance());
    }

    @Override
    public List<Invocation> finals(int thread) {
        return List.of(Invocation.read("read", NullNode.getInstance()).asFinal());
    }

    @Override
    public WorkloadClient client(NodeRpc rpc) {
        return operation -> {
            if (operation.function().equals("read")) {
                JsonNode elements = rpc.ask(Message.newBody("read"), readKey).get(readKey);
                rpc.require(elements.isArray(), "not an array", operation.value(), elements);
                return elements;
            }
            rpc.ask(Message.newBody(addFunction).set(addKey, operation.value()));
            return operation.value();
        };
    }

    @Override
    public void prepareNode(NodeRpc rpc, List<String> nodes) throws RpcException, InterruptedException {
        if (!addFunction.equals("broadcast")) {
            return;
        }
        ObjectNode body = Message.newBody("topology");
        ObjectNode topology = body.putObject("topology");
        for (String node : nodes) {
            ArrayNode neighbours = topology.putArray(node);
            nodes.stream().filter(other -> !other.equals(node)).forEach(neighbours::add);
        }
        rpc.ask(body);
    }
}
