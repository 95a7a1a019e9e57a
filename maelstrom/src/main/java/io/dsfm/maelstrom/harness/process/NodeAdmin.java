package io.dsfm.maelstrom.harness.process;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.harness.net.Network;
import io.dsfm.maelstrom.harness.net.RpcClient;
import io.dsfm.maelstrom.harness.net.RpcException;
import io.dsfm.maelstrom.protocol.Message;
import io.dsfm.ratis.harness.fault.Partition;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Asks running nodes about the group, changes its members, and closes their links. Its client stays open, so that late replies have
 * a destination.
 *
 * <p>Threading: one thread.
 */
public final class NodeAdmin {

    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration CHANGE_TIMEOUT = Duration.ofSeconds(5);
    private static final Set<String> STATUS_KEYS =
            Set.of("leads", "term", "last_index", "commit_index", "voters", "learners");

    private final RpcClient client;
    private final List<String> nodes;

    /** The group as its leader sees it. The members are those of the latest configuration, which may be uncommitted. */
    public record Leader(
            String node, long term, long lastIndex, long commitIndex, List<String> voters, List<String> learners) {}

    public NodeAdmin(Network network, List<String> nodes) {
        this.client = new RpcClient(network);
        this.nodes = List.copyOf(nodes);
    }

    /** Returns the leader with the highest term among these nodes, or null if none is ready to serve. */
    public @Nullable Leader leader(List<String> candidates) throws InterruptedException {
        Leader leader = null;
        for (String node : candidates) {
            try {
                ObjectNode status = client.ask(node, Message.newBody("dsfm_members"), STATUS_KEYS, STATUS_TIMEOUT);
                long term = status.path("term").asLong();
                if (status.path("leads").asBoolean() && (leader == null || term > leader.term())) {
                    leader = new Leader(
                            node,
                            term,
                            status.path("last_index").asLong(),
                            status.path("commit_index").asLong(),
                            Message.texts(status.path("voters")),
                            Message.texts(status.path("learners")));
                }
            } catch (RpcException e) {
                // The node is down or busy.
            }
        }
        return leader;
    }

    /** Asks the leader to add, promote or remove a node, or to transfer leadership to it, and waits for the answer. */
    public void change(String leader, String action, String node) throws RpcException, InterruptedException {
        client.ask(leader, request(action, node), Set.of(), CHANGE_TIMEOUT);
    }

    /** Like {@link #change}, without waiting. */
    public void beginChange(String leader, String action, String node) {
        client.tell(leader, request(action, node));
    }

    private static ObjectNode request(String action, String node) {
        return Message.newBody("dsfm_change").put("action", action).put("node", node);
    }

    /** Makes the nodes see the partition's links as closed, and all others as open. */
    public void closeLinks(Partition partition) {
        for (String node : nodes) {
            ObjectNode body = Message.newBody("dsfm_links");
            ArrayNode closed = body.putArray("closed");
            nodes.stream().filter(peer -> partition.cuts(node, peer)).forEach(closed::add);
            client.tell(node, body);
        }
    }
}
