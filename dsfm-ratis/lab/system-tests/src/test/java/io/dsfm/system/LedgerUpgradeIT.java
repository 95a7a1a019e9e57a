package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.demo.ColdNodes;
import io.dsfm.ratis.cli.Dsfm;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.ClusterOptions;
import io.dsfm.ratis.cluster.LocalCluster;
import io.dsfm.ratis.cluster.NodeCommandLine;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.proto.Status;
import io.dsfm.system.Workspace.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * The sample ledger keeps every cent through leader kills, snapshots and the upgrade of
 * docs/guides/upgrading.md, on node processes and under a paced load. It prints the rate and the waits, and
 * asserts neither. For the full scale, set the system property {@code dsfm.ledger.accounts} to 1000000, which
 * also raises the rate to 10,000 transfers per second.
 */
@ExtendWith(ColdNodes.class)
@Timeout(900)
@Tag("extended")
final class LedgerUpgradeIT {

    private static final int ACCOUNTS = Integer.getInteger("dsfm.ledger.accounts", 20_000);
    private static final boolean IS_FULL_SCALE = ACCOUNTS >= 1_000_000;
    /** The deploy waits until shadows of low priority have caught up with the load, on cores that other tests share. */
    private static final int PER_SECOND = IS_FULL_SCALE ? 10_000 : 200;

    private static final int WINDOW = 4_096;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final InstanceProfile HEAP = InstanceProfile.of("heap");

    @TempDir
    private Path directory;

    private LocalCluster cluster;
    private LedgerLoad load;
    private CompletableFuture<Double> rate;

    private record Run(int exitCode, String output) {}

    @Test
    void keepsEveryCentThroughKillsSnapshotsAndUpgrades() throws Exception {
        LedgerJars jars = new LedgerJars(directory.resolve("jars"));
        InstanceProfile first = HEAP.from(jars.first());
        Files.copy(jars.second(), directory.resolve("ledger-2.jar"));
        InstanceProfile incompatible = HEAP.from(jars.incompatible()).asShadow();
        ClusterOptions options = ClusterOptions.of("ledger", directory, Collections.nCopies(3, List.of("heap")))
                .withHeapMegabytes(1024)
                .withConfiguration(config -> config.withInstances(List.of(first))
                        .with(config.network().withDeploy(true)));
        try (LocalCluster started = LocalCluster.start(options);
                GroupClient client = GroupClient.connect(
                        new ClientOptions(started.clientAddresses(), options.group(), 1, WINDOW, TIMEOUT))) {
            cluster = started;
            cluster.awaitReady(TIMEOUT);
            load = new LedgerLoad(client, WINDOW, ACCOUNTS, PER_SECOND);
            load.openAccounts();
            rate = CompletableFuture.supplyAsync(load::transfer, task -> new Thread(task).start());
            try {
                for (NodeProcess node : cluster.nodes()) {
                    snapshot(node);
                }
                killAndRestartLeader(first);
                activate(2, 0);
                activate(1, 1);
                assertThat(dsfm("deploy", "--rollback", "--deadline", "2m").output)
                        .contains("already gone back from version 2 to 1");
                activate(2, 0, "--no-shadow");
                killAndRestartLeader(first, incompatible);
                requireRefusal();
            } finally {
                load.stop();
            }
            System.out.printf(
                    Locale.ROOT,
                    "%,d accounts, %,.0f transfers per second of %,d offered%n",
                    ACCOUNTS,
                    rate.get(),
                    PER_SECOND);
            assertThat(load.switchWaitNanos)
                    .as("version changes that the client saw")
                    .hasSize(3);
            load.switchWaitNanos.forEach(nanos ->
                    System.out.printf(Locale.ROOT, "longest wait at a version change: %.1f ms%n", nanos / 1e6));

            assertThat(LedgerLoad.field(
                            client.submit(LedgerLoad.request("Archive", 7))
                                    .get()
                                    .reply(),
                            1))
                    .isEqualTo(7);
            assertThat(load.audit()).isEqualTo(ACCOUNTS * LedgerLoad.OPENING_CENTS);
            requireEqualStates(ACCOUNTS + load.transfers() + 1);
            assertThat(cluster.deaths()).isEmpty();
        }
    }

