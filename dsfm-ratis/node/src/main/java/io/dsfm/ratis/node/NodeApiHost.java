package io.dsfm.ratis.node;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.access.MethodGuard;
import io.dsfm.ratis.network.access.TokenVerifier;
import io.dsfm.ratis.network.api.ApiHost;
import io.dsfm.ratis.network.api.ApiPorts;
import io.dsfm.ratis.network.gateway.Gateway;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.upgrade.InstalledBuilds;
import io.dsfm.ratis.node.upgrade.VersionSpans;
import io.dsfm.ratis.proto.VersionSchema;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.tls.ClientTls;
import io.dsfm.ratis.tls.NodeTls;
import io.dsfm.ratis.wire.Transport;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A running node as its API port sees it.
 *
 * <p>Threading: thread-safe.
 */
final class NodeApiHost implements ApiHost {

    private static final long KEY_LOOKUP_SECONDS = 5;

    private final NodeConfig config;
    private final @Nullable NodeTls tls;
    private final AccessParts access;
    private final Members members;
    private final NodeVersions versions;
    private final Execution execution;
    private final Gateway gateway;
    private final MonitoringParts monitoring;
    private final InstalledBuilds builds;
    private final @Nullable ClientTls clientTls;
    private final Map<Map.Entry<Integer, Long>, byte[]> schemas = new ConcurrentHashMap<>();
    private final Map<ByteString, byte[]> earlierSchemas = new ConcurrentHashMap<>();

    NodeApiHost(
            NodeConfig config,
            @Nullable NodeTls tls,
            AccessParts access,
            Members members,
            NodeVersions versions,
            Execution execution,
            Gateway gateway,
            MonitoringParts monitoring)
            throws ConfigException {
        this.config = config;
        this.tls = tls;
        this.access = access;
        this.members = members;
        this.versions = versions;
        this.execution = execution;
        this.gateway = gateway;
        this.monitoring = monitoring;
        this.builds = versions.builds();
        this.clientTls = ClientTls.of(config, "configuration");
    }

    @Override
    public NodeConfig config() {
        return config;
    }

    @Override
    public @Nullable NodeTls tls() {
        return ApiPorts.usesTls(config) ? tls : null;
    }

    @Override
    public @Nullable TokenVerifier tokens() {
        return access.tokens().verifier();
    }

    @Override
    public CallerPolicy callers() {
        return access.callers();
    }

    @Override
    public MethodGuard methodGuard() {
        return access.methods().guard();
    }

    @Override
    public void onDenied(Caller caller, Right right, String message) {
        gateway.denials().add(caller, right, message);
    }

    @Override
    public ClientOptions.Builder clientOptions() {
        List<HostPort> addresses = Stream.concat(
                        Stream.of(config.self()), members.list().all())
                .map(NodeConfig.Member::clientAddress)
                .distinct()
                .toList();
        return ClientOptions.builder(addresses).group(config.group()).tls(clientTls);
    }

    @Override
    public Transport transport(Transport sockets) {
        return gateway.inProcess(config.self().clientAddress(), sockets);
    }

    @Override
    public byte[] schema() {
        int version = versions.active();
        byte[] schema = schemas.computeIfAbsent(
                Map.entry(version, builds.jars().jarOf(version)),
                key -> builds.providers(version).isEmpty() ? null : builds.schema(version));
        // The stand-in has its own key, because the version's jar may still arrive.
        return schema != null ? schema : schemas.computeIfAbsent(Map.entry(0, 0L), key -> builds.schema(version));
    }

    @Override
    public boolean isSchemaInDoubt() {
        if (!versions.change().missing().isEmpty()) {
            return true;
        }
        return builds.hasSeveralVersions() && !isReady(); // the node may not have reached an activation yet
    }

    @Override
    public byte @Nullable [] earlierSchemaAt(long index) {
        int active = versions.active();
        int version = versions.archive().spans().at(index);
        if (version == active || version == VersionSpans.UNKNOWN) {
            return null;
        }
        VersionSchema schema = versions.archive().schemaOf(version, active);
        return schema == null ? null : earlierSchemas.computeIfAbsent(schema.getSchema(), ByteString::toByteArray);
    }

    @Override
    public CompletableFuture<Long> indexOfKey(String caller, String key) {
        if (!isSchemaInDoubt() && !versions.archive().spans().hasOtherThan(versions.active())) {
            return CompletableFuture.completedFuture(0L);
        }
        // A node that has executed an activation has all keys from before it, so it need not ask the leader.
        RequestKey hashed = RequestKey.of(caller, key);
        return execution
                .mostAdvanced()
                .execute(replica -> replica.indexOf(hashed))
                .orTimeout(KEY_LOOKUP_SECONDS, TimeUnit.SECONDS)
                .thenApplyAsync(
                        index -> { // off the instance's thread
                            if (index == 0 && !isReady()) {
                                throw new IllegalStateException("the node has not caught up");
                            }
                            if (index != 0 && versions.archive().spans().at(index) == VersionSpans.UNKNOWN) {
                                throw new IllegalStateException(
                                        "the node does not know which version executed the key");
                            }
                            return index;
                        },
                        Daemons.POOL);
    }

    @Override
    public boolean isReady() {
        return monitoring.readiness().ready().isHealthy();
    }

    @Override
    public String deny(Caller caller, Right right) {
        return gateway.denials().add(caller, right);
    }

    @Override
    public MetricRegistry metrics() {
        return monitoring.metrics();
    }
}
