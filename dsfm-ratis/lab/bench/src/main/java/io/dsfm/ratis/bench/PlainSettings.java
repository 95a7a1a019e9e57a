package io.dsfm.ratis.bench;

import io.dsfm.ratis.config.DurationText;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.raft.Durability;
import io.dsfm.ratis.raft.server.RatisSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.netty.NettyConfigKeys;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The settings of the plain Ratis servers. Durability is configured separately. */
public enum PlainSettings {
    /** The Ratis settings of a DSFM node, where they apply, so that only DSFM's own layer is compared. */
    TUNED,
    /** The Ratis defaults, plus addresses and a storage directory. */
    DEFAULT;

    /**
     * The keys shown in reports, with their Ratis defaults. These are the main differences between TUNED and DEFAULT.
     */
    private static final Map<String, Object> REPORTED = reported();

    private static final Pattern NANOS = Pattern.compile("[0-9]{1,18}ns");

    private static Map<String, Object> reported() {
        Map<String, Object> keys = new LinkedHashMap<>();
        keys.put(Log.Appender.WAIT_TIME_MIN_KEY, Log.Appender.WAIT_TIME_MIN_DEFAULT);
        keys.put(Log.LOG_METADATA_ENABLED_KEY, Log.LOG_METADATA_ENABLED_DEFAULT);
        keys.put(Log.UNSAFE_FLUSH_ENABLED_KEY, false);
        keys.put(Log.ASYNC_FLUSH_ENABLED_KEY, false);
        keys.put(RaftServerConfigKeys.Rpc.TIMEOUT_MIN_KEY, RaftServerConfigKeys.Rpc.TIMEOUT_MIN_DEFAULT);
        keys.put(RaftServerConfigKeys.Rpc.TIMEOUT_MAX_KEY, RaftServerConfigKeys.Rpc.TIMEOUT_MAX_DEFAULT);
        return keys;
    }

    RaftProperties server(NodeConfig config, PlainTransport transport, Path storage, Durability durability) {
        RaftProperties properties =
                this == TUNED ? RatisSettings.properties(config, storage, durability) : new RaftProperties();
        if (this == TUNED) {
            tuneLog(properties);
        }
        RatisSettings.setDurability(properties, durability);
        RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.valueOf(transport.name()));
        HostPort address = config.self().raftAddress();
        GrpcConfigKeys.Server.setHost(properties, address.host());
        GrpcConfigKeys.Server.setPort(properties, address.port());
        NettyConfigKeys.Server.setHost(properties, address.host());
        NettyConfigKeys.Server.setPort(properties, address.port());
        RaftServerConfigKeys.setStorageDir(properties, List.of(storage.toFile()));

        // The client reads once at startup to find the leader. For a linearizable read, a follower would ask the
        // leader, which Ratis 3.3.0 cannot do over Netty, and the client would hang.
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.DEFAULT);
        return properties;
    }

    /** A DSFM node has a log of its own, so its settings do not cover Ratis's. */
    private static void tuneLog(RaftProperties properties) {
        Log.setPreallocatedSize(properties, SizeInBytes.valueOf("256KB"));
        // Ratis needs room for a whole record.
        Log.setWriteBufferSize(properties, SizeInBytes.valueOf(RatisSettings.ENTRY_BYTES_MAX + 1_024));
        Log.setQueueElementLimit(properties, RaftServerConfigKeys.Write.elementLimit(properties));
        Log.setSegmentCacheNumMax(properties, 2);
    }

    /** A client of the server's group. Its properties do not depend on the server settings. */
    static RaftClient.Builder client(NodeConfig server, PlainTransport transport) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.valueOf(transport.name()));
        RaftClientConfigKeys.Async.setOutstandingRequestsMax(properties, RunningSystem.MAX_IN_FLIGHT);
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, TimeDuration.valueOf(10, TimeUnit.SECONDS));
        return RaftClient.newBuilder()
                .setRaftGroup(RatisSettings.group(server))
                .setProperties(properties)
                .setParameters(tls(server));
    }

    /** Mutual TLS for gRPC, if the configuration has TLS. Clients use a server's certificate. */
    static Parameters tls(NodeConfig config) {
        Parameters parameters = new Parameters();
        NodeConfig.Tls tls = config.tls();
        if (tls != null) {
            GrpcConfigKeys.TLS.setConf(
                    parameters,
                    new GrpcTlsConfig(
                            tls.key().toFile(),
                            tls.certificate().toFile(),
                            tls.trust().toFile(),
                            true));
        }
        return parameters;
    }

    /** The effective values of the reported keys. */
    static Map<String, String> describe(RaftProperties properties) {
        Map<String, String> described = new LinkedHashMap<>();
        REPORTED.forEach((key, fallback) -> described.put(key, readable(properties.get(key, fallback.toString()))));
        return described;
    }

    private static String readable(String value) {
        return NANOS.matcher(value).matches()
                ? DurationText.format(Duration.ofNanos(Long.parseLong(value.substring(0, value.length() - 2))))
                : value;
    }
}
