package io.dsfm.ratis.tls;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A client's TLS settings: the certificate authorities (CAs) that it trusts, and its own certificate if the nodes
 * require one. The client verifies that a node's certificate matches the host it connects to.
 *
 * <pre>{@code
 * ClientTls serverOnly = ClientTls.trusting(Path.of("ca.pem"));
 * ClientTls mutual = ClientTls.builder(Path.of("ca.pem"))
 *         .certificate(Path.of("trader.pem"))
 *         .key(Path.of("trader.key"))
 *         .build();
 * }</pre>
 *
 * <p>Each new connection uses the current contents of the files, or the last usable ones, so a long-lived client needs no
 * restart when they are renewed.
 *
 * <p>Threading: thread-safe.
 */
public final class ClientTls {

    static final String PROTOCOL = "TLSv1.3";
    /** How long closing a connection waits to flush the TLS close_notify alert. */
    static final long CLOSE_NOTIFY_MILLIS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(ClientTls.class);

    /** A host name that is valid in the server name extension. */
    private static final Pattern ROUTABLE_NAME =
            Pattern.compile("(?i)(?![0-9.]+$)(?:[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?(?:\\.(?!$)|$))+");

    private final Supplier<SslContext> context;

    ClientTls(SslContext context) {
        this.context = () -> context;
    }

    private ClientTls(TlsFiles<SslContext> files) {
        // Reading three small files costs far less than the handshake that follows, and needs no thread.
        this.context = () -> {
            if (files.refresh(false) == TlsFiles.Change.REJECTED) {
                LOG.warn(
                        "the TLS files have changed but are unusable, so this client keeps the previous ones: {}",
                        files.problem());
            }
            return files.current();
        };
    }

    /**
     * Returns settings for a client that has no certificate.
     *
     * @param ca a PEM file with the certificates of the CAs that sign the nodes' certificates
     * @throws ConfigException if the file is unreadable or holds no certificate
     */
    public static ClientTls trusting(Path ca) throws ConfigException {
        return builder(ca).build();
    }

    /**
     * Returns a builder, for a client that presents a certificate.
     *
     * @param ca a PEM file with the certificates of the CAs that sign the nodes' certificates
     */
    public static Builder builder(Path ca) {
        return new Builder(ca);
    }

    /**
     * Loads the given files. The parameters correspond to the methods of {@link Builder}.
     *
     * @throws ConfigException if a file is unusable
     * @deprecated use {@link #trusting(Path)} or {@link #builder(Path)}
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // the annotation would add a dependency
    public static ClientTls load(
            String where, String prefix, Path trust, @Nullable Path certificate, @Nullable Path key)
            throws ConfigException {
        return builder(trust)
                .certificate(certificate)
                .key(key)
                .origin(where, prefix)
                .build();
    }

    /**
     * Returns the client settings implied by a node's configuration: the node's CAs and, if client certificates are
     * required, the node's certificate. Returns null if the group does not use TLS.
     *
     * @param where the name of the configuration, for error messages
     */
    public static @Nullable ClientTls of(NodeConfig config, String where) throws ConfigException {
        NodeConfig.Tls tls = config.tls();
        if (tls == null) {
            return null;
        }
        Builder builder = builder(tls.trust()).origin(where, "tls.");
        if (tls.clientCertificates() == NodeConfig.ClientCertificates.REQUIRED) {
            builder.certificate(tls.certificate()).key(tls.key());
        }
        return builder.build();
    }

    /**
     * Like {@link #connecting(ByteBufAllocator, String, int)}, for a node that is dialed at another address than it advertises.
     * Its certificate must name the advertised host.
     */
    public SslHandler connecting(ByteBufAllocator allocator, HostPort dialed, HostPort advertised) {
        SslHandler handler = connecting(allocator, advertised.host(), dialed.port());
        if (!dialed.host().equals(advertised.host())
                && ROUTABLE_NAME.matcher(dialed.host()).matches()) {
            // A proxy that routes by server name knows only the dialed host.
            SSLParameters parameters = handler.engine().getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(dialed.host())));
            handler.engine().setSSLParameters(parameters);
        }
        return handler;
    }

    /** Creates the handler for a connection to {@code host}. It must come first in the pipeline. */
    public SslHandler connecting(ByteBufAllocator allocator, String host, int port) {
        SslHandler handler = context.get().newHandler(allocator, host, port);
        handler.setCloseNotifyFlushTimeout(CLOSE_NOTIFY_MILLIS, TimeUnit.MILLISECONDS);
        return handler;
    }

    static SslContext build(SslContextBuilder builder) {
        try {
            return builder.sslProvider(SslProvider.JDK).protocols(PROTOCOL).build();
        } catch (SSLException e) {
            throw new IllegalStateException("this JVM does not support TLS: protocol=" + PROTOCOL, e);
        }
    }

    /**
     * Builds a {@link ClientTls}.
     *
     * <p>Threading: not thread-safe.
     */
    public static final class Builder {

        private final Path trust;
        private @Nullable Path certificate;
        private @Nullable Path key;
        private final List<String> serverNames = new ArrayList<>();
        private String where = "client TLS";
        private String prefix = "";

        private Builder(Path trust) {
            this.trust = Objects.requireNonNull(trust, "ca must not be null");
        }

        /** Sets the PEM file with the client's certificate, followed by its chain. Requires {@link #key}. */
        public Builder certificate(@Nullable Path file) {
            certificate = file;
            return this;
        }

        /** Sets the PEM file with the client's private key, unencrypted. It may be the certificate's file. Requires {@link #certificate}. */
        public Builder key(@Nullable Path file) {
            key = file;
            return this;
        }

        /**
         * Also accepts nodes whose certificates name this host. Use it to connect through a forwarded port or a proxy whose
         * own host is not in the certificate. May be called several times.
         */
        public Builder serverName(String host) {
            serverNames.add(Objects.requireNonNull(host, "host must not be null"));
            return this;
        }

        /**
         * Sets how error messages refer to the files, for programs that take the paths from their own options.
         *
         * @param source where the paths were given, such as "command line"
         * @param optionPrefix precedes "trust", "certificate" and "key" in the option names, such as "--tls-"
         */
        public Builder origin(String source, String optionPrefix) {
            where = source;
            prefix = optionPrefix;
            return this;
        }

        /**
         * Reads and validates the files.
         *
         * @throws ConfigException if a file is unusable, or if only one of certificate and key is set
         */
        public ClientTls build() throws ConfigException {
            if ((certificate == null) != (key == null)) {
                throw new ConfigException(new Problem(
                        where,
                        prefix + (certificate == null ? "certificate" : "key"),
                        "is missing",
                        "both " + prefix + "certificate and " + prefix + "key, or neither"));
            }
            List<String> names = List.copyOf(serverNames);
            TlsFiles.Contents files = new TlsFiles.Contents(
                    certificate == null ? null : new NamedFile(where, prefix + "certificate", certificate),
                    key == null ? null : new NamedFile(where, prefix + "key", key),
                    new NamedFile(where, prefix + "trust", trust));
            return new ClientTls(new TlsFiles<>(files, (own, authorities) -> {
                SslContextBuilder builder =
                        SslContextBuilder.forClient().trustManager(new HostCheck(authorities, names));
                if (own != null) {
                    builder.keyManager(own.key(), own.chain());
                }
                return ClientTls.build(builder.endpointIdentificationAlgorithm("HTTPS"));
            }));
        }
    }
}
