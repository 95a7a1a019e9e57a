package io.dsfm.ratis.ledger;

import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.ledger.ShardHosts.Footprint;
import io.dsfm.ratis.ledger.ShardLoad.Turn;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares an unsharded ledger with sharded ones. All stay up and take turns, so that other load on the machine affects all alike. */
@Command(
        name = "shards",
        description = "Measures the CPU time of a transfer within and across shards, and the cost of an idle shard.")
final class ShardCost extends LedgerBench.Benchmark {

    private static final double MEGABYTE = 1 << 20;
    private static final int WARM_UP_TURN_SECONDS = 5;

    @Option(names = "--shards", defaultValue = "1,2,8", split = ",", description = "Numbers of shards.")
    List<Integer> shardCounts;

    @Option(names = "--nodes", defaultValue = "3", description = "Processes; each hosts a node of every shard.")
    int nodes;

    @Option(names = "--accounts", defaultValue = "100000", description = "Accounts per shard, rounded up to thousands.")
    int accounts;

    @Option(names = "--window", defaultValue = "256", description = "Transfers in flight per shard.")
    int window;

    @Option(names = "--rate", description = "Transfers per second and shard. By default, the window is kept full.")
    @Nullable
    Integer rate;

    @Option(names = "--warm-up", defaultValue = "60", description = "Seconds of load on each setup before the rounds.")
    int warmUpSeconds;

    @Option(names = "--rounds", defaultValue = "3", description = "Rounds; each measures every load.")
    int rounds;

    @Option(names = "--seconds", defaultValue = "6", description = "Seconds per load and round.")
    int seconds;

    @Option(names = "--idle", defaultValue = "15", description = "Seconds before an idle measurement, and its length.")
    int idleSeconds;

    private record Setup(String name, ShardHosts hosts, ShardLoad client) {

        int shards() {
            return hosts.map().size();
        }
    }

    private record Load(Setup setup, boolean isAcross, List<Turn> turns) {

        String name() {
            return setup.name() + (isAcross ? ", across" : ", within");
        }
    }

    /** The unsharded one is first. */
    private final List<Setup> setups = new ArrayList<>();

    @Override
    int run() throws IOException, InterruptedException {
        try {
            start("unsharded", 1, false);
            for (int shards : shardCounts.stream().distinct().sorted().toList()) {
                start(Numbers.count(shards, "shard"), shards, true);
            }
            measureIdle("without accounts");
            List<Load> loads = new ArrayList<>();
            for (Setup setup : setups) {
                loads.addAll(warmUp(setup));
            }
            measureRounds(loads);
            setups.forEach(setup -> setup.client().requireConstantTotal());
            printCosts(loads);
            measureIdle("after the load");
            return 0;
        } finally {
            setups.forEach(setup -> setup.client().close());
            setups.forEach(setup -> setup.hosts().close());
        }
    }

    private void start(String name, int shards, boolean isSharded) throws IOException, InterruptedException {
        out().printf("starting %s on %s%n", name, Numbers.count(nodes, "node"));
        ShardHosts hosts = new ShardHosts(
                LedgerBench.scratchDirectory().resolve("setup-" + setups.size()), nodes, shards, isSharded);
        ShardLoad client = new ShardLoad(hosts, isSharded, new ShardLoad.Pace(window, rate == null ? 0 : rate));
        setups.add(new Setup(name, hosts, client));
        hosts.awaitLeaders();
        client.awaitOpen();
    }

