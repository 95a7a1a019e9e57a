package io.dsfm.ratis.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Permission;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A node's TLS: mutual TLS to other nodes, and server or mutual TLS on the client, API and HTTP ports.
 *
 * <p>A node is identified by the URI {@code dsfm:GROUP/NODE} in its certificate, so neither a trusted client nor
 * another node can impersonate it.
 *
 * <p>New connections use the files as of the last {@link #poll}. Open connections are not affected by a reload.
 *
 * <p>Threading: thread-safe.
 */
public final class NodeTls {

    /** The hint that both sides log when only one of them uses TLS. */
    public static final String ALL_OR_NONE =
            "either all nodes of a group use TLS or none does: compare 'tls' in the configurations of both nodes";

    private static final String CLIENTS_TOO =
            "clients must use TLS too: pass --tls-trust to commands, or set ClientOptions.Builder.tls in programs";

    private static final String UNUSABLE =
            "the TLS files have changed but are unusable, so this node keeps the previous ones: ";

    private static final Logger LOG = LoggerFactory.getLogger(NodeTls.class);
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long WARNING_NANOS = TimeUnit.DAYS.toNanos(1);
    private static final long IDLE_SECONDS = 5;
    private static final int DIGEST_NAME_BYTES = 16;
    /** An upper bound; the peer transport applies its own timeouts too. */
    private static final Duration PEER_HANDSHAKE = Duration.ofSeconds(3);

    /** Maps a node id to the URI expected in its certificate. */
    private final UnaryOperator<String> identities;

    private final Supplier<NodeContexts> contexts;
    /** Null if the contexts are fixed. */
    private final @Nullable TlsFiles<NodeContexts> files;
    /** Empty if clients may do everything. */
    private final List<Permission> permissions;

    private final Executor reloads = thread("dsfm-tls-files");
    /** When the next reload is due; null while one is running. */
    private volatile @Nullable Long pollNanos = System.nanoTime();

    private volatile long warnedNanos = System.nanoTime();
    /** Whether {@link #connectionProblem} has been logged. Confined to {@link #reloads}. */
    private boolean isOutageLogged;

    private final RateLimitedWarning warning = new RateLimitedWarning();
    /** Every handshake costs a signature, so a burst of connections must not run on the event loop. */
    private final Executor clientHandshakes = thread("dsfm-tls-clients");
    /** Separate from {@link #clientHandshakes}, so that nodes do not queue behind thousands of clients. */
    private final Executor nodeHandshakes = thread("dsfm-tls-nodes");

    NodeTls(
            UnaryOperator<String> identities,
            NodeContexts first,
            @Nullable TlsFiles<NodeContexts> files,
            List<Permission> permissions) {
        this.identities = identities;
        this.contexts = files == null ? () -> first : files::current;
        this.files = files;
        this.permissions = permissions;
    }

    /** A single thread that exits when idle. The number of connections bounds its queue. */
    private static Executor thread(String name) {
        var threads = new DefaultThreadFactory(name, true);
        return new ThreadPoolExecutor(0, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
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
        TlsFiles<NodeContexts> files = new TlsFiles<>(
                new TlsFiles.Contents(
                        certificate,
                        new NamedFile(where, "tls.key", tls.key()),
                        new NamedFile(where, "tls.trust", tls.trust())),
                (own, trust) -> {
                    check(config, certificate, Objects.requireNonNull(own), trust, tls);
                    return NodeContexts.of(own, trust, tls.clientCertificates());
                });
        return new NodeTls(
                node -> AlternativeNames.ofNode(config.group(), node), files.current(), files, tls.permissions());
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

    /** Returns the earliest expiry among this node's certificate, its CAs, and the CAs that it trusts for clients. */
    public Instant expiry() {
        return Validity.expiry(contexts.get().validity().first(Instant.now()));
    }

    /** Returns why this node's certificates prevent new connections, or null if they do not. Does not block. */
    public @Nullable String connectionProblem() {
        return contexts.get().validity().problem(Instant.now());
    }

    /** Describes an expiry that is near or past, and changed files that are not in use. Does not block. */
    public List<String> warnings() {
        String problem = files == null ? "" : files.problem();
        return Stream.of(contexts.get().validity().warning(Instant.now()), problem.isEmpty() ? "" : UNUSABLE + problem)
                .filter(text -> !text.isEmpty())
                .toList();
    }

    /** Logs the {@link #warnings}. */
    public void warnOfExpiry() {
        warnedNanos = System.nanoTime();
        warnings().forEach(text -> LOG.warn("{}", text));
    }

    /** Starts a background check for changed files, at most once a second. One thread calls this; it does not block. */
    public void poll() {
        Long dueNanos = pollNanos;
        if (dueNanos != null && System.nanoTime() - dueNanos >= 0) {
            pollNanos = null;
            reloads.execute(() -> {
                try {
                    reload();
                } finally {
                    pollNanos = System.nanoTime() + POLL_NANOS;
                }
            });
        }
    }

    /** Checks the files once. A change takes effect on the second call that sees it. */
    void reload() {
        TlsFiles.Change change = files == null ? TlsFiles.Change.NONE : files.refresh(true);
        if (change == TlsFiles.Change.RELOADED) {
            X509Certificate own = contexts.get().own().own();
            LOG.info("reloaded the TLS files: certificate={}, {}", Credentials.name(own), Credentials.span(own));
        }
        boolean isOut = connectionProblem() != null;
        boolean isNews = change != TlsFiles.Change.NONE || (isOut && !isOutageLogged);
        if (isNews || System.nanoTime() - warnedNanos >= WARNING_NANOS) {
            warnOfExpiry();
        }
        isOutageLogged = isOut;
    }

    /** Returns settings for an in-process group whose nodes all use, and accept, this node's certificate. */
    public NodeTls amongItself(NodeConfig config) {
        String identity = AlternativeNames.ofNode(config.group(), config.node());
        return new NodeTls(node -> identity, contexts.get(), null, permissions);
    }

    /** Returns client settings for a group from {@link #amongItself}, without host name verification. */
    public ClientTls clientOfItself() {
        NodeContexts now = contexts.get();
        return new ClientTls(NodeContexts.withoutHostCheck(now.own(), now.trust()));
    }

    /** Creates the first handler of a connection to another node. Call {@link #requireNode} after the handshake. */
    public SslHandler connecting(ByteBufAllocator allocator) {
        return limited(contexts.get().toNodes().newHandler(allocator), PEER_HANDSHAKE);
    }

    /**
     * Adds the TLS handlers to a connection accepted on the Raft port. Call this before adding other handlers.
     *
     * @param refusal creates the reply for a peer that connects without TLS
     */
    public void accepting(Channel channel, Function<ChannelHandlerContext, ByteBuf> refusal) {
        SslHandler handler =
                limited(contexts.get().fromNodes().newHandler(channel.alloc(), nodeHandshakes), PEER_HANDSHAKE);
        channel.pipeline().addLast(handlers("the Raft port", ALL_OR_NONE, refusal, handler));
    }

    /** Like {@link #accepting}, for the client port. */
    public void acceptingClient(Channel channel, Duration handshake, Function<ChannelHandlerContext, ByteBuf> refusal) {
        SslHandler handler = contexts.get().fromClients().newHandler(channel.alloc(), clientHandshakes);
        channel.pipeline().addLast(handlers("the client port", CLIENTS_TOO, refusal, limited(handler, handshake)));
    }

    /** Like {@link #accepting}, for the HTTP port, which follows the rules of the client port. */
    public void acceptingBrowser(
            Channel channel, Duration handshake, Function<ChannelHandlerContext, ByteBuf> refusal) {
        SslHandler handler = contexts.get().fromClients().newHandler(channel.alloc(), clientHandshakes);
        channel.pipeline().addLast(handlers("the HTTP port", "use https://", refusal, limited(handler, handshake)));
    }

    /** Returns the TLS handlers for an API port that accepts no tokens. */
    public ChannelHandler[] apiHandlers(
            Channel channel, Duration handshake, Function<ChannelHandlerContext, ByteBuf> refusal) {
        return apiHandlers(channel, false, handshake, refusal);
    }

    /**
     * Returns the TLS handlers of a connection to the API port, in pipeline order. The port follows the rules of the
     * client port, and negotiates HTTP/2 or HTTP/1.1 by ALPN.
     *
     * @param acceptsTokens whether a client may connect without a certificate that the client port requires
     */
    public ChannelHandler[] apiHandlers(
            Channel channel,
            boolean acceptsTokens,
            Duration handshake,
            Function<ChannelHandlerContext, ByteBuf> refusal) {
        SslHandler handler = contexts.get().fromClients().newHandler(channel.alloc(), clientHandshakes);
        if (acceptsTokens && handler.engine().getNeedClientAuth()) {
            handler.engine().setWantClientAuth(true);
        }
        handler.engine()
                .setHandshakeApplicationProtocolSelector((engine, offered) -> Stream.of("h2", "http/1.1")
                        .filter(offered::contains)
                        .findFirst()
                        .orElse("")); // continues without ALPN
        return handlers(
                "the API port", "use https://, or TLS credentials in gRPC", refusal, limited(handler, handshake));
    }

    private ChannelHandler[] handlers(
            String port, String hint, Function<ChannelHandlerContext, ByteBuf> refusal, SslHandler handler) {
        PlainDetector detector = new PlainDetector(context -> {
            String text = "rejected a connection without TLS on " + port + ": remote="
                    + context.channel().remoteAddress() + "; " + hint;
            warning.log(LOG, Level.WARN, port + " without TLS", text);
            return refusal.apply(context);
        });
        return new ChannelHandler[] {detector, new HandshakeLimit(), handler, new HandshakeWatch(port, warning)};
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
        X509Certificate certificate;
        try {
            certificate = certificate(channel);
        } catch (IOException e) {
            return permissions.isEmpty() ? Caller.ANYBODY : new Caller("", Set.of(), String.valueOf(e.getMessage()));
        }
        String node = AlternativeNames.ofNodeLike(certificate, identities.apply(""));
        if (node != null) {
            // A node's key already allows writing anything to the log, so it needs no permission.
            return new Caller(
                    permissions.isEmpty() ? "" : node, Caller.ANYBODY.rights(), "name=" + node, "", node, null);
        }
        String name = AlternativeNames.ofClient(certificate);
        if (permissions.isEmpty()) {
            // A name contains no space, so a subject cannot pose as one.
            String keyOwner = name != null
                    ? name
                    : "subject " + Credentials.name(certificate) + " with " + AlternativeNames.describe(certificate);
            String identity = name != null ? name : digestName(certificate);
            return new Caller("", Caller.ANYBODY.rights(), "", keyOwner, identity, null);
        }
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

    /**
     * Returns the identity of a certificate without a name. Its subject could be too long for a log entry, and two
     * holders may differ only in an alternative name, such as an email address.
     */
    private static String digestName(X509Certificate certificate) {
        String subject = Credentials.name(certificate) + " with " + AlternativeNames.ofAllKinds(certificate);
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(subject.getBytes(UTF_8));
            return "subject " + HexFormat.of().formatHex(digest, 0, DIGEST_NAME_BYTES);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    private static X509Certificate certificate(Channel channel) throws IOException {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        try {
            return (X509Certificate) handler.engine().getSession().getPeerCertificates()[0];
        } catch (SSLPeerUnverifiedException e) {
            throw new IOException("no certificate was presented", e);
        }
    }
}
