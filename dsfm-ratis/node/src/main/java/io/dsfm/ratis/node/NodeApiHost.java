package io.dsfm.ratis.node;

import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.gateway.Denials;
import io.dsfm.ratis.node.api.ApiHost;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.tls.ClientTls;
import io.dsfm.ratis.tls.NodeTls;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A running node as its API port sees it.
 *
 * <p>Threading: thread-safe.
 */
final class NodeApiHost implements ApiHost {

    private final NodeParts parts;
    private final InstalledBuilds builds;
    private final Denials denials;
    private final @Nullable ClientTls clientTls;
    private final Map<Integer, byte[]> schemas = new ConcurrentHashMap<>();

    NodeApiHost(NodeParts parts, InstalledBuilds builds, Denials denials) throws ConfigException {
        this.parts = parts;
        this.builds = builds;
        this.denials = denials;
        this.clientTls = ClientTls.of(parts.config, "configuration");
    }

    @Override
    public NodeConfig config() {
        return parts.config;
    }

    @Override
    public @Nullable NodeTls tls() {
        return parts.surroundings.tls();
    }

    @Override
    public ClientOptions.Builder clientOptions() {
        List<HostPort> addresses = Stream.concat(
                        Stream.of(parts.config.self()), parts.members.list().all())
                .map(NodeConfig.Member::clientAddress)
                .distinct()
                .toList();
        return ClientOptions.builder(addresses).group(parts.config.group()).tls(clientTls);
    }

    @Override
    public byte[] schema() {
        return schemas.computeIfAbsent(parts.versions.version(), builds::schema);
    }

    @Override
    public boolean isSchemaInDoubt() {
        return !parts.versions.missing().isEmpty() || builds.hasSeveralVersions() && !isReady();
    }

    @Override
    public boolean isReady() {
        return parts.readiness.ready().isHealthy();
    }

    @Override
    public String deny(Caller caller, Right right) {
        return denials.add(caller, right);
    }

    @Override
    public MetricRegistry metrics() {
        return parts.metrics;
    }
}