    /** Alternates the setup's loads, so that the JIT compiler sees both, and returns them. */
    private List<Load> warmUp(Setup setup) throws InterruptedException {
        out().printf("warming up %s for %d s%n", setup.name(), warmUpSeconds);
        setup.client().openAccounts(accounts);
        List<Load> loads = new ArrayList<>(List.of(new Load(setup, false, new ArrayList<>())));
        if (setup.shards() > 1) {
            loads.add(new Load(setup, true, new ArrayList<>()));
        }
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUpSeconds);
        Duration time = Duration.ofSeconds(Math.min(WARM_UP_TURN_SECONDS, warmUpSeconds));
        for (int turn = 0; System.nanoTime() - endNanos < 0; turn++) {
            setup.client().measure(loads.get(turn % loads.size()).isAcross(), time);
        }
        return loads;
    }

    private void measureRounds(List<Load> loads) throws InterruptedException {
        List<Load> order = new ArrayList<>(loads);
        for (int round = 1; round <= rounds; round++) {
            for (Load load : order) {
                Turn turn = load.setup().client().measure(load.isAcross(), Duration.ofSeconds(seconds));
                load.turns().add(turn);
                out().printf(
                                "round %d, %s: %.1f us per transfer, %,.0f/s%n",
                                round, load.name(), turn.nodeMicros(), turn.perSecond());
            }
            Collections.reverse(order);
        }
    }

    private void printCosts(List<Load> loads) {
        String row = "%-18s %24s %21s %20s %12s %8s%n";
        out().printf("%nCPU time per transfer: median (lowest to highest) of %s%n", Numbers.count(rounds, "round"));
        out().printf(row, "", "all nodes, us", "times unsharded", "client, us", "transfers/s", "backlog");
        double[] unsharded = column(loads.get(0), Turn::nodeMicros);
        for (Load load : loads) {
            double[] micros = column(load, Turn::nodeMicros);
            double[] ratios = IntStream.range(0, rounds)
                    .mapToDouble(round -> micros[round] / unsharded[round])
                    .toArray();
            out().printf(
                            row,
                            load.name(),
                            spread(micros, 1),
                            spread(ratios, 2),
                            spread(column(load, Turn::clientMicros), 1),
                            Numbers.count(Math.round(median(column(load, Turn::perSecond)))),
                            Numbers.count(Math.round(median(column(load, Turn::backlog)))));
        }
    }

    private static double[] column(Load load, ToDoubleFunction<Turn> figure) {
        return load.turns().stream().mapToDouble(figure).toArray();
    }

    private static double median(double[] values) {
        return Numbers.median(Arrays.stream(values).sorted().toArray());
    }

    private static String spread(double[] values, int decimals) {
        var range = Arrays.stream(values).summaryStatistics();
        return Numbers.fixed(median(values), decimals) + " (" + Numbers.fixed(range.getMin(), decimals) + " to "
                + Numbers.fixed(range.getMax(), decimals) + ")";
    }

    /** The last row is the difference between the most and the fewest shards, divided by the shards between them. */
    private void measureIdle(String when) throws IOException, InterruptedException {
        TimeUnit.SECONDS.sleep(idleSeconds);
        long startNanos = System.nanoTime();
        long[] before =
                setups.stream().mapToLong(setup -> setup.hosts().cpuNanos()).toArray();
        TimeUnit.SECONDS.sleep(idleSeconds);
        long[] after =
                setups.stream().mapToLong(setup -> setup.hosts().cpuNanos()).toArray();
        double nanos = System.nanoTime() - startNanos;

        out().printf("%nIdle, %s: per process, and in the last two columns per node%n", when);
        out().printf(
                        "%-18s %12s %12s %12s %12s %12s %12s%n",
                        "", "% of a core", "heap, MiB", "RSS, MiB", "threads", "connections", "sessions");
        List<double[]> rows = new ArrayList<>();
        for (int i = 0; i < setups.size(); i++) {
            Footprint footprint = setups.get(i).hosts().footprint();
            double cpuPercent = 100 * (after[i] - before[i]) / nanos / nodes;
            rows.add(new double[] {
                cpuPercent,
                footprint.heapBytes() / MEGABYTE,
                footprint.residentBytes() / MEGABYTE,
                footprint.threads(),
                footprint.connections(),
                footprint.sessions()
            });
            printRow(setups.get(i).name(), rows.get(i));
        }
        int last = setups.size() - 1;
        int added = setups.get(last).shards() - setups.get(1).shards();
        if (added > 0) {
            double[] increments = new double[rows.get(last).length];
            Arrays.setAll(increments, column -> (rows.get(last)[column] - rows.get(1)[column]) / added);
            printRow("each further shard", increments);
        }
    }

    private void printRow(String name, double[] figures) {
        out().printf("%-18s", name);
        Arrays.stream(figures).forEach(figure -> out().printf(" %12s", Numbers.fixed(figure, 2)));
        out().println();
    }
}
