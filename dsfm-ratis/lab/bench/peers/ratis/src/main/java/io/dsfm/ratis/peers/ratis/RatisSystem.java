package io.dsfm.ratis.peers.ratis;

import io.dsfm.ratis.bench.driver.PlainClient;
import io.dsfm.ratis.bench.driver.PlainServer;
import io.dsfm.ratis.peers.Cluster;
import io.dsfm.ratis.peers.ClusterClient;
import io.dsfm.ratis.peers.CountingStateMachine;
import io.dsfm.ratis.peers.Node;
import io.dsfm.ratis.peers.Setup;
import io.dsfm.ratis.peers.Setup.Durability;
import io.dsfm.ratis.peers.Setup.Extent;
import io.dsfm.ratis.peers.SystemUnderTest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Apache Ratis with one of its two transports.
 *
 * <p>Options: {@code clients} and {@code blocking}, as in {@link PlainClient}; options that start with {@code raft.}
 * are Ratis properties.
 */
public abstract class RatisSystem implements SystemUnderTest {

    private static final RaftGroupId GROUP =
            RaftGroupId.valueOf(UUID.nameUUIDFromBytes("bench-peers".getBytes(StandardCharsets.UTF_8)));
    private static final int OUTSTANDING_REQUESTS_MAX = 16_384;

    private static final Map<String, String> ASYNC_FLUSH = Map.of("raft.server.log.async-flush.enabled", "true");
    private static final Map<String, String> UNSAFE_FLUSH = Map.of("raft.server.log.unsafe-flush.enabled", "true");
    /** By default, Ratis waits at least 1 ms between two messages to a follower. */
    private static final Map<String, String> NO_WAIT = Map.of("raft.server.log.appender.wait-time.min", "0ms");

    private final SupportedRpcType rpcType;

    private RatisSystem(SupportedRpcType rpcType) {
        this.rpcType = rpcType;
    }

    @Override
    public String name() {
        return "ratis-" + rpcType.name().toLowerCase(Locale.ROOT);
    }

    public static final class Grpc extends RatisSystem {
        public Grpc() {
            super(SupportedRpcType.GRPC);
        }

        @Override
        public List<Setup> setups() {
            return List.of(
                    Setup.load("fsync", "fsync (default)", Map.of()).in(Extent.QUICK),
                    Setup.load("fsync, appender wait 0", "fsync (default)", NO_WAIT),
                    Setup.network("fsync, appender wait 0", Durability.DISK, NO_WAIT),
                    Setup.load("unsafe-flush", "page cache, fsync later", UNSAFE_FLUSH),
                    Setup.load("async-flush", "fsync, while writing on", ASYNC_FLUSH)
                            .in(Extent.ON_REQUEST),
                    Setup.failover("election 150-300 ms (default)", "fsync (default)", Map.of())
                            .in(Extent.QUICK));
        }
    }

    /** Ratis over Netty. {@link PlainClient} explains why it uses several blocking clients. */
    public static final class Netty extends RatisSystem {
        private static final Map<String, String> CLIENTS = Map.of("clients", "4", "blocking", "true");

        public Netty() {
            super(SupportedRpcType.NETTY);
        }

        @Override
        public List<Setup> setups() {
            return List.of(
                    Setup.load("fsync", "fsync (default)", CLIENTS).in(Extent.QUICK),
                    Setup.load("fsync, appender wait 0", "fsync (default)", Setup.merge(CLIENTS, NO_WAIT)),
                    Setup.network("fsync, appender wait 0", Durability.DISK, Setup.merge(CLIENTS, NO_WAIT)),
                    Setup.load("unsafe-flush", "page cache, fsync later", Setup.merge(CLIENTS, UNSAFE_FLUSH))
                            .in(Extent.ON_REQUEST),
                    Setup.load("one async client, fsync", "fsync (default)", Map.of())
                            .in(Extent.ON_REQUEST),
                    Setup.failover("election 150-300 ms (default)", "fsync (default)", CLIENTS)
                            .in(Extent.QUICK));
        }
    }

    @Override
    public AutoCloseable startServer(Node node, CountingStateMachine machine) throws IOException {
        RaftProperties properties = properties(node.cluster());
        Path storage = node.directory().resolve("raft");
        PlainServer.setLocation(properties, node.host(), node.port(0), storage);
        StartupOption startup = Files.exists(storage) ? StartupOption.RECOVER : StartupOption.FORMAT;
        RaftServer.Builder builder = RaftServer.newBuilder()
                .setServerId(peerId(node))
                .setGroup(group(node.cluster()))
                .setProperties(properties)
                .setOption(startup);
        return PlainServer.start(builder, (index, entry) -> machine.apply(entry));
    }

    @Override
    public ClusterClient connect(Cluster cluster) {
        return new Client(new PlainClient(
                () -> RaftClient.newBuilder().setRaftGroup(group(cluster)).setProperties(properties(cluster)),
                cluster.option("clients", 1),
                cluster.option("blocking", false)));
    }

    private RaftProperties properties(Cluster cluster) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, rpcType);
        RaftClientConfigKeys.Async.setOutstandingRequestsMax(properties, OUTSTANDING_REQUESTS_MAX);
        cluster.options().forEach((name, value) -> {
            if (name.startsWith("raft.")) {
                properties.set(name, value);
            }
        });
        return properties;
    }

    private static RaftGroup group(Cluster cluster) {
        return RaftGroup.valueOf(
                GROUP,
                cluster.nodes().stream()
                        .map(node -> RaftPeer.newBuilder()
                                .setId(peerId(node))
                                .setAddress(node.address(0))
                                .build())
                        .toList());
    }

    private static RaftPeerId peerId(Node node) {
        return RaftPeerId.valueOf("n" + node.index());
    }

    private static final class Client implements ClusterClient {
        private final PlainClient client;
        private volatile int leader = -1;

        Client(PlainClient client) {
            this.client = client;
        }

        @Override
        public CompletableFuture<byte[]> submit(byte[] request) {
            return client.send(Message.valueOf(UnsafeByteOperations.unsafeWrap(request)))
                    .thenApply(reply -> {
                        leader = Integer.parseInt(reply.getServerId().toString().substring(1));
                        return reply.getMessage().getContent().toByteArray();
                    });
        }

        @Override
        public int leader() {
            return leader;
        }

        @Override
        public void close() {
            client.close();
        }
    }
}
