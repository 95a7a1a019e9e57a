package io.dsfm.ratis.network.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.peer.ClientAddresses;
import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.Introduction;
import io.dsfm.ratis.peer.PeerBody;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.peer.PeerReceiver;
import io.dsfm.ratis.tls.NodeTls;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.dsfm.ratis.wire.SocketTransport;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.util.concurrent.GlobalEventExecutor;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A {@link PeerNetwork} over TCP.
 *
 * <p>Threading: any thread. One peer's messages arrive in order on one event loop.
 */
public final class PeerSockets implements PeerNetwork {

    private static final long CLOSE_MILLIS = 1_000;
    /** How long running nodes get to call: one reconnect interval, with a margin. */
    private static final long CALLERS_MILLIS = 300;
    /** The same for a node that lists no other, and so has no other source of information. */
    private static final long LONE_CALLERS_MILLIS = 600;

    /** A request of this size takes several round trips on a new or lossy connection. */
    private static final int BULK_BYTES = 32 << 10;

    private final RateLimitedWarning warning = new RateLimitedWarning();
    private final String group;
    private final String self;
    private volatile String membersDigest;
    private final InetSocketAddress bind;
    private final Map<String, PeerLink> links = new ConcurrentSkipListMap<>();
    private final UrgentLinks urgentLinks = new UrgentLinks();
    private final long answerTimeoutNanos;
    private final @Nullable NodeTls tls;
    private final EventLoopGroup eventLoops;
    private final ChannelGroup accepted = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final FirstCallers firstCallers;
    private volatile @Nullable Channel server;
    /** Null until the links are started. */
    private volatile @Nullable PeerReceiver startedFor;

    private volatile Introduction introduction = Introduction.UNKNOWN;
    private final FeatureGate features =
            new FeatureGate(() -> introduction.requirement().get(), System::nanoTime);
    private volatile ClientAddresses own = ClientAddresses.UNKNOWN;
    /**
     * Each peer's newest inbound connection, if the peer accepts messages on it. Includes peers not yet known as
     * members.
     */
    private final Map<String, SendQueue> connected = new ConcurrentHashMap<>();
    /** Each peer's last accepted hello. */
    private final Map<String, Hello> hellos = new ConcurrentHashMap<>();

    private final String secret = UUID.randomUUID().toString();
    private final Map<String, byte[]> secrets = new ConcurrentHashMap<>();

    /**
     * Creates the network, which is inactive until started.
     *
     * @param group the group's name; nodes of other groups are rejected
     * @param self this node's id
     * @param membersDigest the digest of the configured members; nodes with a different digest are rejected
     * @param bind the address to listen on
     * @param others the other nodes' addresses, by id
     * @param answerTimeout how long to wait for a reply before reconnecting
     * @param tls null for plaintext
     * @param eventLoops shut down by {@link #close}
     */
    public PeerSockets(
            String group,
            String self,
            String membersDigest,
            InetSocketAddress bind,
            Map<String, InetSocketAddress> others,
            Duration answerTimeout,
            @Nullable NodeTls tls,
            EventLoopGroup eventLoops) {
        this.tls = tls;
        this.group = group;
        this.self = self;
        this.membersDigest = membersDigest;
        this.bind = bind;
        this.eventLoops = eventLoops;
        this.answerTimeoutNanos = answerTimeout.toNanos();
        this.firstCallers = new FirstCallers(others.isEmpty() ? LONE_CALLERS_MILLIS : CALLERS_MILLIS);
        others.forEach((node, address) -> links.put(node, link(node, List.of(address))));
    }

    private PeerLink link(String node, List<InetSocketAddress> addresses) {
        return link(node, addresses, false);
    }

    private PeerLink link(String node, List<InetSocketAddress> addresses, boolean isUrgent) {
        Supplier<Hello> hello =
                () -> new Hello(group, self, node, membersDigest).with(introduction, own, secret, isUrgent);
        return new PeerLink(node, hello, features, addresses, eventLoops, answerTimeoutNanos, tls, warning);
    }

