package io.dsfm.ratis.node.query;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.race.ReleasePolicy;
import io.dsfm.ratis.network.gateway.QueryTicket;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.QueryPool;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.proto.RefusalReason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;

/**
 * Accepts a node's queries, and owns their bans and the pool for long queries. {@link QueryAgreement} decides how many instances
 * must answer, and {@link Queries} asks each of them.
 *
 * <p>Threading: any thread.
 */
public final class QueryRunner {

    private final ReleaseCycle cycle;
    private final Queries queries;
    private final QueryAgreement agreement;

    public QueryRunner(
            List<Instance> instances,
            EntryFeed feed,
            ReleaseCycle cycle,
            NodeConfig.Arbitration config,
            LongSupplier nanoClock) {
        this.cycle = cycle;
        this.queries = new Queries(
                List.copyOf(instances), feed, cycle, new QueryBans(nanoClock), new QueryPool(config.stall()));
        this.agreement = new QueryAgreement(queries, cycle, ReleasePolicy.parse(config.policy()));
    }

    /**
     * Runs a query on the leader against a state that includes every released result. Never runs inline: Ratis calls
     * this while holding its read locks, and a turn may take other Ratis locks.
     *
     * @return the answer, once it is releasable; fails if this node is not the leader or the state machine throws
     */
    public CompletableFuture<byte[]> query(String caller, byte[] query, QueryTicket ticket) {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        cycle.submit(() -> {
            if (cycle.isLeader()) {
                agreement.ask(caller, query, ticket, reply);
            } else {
                reply.completeExceptionally(
                        new RefusedException(RefusalReason.NOT_LEADER, "this node is not the leader"));
            }
        });
        return reply;
    }

    /** Runs a query on any node, against a state that includes everything it knows to be committed. */
    public CompletableFuture<byte[]> queryHere(String caller, byte[] query, QueryTicket ticket) {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        cycle.submit(() -> agreement.ask(caller, query, ticket, reply));
        return reply;
    }

    /** Like {@link #queryHere}, but {@code reader} answers, on the instance's thread. */
    public CompletableFuture<byte[]> readHere(byte[] query, BiFunction<Instance, Replica, byte[]> reader) {
        CompletableFuture<byte[]> reply = new CompletableFuture<>();
        cycle.submit(() -> queries.read(query, reader, reply));
        return reply;
    }

    public QueryBans bans() {
        return queries.bans();
    }

    public QueryAgreement agreement() {
        return agreement;
    }

    /** Stops the long queries. */
    public void stop() throws InterruptedException {
        queries.pool().stop();
    }
}
