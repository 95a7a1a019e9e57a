package io.dsfm.ratis.api;

import com.google.protobuf.Int64Value;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.service.Services;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.ShardHash;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/** A deployment of {@link Till}. Shard {@code till-N} has one node, {@code nN}, which has an API port. */
final class TillShards implements AutoCloseable {

    private static final StateMachineProvider FIRST = Services.variant(Till.First.class, "heap");
    private static final StateMachineProvider SECOND = Services.variant(Till.Second.class, "heap");
    private static final String CONFIG = """
        group: till-%1$d
        node: n%1$d
        data-directory: data%1$d
        application: till
        variants: [heap]
        shards: shards.yaml
        members:
          - {node: n%1$d, raft-address: '127.0.0.1:%2$d', client-address: '127.0.0.1:%3$d'}
        api: {address: '127.0.0.1:%4$d', max-calls: 16}
        """;

    final ShardMap map;

    private final List<NodeConfig> configs = new ArrayList<>();
    private final Map<Integer, DsfmNode> running = new ConcurrentHashMap<>();
    private final Map<Integer, HttpClient> httpClients = new ConcurrentHashMap<>();
    private final AtomicLong lastKey = new AtomicLong();

    /** Writes the configurations, each with further {@code settings}, and starts nothing. */
    TillShards(Path directory, int count, IntFunction<String> settings) throws Exception {
        List<Integer> ports = FreePorts.find(3 * count);
        List<NamedGroup> shards = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            shards.add(new NamedGroup("till-" + i, List.of(new HostPort("127.0.0.1", ports.get(3 * i + 1)))));
        }
        map = new ShardMap(shards);
        Files.writeString(Files.createDirectories(directory).resolve("shards.yaml"), map.toYaml());
        for (int i = 0; i < count; i++) {
            String text = CONFIG.formatted(i, ports.get(3 * i), ports.get(3 * i + 1), ports.get(3 * i + 2));
            configs.add(NodeConfigReader.parse(text + settings.apply(i), directory.resolve("node.yaml"))
                    .withInstances(List.of(
                            InstanceProfile.of(FIRST.variant()),
                            InstanceProfile.of(SECOND.variant()).asShadow())));
        }
    }

    /** Starts the shards that are not running, and waits until all are ready. */
    TillShards start() throws Exception {
        for (int i = 0; i < configs.size(); i++) {
            if (!running.containsKey(i)) {
                start(i, map);
            }
        }
        Stub.eventually("all nodes are ready", () -> running.values().stream().allMatch(DsfmNode::isReady));
        return this;
    }

    void start(int shard, ShardMap file) throws Exception {
        NodeConfig config = configs.get(shard);
        running.put(
                shard,
                DsfmNode.start(
                        config.with(config.network().withShards(file)),
                        new StateMachineCatalog(List.of(FIRST, SECOND))));
    }

    void stop(int shard) {
        running.remove(shard).close();
        httpClients.remove(shard);
    }

    /** Returns a client that has no connection to an earlier run of the shard's node. */
    HttpClient http(int shard) {
        return httpClients.computeIfAbsent(
                shard,
                key -> HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build());
    }

    HostPort api(int shard) {
        return configs.get(shard).api().address();
    }

    /** Returns a key of the shard that has not been used. */
    Int64Value newKey(int shard) {
        long key;
        do {
            key = lastKey.incrementAndGet();
        } while (ShardHash.ofInteger(key, map.size()) != shard);
        return Int64Value.of(key);
    }

    void activateSecondVersion(int shard) throws InterruptedException {
        NodeConfig config = configs.get(shard);
        try (NodeClient client = NodeClient.connect(config.self().clientAddress(), config.group(), Stub.TIMEOUT)) {
            Stub.eventually(
                    "the version is activated",
                    () -> client.activate(2).join().getProblem().isEmpty());
        }
    }

    @Override
    public void close() {
        running.values().parallelStream().forEach(DsfmNode::close);
    }
}
