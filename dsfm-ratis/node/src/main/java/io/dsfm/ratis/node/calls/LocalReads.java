package io.dsfm.ratis.node.calls;

import com.google.protobuf.MessageLite;
import io.dsfm.ratis.network.gateway.QueryTicket;
import io.dsfm.ratis.node.query.QueryRunner;
import java.util.concurrent.Executor;

/**
 * Asks this node's service for {@code $Outbox} or {@code $Describe}, on a leader or a follower. The answer is committed, and
 * reflects every result that this node has released.
 *
 * <p>Threading: any thread. Callbacks run on {@code loop}.
 */
public record LocalReads(QueryRunner queries, Executor loop) {

    public void read(String name, MessageLite request, GroupLink.Callback callback) {
        queries.queryHere("", ServiceWire.request(name, request), new QueryTicket())
                .whenCompleteAsync((reply, failure) -> ServiceWire.complete(callback, reply, failure), loop);
    }
}
