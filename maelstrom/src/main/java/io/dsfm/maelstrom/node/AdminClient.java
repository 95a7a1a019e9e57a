package io.dsfm.maelstrom.node;

import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.NodeConnector;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.wire.LocalTransport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Sends the requests of {@code dsfm member} to this node's client port, each on its own thread and connection. */
record AdminClient(LocalTransport transport, HostPort address) {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    CompletableFuture<Status> status() {
        return ask(NodeClient::glance);
    }

    /** Adds, promotes or removes a node, or transfers leadership to it. */
    CompletableFuture<Void> change(String action, String node) {
        return ask(client ->
                action.equals("transfer") ? client.transfer(node) : client.changeMember(request(action, node)));
    }

    private static MemberRequest request(String action, String node) {
        MemberRequest.Builder member = MemberRequest.newBuilder().setNode(node);
        switch (action) {
            case "add" ->
                member.setAction(MemberAction.ADD_MEMBER)
                        .setRaftAddress(GroupNode.member(node).raftAddress().toString())
                        .setClientAddress(GroupNode.member(node).clientAddress().toString());
            case "promote" -> member.setAction(MemberAction.PROMOTE_MEMBER);
            case "remove" -> member.setAction(MemberAction.REMOVE_MEMBER);
            default ->
                throw new IllegalArgumentException(
                        "unknown action: action=" + action + ", accepted: add, promote, remove, transfer");
        }
        return member.build();
    }

    private <T> CompletableFuture<T> ask(Function<NodeClient, CompletableFuture<T>> request) {
        Supplier<T> exchange = () -> {
            try (NodeClient client = new NodeConnector(List.of(), "", null).connect(transport, address, TIMEOUT)) {
                return request.apply(client).join();
            }
        };
        return CompletableFuture.supplyAsync(exchange, task -> Daemons.start("admin", task));
    }
}
