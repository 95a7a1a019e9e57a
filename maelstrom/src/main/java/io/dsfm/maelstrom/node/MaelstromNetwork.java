package io.dsfm.maelstrom.node;

import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.peer.PeerReceiver;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Carries DSFM's peer messages (votes, entries, snapshots, read indexes and progress) over Maelstrom's network.
 *
 * <p>Threading: any thread.
 *
 * <p>Failure: Maelstrom does not expose connectivity, so a peer counts as connected until {@link #setClosed} says
 * otherwise, and a request to an unreachable peer times out.
 */
final class MaelstromNetwork implements PeerNetwork {

    /**
     * Multiplies the timeout for snapshots, which a follower may have to write before it responds. The factor is small
     * because the leader sends that follower nothing else while it waits, not even heartbeats.
     */
    private static final int SNAPSHOT_TIMEOUTS = 3;

    private final String self;
    private final PeerRpc rpc;
    private final Duration timeout;
    private final Set<String> closed = ConcurrentHashMap.newKeySet();
    private volatile @Nullable PeerReceiver receiver;

    /** The caller keeps ownership of {@code rpc}. {@code timeout} applies to each request. */
    MaelstromNetwork(String self, PeerRpc rpc, Duration timeout) {
        this.self = self;
        this.rpc = rpc;
        this.timeout = timeout;
    }

    @Override
    public void start(PeerReceiver newReceiver) {
        receiver = newReceiver;
    }

    @Override
    public CompletableFuture<byte[]> ask(String node, PeerMessage message, byte[] body) {
        if (closed.contains(node)) {
            return CompletableFuture.failedFuture(new PeerException("the link is closed: node=" + node));
        }
        boolean isSnapshot = message == PeerMessage.INSTALL_SNAPSHOT;
        return rpc.ask(node, name(message), body, isSnapshot ? timeout.multipliedBy(SNAPSHOT_TIMEOUTS) : timeout);
    }

    @Override
    public void tell(String node, PeerMessage message, byte[] body) {
        if (!closed.contains(node)) {
            rpc.tell(node, name(message), body);
        }
    }

    /**
     * Closes or reopens the link to a peer. The node sees a closed link as it would over sockets after the peer's exit: as a
     * connection reset followed by a refused connection.
     */
    synchronized void setClosed(String node, boolean isClosed) {
        PeerReceiver started = receiver;
        boolean hasChanged = isClosed != closed.contains(node);
        if (isClosed) {
            closed.add(node);
        } else {
            closed.remove(node);
        }
        if (started == null || !hasChanged) {
            return;
        }
        if (isClosed) {
            rpc.failPending(node);
            started.onLinkDown(node);
            started.onGone(node);
        } else {
            started.onLinkUp(node);
        }
    }

    /** Handles a peer's request. Fails if the method is unknown or this node has not started. */
    CompletableFuture<byte[]> onAsk(String from, String method, byte[] data) {
        PeerReceiver started = receiver;
        Optional<PeerMessage> message = message(method);
        if (started == null || message.isEmpty()) {
            return CompletableFuture.failedFuture(new PeerException(
                    started == null ? "not started: node=" + self : "unknown peer message: what=" + method));
        }
        return started.onAsk(from, message.get(), data);
    }

    void onTell(String from, String method, byte[] data) {
        PeerReceiver started = receiver;
        if (started != null) {
            message(method).ifPresent(message -> started.onTell(from, message, data));
        }
    }

    @Override
    public boolean isConnected(String node) {
        return receiver != null && !closed.contains(node);
    }

    /** A placeholder, since this network has no socket. */
    @Override
    public InetSocketAddress address() {
        return InetSocketAddress.createUnresolved(self, 1);
    }

    @Override
    public void close() {
        receiver = null;
    }

    private static String name(PeerMessage message) {
        return message.name().toLowerCase(Locale.ROOT);
    }

    private static Optional<PeerMessage> message(String name) {
        return Stream.of(PeerMessage.values())
                .filter(message -> name(message).equals(name))
                .findFirst();
    }
}
