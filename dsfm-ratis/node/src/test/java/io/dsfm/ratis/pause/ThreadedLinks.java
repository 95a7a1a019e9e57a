package io.dsfm.ratis.pause;

import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.peer.PeerReceiver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/**
 * A network in which each link delivers on its own thread, as on a machine with many event loops. A thread that is
 * held on one link therefore does not keep other nodes' messages from racing with it. Use it only for such
 * races: it has no connections, handshakes or membership changes, which {@code MemoryNetwork} has.
 *
 * <p>Threading: any thread.
 */
public final class ThreadedLinks implements AutoCloseable {

    private record Link(String from, String to) {}

    private final Map<String, PeerReceiver> receivers = new ConcurrentHashMap<>();
    private final Map<Link, ExecutorService> threads = new ConcurrentHashMap<>();
    private final Set<Link> cut = ConcurrentHashMap.newKeySet();
    private final Set<Link> muted = ConcurrentHashMap.newKeySet();

    /** For each silenced node, when its requests fail. */
    private final Map<String, CompletableFuture<byte[]>> silenced = new ConcurrentHashMap<>();

    /** The node's requests get no answer until the network heals, whereas those on a cut link fail at once. */
    public void silence(String node) {
        silenced.putIfAbsent(node, new CompletableFuture<>());
    }

    /** {@code from} can no longer send to {@code to}. Replies and messages in flight still arrive. */
    public void cut(String from, String to) {
        cut.add(new Link(from, to));
    }

    /** Loses the one-way messages from {@code from} to {@code to}. Raft's requests still arrive. */
    public void mute(String from, String to) {
        muted.add(new Link(from, to));
    }

    public void heal(String from, String to) {
        if (cut.remove(new Link(from, to))) {
            deliver(to, from, () -> receivers.get(from).onLinkUp(to));
        }
    }

    public void heal() {
        muted.clear();
        silenced.keySet().forEach(node -> silenced.remove(node).completeExceptionally(new PeerException("no reply")));
        cut.forEach(link -> heal(link.from(), link.to()));
    }

    private void deliver(String from, String to, Runnable message) {
        try {
            threads.computeIfAbsent(new Link(from, to), link -> Executors.newSingleThreadExecutor())
                    .submit(() -> Pause.on(to, Executors.callable(message)));
        } catch (RejectedExecutionException e) {
            // the test is over
        }
    }

    /** The network as {@code self} sees it. */
    public PeerNetwork of(String self) {
        return new PeerNetwork() {
            @Override
            public void start(PeerReceiver receiver) {
                receivers.put(self, receiver);
            }

            @Override
            public CompletableFuture<byte[]> ask(String node, PeerMessage message, byte[] body) {
                CompletableFuture<byte[]> timeout = silenced.get(self);
                if (timeout != null) {
                    return timeout.copy();
                }
                PeerReceiver receiver = receivers.get(node);
                if (receiver == null || !isConnected(node)) {
                    return CompletableFuture.failedFuture(new PeerException("cut off: node=" + node));
                }
                CompletableFuture<byte[]> answer = new CompletableFuture<>();
                deliver(self, node, () -> {
                    receiver.onAsk(self, message, body)
                            .whenComplete((reply, failure) -> deliver(node, self, () -> {
                                if (failure == null) {
                                    answer.complete(reply);
                                } else {
                                    answer.completeExceptionally(new IOException(failure));
                                }
                            }));
                });
                return answer;
            }

            @Override
            public void tell(String node, PeerMessage message, byte[] body) {
                if (isConnected(node) && !muted.contains(new Link(self, node))) {
                    deliver(self, node, () -> receivers.get(node).onTell(self, message, body));
                }
            }

            @Override
            public boolean isConnected(String node) {
                return receivers.containsKey(node) && !cut.contains(new Link(self, node));
            }

            @Override
            public InetSocketAddress address() {
                return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            }

            @Override
            public void close() {
                receivers.remove(self);
            }
        };
    }

    @Override
    public void close() {
        threads.values().forEach(ExecutorService::shutdownNow);
    }
}
