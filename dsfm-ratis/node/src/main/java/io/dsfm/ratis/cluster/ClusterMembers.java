package io.dsfm.ratis.cluster;

import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.NodeConfig.Role;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Performs membership changes and leadership transfers on a {@link LocalCluster}, retrying across leader changes.
 *
 * <p>Threading: any thread.
 */
record ClusterMembers(LocalCluster cluster) {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long PAUSE_MILLIS = 50;

    void add(NodeProcess node) {
        MemberRequest request = request(MemberAction.ADD_MEMBER, node.id())
                .setRaftAddress(node.config().self().raftAddress().toString())
                .setClientAddress(node.clientAddress().toString())
                .setObserver(node.config().self().role() == Role.OBSERVER)
                .build();
        change(request, Optional::isPresent);
    }

    void promote(String node) {
        change(
                request(MemberAction.PROMOTE_MEMBER, node).build(),
                member -> member.filter(MemberStatus::getVotes).isPresent());
    }

    void remove(String node) {
        change(request(MemberAction.REMOVE_MEMBER, node).build(), Optional::isEmpty);
    }

    void lead(String node) {
        attempt("lead: node=" + node, leader -> leader.getNode().equals(node), client -> client.transfer(node));
    }

    private void change(MemberRequest request, Predicate<Optional<MemberStatus>> isDone) {
        attempt(
                request.getAction() + ": node=" + request.getNode(),
                leader -> !leader.getVotersChanging() && isDone.test(member(leader, request.getNode())),
                client -> client.welcome().getNode().equals(request.getNode())
                        ? transferAway(client, request.getNode())
                        : client.changeMember(request));
    }

    /** Moves leadership to another live voter, because the leader cannot remove itself. */
    private CompletableFuture<Void> transferAway(NodeClient leader, String node) {
        return leader.status()
                .thenCompose(status -> status.getMembersList().stream()
                        .filter(member -> member.getVotes() && !member.getNode().equals(node))
                        .map(MemberStatus::getNode)
                        .filter(other -> cluster.nodes().stream()
                                .anyMatch(process -> process.id().equals(other) && process.isAlive()))
                        .findFirst()
                        .map(leader::transfer)
                        .orElseGet(() -> CompletableFuture.failedFuture(
                                new ClusterException("no other live voter can become leader"))));
    }

    private void attempt(String what, Predicate<Status> isDone, Function<NodeClient, CompletableFuture<Void>> step) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        String reason = "no leader";
        while (true) {
            NodeProcess leader = cluster.leader().orElse(null);
            Optional<Status> status = leader == null ? Optional.empty() : leader.status();
            if (status.filter(Status::getLeaderReady).filter(isDone).isPresent()) {
                return;
            }
            if (System.nanoTime() - deadline > 0) {
                throw new ClusterException(
                        "operation timed out: " + what + ", timeout=" + TIMEOUT + ", last reason: " + reason);
            }
            if (leader != null) {
                try (NodeClient client = NodeClient.connect(
                        leader.clientAddress(), leader.config().group(), leader.tls(), TIMEOUT)) {
                    step.apply(client).join();
                } catch (GroupClientException | CompletionException e) {
                    reason = String.valueOf(e.getMessage());
                }
            }
            LocalCluster.pause(PAUSE_MILLIS, "during a membership change");
        }
    }

    private static Optional<MemberStatus> member(Status leader, String node) {
        return leader.getMembersList().stream()
                .filter(member -> member.getNode().equals(node))
                .findFirst();
    }

    private static MemberRequest.Builder request(MemberAction action, String node) {
        return MemberRequest.newBuilder().setAction(action).setNode(node);
    }
}
