package io.dsfm.ratis.ledger;

import io.dsfm.bench.ledger.TableLedger;
import io.dsfm.bench.ledger.proto.OpenRequest;
import io.dsfm.ratis.bench.driver.Experiment;
import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.Recorder;
import io.dsfm.ratis.bench.driver.Results;
import io.dsfm.ratis.bench.driver.Rounds;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.cluster.WarmUpMode;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.harness.report.Columns;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.scenario.ScenarioCommand;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.service.wire.Envelope;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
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
final class LargeRestart extends ScenarioCommand {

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
    protected void run(Recorder recorder) throws Exception {
        for (int accounts : sizes) {
            Path directory = scratchDirectory().resolve(String.valueOf(accounts));
            Path tables = directory.resolve("tables");
            InstanceProfile disk = new InstanceProfile("disk", "", Map.of("directory", tables.toString()), null);
            ClusterOptions options = ClusterOptions.of(TableLedger.APPLICATION, directory, List.of(List.of("disk")))
                    .withStartTimeout(TIMEOUT)
                    .withConfiguration(config -> config.withInstances(List.of(disk)));
            try (LocalCluster cluster = LocalCluster.start(options, WarmUpMode.NEVER)) {
                measure(cluster.nodes().get(0), Math.max(2, accounts), tables, recorder);
            }
            FileTree.delete(directory);
        }
        Columns<Results> columns = new Columns<Results>()
                .add("state", Results::setup)
                .add("step", Results::measurement)
                .add(">seconds", step -> step.spread("seconds").text());
        print("Snapshots and restarts", columns.table(recorder.results().groupBy(Results.SETUP, Results.MEASUREMENT)));
    }

    private void measure(NodeProcess node, int accounts, Path tables, Recorder recorder) throws Exception {
        String setup = Numbers.count(accounts, "account");
        OpenRequest open = OpenRequest.newBuilder()
                .setAccounts(accountsPerCall)
                .setCents(Requests.OPENING_CENTS)
                .build();
        byte[] opening = new Envelope("Open", open.toByteArray()).encode();
        int calls = (accounts - 1) / accountsPerCall + 1;
        recorder.record(setup, "load", time(() -> submit(node, calls, () -> opening)));
        recorder.record(setup, "first snapshot", time(() -> snapshot(node, true)));

        Supplier<byte[]> transfers = () -> Requests.TABLES.randomTransfer(random, accounts);
        Experiment snapshot = new Experiment(setup, "snapshot", () -> {
            submit(node, changes, transfers);
            return time(() -> snapshot(node, true));
        });
        Experiment restart = new Experiment(setup, "restart", () -> {
            submit(node, changes, transfers);
            kill(node);
            return time(() -> restart(node, transfers));
        });
        Rounds.of(rounds).record(List.of(snapshot, restart), recorder);
        out().printf("%s: the log has %,d MB%n", setup, logBytes(node) / 1_000_000);

        if (isFull) {
            Experiment portable = new Experiment(setup, "portable snapshot", () -> {
                submit(node, changes, transfers);
                return time(() -> snapshot(node, false));
            });
            Experiment restore = new Experiment(setup, "restart with a full restore", () -> {
                kill(node);
                FileTree.delete(tables);
                return time(() -> restart(node, transfers));
            });
            Rounds.of(rounds).record(List.of(portable, restore), recorder);
        }
    }

    private static long logBytes(NodeProcess node) throws IOException {
        RaftDirectory raft =
                RaftDirectory.of(node.config().dataDirectory(), node.config().group());
        long bytes = 0;
        for (Path file : FileTree.files(raft.segments())) {
            bytes += Files.size(file);
        }
        return bytes;
    }

    private static Figures time(Runnable action) {
        long startNanos = System.nanoTime();
        action.run();
        return new Figures().add("seconds", (System.nanoTime() - startNanos) / 1e9);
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
            LedgerGroup.submitAll(client, count, WINDOW, inputs);
        }
    }
}
