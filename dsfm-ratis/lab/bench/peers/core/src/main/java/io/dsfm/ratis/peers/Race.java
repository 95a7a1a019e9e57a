package io.dsfm.ratis.peers;

import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.Results;
import io.dsfm.ratis.harness.load.LoadGenerator;
import io.dsfm.ratis.harness.load.Measurement;
import io.dsfm.ratis.harness.report.Axis;
import io.dsfm.ratis.harness.report.Plot;
import io.dsfm.ratis.harness.report.Series;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** Measures the tail latency of a service that pauses, the {@link IdWindow}: first alone, and then while every node takes a snapshot. */
public final class Race {

    /** The system property with a server's share of tombstones. Without it, the service has no window. */
    static final String TOMBSTONES_PROPERTY = "bench.tombstones.percent";

    static final String STEADY = "pauses";
    static final String SNAPSHOT = "pauses-and-snapshot";
    static final int RATE = Integer.getInteger("bench.rate", 100);

    /** By instance and node. They all differ, so that the nodes of no system take both cores at once, as if each had its own machine. */
    private static final int[][] TOMBSTONE_PERCENTS = {{7, 9, 11}, {13, 17, 19}};

    private static final Duration DURATION = Duration.ofSeconds(Integer.getInteger("bench.seconds", 20));
    private static final int WINDOW = 4_096;
    private static final List<String> COLOURS = List.of(Series.BLUE, Series.TEAL, Series.ORANGE, Series.GREY);

    private final LoadGenerator generator;
    private final Ledger ledger;
    private final Drill.Listener listener;

    Race(LoadGenerator generator, Ledger ledger, Drill.Listener listener) {
        this.generator = generator;
        this.ledger = ledger;
        this.listener = listener;
    }

    /** The share of tombstones at which one of a node's instances rebuilds its table. */
    public static int tombstonePercent(Node node, int instance) {
        return TOMBSTONE_PERCENTS[instance][node.index()];
    }

    void run(ServerCluster servers, Duration warmUp, int leader) throws Exception {
        ledger.skipWork(true); // otherwise the JIT compiler gets too few requests, and too little CPU time
        generator.closedLoop(1, warmUp.multipliedBy(3).dividedBy(4));
        ledger.skipWork(false);
        generator.openLoop(RATE, WINDOW, warmUp.dividedBy(4));

        measure(STEADY);
        FutureTask<Boolean> snapshot = new FutureTask<>(() -> {
            TimeUnit.NANOSECONDS.sleep(DURATION.toNanos() / 4);
            servers.snapshot(servers.leaderLast(leader));
            return true;
        });
        new Thread(snapshot, "snapshot").start();
        measure(SNAPSHOT);
        snapshot.get();
    }

    private void measure(String name) throws IOException, InterruptedException {
        MachineUse before = MachineUse.now();
        Measurement measured = generator.openLoop(RATE, WINDOW, DURATION);
        long answered = measured.latencies().getTotalCount();
        if (answered != measured.due()) { // the percentiles would flatter the system
            throw new IOException("not every request was answered: due=" + measured.due() + ", answered=" + answered);
        }
        listener.record(
                name,
                Figures.of(measured).addAll(MachineUse.now().since(before)).addHistogram(measured.latencies()));
    }

    static Results of(Results all) {
        return all.where(turn -> List.of(STEADY, SNAPSHOT)
                .contains(turn.path(Results.MEASUREMENT).asText()));
    }

    /** The waits by percentile, over both phases of all rounds. */
    static Plot plot(Results race) {
        List<Series> lines = new ArrayList<>();
        for (Results setup : race.groupBy("peer", Results.SETUP)) {
            String colour = COLOURS.get(lines.size() % COLOURS.size());
            lines.add(setup.percentiles(setup.text("peer") + ", " + setup.setup(), colour));
        }
        return new Plot(
                "Latency of a service that pauses, on three nodes with snapshots",
                Axis.percentiles("percentile", Series.xs(lines)),
                Axis.logarithmic("milliseconds", Series.ys(lines)),
                lines);
    }
}
