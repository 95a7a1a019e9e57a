package io.dsfm.export.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.export.system.shelves.FillRequest;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NamedGroup;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.embedded.EmbeddedNode;
import io.dsfm.service.Services;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The shards {@code s0} and {@code s1} of {@link Shelves}, with one node each, in this JVM. */
final class ShelfShards implements AutoCloseable {

    private final List<Integer> ports = FreePorts.find(4);
    private final EmbeddedNode[] nodes = new EmbeddedNode[2];
    private final Path directory;

    ShelfShards(Path directory) throws Exception {
        this.directory = directory;
        start(0);
        start(1);
        for (EmbeddedNode node : nodes) {
            node.awaitReady(Await.TIMEOUT);
        }
    }

    void start(int shard) throws Exception {
        nodes[shard] = EmbeddedNode.builder()
                .group("s" + shard)
                .node("n1")
                .dataDirectory(directory.resolve("s" + shard))
                .member("n1", "127.0.0.1:" + ports.get(2 + shard), "127.0.0.1:" + ports.get(shard))
                .shards(ShardMap.of(entry(0), entry(1)))
                .variants(Services.variant(Shelves.class, "heap"))
                .start();
    }

    void stop(int shard) {
        nodes[shard].close();
    }

    /** Returns the option for a map of this deployment's first shard, and the given deployment's second. */
    String mapWith(ShelfShards second) throws IOException {
        Path file = Files.createTempFile(directory, "shards", ".yaml");
        return "--shards="
                + Files.writeString(file, ShardMap.of(entry(0), second.entry(1)).toYaml());
    }

    String map() throws IOException {
        return mapWith(this);
    }

    void fill(int shard, long from, long to, long count) {
        FillRequest request =
                FillRequest.newBuilder().setFrom(from).setTo(to).setCount(count).build();
        try (GroupClient client = GroupClient.connect(
                nodes[shard].clientOptions().deadline(Await.TIMEOUT).build())) {
            Result result = client.submit(new Envelope("Fill", request.toByteArray()).encode())
                    .join();
            assertThat(Reply.decode(ByteBuffer.wrap(result.reply())).code()).isNull();
        }
    }

    private NamedGroup entry(int shard) {
        return new NamedGroup("s" + shard, List.of(new HostPort("127.0.0.1", ports.get(shard))));
    }

    @Override
    public void close() {
        stop(0);
        stop(1);
    }
}
