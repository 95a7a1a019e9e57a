package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.base.member.VoterPoll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Sends the requests of a {@link VoterPoll}. */
public final class Polls {
    private Polls() {}

    /** Asks those of the nodes that have no request in flight. Completes, always normally, once these requests have ended. */
    public static <R> CompletableFuture<Void> ask(
            VoterPoll<R> poll, Collection<String> nodes, Function<String, CompletableFuture<R>> question) {
        List<CompletableFuture<?>> requests = new ArrayList<>();
        for (String node : nodes) {
            if (poll.tryBegin(node)) {
                requests.add(send(poll, node, question));
            }
        }
        return CompletableFuture.allOf(requests.toArray(CompletableFuture<?>[]::new));
    }

    private static <R> CompletableFuture<?> send(
            VoterPoll<R> poll, String node, Function<String, CompletableFuture<R>> question) {
        try {
            return question.apply(node).handle((reply, failure) -> {
                poll.onEnded(node, reply);
                return true;
            });
        } catch (RuntimeException e) {
            poll.onEnded(node, null); // so that it can be asked again
            throw e;
        }
    }

    /** Asks each node once, and waits for the replies. A node that is silent or fails has none. */
    public static <R> Map<String, R> askOnce(
            Collection<String> nodes, Duration timeout, Function<String, CompletableFuture<R>> question) {
        VoterPoll<R> poll = new VoterPoll<>();
        await(ask(poll, nodes, question), timeout);
        return poll.replies();
    }

    /** Waits for requests, which stay in flight after the timeout. */
    public static void await(CompletableFuture<Void> asked, Duration timeout) {
        asked.copy()
                .completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS)
                .join();
    }
}
