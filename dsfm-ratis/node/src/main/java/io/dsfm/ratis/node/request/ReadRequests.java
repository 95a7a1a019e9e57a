package io.dsfm.ratis.node.request;

import io.dsfm.ratis.network.gateway.NodeService.DatedAnswer;
import io.dsfm.ratis.network.gateway.QueryTicket;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.network.gateway.StreamSink;
import io.dsfm.ratis.node.group.coordination.StalenessProtocol;
import io.dsfm.ratis.node.group.election.Leadership;
import io.dsfm.ratis.node.group.join.Rivals;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.Subscribe;
import io.dsfm.ratis.raft.Raft;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Serves queries and subscriptions, or refuses them if this node's state may be stale.
 *
 * <p>Threading: any thread; nothing blocks.
 */
public record ReadRequests(
        String node,
        Raft log,
        Members members,
        Leadership leadership,
        Execution execution,
        Rivals rivals,
        StalenessProtocol staleness) {

    public CompletableFuture<byte[]> query(String caller, byte[] query, QueryTicket ticket) {
        if (!log.isLeader() || rivals.refusal() != null) {
            // Only the leader answers, since a follower may lag behind the released results.
            return CompletableFuture.failedFuture(new RefusedException(leadership.refusal()));
        }
        return log.readBarrier()
                .thenCompose(confirmed -> execution.queries().query(caller, query, ticket))
                .exceptionally(failure -> {
                    throw new CompletionException(leadership.explain("the query was not answered", failure));
                });
    }

    public CompletableFuture<DatedAnswer> queryHere(String caller, byte[] query, QueryTicket ticket) {
        if (!members.list().isObserver(node) || rivals.refusal() != null) {
            return query(caller, query, ticket).thenApply(answer -> new DatedAnswer(answer, 0));
        }
        Long asOfNanos = staleness.asOfNanos(); // read first, so that the queried state is at least this fresh
        if (asOfNanos == null) {
            String why = "this node has not heard from a leader yet, so the age of its state is unknown";
            return CompletableFuture.failedFuture(new RefusedException(leadership.refusal(RefusalReason.BUSY, why)));
        }
        return execution
                .queries()
                .queryHere(caller, query, ticket)
                .thenApply(answer -> new DatedAnswer(answer, System.nanoTime() - asOfNanos));
    }

    public void subscribe(Subscribe request, StreamSink sink) {
        String refusal = rivals.refusal();
        if (execution.isRestoring()) {
            execution.stream().redirect(request, sink, "this node is restoring its state");
        } else if (refusal == null) {
            execution.stream().subscribe(request, sink);
        } else {
            execution.stream().redirect(request, sink, refusal);
        }
    }
}
