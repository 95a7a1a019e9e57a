package io.dsfm.ratis.tls;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Permission;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A node's TLS: mutual TLS to other nodes, and server or mutual TLS on the client and HTTP ports.
 *
 * <p>A node is identified by the URI {@code dsfm:GROUP/NODE} in its certificate, so neither a trusted client nor
 * another node can impersonate it.
 *
 * <p>Threading: thread-safe.
 */
public final class NodeTls {

    /** The hint that both sides log when only one of them uses TLS. */
    public static final String ALL_OR_NONE =
            "either all nodes of a group use TLS or none does: compare 'tls' in the configurations of both nodes";

    private static final String CLIENTS_TOO =
            "clients must use TLS too: pass --tls-trust to commands, or set ClientOptions.Builder.tls in programs";

    private static final Logger LOG = LoggerFactory.getLogger(NodeTls.class);
    private static final Duration EXPIRES_SOON = Duration.ofDays(30);
    private static final long IDLE_SECONDS = 5;
    /** An upper bound; the peer transport applies its own timeouts too. */
    private static final Duration PEER_HANDSHAKE = Duration.ofSeconds(3);

    /** Maps a node id to the URI expected in its certificate. */
    private final UnaryOperator<String> identities;

    private final Credentials own;
    private final Trust trust;
    private final NodeConfig.ClientCertificates clientCertificates;
    /** Empty if clients may do everything. */
    private final List<Permission> permissions;

    private final SslContext toNodes;
    private final SslContext fromNodes;
    private final SslContext fromClients;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    /** Every handshake costs a signature, so a burst of connections must not run on the event loop. */
    private final Executor clientHandshakes = handshakes("dsfm-tls-clients");
    /** Separate from {@link #clientHandshakes}, so that nodes do not queue behind thousands of clients. */
    private final Executor nodeHandshakes = handshakes("dsfm-tls-nodes");

    NodeTls(String group, Credentials own, Trust trust, NodeConfig.ClientCertificates clientCertificates) {
        this(node -> AlternativeNames.ofNode(group, node), own, trust, clientCertificates, List.of());
    }

    private NodeTls(
            UnaryOperator<String> identities,
            Credentials own,
            Trust trust,
            NodeConfig.ClientCertificates clientCertificates,
            List<Permission> permissions) {
        this.identities = identities;
        this.own = own;
        this.trust = trust;
        this.clientCertificates = clientCertificates;
        this.permissions = permissions;
        toNodes = ClientTls.build(SslContextBuilder.forClient()
                .keyManager(own.key(), own.chain())
                .trustManager(trust.factory())
                .endpointIdentificationAlgorithm(null)); // the node's URI is verified instead of its host
        fromNodes = ClientTls.build(SslContextBuilder.forServer(own.key(), own.chain())
                .trustManager(trust.factory())
                .clientAuth(ClientAuth.REQUIRE));
        fromClients = ClientTls.build(SslContextBuilder.forServer(own.key(), own.chain())
                .trustManager(trust.factory())
                .clientAuth(
                        switch (clientCertificates) {
                            case NONE -> ClientAuth.NONE;
                            case REQUIRED -> ClientAuth.REQUIRE;
                        }));
    }

    /** A single thread that exits when idle. The number of connections bounds its queue. */
    private static Executor handshakes(String name) {
        ThreadPoolExecutor executor = new ThreadPoolExecutor(
                1,
                1,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                new DefaultThreadFactory(name, true));
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }

    /**
     * Loads the TLS files named in a configuration; returns null if TLS is off.
     *
     * @param where the configuration's name, for messages
     * @throws ConfigException if a file is unusable, or if other nodes or clients would reject the certificate
     */
    public static @Nullable NodeTls load(NodeConfig config, String where) throws ConfigException {
        NodeConfig.Tls tls = config.tls();
        if (tls == null) {
            return null;
        }
        NamedFile certificate = new NamedFile(where, "tls.certificate", tls.certificate());
        List<Problem> problems = new ArrayList<>();
        Credentials own = NamedFile.tryLoad(
                () -> Credentials.load(certificate, new NamedFile(where, "tls.key", tls.key())), problems);
        Trust trust = NamedFile.tryLoad(() -> Trust.load(new NamedFile(where, "tls.trust", tls.trust())), problems);
        if (own == null || trust == null) {
            throw new ConfigException(problems);
        }
        check(config, certificate, own, trust, tls);
        return new NodeTls(
                node -> AlternativeNames.ofNode(config.group(), node),
                own,
                trust,
                tls.clientCertificates(),
                tls.permissions());
    }

    private static void check(
            NodeConfig config, NamedFile certificate, Credentials own, Trust trust, NodeConfig.Tls tls)
            throws ConfigException {
        String identity = AlternativeNames.ofNode(config.group(), config.node());
        String host = config.self().clientAddress().host();
        String names = Credentials.name(own.own()) + ", with " + AlternativeNames.describe(own.own());
        if (!AlternativeNames.areOfNode(own.own(), identity)) {
            throw certificate.wrong(
                    "which does not identify this node: " + names,
                    "a certificate with 'URI " + identity + "' among its subject alternative names");
        }
        if (!AlternativeNames.areOfHost(own.own(), host)) {
            throw certificate.wrong(
                    "which does not match the host " + host + " of this node's client-address: " + names,
                    "a certificate with that host, as DNS or IP, among its subject alternative names");
        }
        try {
            trust.check(own.chain());
        } catch (CertificateException e) {
            throw certificate.wrong(
                    "which the other nodes would reject: " + TlsFailure.ofChain(e),
                    "a certificate that chains to a CA in tls.trust (" + tls.trust()
                            + ") and allows both server and client authentication");
        }
    }

