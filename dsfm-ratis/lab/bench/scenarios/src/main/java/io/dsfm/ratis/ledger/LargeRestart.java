package io.dsfm.ratis.ledger;

import io.dsfm.bench.ledger.TableLedger;
import io.dsfm.bench.ledger.proto.OpenRequest;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.cluster.WarmUpMode;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.service.wire.Envelope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures one node process on the disk engine. Each round makes some transfers, asks for a snapshot as {@code dsfm
 * snapshot} does, makes as many again, kills the node, and waits for the restarted node's first reply.
 */
@Command(
        name = "restart",
        description = "Measures snapshots and restarts of the disk engine, by the size of the state.")
final class LargeRestart extends LedgerBench.Benchmark {

    private static final Duration TIMEOUT = Duration.ofHours(1);
    private static final int WINDOW = 256;

    @Option(names = "--accounts", defaultValue = "300000,3000000", split = ",", description = "The sizes to compare.")
    List<Integer> sizes;

    @Option(
            names = "--accounts-per-call",
            defaultValue = "1",
            description = "More load faster, but leave a shorter log for the restart to read.")
    int accountsPerCall;

    @Option(names = "--changes", defaultValue = "1000", description = "Transfers before each snapshot and each kill.")
    int changes;

    @Option(names = "--rounds", defaultValue = "3", description = "Snapshots and restarts per size.")
    int rounds;

    @Option(names = "--full", description = "Also time portable snapshots, and restarts without the engine's files.")
    boolean isFull;

    private final SplittableRandom random = new SplittableRandom(1);

    @Override
    int run() throws Exception {
        for (int accounts : sizes) {
            Path directory = LedgerBench.scratchDirectory().resolve(String.valueOf(accounts));
            Path tables = directory.resolve("tables");
            InstanceProfile disk = new InstanceProfile("disk", "", Map.of("directory", tables.toString()), null);
            ClusterOptions options = ClusterOptions.of(TableLedger.APPLICATION, directory, List.of(List.of("disk")))
                    .withStartTimeout(TIMEOUT)
                    .withConfiguration(config -> config.withInstances(List.of(disk)));
            try (LocalCluster cluster = LocalCluster.start(options, WarmUpMode.NEVER)) {
                measure(cluster.nodes().get(0), Math.max(2, accounts), tables);
            }
            FileTree.delete(directory);
        }
        return 0;
    }

    private void measure(NodeProcess node, int accounts, Path tables) throws IOException {
        out().printf("%,d accounts%n", accounts);
        OpenRequest open = OpenRequest.newBuilder()
                .setAccounts(accountsPerCall)
                .setCents(Requests.OPENING_CENTS)
                .build();
        byte[] opening = new Envelope("Open", open.toByteArray()).encode();
        time("load", () -> submit(node, (accounts - 1) / accountsPerCall + 1, () -> opening));
        time("first snapshot", () -> snapshot(node, true));
        Supplier<byte[]> transfers = () -> Requests.TABLES.randomTransfer(random, accounts);
        for (int round = 1; round <= rounds; round++) {
            submit(node, changes, transfers);
            time("snapshot", () -> snapshot(node, true));
            submit(node, changes, transfers);
            kill(node);
            time("restart", () -> restart(node, transfers));
        }
        long logBytes = 0;
        for (Path file : FileTree.files(
                RaftDirectory.of(node.config().dataDirectory(), node.config().group())
                        .segments())) {
            logBytes += Files.size(file);
        }
        out().printf("  the log has %,d MB%n", logBytes / 1_000_000);
        for (int round = 1; isFull && round <= rounds; round++) {
            submit(node, changes, transfers);
            time("portable snapshot", () -> snapshot(node, false));
            kill(node);
            FileTree.delete(tables);
            time("restart with a full restore", () -> restart(node, transfers));
        }
    }

    private void time(String step, Runnable action) {
        long startNanos = System.nanoTime();
        action.run();
        out().printf("  %s: %.2f s%n", step, (System.nanoTime() - startNanos) / 1e9);
    }

    private static void kill(NodeProcess node) {
        node.kill();
        node.awaitExit();
    }

    private void restart(NodeProcess node, Supplier<byte[]> transfers) {
        node.restart(WarmUpMode.NEVER);
        submit(node, 1, transfers);
    }

    private static void snapshot(NodeProcess node, boolean mayBeLocal) {
        try (NodeClient admin =
                NodeClient.connect(node.clientAddress(), node.config().group(), TIMEOUT)) {
            admin.snapshot(mayBeLocal).join();
        }
    }

    private void submit(NodeProcess node, int count, Supplier<byte[]> inputs) {
        long clientId = random.nextLong(1, Long.MAX_VALUE);
        var options =
                new ClientOptions(List.of(node.clientAddress()), node.config().group(), clientId, WINDOW, TIMEOUT);
        try (GroupClient client = GroupClient.connect(options)) {
            Deque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
            for (int i = 0; i < count; i++) {
                if (inFlight.size() == WINDOW) {
                    inFlight.removeFirst().join();
                }
                inFlight.add(client.submit(inputs.get()));
            }
            inFlight.forEach(CompletableFuture::join);
        }
    }
}
