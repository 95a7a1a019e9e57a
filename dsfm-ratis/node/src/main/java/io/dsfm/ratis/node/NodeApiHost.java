package io.dsfm.ratis.node;

import com.codahale.metrics.MetricRegistry;
import com.google.protobuf.ByteString;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.Right;
import io.dsfm.ratis.core.RequestKey;
import io.dsfm.ratis.network.access.CallerPolicy;
import io.dsfm.ratis.network.access.MethodGuard;
import io.dsfm.ratis.network.access.TokenVerifier;
import io.dsfm.ratis.network.api.ApiHost;
import io.dsfm.ratis.network.api.ApiPorts;
import io.dsfm.ratis.network.gateway.Denials;
import io.dsfm.ratis.node.upgrade.InstalledBuilds;
import io.dsfm.ratis.node.upgrade.VersionSpans;
import io.dsfm.ratis.proto.VersionSchema;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.tls.ClientTls;
import io.dsfm.ratis.tls.NodeTls;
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

    private final NodeParts parts;
    private final InstalledBuilds builds;
    private final Denials denials;
    private final @Nullable ClientTls clientTls;
    private final Map<Map.Entry<Integer, Long>, byte[]> schemas = new ConcurrentHashMap<>();
    private final Map<ByteString, byte[]> earlierSchemas = new ConcurrentHashMap<>();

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
        return ApiPorts.usesTls(parts.config) ? parts.surroundings.tls() : null;
    }

    @Override
    public @Nullable TokenVerifier tokens() {
        return parts.tokens.verifier();
    }

    @Override
    public CallerPolicy callers() {
        return parts.callers;
    }

    @Override
    public MethodGuard methodGuard() {
        return parts.methods.guard;
    }

    @Override
    public void onDenied(Caller caller, Right right, String message) {
        denials.add(caller, right, message);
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
        int version = parts.versions.version();
        byte[] schema = schemas.computeIfAbsent(
                Map.entry(version, builds.jars().jarOf(version)),
                key -> builds.providers(version).isEmpty() ? null : builds.schema(version));
        // The stand-in has its own key, because the version's jar may still arrive.
        return schema != null ? schema : schemas.computeIfAbsent(Map.entry(0, 0L), key -> builds.schema(version));
    }

    @Override
    public boolean isSchemaInDoubt() {
        return !parts.versions.missing().isEmpty() || builds.hasSeveralVersions() && !isReady();
    }

    @Override
    public byte @Nullable [] earlierSchemaAt(long index) {
        int active = parts.versions.version();
        int version = parts.archive.spans().at(index);
        if (version == active || version == VersionSpans.UNKNOWN) {
            return null;
        }
        VersionSchema schema = parts.archive.schemaOf(version, active);
        return schema == null ? null : earlierSchemas.computeIfAbsent(schema.getSchema(), ByteString::toByteArray);
    }

    @Override
    public CompletableFuture<Long> indexOfKey(String caller, String key) {
        if (!isSchemaInDoubt() && !parts.archive.spans().hasOtherThan(parts.versions.version())) {
            return CompletableFuture.completedFuture(0L);
        }
        // A node that has executed an activation has all keys from before it, so it need not ask the leader.
        RequestKey hashed = RequestKey.of(caller, key);
        return parts.execution
                .mostAdvanced()
                .execute(replica -> replica.indexOf(hashed))
                .orTimeout(KEY_LOOKUP_SECONDS, TimeUnit.SECONDS)
                .thenApplyAsync(
                        index -> { // off the instance's thread
                            if (index == 0 && !isReady()) {
                                throw new IllegalStateException("the node has not caught up");
                            }
                            if (index != 0 && parts.archive.spans().at(index) == VersionSpans.UNKNOWN) {
                                throw new IllegalStateException(
                                        "the node does not know which version executed the key");
                            }
                            return index;
                        });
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
