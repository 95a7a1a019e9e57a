package io.dsfm.ratis.node;

import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.JoinState;
import io.dsfm.ratis.network.api.ApiPort;
import io.dsfm.ratis.network.api.ApiPorts;
import io.dsfm.ratis.network.gateway.Gateway;
import io.dsfm.ratis.network.http.HttpPort;
import io.dsfm.ratis.node.monitoring.LatestResults;
import io.dsfm.ratis.node.monitoring.NodePages;
import io.dsfm.ratis.node.monitoring.StatusReader;
import io.dsfm.ratis.node.monitoring.live.LivePage;
import io.dsfm.ratis.node.preflight.ExposureCheck;
import io.dsfm.ratis.node.request.LogCompatibility;
import io.dsfm.ratis.node.upgrade.InstalledBuilds;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.stored.backup.ArchiveSource;
import io.dsfm.ratis.stored.backup.BackupSender;
import io.dsfm.ratis.stored.backup.format.BackupHeader;
import io.dsfm.ratis.wire.Transport;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
    /** How long a backup waits for its client, or for the entries that it must include. */
    private static final Duration BACKUP_TIMEOUT = Duration.ofSeconds(20);

    private volatile @Nullable Gateway gateway;
    private volatile @Nullable HttpPort http;
    private volatile @Nullable BackupSender backups;
    private volatile @Nullable ApiPort api;

    /** Opens the HTTP port, if one is configured, and then the client port, which it returns. */
    Gateway open(NodeParts parts) throws ConfigException {
        NodeConfig config = parts.config;
        LogCompatibility compatibility = compatibility(parts);
        StatusReader status = statusReader(parts, compatibility);
        openHttp(parts, status);
        ArchiveSource source = new ArchiveSource(
                parts.store.directory(),
                parts.log.reader(),
                parts.execution.feed()::skips,
                () -> status.glance().join(),
                parts.execution::executedOfLog,
                parts.archives);
        BackupSender sender = new BackupSender(
                source,
                () -> backupOrigin(parts),
                () -> durableCommitIndex(parts),
                parts.calls::mayYetFail,
                BACKUP_TIMEOUT);
        backups = sender;
        NodeBackend backend = new NodeBackend(parts, status, sender, compatibility);
        HostPort address = config.listening().clientAddress();
        Transport clients = parts.surroundings.clients();
        try {
            Gateway opened = new Gateway(
                    clients,
                    clients.listenAddress(address.host(), address.port()),
                    config.limits(),
                    config.timeouts(),
                    backend,
                    parts.surroundings.tls(),
                    parts.metrics);
            gateway = opened;
            return opened;
        } catch (UncheckedIOException e) {
            throw cannotListen("client-address of " + config.node(), address + ": " + e.getMessage());
        }
    }

    /** Opens the API port, if one is configured. It forwards calls to client ports, so it opens last and closes first. */
    void openApi(NodeParts parts, InstalledBuilds builds, Gateway clients) throws ConfigException {
        NodeConfig config = parts.config;
        Api settings = config.api();
        if (settings != null) {
            NodeApiHost host = new NodeApiHost(parts, builds, clients.denials());
            api = ApiPorts.start(host);
            LOG.info(
                    "API port started: node={}, group={}, address={}, tls={}",
                    config.node(),
                    config.group(),
                    settings.address(),
                    host.tls() != null);
        }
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

    private void openHttp(NodeParts parts, StatusReader status) throws ConfigException {
        HostPort address = parts.config.listening().httpAddress();
        if (address == null) {
            return;
        }
        LatestResults results = new LatestResults(parts.execution, parts.log.reader());
        NodePages pages =
                new NodePages(parts.config, parts.members, parts.log, parts.execution, parts.readiness, parts.metrics);
        LivePage page = new LivePage(
                () -> currentConfig(parts),
                status::glance,
                ExposureCheck.mayShowResults(parts.config) ? results::read : null);
        try {
            http = new HttpPort(
                    new InetSocketAddress(address.host(), address.port()),
                    page.site(pages.pages()),
                    parts.surroundings.tls());
        } catch (UncheckedIOException e) {
            throw cannotListen("http-address of " + parts.config.node(), address + ": " + e.getMessage());
        }
    }

    static ConfigException cannotListen(String key, String found) {
        return new ConfigException(new Problem(
                "configuration", key, "found " + found, "an address of this machine with a port that is free"));
    }

    private static BackupHeader.Origin backupOrigin(NodeParts parts) {
        NodeConfig config = parts.config;
        return new BackupHeader.Origin(
                config.group(), parts.join.identity(), config.node(), config.application(), parts.versions.version());
    }

    /** The highest index that is both committed and on this node's disk. */
    private static long durableCommitIndex(NodeParts parts) {
        return Math.max(parts.store.latestIndex(), parts.log.durableCommitIndex());
    }

    /** The configuration, with the group's current members plus this node as its member list. */
    private static NodeConfig currentConfig(NodeParts parts) {
        List<NodeConfig.Member> members =
                new ArrayList<>(parts.members.list().all().toList());
        if (members.stream().noneMatch(member -> member.node().equals(parts.config.node()))) {
            members.add(parts.config.self());
        }
        return parts.config.withMembers(members);
    }

    private static LogCompatibility compatibility(NodeParts parts) {
        return new LogCompatibility(
                parts.join::excludesLegacyNodes,
                () -> parts.members.others(parts.config.node()),
                parts.surroundings.network()::featureLevel,
                () -> parts.execution.mostAdvanced().progress().hasOwners(),
                // A node that has a snapshot never applies the first entry.
                () -> parts.join.identity() == JoinState.NO_IDENTITY && parts.store.latest() == null);
    }

    private static StatusReader statusReader(NodeParts parts, LogCompatibility compatibility) {
        Consumer<Status.Builder> sections = new StatusSections(parts, compatibility)::describe;
        return new StatusReader(parts.log, parts.execution, parts.digests, parts.shadows, parts.metrics, sections);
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
