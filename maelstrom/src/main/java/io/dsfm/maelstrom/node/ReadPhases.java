package io.dsfm.maelstrom.node;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;

/**
 * Sets up the conditions for a stale read under Maelstrom, whose clients write to every node at all times, and whose
 * partitions are silent. A leader that is cut off holds back its answers once it has an uncommitted write, which hides any
 * stale read. This class therefore:
 *
 * <ul>
 *   <li>refuses a write unless a majority answers a probe, so that the minority side of a partition only reads;
 *   <li>refuses all writes for two thirds of the time, so that most partitions begin while the leader is idle;
 *   <li>reports the link to a silent peer as closed, so that fast failover elects a leader while the old one still leads.
 * </ul>
 *
 * <p>Queries pass through unchanged.
 *
 * <p>Threading: any thread; no method blocks.
 */
final class ReadPhases implements RequestHandler.Group, AutoCloseable {

    /** The {@link PeerRpc} method name of probes. */
    static final String METHOD = "probe";

    private static final long CYCLE_MILLIS = 600;
    private static final long WRITING_MILLIS = 200;
    private static final long PROBE_PAUSE_MILLIS = 50;
    private static final Duration WRITE_PROBE_TIMEOUT = Duration.ofMillis(300);
    /** Long enough that a busy peer is rarely mistaken for a silent one. */
    private static final Duration SILENCE = Duration.ofSeconds(1);

    private final RequestHandler.Group group;
    private final PeerRpc rpc;
    private final List<String> peers;
    private final BiConsumer<String, Boolean> onLink;
    private volatile boolean isClosed;

    /** Starts probing. {@code onLink} receives a peer, and whether the link to it counts as closed. */
    ReadPhases(RequestHandler.Group group, PeerRpc rpc, List<String> peers, BiConsumer<String, Boolean> onLink) {
        this.group = group;
        this.rpc = rpc;
        this.peers = List.copyOf(peers);
        this.onLink = onLink;
        peers.forEach(this::watch);
    }

    private void watch(String peer) {
        var unused = probe(peer, SILENCE)
                .thenAccept(hasAnswered -> onLink.accept(peer, !hasAnswered))
                .thenRunAsync(
                        () -> {
                            if (!isClosed) {
                                watch(peer);
                            }
                        },
                        CompletableFuture.delayedExecutor(PROBE_PAUSE_MILLIS, TimeUnit.MILLISECONDS));
    }

    private CompletableFuture<Boolean> probe(String peer, Duration timeout) {
        return rpc.ask(peer, METHOD, new byte[0], timeout).handle((answer, failure) -> failure == null);
    }

    @Override
    public CompletableFuture<byte[]> submit(byte[] input, Duration deadline) {
        // All nodes run on one machine, so their phases agree.
        if (System.currentTimeMillis() % CYCLE_MILLIS >= WRITING_MILLIS) {
            return CompletableFuture.failedFuture(new NotExecutedException("this phase has only reads"));
        }
        long startNanos = System.nanoTime();
        return reachesMajority()
                .thenCompose(isReached -> isReached
                        ? group.submit(input, deadline.minusNanos(System.nanoTime() - startNanos))
                        : CompletableFuture.failedFuture(new NotExecutedException("this node is in a minority")));
    }

    private CompletableFuture<Boolean> reachesMajority() {
        // This node counts toward the majority, so the peers must supply the rest.
        AtomicInteger missing = new AtomicInteger((peers.size() + 1) / 2);
        CompletableFuture<Boolean> reached = new CompletableFuture<>();
        CompletableFuture<?>[] probes = peers.stream()
                .map(peer -> probe(peer, WRITE_PROBE_TIMEOUT).thenAccept(hasAnswered -> {
                    int stillMissing = hasAnswered ? missing.decrementAndGet() : missing.get();
                    if (stillMissing == 0) {
                        reached.complete(true);
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(probes).thenRun(() -> reached.complete(missing.get() <= 0));
        return reached;
    }

    @Override
    public CompletableFuture<byte[]> query(byte[] query, Duration deadline) {
        return group.query(query, deadline);
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
