package io.dsfm.ratis.node.calls;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.ShardDescriptions;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.gateway.Gateway;
import io.dsfm.ratis.tls.ClientTls;
import io.dsfm.ratis.wire.Transport;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A node's clients of its own group, and of the groups in its configuration. They share one of the client port's event
 * loops, and cost nothing until they are used.
 *
 * <p>Threading: the {@linkplain #loop event loop}, except for {@link #close}.
 */
public final class GroupLinks {

    /** A group may grant less. */
    private static final int WINDOW = 8_192;

    private static final long CLOSE_MILLIS = 1_000;

    /** A peer waits for the result, within its own deadline. */
    // Duration.dividedBy would initialize BigDecimal, which slows a start on JDK 25.
    private static final Duration FIND_DEADLINE = Duration.ofNanos(GroupLink.DEADLINE.toNanos() / 4);

    private final NodeConfig config;
    private final @Nullable ClientTls tls;
    private final EventLoop loop;
    private final Transport others;
    private final GroupLink own;
    private final GroupLink self;
    private final Map<String, GroupLink> peers = new HashMap<>();
    private final Map<String, Seeds> seeds = new HashMap<>();
    private boolean isClosed;

    /**
     * Creates the links without connecting.
     *
     * @param transport that of the client port
     * @param members the client addresses of the own group, this node's first
     * @param voucher proves to the own group that a request is from one of its nodes
     */
    public GroupLinks(
            NodeConfig config,
            @Nullable ClientTls tls,
            Gateway gateway,
            Transport transport,
            Supplier<List<HostPort>> members,
            String voucher) {
        this.config = config;
        this.tls = tls;
        loop = gateway.eventLoop();
        others = new OneLoop(transport, loop);
        Transport inProcess = gateway.inProcess(config.self().clientAddress(), others);
        own = new GroupLink(loop, clients(config.group(), members, inProcess), voucher);
        self = new GroupLink(loop, clients(config.group(), members, inProcess), voucher);
    }

    public EventLoop loop() {
        return loop;
    }

    /** The link for the inputs that only the group's own nodes may submit. */
    public GroupLink own() {
        return own;
    }

    /** The link for a group's calls to itself. A call that the group refuses for now must not hold up the replies. */
    GroupLink self() {
        return self;
    }

    /** Returns the link to a shard, or to a group under {@code calls}; null if the configuration has no address for it. */
    public @Nullable GroupLink peer(String name) {
        GroupLink known = peers.get(name);
        if (known != null) {
            return known;
        }
        NamedGroup group = config.network().group(name).orElse(null);
        if (group == null || group.addresses().isEmpty()) {
            return null;
        }
        seeds.put(name, new Seeds(group.addresses()));
        GroupLink link = new GroupLink(loop, clients(group.group(), seeds(name)::current, others), "");
        if (isClosed) {
            link.close();
        }
        peers.put(name, link);
        return link;
    }

    /** Returns the seeds of a link that {@link #peer} has returned. */
    Seeds seeds(String name) {
        return Objects.requireNonNull(seeds.get(name));
    }

    /** Succeeds, on the event loop, if the group with this id answers at any of a peer's addresses. */
    CompletableFuture<?> find(NamedGroup peer, String groupId) {
        ClientOptions options = ClientOptions.builder(peer.addresses())
                .group(peer.group())
                .groupId(groupId)
                .deadline(FIND_DEADLINE)
                .tls(tls)
                .build();
        GroupClient client = GroupClient.connect(options, others);
        return client.query(ShardDescriptions.query()).whenCompleteAsync((reply, failure) -> client.close(), loop);
    }

    /** Fails the requests in flight, and all later ones. Call it before the client port closes, from another thread. */
    public void close() {
        try {
            loop.submit(this::closeAll).awaitUninterruptibly(CLOSE_MILLIS);
        } catch (RejectedExecutionException e) {
            // The event loop has ended, and has closed its connections.
        }
    }

    private void closeAll() {
        isClosed = true;
        own.close();
        self.close();
        peers.values().forEach(GroupLink::close);
    }

    /** A link keeps its client id, because a group remembers each closed session, and an idle link reconnects every minute. */
    private Supplier<GroupClient> clients(String group, Supplier<List<HostPort>> addresses, Transport transport) {
        long clientId = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        return () -> connect(group, addresses.get(), clientId, transport);
    }

    private GroupClient connect(String group, List<HostPort> addresses, long clientId, Transport transport) {
        ClientOptions options = ClientOptions.builder(addresses)
                .group(group)
                .clientId(clientId)
                .window(WINDOW)
                .deadline(GroupLink.DEADLINE)
                .tls(tls)
                .build();
        return GroupClient.connect(options, transport);
    }
}
