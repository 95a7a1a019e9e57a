package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.fault.call.FallbackPoll;
import io.dsfm.ratis.core.race.FallbackVerdict;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The other nodes, as a {@link FallbackPoll} needs them.
 *
 * <p>Threading: called in the release duty cycle; must not block.
 */
public interface FallbackPeers {

    /** A group of one, until the node is connected to its peers. */
    FallbackPeers NONE = new FallbackPeers() {
        @Override
        public FallbackPoll.Group group() {
            return new FallbackPoll.Group("", List.of(""), "");
        }

        @Override
        public CompletableFuture<List<FallbackVerdict>> ask(FallbackPoll.Request request) {
            throw new IllegalStateException("no such node: node=" + request.voter());
        }
    };

    FallbackPoll.Group group();

    /** Sends a request. The future completes with one verdict per question, or fails, in bounded time. */
    CompletableFuture<List<FallbackVerdict>> ask(FallbackPoll.Request request);
}