    /** Returns the earliest expiry in this node's certificate chain. */
    public Instant expiry() {
        return own.chain().stream()
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Returns why this node's certificates prevent new connections, or null if they do not. Does not block. */
    public @Nullable String connectionProblem() {
        return Instant.now().isAfter(expiry()) ? "its certificate has expired: expired=" + expiry() : null;
    }

    /** Logs a warning if the certificate expires soon. Renewal needs a new file and a restart. */
    public void warnOfExpiry() {
        Instant expiry = expiry();
        if (Instant.now().plus(EXPIRES_SOON).isAfter(expiry)) {
            LOG.warn(
                    "this node's certificate expires soon; replace it and restart the node: certificate={}, expires={}",
                    Credentials.name(own.own()),
                    expiry);
        }
    }

    /** Returns settings for an in-process group whose nodes all use, and accept, this node's certificate. */
    public NodeTls amongItself(NodeConfig config) {
        String identity = AlternativeNames.ofNode(config.group(), config.node());
        return new NodeTls(node -> identity, own, trust, clientCertificates, permissions);
    }

    /** Returns client settings for a group from {@link #amongItself}, without host name verification. */
    public ClientTls clientOfItself() {
        return new ClientTls(ClientTls.build(SslContextBuilder.forClient()
                .keyManager(own.key(), own.chain())
                .trustManager(trust.factory())
                .endpointIdentificationAlgorithm(null)));
    }

    /** Creates the first handler of a connection to another node. Call {@link #requireNode} after the handshake. */
    public SslHandler connecting(ByteBufAllocator allocator) {
        return limited(toNodes.newHandler(allocator), PEER_HANDSHAKE);
    }

    /**
     * Adds the TLS handlers to a connection accepted on the Raft port. Call this before adding other handlers.
     *
     * @param refusal creates the reply for a peer that connects without TLS
     */
    public void accepting(Channel channel, Function<ChannelHandlerContext, ByteBuf> refusal) {
        add(
                channel,
                "the Raft port",
                ALL_OR_NONE,
                refusal,
                limited(fromNodes.newHandler(channel.alloc(), nodeHandshakes), PEER_HANDSHAKE));
    }

    /** Like {@link #accepting}, for the client port. */
    public void acceptingClient(Channel channel, Duration handshake, Function<ChannelHandlerContext, ByteBuf> refusal) {
        SslHandler handler = fromClients.newHandler(channel.alloc(), clientHandshakes);
        add(channel, "the client port", CLIENTS_TOO, refusal, limited(handler, handshake));
    }

    /** Like {@link #accepting}, for the HTTP port, which follows the rules of the client port. */
    public void acceptingBrowser(
            Channel channel, Duration handshake, Function<ChannelHandlerContext, ByteBuf> refusal) {
        SslHandler handler = fromClients.newHandler(channel.alloc(), clientHandshakes);
        add(channel, "the HTTP port", "use https://", refusal, limited(handler, handshake));
    }

    private void add(
            Channel channel,
            String port,
            String hint,
            Function<ChannelHandlerContext, ByteBuf> refusal,
            SslHandler handler) {
        channel.pipeline()
                .addLast(new PlainDetector(context -> {
                    String text = "rejected a connection without TLS on " + port + ": remote="
                            + context.channel().remoteAddress() + "; " + hint;
                    warning.log(LOG, Level.WARN, port + " without TLS", text);
                    return refusal.apply(context);
                }))
                .addLast(new HandshakeLimit())
                .addLast(handler)
                .addLast(new HandshakeWatch(port, warning));
    }

    private static SslHandler limited(SslHandler handler, Duration handshake) {
        handler.setHandshakeTimeout(handshake.toMillis(), TimeUnit.MILLISECONDS);
        handler.setCloseNotifyFlushTimeout(ClientTls.CLOSE_NOTIFY_MILLIS, TimeUnit.MILLISECONDS);
        return handler;
    }

    /**
     * Verifies, after the handshake, that the peer is the given node.
     *
     * @throws IOException if it is not; the message names the certificate that was presented
     */
    public void requireNode(Channel channel, String node) throws IOException {
        String identity = identities.apply(node);
        X509Certificate certificate = certificate(channel);
        if (!AlternativeNames.areOfNode(certificate, identity)) {
            throw new IOException("the peer's certificate does not identify node " + node + ": found "
                    + Credentials.name(certificate) + ", with " + AlternativeNames.describe(certificate)
                    + "; accepted: a certificate with 'URI " + identity + "' among its subject alternative names");
        }
    }

    /** Returns the identity and rights of a client that has completed its handshake. */
    public Caller caller(Channel channel) {
        if (permissions.isEmpty()) {
            return Caller.ANYBODY;
        }
        X509Certificate certificate;
        try {
            certificate = certificate(channel);
        } catch (IOException e) {
            return new Caller("", Set.of(), String.valueOf(e.getMessage()));
        }
        String node = AlternativeNames.ofNodeLike(certificate, identities.apply(""));
        if (node != null) {
            // A node's key already allows writing anything to the log, so it has all rights.
            return new Caller(node, EnumSet.allOf(Right.class), "name=" + node);
        }
        String name = AlternativeNames.ofClient(certificate);
        return name == null
                ? new Caller(
                        "",
                        Set.of(),
                        "the certificate does not have exactly one name: found " + Credentials.name(certificate)
                                + ", with "
                                + AlternativeNames.describe(certificate)
                                + "; accepted: one URI among its subject alternative names, or no URI and one DNS name")
                : new Caller(name, Permission.of(name, permissions), "name=" + name);
    }

    private static X509Certificate certificate(Channel channel) throws IOException {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        try {
            if (handler.engine().getSession().getPeerCertificates()[0] instanceof X509Certificate certificate) {
                return certificate;
            }
        } catch (SSLPeerUnverifiedException e) {
            // reported below
        }
        throw new IOException("no certificate was presented");
    }
}
