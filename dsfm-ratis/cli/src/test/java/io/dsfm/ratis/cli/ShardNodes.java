package io.dsfm.ratis.cli;

import static org.assertj.core.api.Assertions.assertThat;

import example.names.Names;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.service.runtime.HeapVariant;
import io.dsfm.statemachine.internal.ShardHash;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The shards names-0, names-1 and so on of the service {@link Names}, with one node each, in this JVM. */
public final class ShardNodes implements AutoCloseable {

    private final Path folder;
    private final List<Integer> ports;
    private final DsfmNode[] nodes;

    /** Writes the files, in which {@code settings} names the variants. Nothing runs yet. */
    public ShardNodes(Path folder, int count, String settings) throws IOException {
        this.folder = Files.createDirectories(folder);
        ports = FreePorts.find(2 * count);
        nodes = new DsfmNode[count];
        Files.writeString(map(), mapText(IntStream.range(0, count).mapToObj(this::entry)));
        for (int shard = 0; shard < count; shard++) {
            Files.writeString(
                    config(shard), """
                    group: names-%d
                    node: n1
                    data-directory: data-%d
                    application: names
                    shards: shards.yaml
                    members: [{node: n1, raft-address: '127.0.0.1:%d', client-address: '%s'}]
                    """.formatted(shard, shard, ports.get(2 * shard), address(shard)) + settings);
        }
    }

    /** Starts all shards, and waits until they are open. */
    public ShardNodes start() throws Exception {
        for (int shard = 0; shard < nodes.length; shard++) {
            start(shard);
        }
        awaitStatus(0);
        return this;
    }

    public void start(int shard) throws Exception {
        var catalog = new StateMachineCatalog(List.of(HeapVariant.of(Names.class)));
        nodes[shard] = DsfmNode.start(NodeConfigReader.read(config(shard)), catalog);
    }

    public void stop(int shard) {
        if (nodes[shard] != null) {
            nodes[shard].close();
            nodes[shard] = null;
        }
    }

    /** Waits until the status of all shards has this exit code and these texts. */
    public CommandRun awaitStatus(int exitCode, String... texts) throws InterruptedException {
        long endNanos = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (true) {
            CommandRun run = CommandRun.of(arguments("status"));
            if (run.exitCode() == exitCode && Stream.of(texts).allMatch(run.out()::contains)) {
                return run;
            }
            assertThat(endNanos - System.nanoTime()).as(run.out() + run.err()).isPositive();
            Thread.sleep(100);
        }
    }

    public Path map() {
        return folder.resolve("shards.yaml");
    }

    public Path config(int shard) {
        return folder.resolve(shard + ".yaml");
    }

    public String address(int shard) {
        return "127.0.0.1:" + ports.get(2 * shard + 1);
    }

    /** A shard's line in the map. */
    public String entry(int shard) {
        return "{name: names-%d, addresses: ['%s']}".formatted(shard, address(shard));
    }

    /** Writes another map, and returns the option that names it. */
    public String otherMap(String... entries) throws IOException {
        return "--shards="
                + Files.writeString(Files.createTempFile(folder, "map", ".yaml"), mapText(Stream.of(entries)));
    }

    private static String mapText(Stream<String> entries) {
        return "shards: " + entries.toList() + "\n";
    }

    public int ownerOf(int key) {
        return ShardHash.ofInteger(key, nodes.length);
    }

    /** Returns the lowest key from {@code first} on that a shard owns. */
    public int keyOf(int shard, int first) {
        return IntStream.iterate(first, key -> key + 1)
                .filter(key -> ownerOf(key) == shard)
                .findFirst()
                .orElseThrow();
    }

    /** Adds the map and a generous deadline to a command, unless it has its own. */
    public String[] arguments(String... command) {
        List<String> all = new ArrayList<>(Arrays.asList(command));
        if (all.stream().noneMatch(word -> word.startsWith("--shards"))) {
            all.add("--shards=" + map());
        }
        if (all.stream().noneMatch(word -> word.startsWith("--deadline"))) {
            all.add("--deadline=2m");
        }
        return all.toArray(String[]::new);
    }

    /** Runs a command with {@link #arguments}, and checks its exit code. */
    public CommandRun run(int exitCode, String... command) {
        return requireExit(exitCode, CommandRun.of(arguments(command)));
    }

    public static CommandRun requireExit(int exitCode, CommandRun run) {
        assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(exitCode);
        return run;
    }

    @Override
    public void close() {
        IntStream.range(0, nodes.length).forEach(this::stop);
    }
}