    /** Also stops comparing member digests: the log now defines the members, so configuration files may differ. */
    @Override
    public synchronized void onMembers(Map<String, List<InetSocketAddress>> others) {
        membersDigest = Hello.UNKNOWN;
        links.forEach((node, link) -> {
            if (!link.tryMove(others.getOrDefault(node, List.of()))) { // removed, or moved to another address
                links.remove(node);
                boolean wasUp = link.isUp();
                link.close();
                if (wasUp && startedFor != null) {
                    startedFor.onLinkDown(node); // before a replacement link comes up
                }
            }
        });
        others.forEach((node, addresses) -> {
            if (!links.containsKey(node)) {
                PeerLink link = link(node, addresses);
                links.put(node, link);
                if (startedFor != null) {
                    link.start(startedFor);
                }
            }
        });
    }

    @Override
    public void introduce(Introduction node) {
        introduction = node;
    }

    /** Sets the addresses that this node declares in the handshake. Called before {@link #start}. */
    public void declare(ClientAddresses addresses) {
        own = addresses;
    }

    @Override
    public ClientAddresses clientAddresses(String node) {
        return node.equals(self) ? own : helloOf(node).map(Hello::addresses).orElse(ClientAddresses.UNKNOWN);
    }

    private void onWelcome(Hello hello, SendQueue peer) {
        if (hello.isUrgent()) {
            return;
        }
        String from = hello.from();
        hellos.put(from, hello);
        secrets.put(from, hello.secret().getBytes(UTF_8));
        firstCallers.onWelcome(peer.channel());
        PeerLink link = links.get(from);
        if (link != null && !link.isUp() && link.refusal().isEmpty()) {
            link.onPeerHeard();
        }
        if (hello.knowsChanges()) {
            connected.put(from, peer);
            peer.channel().closeFuture().addListener(closed -> connected.remove(from, peer));
        }
    }

    private Optional<Hello> helloOf(String node) {
        return Optional.ofNullable(hellos.get(node));
    }

    @Override
    public Optional<FeatureLevel> featureLevel(String node) {
        return helloOf(node).map(Hello::featureLevel);
    }

    @Override
    public String secret() {
        return secret;
    }

    @Override
    public boolean isSecret(String text) {
        byte[] bytes = text.getBytes(UTF_8);
        if (bytes.length == 0) {
            return false; // the "secret" of a peer that supports no callers
        }
        return MessageDigest.isEqual(bytes, secret.getBytes(UTF_8))
                || secrets.values().stream().anyMatch(known -> MessageDigest.isEqual(bytes, known));
    }

    @Override
    public boolean hasHeardCallers() {
        return firstCallers.areHeard();
    }

    @Override
    public String refusal(String node) {
        PeerLink link = links.get(node);
        return link == null ? "" : link.refusal();
    }

    @Override
    public String featureRefusal(String node) {
        return features.refusal(node);
    }

