package io.dsfm.ratis.node;

import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.api.ApiPort;
import io.dsfm.ratis.network.api.ApiPorts;
import io.dsfm.ratis.network.gateway.Gateway;
import io.dsfm.ratis.network.http.HttpPort;
import io.dsfm.ratis.network.http.HttpSite;
import io.dsfm.ratis.node.monitoring.NodeMetrics;
import io.dsfm.ratis.stored.backup.BackupSender;
import io.dsfm.ratis.tls.NodeTls;
import io.dsfm.ratis.wire.Transport;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's client port, HTTP port and API port, and the backup sender behind the client port.
 *
 * <p>Threading: one thread opens and closes the ports. Any thread may report changes; they are ignored until the client
 * port is open.
 */
final class NodePorts {

    private static final Logger LOG = LoggerFactory.getLogger(NodePorts.class);

    private volatile @Nullable Gateway gateway;
    private volatile @Nullable HttpPort http;
    private volatile @Nullable BackupSender backups;
    private volatile @Nullable ApiPort api;

    void openHttp(NodeConfig config, HostPort address, HttpSite site, @Nullable NodeTls tls) throws ConfigException {
        try {
            http = new HttpPort(new InetSocketAddress(address.host(), address.port()), site, tls);
        } catch (UncheckedIOException e) {
            throw cannotListen("http-address of " + config.node(), address + ": " + e.getMessage());
        }
    }

    /** Opens the client port, and returns it. {@link #close} closes {@code sender}, even if this fails. */
    Gateway openClients(
            NodeConfig config, Surroundings surroundings, NodeBackend backend, BackupSender sender, NodeMetrics metrics)
            throws ConfigException {
        backups = sender;
        HostPort address = config.listening().clientAddress();
        Transport clients = surroundings.clients();
        try {
            Gateway opened = new Gateway(
                    clients,
                    clients.listenAddress(address.host(), address.port()),
                    config.limits(),
                    config.timeouts(),
                    backend,
                    surroundings.tls(),
                    metrics);
            gateway = opened;
            return opened;
        } catch (UncheckedIOException e) {
            throw cannotListen("client-address of " + config.node(), address + ": " + e.getMessage());
        }
    }

    /** Opens the API port. It forwards calls to client ports, so it opens last and closes first. */
    void openApi(Api settings, NodeApiHost host) throws ConfigException {
        api = ApiPorts.start(host);
        LOG.info(
                "API port started: node={}, group={}, address={}, tls={}",
                host.config().node(),
                host.config().group(),
                settings.address(),
                host.tls() != null);
    }

    boolean isApiOpen() {
        return api != null;
    }

    /** Closes the API port, after waiting at most {@code timeout} for its calls. A failure does not stop the shutdown. */
    void closeApi(Duration timeout) {
        ApiPort open = api;
        api = null;
        if (open == null) {
            return;
        }
        try (open) {
            if (!timeout.isZero()) {
                open.drain(timeout);
            }
        } catch (RuntimeException e) {
            LOG.warn("the API port did not shut down cleanly", e);
        }
    }

    static ConfigException cannotListen(String key, String found) {
        return new ConfigException(new Problem(
                "configuration", key, "found " + found, "an address of this machine with a port that is free"));
    }

    void ifOpen(Consumer<Gateway> action) {
        Optional.ofNullable(gateway).ifPresent(action);
    }

    /** Sends each client a new welcome. Does not block. */
    void onMembersChanged() {
        ifOpen(Gateway::onMembersChanged);
    }

    /** Closes everything except the API port and the client port, which the caller closes first. */
    void close() {
        Optional.ofNullable(http).ifPresent(HttpPort::close);
        Optional.ofNullable(backups).ifPresent(BackupSender::close);
    }
}
