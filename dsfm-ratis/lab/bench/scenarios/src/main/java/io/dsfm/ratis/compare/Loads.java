package io.dsfm.ratis.compare;

import io.dsfm.bench.counter.BusyCounter;
import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.StrictLoad;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.harness.load.Measurement;
import io.dsfm.ratis.harness.load.Sender;
import io.dsfm.ratis.ledger.Requests;
import io.dsfm.ratis.proto.VersionComparison;
import io.dsfm.ratis.support.process.SupervisedProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Applies the workloads to a running group, through one client.
 *
 * <p>Threading: one thread.
 */
final class Loads implements AutoCloseable {

    static final String CPU = "cpuMicrosPerRequest";
    static final String FSYNCS = "fsyncsPerThousand";
    static final String ENTRIES = "entriesPerThousand";
    static final String IDLE_CPU = "idlePercentOfCore";
    static final String COMPARED = "comparedPerSecond";

    private static final StrictLoad SINGLE = StrictLoad.closed(1);
    private static final StrictLoad COUNTER_PEAK = StrictLoad.closed(1_024);
    private static final StrictLoad LEDGER_PEAK = StrictLoad.closed(1_000);
    private static final StrictLoad LEDGER_TRICKLE = StrictLoad.open(300, Group.WINDOW);
    private static final StrictLoad DURING_DEPLOY = StrictLoad.open(10_000, Group.WINDOW);
    private static final Duration STEP = Duration.ofSeconds(1);
    private static final int SHADOW_START_STEPS_MAX = 60;

    private final Turn turn;
    private final Conditions conditions;
    private final Group group;
    private final GroupClient client;
    private final SplittableRandom random = new SplittableRandom(1);

    Loads(Turn turn, Group group) {
        this.turn = turn;
        this.conditions = turn.conditions();
        this.group = group;
        this.client = group.connect();
    }

    /** Does not depend on the selected workloads, so that a workload alone starts from the same warm-up. */
    void warmUp() throws InterruptedException {
        List<CompletableFuture<?>> opens = new ArrayList<>();
        for (int opened = 0; opened < turn.setup().accounts; opened += Requests.ACCOUNTS_PER_OPEN) {
            opens.add(client.submit(Requests.TABLES.open()));
        }
        opens.forEach(CompletableFuture::join);
        Duration time = conditions.seconds(conditions.warmUpSeconds());
        switch (turn.setup()) {
            case COUNTER, MAJORITY -> alternate(counter(0), COUNTER_PEAK, time);
            case LEDGER -> alternate(this::transfer, LEDGER_PEAK, time);
            case SHADOW -> DURING_DEPLOY.apply(this::transfer, conditions.seconds(5));
            default -> {} // TLS is measured on cold nodes
        }
    }

    /** Single requests take other paths than batches, so both need the JIT compiler. */
    private static void alternate(Sender sender, StrictLoad peak, Duration time) throws InterruptedException {
        for (long step = 0; step < time.dividedBy(STEP); step++) {
            peak.apply(sender, STEP.dividedBy(2));
            SINGLE.apply(sender, STEP.dividedBy(2));
        }
    }

    Figures measure(Workload workload) throws IOException, InterruptedException {
        return switch (workload) {
            case SINGLE, MAJORITY -> Figures.of(SINGLE.apply(counter(0), conditions.seconds(4)));
            case COUNTER -> withCosts(COUNTER_PEAK, counter(0), 4);
            case HANDLER -> withCosts(StrictLoad.closed(16), counter(200), 5);
            case SLOW_HANDLER -> withCosts(StrictLoad.closed(256), counter(2_000), 5);
            case IDLE -> idle();
            case TLS -> Figures.of(StrictLoad.closed(256).apply(counter(0), conditions.seconds(60)));
            case LEDGER -> withCosts(LEDGER_PEAK, this::transfer, 8);
            case AFTER_BURST -> afterBurst();
            case SNAPSHOT -> duringSnapshots();
            case SHADOW -> shadow();
            case DEMO, ENGINE -> throw new IllegalArgumentException("not a load on a group: workload=" + workload);
        };
    }

