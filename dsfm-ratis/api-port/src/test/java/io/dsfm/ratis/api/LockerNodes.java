package io.dsfm.ratis.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.tls.ClientTls;
import io.dsfm.service.Services;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.ShardHash;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Starts nodes and clients of {@link Lockers}, each node with whatever shard map a test gives it, and closes them all. */
final class LockerNodes implements AutoCloseable {

    static final StateMachineProvider LOCKERS = Services.variant(Lockers.class, "heap");

    private final Path directory;
    private final List<DsfmNode> nodes = new ArrayList<>();
    private final List<GroupClient> clients = new ArrayList<>();
    private int groups;
    private int keys;

    LockerNodes(Path directory) {
        this.directory = directory;
    }

    /** Returns the configuration of a new group of one node, with addresses and a data directory of its own. */
    NodeConfig group(String name) throws ConfigException {
        return group(name, 1, "").get(0);
    }

    List<NodeConfig> group(String name, int size, String settings) throws ConfigException {
        List<Integer> ports = FreePorts.find(2 * size);
        StringBuilder text = new StringBuilder(settings);
        text.append("group: %s\ndata-directory: data%d/${node}\n".formatted(name, ++groups));
        text.append("application: lockers\nvariants: [heap]\nmembers:\n");
        for (int i = 0; i < size; i++) {
            text.append("  - {node: n%d, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d'}\n"
                    .formatted(i, ports.get(2 * i), ports.get(2 * i + 1)));
        }
        List<NodeConfig> configs = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            configs.add(NodeConfigReader.parse(text + "node: n" + i, directory.resolve("node.yaml")));
        }
        return configs;
    }

    static NamedGroup entry(String name, NodeConfig group) {
        return new NamedGroup(
                name,
                group.group(),
                group.members().stream().map(NodeConfig.Member::clientAddress).toList());
    }

    static ShardMap map(NodeConfig... groups) {
        return new ShardMap(
                Arrays.stream(groups).map(group -> entry(group.group(), group)).toList());
    }

    DsfmNode start(NodeConfig config, @Nullable ShardMap map) throws Exception {
        DsfmNode node = DsfmNode.start(
                config.with(config.network().withShards(map)), new StateMachineCatalog(List.of(LOCKERS)));
        nodes.add(node);
        return node;
    }

    GroupClient client(NodeConfig group) {
        return client(group, null);
    }

    GroupClient client(NodeConfig group, @Nullable ClientTls tls) {
        GroupClient client = GroupClient.connect(
                ClientOptions.builder(entry(group.group(), group).addresses())
                        .deadline(Stub.TIMEOUT)
                        .tls(tls)
                        .build());
        clients.add(client);
        return client;
    }

    /** Returns an unused key that ends with {@code suffix}, and belongs to this one of two shards. */
    String key(int shard, String suffix) {
        String key;
        do {
            key = "k" + ++keys + suffix;
        } while (ShardHash.ofBytes(key.getBytes(UTF_8), 2) != shard);
        return key;
    }

    static byte[] call(String name, Message body) {
        return new Envelope(name, body.toByteArray()).encode();
    }

    static byte[] call(String method, String key) {
        return call(method, StringValue.of(key));
    }

    /** Completes with the key's row, or with the code of a rejection. */
    static CompletableFuture<String> store(GroupClient client, String key) {
        return client.submit(call("Store", key)).thenApply(result -> text(result.reply()));
    }

    static String row(GroupClient client, String key) {
        return text(client.query(call("Audit", key)).join());
    }

    static String text(byte[] bytes) {
        Reply reply = Reply.decode(ByteBuffer.wrap(bytes));
        try {
            return reply.code() == null
                    ? StringValue.parseFrom(reply.response()).getValue()
                    : reply.code().name();
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        clients.parallelStream().forEach(GroupClient::close);
        nodes.parallelStream().forEach(DsfmNode::close);
    }
}
