package io.dsfm.maelstrom.harness.operation;

import com.fasterxml.jackson.databind.node.NullNode;
import io.dsfm.maelstrom.protocol.Message;
import java.util.Set;

/** Generates {@code unique-ids} requests. */
final class UniqueIdsWorkload implements Workload {

    @Override
    public Set<String> functions() {
        return Set.of("generate");
    }

    @Override
    public Invocation next(int thread) {
        return Invocation.write("generate", NullNode.getInstance());
    }

    @Override
    public boolean hasReusableClients() {
        return true;
    }

    @Override
    public WorkloadClient client(NodeRpc rpc) {
        return operation -> rpc.ask(Message.newBody("generate"), "id").get("id");
    }
}