    @Override
    public void start(PeerReceiver receiver) throws IOException {
        ChannelFuture bound = new ServerBootstrap()
                .group(eventLoops)
                .channel(SocketTransport.INSTANCE.serverChannel())
                .option(ChannelOption.SO_REUSEADDR, true)
                .handler(firstCallers)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accepted.add(channel);
                        channel.config().setRecvByteBufAllocator(Frame.readBuffers());
                        if (tls != null) {
                            tls.accepting(channel, PeerSockets::needsTls);
                        } else {
                            DirectWriter.addTo(channel);
                        }
                        HelloCheck check =
                                new HelloCheck(group, self, membersDigest, () -> introduction, links.keySet());
                        channel.pipeline()
                                .addLast(new HelloDecoder())
                                .addLast(new AcceptedPeer(
                                        check, features, receiver, tls, warning, PeerSockets.this::onWelcome));
                    }
                })
                .bind(bind)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw new IOException("cannot listen for other nodes: address=" + bind, bound.cause());
        }
        server = bound.channel();
        startLinks(receiver);
    }

    private synchronized void startLinks(PeerReceiver receiver) {
        startedFor = receiver;
        links.values().forEach(link -> link.start(receiver));
    }

    private static ByteBuf needsTls(ChannelHandlerContext context) {
        String text = "plaintext connection to a node that requires TLS; " + NodeTls.ALL_OR_NONE;
        return Frame.encode(context.alloc(), Frame.FAILURE, 0, 0, text.getBytes(UTF_8));
    }

    @Override
    public CompletableFuture<byte[]> ask(String node, PeerMessage message, byte[] body) {
        return ask(node, message, PeerBody.of(body));
    }

    @Override
    public CompletableFuture<byte[]> ask(String node, PeerMessage message, PeerBody body) {
        PeerLink link = links.get(node);
        if (link == null) {
            return CompletableFuture.failedFuture(
                    new PeerException("not a node of the group: node=" + node + ", accepted: " + links.keySet()));
        }
        if (body.sizeBytes() >= BULK_BYTES) {
            openUrgent(node, link);
        }
        return link.ask(message, body);
    }

    @Override
    public CompletableFuture<byte[]> askUrgently(String node, PeerMessage message, PeerBody body) {
        PeerLink link = links.get(node);
        PeerLink urgent = link == null ? null : urgentLinks.beside(link);
        if (link != null && urgent == null && message == PeerMessage.APPEND_ENTRIES) {
            openUrgent(node, link); // a heartbeat is due although entries are in flight
        }
        return urgent == null ? ask(node, message, body) : urgent.ask(message, body);
    }

    private void openUrgent(String node, PeerLink first) {
        PeerReceiver receiver = startedFor;
        if (receiver != null && first.isUp()) {
            urgentLinks.open(first, () -> link(node, List.of(first.address()), true), receiver);
        }
    }

    @Override
    public void tell(String node, PeerMessage message, byte[] body) {
        if (!features.permits(node)) {
            return;
        }
        PeerLink link = links.get(node);
        if (link != null && link.isUp()) {
            link.tell(message, body);
            return;
        }
        // This also reaches a node that has moved, whose new address cannot be recorded until there is a leader.
        SendQueue back = connected.get(node);
        if (back != null) {
            back.tell(message, body);
        }
    }

    @Override
    public void tellBack(String node, PeerMessage message, byte[] body) {
        SendQueue back = connected.get(node);
        if (back == null) {
            tell(node, message, body);
        } else if (features.permits(node)) {
            back.tell(message, body);
        }
    }

    @Override
    public void replyTogether(String node, Runnable replies) {
        SendQueue back = connected.get(node);
        if (back == null) {
            replies.run();
        } else {
            back.sendTogether(replies);
        }
    }

    @Override
    public Optional<ScheduledExecutorService> eventLoop(String node) {
        return Optional.ofNullable(links.get(node)).map(PeerLink::eventLoop);
    }

    @Override
    public boolean isConnected(String node) {
        PeerLink link = links.get(node);
        return link != null && link.isUp();
    }

    @Override
    public Optional<InetSocketAddress> reachedAt(String node) {
        PeerLink link = links.get(node);
        return link != null && link.isUp() ? Optional.of(link.address()) : Optional.empty();
    }

    /** Drops and re-establishes all outbound connections; completes when all are up. */
    public CompletableFuture<Void> reconnect() {
        return CompletableFuture.allOf(
                links.values().stream().map(PeerLink::reconnect).toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public InetSocketAddress address() {
        return (InetSocketAddress) Objects.requireNonNull(server, "not started").localAddress();
    }

    @Override
    public void close() {
        Channel listening = server;
        if (listening != null) {
            listening.close().awaitUninterruptibly(CLOSE_MILLIS);
        }
        links.values().forEach(PeerLink::close);
        accepted.close().awaitUninterruptibly(CLOSE_MILLIS);
        eventLoops.shutdownGracefully(0, CLOSE_MILLIS, TimeUnit.MILLISECONDS).awaitUninterruptibly(CLOSE_MILLIS);
    }
}