    private static void snapshot(NodeProcess node) throws Exception {
        try (NodeClient client =
                NodeClient.connect(node.clientAddress(), node.config().group(), TIMEOUT)) {
            client.snapshot().get();
        }
    }

    private void killAndRestartLeader(InstanceProfile... instances) throws InterruptedException {
        NodeProcess node = cluster.awaitLeader(TIMEOUT);
        node.kill();
        node.awaitExit();
        awaitResults();
        node.restart(TIMEOUT, config -> config.withInstances(List.of(instances)));
        await(node.id() + " is ready", () -> node.status().map(Status::getReady).orElse(false));
    }

    /** Runs one of the guide's commands, and compares what it prints. */
    private void activate(int version, int listing, String... options) throws Exception {
        List<String> lines = LedgerJars.listings("console").get(listing).lines().toList();
        String command = lines.get(0).replace("$ ./dsfm ", "").replace("--config n1.yaml", "--deadline 2m");
        String expected =
                Pattern.quote(String.join("\n", lines.subList(1, lines.size()))).replace("...", "\\E.*\\Q");
        awaitResults();
        load.stalls.endPeriod(System.nanoTime());

        Run run = dsfm(
                Stream.concat(Stream.of(command.split(" ")), Stream.of(options)).toArray(String[]::new));

        assertThat(run.exitCode).as(run.output).isZero();
        // After a leader change, the command may find that its first request has succeeded.
        assertThat(run.output).containsPattern("(?s)" + expected + "|the group runs version " + version + "\n");
        awaitResults();
        System.out.printf(
                Locale.ROOT,
                "longest wait during the change to version %d, including its trial: %.1f ms%n",
                version,
                load.stalls.endPeriod(System.nanoTime()).longestWaitNanos() / 1e6);
    }

    private void requireRefusal() throws Exception {
        Run run = dsfm("activate", "3", "--despite-differences", "--deadline", "2m");

        assertThat(run.exitCode).as(run.output).isNotZero();
        assertThat(run.output).contains("nothing was changed", "field number 3 of ledger.Account is reused", "owner");
    }

    private void requireEqualStates(long sequence) throws InterruptedException {
        await(
                "all nodes have executed sequence " + sequence,
                () -> statuses().stream()
                        .map(status -> status.getInstances(0))
                        .allMatch(instance -> instance.getSequence() == sequence && instance.getDigest() != 0));
        Collection<Status> all = statuses();
        assertThat(all.stream()
                        .map(status -> status.getInstances(0).getDigest())
                        .distinct())
                .hasSize(1);
        assertThat(all).allMatch(status -> status.getSpecificationVersion() == 2 && status.getDivergences() == 0);
    }

    /** Returns the status of all nodes, asking again if one is slow. */
    private Collection<Status> statuses() {
        Collection<Status> all = cluster.statuses().values();
        while (all.size() < cluster.nodes().size()) {
            assertThat(cluster.deaths()).isEmpty();
            assertThat(Thread.currentThread().isInterrupted()).isFalse();
            all = cluster.statuses().values();
        }
        return all;
    }

    private Run dsfm(String... arguments) throws Exception {
        String nodes =
                cluster.clientAddresses().stream().map(HostPort::toString).collect(Collectors.joining(","));
        List<String> command = NodeCommandLine.of(Dsfm.class, 128, List.of(arguments));
        try (Program program =
                new Workspace(directory).start(Map.of("DSFM_NODES", nodes), command.toArray(String[]::new))) {
            return new Run(program.process().waitFor(), program.output());
        }
    }

    /** Waits until the load has caught up with its schedule as of now, or has finished. */
    private void awaitResults() throws InterruptedException {
        long nowNanos = System.nanoTime();
        await("transfers are executed", () -> rate.isDone() || load.stalls.hasAnsweredSince(nowNanos));
    }

    private void await(String what, BooleanSupplier condition) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (rate.isDone()) {
                rate.join(); // throws if the load found a wrong result
            }
            assertThat(System.nanoTime() - startNanos).as(what).isLessThan(TIMEOUT.toNanos());
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }
}
