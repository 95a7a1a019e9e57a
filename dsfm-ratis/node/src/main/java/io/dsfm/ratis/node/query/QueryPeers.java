package io.dsfm.ratis.node.query;

import io.dsfm.ratis.network.gateway.QueryTicket;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The other nodes, as {@link QueryAgreement} sees them.
 *
 * <p>Threading: called in the release duty cycle; must not block.
 */
public interface QueryPeers {

    String self();

    List<String> voters();

    /** Returns the node's vote. The future does not fail, and completes soon after the ticket's caller has gone. */
    CompletableFuture<QueryVote> ask(String node, PinnedQuery query, QueryTicket ticket);

    /** Tells the node that a majority has contradicted its answer. */
    void tellOutvoted(String node, QueryVote.Answered vote);
}
