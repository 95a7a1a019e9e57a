package io.dsfm.maelstrom.harness.operation;

import com.fasterxml.jackson.databind.node.TextNode;
import io.dsfm.maelstrom.protocol.Message;
import java.util.Random;
import java.util.Set;

/** Generates {@code echo} requests. */
record EchoWorkload(Random random) implements Workload {

    @Override
    public Set<String> functions() {
        return Set.of("echo");
    }

    @Override
    public Invocation next(int thread) {
        return Invocation.read("echo", TextNode.valueOf("Please echo " + random.nextInt(128)));
    }

    @Override
    public WorkloadClient client(NodeRpc rpc) {
        return operation -> rpc.ask(Message.newBody("echo").set("echo", operation.value()), "echo")
                .get("echo");
    }
}
