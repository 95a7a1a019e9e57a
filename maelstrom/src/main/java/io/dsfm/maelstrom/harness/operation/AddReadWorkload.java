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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/**
 * Generates the workloads that add to one set or counter, and read it whole.
 *
 * @param addKey the request's field for the addend
 * @param readKey the reply's field for the set or the sum
 */
record AddReadWorkload(String addFunction, String addKey, String readKey, IntSupplier addends, Random random)
        implements Workload {
    private static final String DELTA = "delta";

    static Workload set(String addFunction, String addKey, String readKey, Random random) {
        return new AddReadWorkload(addFunction, addKey, readKey, new AtomicInteger()::getAndIncrement, random);
    }

    static Workload counter(int smallestDelta, Random random) {
        return new AddReadWorkload("add", DELTA, "value", () -> smallestDelta + random.nextInt(10), random);
    }

    @Override
    public Set<String> functions() {
        return Set.of(addFunction, "read");
    }

    @Override
    public Invocation next(int thread) {
        return random.nextBoolean()
                ? Invocation.write(addFunction, IntNode.valueOf(addends.getAsInt()))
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
                JsonNode value = rpc.ask(Message.newBody("read"), readKey).get(readKey);
                if (addKey.equals(DELTA)) {
                    rpc.require(value.isIntegralNumber(), "not an integer", operation.value(), value);
                } else {
                    rpc.require(value.isArray(), "not an array", operation.value(), value);
                }
                return value;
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
