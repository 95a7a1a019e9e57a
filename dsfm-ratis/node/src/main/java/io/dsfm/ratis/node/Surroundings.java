package io.dsfm.ratis.node;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.peer.PeerSockets;
import io.dsfm.ratis.node.group.membership.MembersDigest;
import io.dsfm.ratis.node.group.membership.MembershipPublisher;
import io.dsfm.ratis.peer.ClientAddresses;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.support.thread.NodeThreads;
import io.dsfm.ratis.support.thread.Processors;
import io.dsfm.ratis.tls.NodeTls;
import io.dsfm.ratis.wire.SharedLoops;
import io.dsfm.ratis.wire.SocketTransport;
import io.dsfm.ratis.wire.Transport;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What a node needs from its environment: transports to other nodes and to clients, and a wall clock.
 *
 * @param network the network to the other nodes; must not be shared between nodes
 * @param clients the transport for client connections
 * @param tls the TLS settings for client connections; null for plaintext
 * @param epochNanos the wall clock, in nanoseconds since 1970-01-01T00:00:00Z; may go backwards, and is read by any
 *     thread
 * @param entryBytesMax the largest {@code limits.entry-bytes} that any node of the group has, or ever had. As a
 *     leader, the node appends no larger entry.
 */
public record Surroundings(
        PeerNetwork network, Transport clients, @Nullable NodeTls tls, LongSupplier epochNanos, int entryBytesMax) {

    private static final String LOOPS_NAME = "dsfm-io";
    /** A peer that does not reply for this long counts as down until it reconnects. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(3);

    /** Creates surroundings in which other nodes may have any configuration. */
    public Surroundings(PeerNetwork network, Transport clients, @Nullable NodeTls tls, LongSupplier epochNanos) {
        this(network, clients, tls, epochNanos, NodeConfig.Limits.ENTRY_BYTES_MAX);
    }

    /** Creates surroundings without TLS. */
    public Surroundings(PeerNetwork network, Transport clients, LongSupplier epochNanos) {
        this(network, clients, null, epochNanos);
    }

    /**
     * Uses sockets at the configured addresses, and the system clock.
     *
     * @throws ConfigException if a TLS file cannot be loaded
     */
    public static Surroundings ofSockets(NodeConfig config) throws ConfigException {
        return ofSockets(config, MembersDigest.of(config.members()));
    }

    /**
     * Uses sockets with an explicit member digest, for a node whose peers' addresses differ from the configured ones.
     */
    static Surroundings ofSockets(NodeConfig config, String membersDigest) throws ConfigException {
        return ofSockets(config, membersDigest, loadTls(config));
    }

    /** Uses sockets with the given TLS settings (null for plaintext) instead of those in the configuration. */
    public static Surroundings ofSockets(NodeConfig config, @Nullable NodeTls tls) {
        return ofSockets(config, MembersDigest.of(config.members()), tls);
    }

    private static Surroundings ofSockets(NodeConfig config, String membersDigest, @Nullable NodeTls tls) {
        EventLoopGroup eventLoops = eventLoops(config);
        PeerNetwork network = peerSockets(config, membersDigest, tls, eventLoops);
        return new Surroundings(network, new SharedLoops(eventLoops), tls, Surroundings::machineNanos);
    }

    /** Uses sockets for clients only; {@code network} brings its own event loops, if it needs any. */
    static Surroundings ofSockets(NodeConfig config, PeerNetwork network) throws ConfigException {
        NodeTls tls = loadTls(config);
        return new Surroundings(network, new SharedLoops(eventLoops(config), true), tls, Surroundings::machineNanos);
    }

    /** Creates the socket network for a configuration. Closing the network shuts down {@code eventLoops}. */
    private static PeerNetwork peerSockets(
            NodeConfig config, String membersDigest, @Nullable NodeTls tls, EventLoopGroup eventLoops) {
        Map<String, InetSocketAddress> others = new LinkedHashMap<>();
        for (NodeConfig.Member member : config.members()) {
            if (!member.node().equals(config.node())) {
                others.put(member.node(), MembershipPublisher.address(member.raftAddress()));
            }
        }
        HostPort here = config.listening().raftAddress();
        InetSocketAddress bind = new InetSocketAddress(here.host(), here.port());
        PeerSockets sockets = new PeerSockets(
                config.group(), config.node(), membersDigest, bind, others, REPLY_TIMEOUT, tls, eventLoops);
        sockets.declare(new ClientAddresses(
                config.self().clientAddress().toString(),
                Objects.toString(config.network().external().get(config.node()), "")));
        return sockets;
    }

    private static EventLoopGroup eventLoops(NodeConfig config) {
        int threads = Processors.eventLoops(Runtime.getRuntime().availableProcessors());
        String name = NodeThreads.name(LOOPS_NAME);
        Runnable pause = config.threads().idle().pause();
        return pause == null
                ? SocketTransport.INSTANCE.eventLoops(threads, name)
                : SocketTransport.INSTANCE.eventLoops(threads, name, pause);
    }

    private static @Nullable NodeTls loadTls(NodeConfig config) throws ConfigException {
        NodeTls tls = NodeTls.load(config, "configuration");
        if (tls != null) {
            tls.warnOfExpiry();
        }
        return tls;
    }

    /** Returns a copy with a different network. */
    public Surroundings with(PeerNetwork other) {
        return new Surroundings(other, clients, tls, epochNanos, entryBytesMax);
    }

    /** Returns a copy for a throwaway group whose nodes all have these limits. */
    public Surroundings withOnly(NodeConfig.Limits limits) {
        return new Surroundings(network, clients, tls, epochNanos, limits.entryBytes());
    }

    /** The system clock, in nanoseconds since the epoch. */
    public static long machineNanos() {
        Instant now = Instant.now();
        return now.getEpochSecond() * 1_000_000_000L + now.getNano();
    }
}