    private Sender counter(int workMicros) {
        byte[] input = BusyCounter.input(workMicros);
        return () -> client.submit(input);
    }

    private CompletableFuture<?> transfer() {
        return client.submit(Requests.TABLES.randomTransfer(random, turn.setup().accounts))
                .thenAccept(result -> {
                    if (result.events().size() != 1) {
                        throw new IllegalStateException("a transfer was rejected");
                    }
                });
    }

    /** Applies a load, and adds what a request has cost the nodes. */
    private Figures withCosts(StrictLoad load, Sender sender, int seconds) throws IOException, InterruptedException {
        long indexBefore = group.lastIndex();
        double fsyncsBefore = group.fsyncs();
        double cpuMicrosBefore = group.cpuMicros();
        Measurement measured = load.apply(sender, conditions.seconds(seconds));
        double requests = (double) measured.sent();
        return Figures.of(measured)
                .add(CPU, (group.cpuMicros() - cpuMicrosBefore) / requests)
                .add(FSYNCS, 1_000 * (group.fsyncs() - fsyncsBefore) / requests)
                .add(ENTRIES, 1_000 * (group.lastIndex() - indexBefore) / requests);
    }

    /** The client stays connected. The first pause lets the JIT compiler finish. */
    private Figures idle() throws InterruptedException {
        Thread.sleep(conditions.seconds(5).toMillis());
        Duration time = conditions.seconds(8);
        double cpuMicrosBefore = group.cpuMicros();
        Thread.sleep(time.toMillis());
        return new Figures().add(IDLE_CPU, 100 * (group.cpuMicros() - cpuMicrosBefore) / (time.toNanos() / 1e3));
    }

    private Figures afterBurst() throws InterruptedException {
        LEDGER_PEAK.apply(this::transfer, conditions.seconds(5));
        return Figures.of(LEDGER_TRICKLE.apply(this::transfer, conditions.seconds(10)));
    }

    /** Whether a snapshot falls into the other workloads is chance. The first one only warms up the code. */
    private Figures duringSnapshots() throws InterruptedException {
        group.snapshotAll().join();
        CompletableFuture<Void> snapshots = group.snapshotAll();
        Measurement measured = LEDGER_TRICKLE.apply(this::transfer, conditions.seconds(5));
        snapshots.join();
        return Figures.of(measured);
    }

    /** Counts from the moment when every node's shadow is comparing, and reports the slowest shadow. */
    private Figures shadow() throws IOException, InterruptedException {
        String jar = turn.build().home().resolve("ledger-2.jar").toString();
        String config = group.configFile(0).toString();
        SupervisedProcess deploy =
                turn.start("deploy", turn.build().command(Map.of(), "deploy", "--config", config, jar));
        try {
            awaitShadows(deploy);
            List<Long> before = compared();
            long startNanos = System.nanoTime();
            Measurement measured = DURING_DEPLOY.apply(this::transfer, conditions.seconds(15));
            double seconds = (System.nanoTime() - startNanos) / 1e9;
            List<Long> after = compared();
            long least = IntStream.range(0, Group.NODES)
                    .mapToLong(node -> after.get(node) - before.get(node))
                    .min()
                    .orElseThrow();
            return Figures.of(measured).add(COMPARED, least / seconds);
        } finally {
            deploy.killAndWait();
        }
    }

    /** A shadow that gets too little CPU time to start is not a failure: its rate is 0. */
    private void awaitShadows(SupervisedProcess deploy) throws IOException, InterruptedException {
        for (int step = 0; step < SHADOW_START_STEPS_MAX && compared().contains(0L); step++) {
            if (!deploy.isAlive() && deploy.exitStatus() != 0) {
                throw new IOException("the deploy failed: exitStatus=" + deploy.exitStatus());
            }
            DURING_DEPLOY.apply(this::transfer, STEP);
        }
    }

    /** The inputs that each node's shadow has compared. */
    private List<Long> compared() {
        return group.askAll(NodeClient::differences).stream()
                .map(node -> node.getComparisonsList().stream()
                        .mapToLong(VersionComparison::getCompared)
                        .sum())
                .toList();
    }

    @Override
    public void close() {
        client.close();
    }
}
