package io.dsfm.ratis.peer;

import io.dsfm.ratis.peer.MemoryLinks.Connection;
import io.dsfm.ratis.peer.MemoryLinks.Message;
import io.dsfm.ratis.peer.MemoryLinks.Part;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Carries messages between nodes of one process, over {@link MemoryLinks}. Like the socket network, a node connects to
 * the members that it knows, reconnects, and reports the state of each link.
 *
 * <p>Use it to test without sockets, or to fail a connection as TCP would. {@code ThreadedLinks} is for races between
 * threads, and {@code Partition} adds faults to the real network of a {@code TestGroup}.
 *
 * <p>Threading: any thread; each node has a thread on which everything arrives.
 */
public final class MemoryNetwork implements PeerNetwork {

    private static final long RECONNECT_MILLIS = 30;
    private static final long STALL_CHECK_MILLIS = 500;

    private final Hub hub;
    private final String self;
    private final ScheduledThreadPoolExecutor arrivals;
    private final Map<String, Link> links = new ConcurrentHashMap<>();
    /** The nodes whose link has been up since they were last reported gone. Used only on the node's thread. */
    private final Set<String> wereUp = new HashSet<>();

    private boolean isRetrying;

    private volatile Set<String> others;
    private volatile Introduction introduction = Introduction.UNKNOWN;
    private volatile @Nullable PeerReceiver receiver;

    private record Link(Connection connection, MemoryNetwork there, Set<CompletableFuture<byte[]>> unanswered) {}

    /** Networks for the nodes of one group, which find each other in it. */
    public static final class Hub {
        private final Map<String, MemoryNetwork> all = new ConcurrentHashMap<>();
        private final MemoryLinks links = new MemoryLinks();
        private final Map<String, FeatureLevel> featureLevels = new ConcurrentHashMap<>();

        /** The network of {@code node}, whose configuration lists {@code members}. */
        public PeerNetwork network(String node, Collection<String> members) {
            return new MemoryNetwork(this, node, members);
        }

        /** Makes the others take a node for another version. They still exchange messages with it. */
        public void declare(String node, FeatureLevel level) {
            featureLevels.put(node, level);
        }

        /** What a running node requires of its peers. */
        public FeatureRequirement requirement(String node) {
            return all.get(node).introduction.requirement().get();
        }

        public MemoryLinks links() {
            return links;
        }
    }

