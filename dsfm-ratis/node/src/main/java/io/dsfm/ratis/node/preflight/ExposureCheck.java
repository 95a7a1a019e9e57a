package io.dsfm.ratis.node.preflight;

import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Tokens;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns if a node accepts unauthenticated jars, or connections from other machines, or none at all by accident. */
public final class ExposureCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ExposureCheck.class);

    /** Debian and Ubuntu map the machine's own name to this address. */
    private static final String DEBIAN_ALIAS = "127.0.1.1";

    private ExposureCheck() {}

    public static void warn(NodeConfig config) {
        for (String text : List.of(
                describe(config),
                describeDeploy(config),
                describeCertificates(config),
                describeLoopback(config, ExposureCheck::resolve))) {
            if (!text.isEmpty()) {
                LOG.warn("{}: node={}, group={}", text, config.node(), config.group());
            }
        }
    }

    /**
     * The warning for a node that listens on loopback only because its advertised host resolves to it; empty if there is
     * none. This is not an error, because a local proxy may accept the connections.
     */
    static String describeLoopback(NodeConfig config, Function<String, @Nullable InetAddress> resolver) {
        List<HostPort> bound = new ArrayList<>();
        if (config.network().raft() == null) {
            bound.add(config.self().raftAddress());
        }
        if (config.network().client() == null) {
            bound.add(config.self().clientAddress());
        }
        for (HostPort address : bound) {
            InetAddress own = resolver.apply(address.host());
            if (!isLoopback(own)) {
                continue;
            }
            boolean isDebianAlias =
                    own.getHostAddress().equals(DEBIAN_ALIAS) && !address.host().equals(DEBIAN_ALIAS);
            if (isDebianAlias
                    || config.members().stream()
                            .anyMatch(member -> !isLoopback(
                                    resolver.apply(member.raftAddress().host())))) {
                return "other machines cannot connect, because " + address + " is the loopback address "
                        + own.getHostAddress()
                        + " on this machine; set 'listen: 0.0.0.0', or correct the address or /etc/hosts";
            }
        }
        return "";
    }

    private static @Nullable InetAddress resolve(String host) {
        return new InetSocketAddress(host, 0).getAddress();
    }

    /** The warning, or empty if there is none. */
    static String describe(NodeConfig config) {
        NodeConfig.Tls tls = config.tls();
        NodeConfig.Member self = config.listening();
        Api api = config.api();
        HostPort apiAddress = api == null || config.network().tokens() != null ? null : api.address();
        if (tls == null) {
            List<HostPort> open = nonLoopback(self.raftAddress(), self.clientAddress(), apiAddress);
            return open.isEmpty()
                    ? ""
                    : "anyone who can connect can read and change everything, because 'tls' is not configured: listens at "
                            + open;
        }
        List<HostPort> open = nonLoopback(self.clientAddress(), apiAddress);
        boolean isAnonymous = tls.clientCertificates() == NodeConfig.ClientCertificates.NONE && !open.isEmpty();
        return isAnonymous
                ? "anyone who can connect has full client access, because 'client-certificates' is none: listens at "
                        + open.stream().map(HostPort::toString).collect(Collectors.joining(", "))
                : "";
    }

    /** The warning for a node that takes jars from clients without a certificate; empty if there is none. */
    static String describeDeploy(NodeConfig config) {
        NodeConfig.Tls tls = config.tls();
        boolean isAnonymous = tls == null || tls.clientCertificates() == NodeConfig.ClientCertificates.NONE;
        return config.network().deploy() && isAnonymous
                ? "any local user can deploy code, which runs as user " + System.getProperty("user.name")
                        + ", because 'deploy' is on and the client port needs no certificate; on a shared machine,"
                        + " set 'tls' and 'permissions'"
                : "";
    }

    /** The warning for a node that restricts tokens, but not the certificates that it requires; empty if there is none. */
    static String describeCertificates(NodeConfig config) {
        NodeConfig.Tls tls = config.tls();
        Tokens tokens = config.network().tokens();
        boolean restrictsTokens = tokens != null && !tokens.permissions().isEmpty();
        boolean requiresCertificates =
                tls != null && tls.clientCertificates() == NodeConfig.ClientCertificates.REQUIRED;
        return restrictsTokens && requiresCertificates && !hasPermissions(config)
                ? "a client that leaves out its token has every right on the client port, because 'permissions' names no"
                        + " certificate; grant the operators' certificates their rights, so that all others have none"
                : "";
    }

    /**
     * Whether the live page may show inputs and results. The HTTP port has no access control, and is often open to
     * monitoring systems that cannot reach the client port. So it must be local, and the group must not restrict who
     * reads results.
     */
    public static boolean mayShowResults(NodeConfig config) {
        HostPort http = config.listening().httpAddress();
        return http != null
                && config.network().tokens() == null
                && nonLoopback(http).isEmpty()
                && !hasPermissions(config);
    }

    /** Whether every caller, and every peer, must prove who it is, and has only the rights that it was granted. */
    public static boolean hasPermissions(NodeConfig config) {
        NodeConfig.Tls tls = config.tls();
        return tls != null && !tls.permissions().isEmpty();
    }

    /** Refuses a configuration in which anybody on the network could make the node run a jar. */
    public static void requireSafeDeploy(NodeConfig config) throws ConfigException {
        if (!config.network().deploy() || hasPermissions(config)) {
            return;
        }
        NodeConfig.Member self = config.listening();
        Api api = config.api();
        List<HostPort> open = nonLoopback(self.raftAddress(), self.clientAddress(), api == null ? null : api.address());
        if (!open.isEmpty()) {
            throw new ConfigException(
                    new ConfigException.Problem(
                            "configuration",
                            "deploy",
                            "found 'on', so anyone who can connect to " + open + " could run code on this node",
                            "'on' with 'permissions' that grant a certificate the right 'deploy', or on a node that listens only on loopback"));
        }
    }

    private static List<HostPort> nonLoopback(@Nullable HostPort... addresses) {
        return Stream.of(addresses)
                .filter(Objects::nonNull)
                .filter(address -> !isLoopback(resolve(address.host())))
                .toList();
    }

    private static boolean isLoopback(@Nullable InetAddress address) {
        return address != null && address.isLoopbackAddress();
    }
}
