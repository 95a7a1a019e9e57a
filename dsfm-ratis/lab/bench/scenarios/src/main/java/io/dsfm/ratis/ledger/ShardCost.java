package io.dsfm.ratis.ledger;

import io.dsfm.ratis.bench.driver.Experiment;
import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.Recorder;
import io.dsfm.ratis.bench.driver.Results;
import io.dsfm.ratis.bench.driver.Rounds;
import io.dsfm.ratis.bench.driver.Spread;
import io.dsfm.ratis.bench.driver.StrictLoad;
import io.dsfm.ratis.harness.report.Columns;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.harness.report.Table;
import io.dsfm.ratis.scenario.ScenarioCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Compares an unsharded ledger with sharded ones. All stay up and take turns, so that other load on the machine affects all alike. */
@Command(
        name = "shards",
        description = "Measures the CPU time of a transfer within and across shards, and the cost of an idle shard.")
final class ShardCost extends ScenarioCommand {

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

        /** For each of the setup's loads, whether its transfers cross shards. */
        List<Boolean> crossings() {
            return shards() > 1 ? List.of(false, true) : List.of(false);
        }
    }

    /** The unsharded one is first. */
    private final List<Setup> setups = new ArrayList<>();

    @Override
    protected void run(Recorder recorder) throws Exception {
        try {
            start("unsharded", 1, false);
            for (int shards : shardCounts.stream().distinct().sorted().toList()) {
                start(Numbers.count(shards, "shard"), shards, true);
            }
            measureIdle("without accounts", recorder);
            List<Experiment> loads = new ArrayList<>();
            for (Setup setup : setups) {
                warmUp(setup);
                setup.crossings().forEach(isAcross -> loads.add(experiment(setup, isAcross)));
            }
            Rounds.of(rounds).reversing().record(loads, recorder);
            setups.forEach(setup -> setup.client().requireConstantTotal());
            print("CPU time per transfer", costs(recorder.results().where(turn -> turn.has("nodeMicros"))));
            measureIdle("after the load", recorder);
        } finally {
            setups.forEach(setup -> setup.client().close());
            setups.forEach(setup -> setup.hosts().close());
        }
    }

    private void start(String name, int shards, boolean isSharded) throws IOException, InterruptedException {
        out().printf("starting %s on %s%n", name, Numbers.count(nodes, "node"));
        ShardHosts hosts =
                new ShardHosts(scratchDirectory().resolve("setup-" + setups.size()), nodes, shards, isSharded);
        StrictLoad load = rate == null ? StrictLoad.closed(window) : StrictLoad.open(rate, window);
        ShardLoad client = new ShardLoad(hosts, isSharded, load);
        setups.add(new Setup(name, hosts, client));
        hosts.awaitLeaders();
        client.awaitOpen();
    }

    /** Alternates the setup's loads, so that the JIT compiler sees both. */
    private void warmUp(Setup setup) throws InterruptedException {
        out().printf("warming up %s for %d s%n", setup.name(), warmUpSeconds);
        setup.client().openAccounts(accounts);
        List<Boolean> crossings = setup.crossings();
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(warmUpSeconds);
        Duration time = Duration.ofSeconds(Math.min(WARM_UP_TURN_SECONDS, warmUpSeconds));
        for (int turn = 0; System.nanoTime() - endNanos < 0; turn++) {
            setup.client().measure(crossings.get(turn % crossings.size()), time);
        }
    }

    private Experiment experiment(Setup setup, boolean isAcross) {
        Duration time = Duration.ofSeconds(seconds);
        return new Experiment(
                setup.name(),
                isAcross ? "across" : "within",
                () -> setup.client().measure(isAcross, time));
    }

    private static Table costs(Results results) {
        Spread unsharded = results.ofSetup("unsharded").spread("nodeMicros");
        return new Columns<Results>()
                .add("", load -> load.setup() + ", " + load.measurement())
                .add(">all nodes, us", load -> load.spread("nodeMicros").text())
                .add(
                        ">times unsharded",
                        load -> load.spread("nodeMicros").dividedBy(unsharded).text())
                .add(">client, us", load -> load.spread("clientMicros").text())
                .add(">transfers/s", load -> load.spread(Figures.PER_SECOND).text())
                .add(">backlog", load -> load.spread("backlog").text())
                .table(results.groupBy(Results.SETUP, Results.MEASUREMENT));
    }

    private void measureIdle(String when, Recorder recorder) throws IOException, InterruptedException {
        TimeUnit.SECONDS.sleep(idleSeconds);
        long startNanos = System.nanoTime();
        long[] before =
                setups.stream().mapToLong(setup -> setup.hosts().cpuNanos()).toArray();
        TimeUnit.SECONDS.sleep(idleSeconds);
        long[] after =
                setups.stream().mapToLong(setup -> setup.hosts().cpuNanos()).toArray();
        double nanos = System.nanoTime() - startNanos;

        for (int i = 0; i < setups.size(); i++) {
            Setup setup = setups.get(i);
            double cpuPercent = 100 * (after[i] - before[i]) / nanos / nodes;
            recorder.record(setup.name(), when, setup.hosts().footprint().add("cpuPercent", cpuPercent));
        }
        print(
                "Idle, " + when + ": per process, and in the last two columns per node",
                idleCosts(recorder.results().of(when)));
    }

    /** The last row is the difference between the most and the fewest shards, divided by the shards between them. */
    private Table idleCosts(Results results) {
        Table table = new Table("", ">% of a core", ">heap, MiB", ">RSS, MiB", ">threads", ">connections", ">sessions");
        for (Setup setup : setups) {
            addIdleRow(table, setup.name(), figure -> value(results, setup, figure));
        }
        Setup fewest = setups.get(1);
        Setup most = setups.get(setups.size() - 1);
        int added = most.shards() - fewest.shards();
        if (added > 0) {
            addIdleRow(
                    table,
                    "each further shard",
                    figure -> (value(results, most, figure) - value(results, fewest, figure)) / added);
        }
        return table;
    }

    private static double value(Results results, Setup setup, String figure) {
        return results.ofSetup(setup.name()).spread(figure).median();
    }

    private static void addIdleRow(Table table, String name, ToDoubleFunction<String> value) {
        List<String> cells = new ArrayList<>(List.of(name));
        for (String figure :
                List.of("cpuPercent", "heapMebibytes", "residentMebibytes", "threads", "connections", "sessions")) {
            cells.add(Numbers.fixed(value.applyAsDouble(figure), 2));
        }
        table.row(cells.toArray());
    }
}