    private MemoryNetwork(Hub hub, String self, Collection<String> members) {
        this.hub = hub;
        this.self = self;
        this.others =
                Set.copyOf(members.stream().filter(node -> !node.equals(self)).toList());
        this.arrivals = new ScheduledThreadPoolExecutor(
                1,
                task -> {
                    Thread thread = new Thread(task, "memory-network-" + self);
                    thread.setDaemon(true);
                    return thread;
                },
                new ThreadPoolExecutor.DiscardPolicy());
        arrivals.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    @Override
    public void introduce(Introduction node) {
        introduction = node;
    }

    @Override
    public Optional<FeatureLevel> featureLevel(String node) {
        return Optional.of(hub.featureLevels.getOrDefault(node, FeatureLevel.LATEST));
    }

    @Override
    public void start(PeerReceiver newReceiver) {
        receiver = newReceiver;
        hub.all.put(self, this);
        hub.links.plugIn(self);
        arrivals.execute(this::connectAll);
        arrivals.scheduleWithFixedDelay(hub.links::resetStalled, 0, STALL_CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void onMembers(Map<String, List<InetSocketAddress>> members) {
        others = Set.copyOf(members.keySet());
        links.forEach((node, link) -> {
            if (!others.contains(node)) {
                hub.links.reset(link.connection());
            }
        });
        if (receiver != null) {
            arrivals.execute(this::connectAll);
        }
    }

    private void connectAll() {
        others.forEach(this::connect);
        if (!isRetrying && !links.keySet().containsAll(others)) {
            isRetrying = true;
            arrivals.schedule(this::retry, RECONNECT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void retry() {
        isRetrying = false;
        connectAll();
    }

    private void connect(String node) {
        if (links.containsKey(node) || !others.contains(node)) {
            return;
        }
        MemoryNetwork there = hub.all.get(node);
        Connection connection = there != null && there.accepts(this)
                ? hub.links.connect(self, node, () -> arrivals.execute(() -> onReset(node)))
                : null;
        if (connection != null) {
            links.put(node, new Link(connection, there, ConcurrentHashMap.newKeySet()));
            wereUp.add(node);
            if (!there.equals(hub.all.get(node))) {
                hub.links.reset(connection); // the node was restarted meanwhile
                return;
            }
            if (identity() != Introduction.NONE) {
                there.arrivals.execute(() -> there.receiver().onData(self));
            }
            receiver().onLinkUp(node);
        } else if (hub.links.isRefused(self, node) && wereUp.remove(node)) {
            receiver().onGone(node);
        }
    }

    /** The handshake: a caller must be a known member, or have this group's data. */
    private boolean accepts(MemoryNetwork caller) {
        return others.contains(caller.self) || identity() != Introduction.NONE && identity() == caller.identity();
    }

    private long identity() {
        return introduction.identity().getAsLong();
    }

    private void onReset(String node) {
        failUnanswered(links.remove(node), node);
        receiver().onLinkDown(node);
        connectAll();
    }

    private static void failUnanswered(Link link, String node) {
        link.unanswered()
                .forEach(answer ->
                        answer.completeExceptionally(PeerException.linkLost("connection lost: node=" + node)));
    }

    @Override
    @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
    public CompletableFuture<byte[]> ask(String node, PeerMessage type, byte[] body) {
        Link link = links.get(node);
        if (link == null) {
            return CompletableFuture.failedFuture(PeerException.withoutLink("not connected: node=" + node));
        }
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        link.unanswered().add(answer);
        answer.whenComplete((reply, failure) -> link.unanswered().remove(answer));
        MemoryNetwork there = link.there();
        Runnable serve = () -> there.receiver()
                .onAsk(self, type, body)
                .whenComplete((reply, failure) ->
                        send(link, node, Part.REPLY, type, body, reply, this, () -> complete(answer, reply, failure)));
        send(link, self, Part.REQUEST, type, body, null, there, serve);
        if (!link.equals(links.get(node))) {
            failUnanswered(link, node); // it was lost, possibly before this request was registered
        }
        return answer;
    }

    private static void complete(CompletableFuture<byte[]> answer, byte[] reply, @Nullable Throwable failure) {
        if (failure == null) {
            answer.complete(reply);
        } else {
            answer.completeExceptionally(new PeerException("request failed on the remote node: " + failure));
        }
    }

    @Override
    public void tell(String node, PeerMessage type, byte[] body) {
        MemoryNetwork there = hub.all.get(node);
        if (there == null) {
            return;
        }
        Link out = links.get(node);
        Link link = out != null ? out : there.links.get(self);
        if (link != null) {
            send(
                    link,
                    self,
                    Part.ONE_WAY,
                    type,
                    body,
                    null,
                    there,
                    () -> there.receiver().onTell(self, type, body));
        }
    }

    private void send(
            Link link,
            String from,
            Part part,
            PeerMessage type,
            byte[] body,
            byte @Nullable [] answer,
            MemoryNetwork to,
            Runnable arrival) {
        hub.links.send(
                new Message(link.connection(), from, part, type, body, answer, () -> to.arrivals.execute(arrival)));
    }

    private PeerReceiver receiver() {
        return Objects.requireNonNull(receiver);
    }

    @Override
    public boolean isConnected(String node) {
        return links.containsKey(node);
    }

    @Override
    public InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }

    @Override
    public void close() {
        arrivals.shutdown();
        if (hub.all.remove(self, this)) {
            hub.links.unplug(self);
        }
        for (String node : List.copyOf(links.keySet())) {
            Link link = links.remove(node); // so that later requests fail too
            if (link != null) {
                failUnanswered(link, node);
            }
        }
    }
}
