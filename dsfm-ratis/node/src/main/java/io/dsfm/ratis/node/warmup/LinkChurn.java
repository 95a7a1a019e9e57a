package io.dsfm.ratis.node.warmup;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.network.peer.PeerSockets;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.tls.ClientTls;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and closes peer and client connections until the JIT has compiled that code. A node rarely runs it before a
 * failover and then runs it many times in a burst. Interpreted, it would block the event loop for as long as an
 * election takes.
 *
 * <p>Threading: one thread, which it blocks.
 */
record LinkChurn(
        String group, List<HostPort> addresses, @Nullable ClientTls tls) {

    private static final Logger LOG = LoggerFactory.getLogger(LinkChurn.class);
    /** Each reconnection runs the code at four connection ends, so the total exceeds the JIT threshold of 200 calls. */
    private static final int RECONNECTIONS = 60;
    /** Each client connects to three nodes. */
    private static final int CLIENTS = 80;

    private static final int CLIENT_WINDOW = 16;
    /** The time limit for each phase. With TLS or on a busy machine, fewer connections fit. */
    private static final long LIMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /** The warm-up's own client has id 1. */
    private static final long FIRST_CLIENT_ID = 2;

    /** Reconnects each node's peer connections, round robin. */
    void nodes(List<PeerNetwork> networks) throws InterruptedException {
        long startNanos = System.nanoTime();
        for (int i = 0; i < RECONNECTIONS && isInTime(startNanos); i++) {
            if (networks.get(i % networks.size()) instanceof PeerSockets sockets && !isDone(sockets.reconnect())) {
                return;
            }
        }
    }

    /** Connects clients one at a time, each of which opens a session and closes. */
    void clients() throws InterruptedException {
        long startNanos = System.nanoTime();
        for (int i = 0; i < CLIENTS && isInTime(startNanos); i++) {
            ClientOptions options = new ClientOptions(addresses, group, FIRST_CLIENT_ID + i, CLIENT_WINDOW, TIMEOUT);
            try (GroupClient client = GroupClient.connect(options.with(tls))) {
                if (!isDone(client.ready())) {
                    return;
                }
            }
        }
    }

    /**
     * Waits for a step. Returns false on failure or timeout, so that the caller skips ahead to the more important rest
     * of the warm-up.
     */
    private static boolean isDone(CompletableFuture<?> step) throws InterruptedException {
        try {
            step.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("skipping the rest of the connection warm-up: {}", e.toString());
            return false;
        }
    }

    private static boolean isInTime(long startNanos) {
        return System.nanoTime() - startNanos < LIMIT_NANOS;
    }
}
