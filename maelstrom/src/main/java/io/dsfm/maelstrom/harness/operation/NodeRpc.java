package io.dsfm.maelstrom.harness.operation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.harness.net.RpcClient;
import io.dsfm.maelstrom.harness.net.RpcException;
import java.time.Duration;
import java.util.Set;

/** Sends a client's requests to the node that the client is bound to. */
public record NodeRpc(RpcClient client, String node, Duration timeout) {

    ObjectNode ask(ObjectNode body, String... replyKeys) throws RpcException, InterruptedException {
        return client.ask(node, body, Set.of(replyKeys), timeout);
    }

    /** Fails the run if a reply does not match its request. */
    void require(boolean matches, String problem, JsonNode request, JsonNode reply) throws RpcException {
        if (!matches) {
            throw client.malformed(node, problem, request, reply);
        }
    }
}
