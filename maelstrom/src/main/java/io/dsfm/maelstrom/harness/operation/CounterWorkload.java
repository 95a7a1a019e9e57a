package io.dsfm.maelstrom.harness.operation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.NullNode;
import io.dsfm.maelstrom.protocol.Message;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** Generates {@code g-counter} (increments only) and {@code pn-counter} (increments and decrements). */
record CounterWorkload(int smallestDelta, Random random) implements Workload {

    @Override
    public Set<String> functions() {
        return Set.of("add", "read");
    }

    @Override
    public Invocation next(int thread) {
        return random.nextBoolean()
                ? Invocation.write("add", IntNode.valueOf(smallestDelta + random.nextInt(10)))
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
                JsonNode value = rpc.ask(Message.newBody("read"), "value").get("value");
                rpc.require(value.isIntegralNumber(), "not an integer", operation.value(), value);
                return value;
            }
            rpc.ask(Message.newBody("add").set("delta", operation.value()));
            return operation.value();
        };
    }
}
