package io.dsfm.ratis.ledger;

import io.dsfm.bench.ledger.TableLedger;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.config.NodeConfigWriter;
import io.dsfm.ratis.config.Overrides;
import io.dsfm.ratis.harness.load.LoadClock;
import io.dsfm.ratis.harness.load.LoadGenerator;
import io.dsfm.ratis.harness.load.Measurement;
import io.dsfm.ratis.harness.load.Sender;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Sends the same transfers to one group over several routes, which take turns so that other load affects all alike. */
@Command(name = "grpc", description = "Compares the latency and throughput of gRPC and the native client.")
final class GrpcComparison implements Callable<Integer> {

    private static final String NATIVE = "native client";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The default key table would not hold five minutes of keys at full speed. */
    private static final String KEY_RETENTION = "10s";

    @Mixin
    LedgerBench.Common common;

    @Option(names = "--accounts", defaultValue = "100000", description = "Accounts, rounded up to thousands.")
    int accounts;

    @Option(names = "--window", defaultValue = "256", description = "Transfers in flight, for throughput.")
    int window;

    @Option(names = "--warm-up", defaultValue = "120", description = "Seconds of load before the rounds.")
    int warmUpSeconds;

    @Option(names = "--rounds", defaultValue = "5", description = "Rounds; each measures every route.")
    int rounds;

    @Option(names = "--seconds", defaultValue = "2", description = "Seconds per route and round.")
    int seconds;

    @Option(
            names = "--routes",
            defaultValue = ".*",
            description = "A regular expression for the gRPC routes to measure.")
    Pattern selected;

    private final SplittableRandom random = new SplittableRandom(1);
    private final Map<NodeProcess, GrpcSender> senders = new LinkedHashMap<>();
    private long calls;

    private interface Load {
        Measurement apply(LoadGenerator generator) throws InterruptedException;
    }

    @Override
    public Integer call() throws InterruptedException {
        common.requirePositiveOptions();
        PrintWriter out = common.out();
        out.printf("starting three nodes, with %,d accounts%n", accounts);
        try (LedgerGroup group = new LedgerGroup(
                TableLedger.APPLICATION,
                LedgerBench.EngineName.HEAP.variant(),
                Requests.TABLES,
                LedgerBench.scratchDirectory(),
                window,
                GrpcComparison::configure)) {
            group.openAccounts(accounts);
            for (NodeProcess node : group.cluster().nodes()) {
                senders.put(
                        node,
                        new GrpcSender(
                                Objects.requireNonNull(node.config().api()).address()));
            }
            NodeProcess leader = group.cluster().awaitLeader(TIMEOUT);
            Map<String, Sender> routes = routes(group, leader);
            out.printf("warming up for %d s; transfers per second on each route:%n", warmUpSeconds);
            warmUp(routes);
            compareLatency(routes);
            compareThroughput(routes);
            if (!group.cluster().awaitLeader(TIMEOUT).equals(leader)) {
                out.println("the leader has changed, so the figures are mislabeled; run again on a quieter machine");
                return 1;
            }
            return 0;
        } finally {
            senders.values().forEach(GrpcSender::close);
        }
    }

    private static NodeConfig configure(NodeConfig config) {
        Map<String, String> settings = Map.of(
                "api.address", "127.0.0.1:" + FreePorts.find(1).get(0), "idempotency.min-retention", KEY_RETENTION);
        try {
            return NodeConfigReader.parse(
                    NodeConfigWriter.format(config),
                    config.dataDirectory().resolveSibling("node.yaml"),
                    new Overrides(Map.of(), settings, true));
        } catch (ConfigException e) {
            throw new IllegalStateException(e);
        }
    }

    private Map<String, Sender> routes(LedgerGroup group, NodeProcess leader) {
        List<GrpcSender> all = new ArrayList<>(senders.values());
        Collections.rotate(all, -all.indexOf(senders.get(leader)));
        Map<String, Sender> routes = new LinkedHashMap<>();
        routes.put(NATIVE, group::transfer);
        routes.put("gRPC, leader", through(all.subList(0, 1), false));
        routes.put("gRPC, leader, keys", through(all.subList(0, 1), true));
        routes.put("gRPC, follower", through(all.subList(1, 2), false));
        routes.put("gRPC, follower, keys", through(all.subList(1, 2), true));
        routes.put("gRPC, round robin", through(all, false));
        routes.keySet()
                .removeIf(route ->
                        !route.equals(NATIVE) && !selected.matcher(route).find());
        return routes;
    }

    private Sender through(List<GrpcSender> nodes, boolean hasKeys) {
        return () -> nodes.get((int) (++calls % nodes.size()))
                .send(Requests.randomRequest(random, accounts), hasKeys ? "transfer-" + calls : null);
    }

    /** Alternates both loads on all routes, since each makes other code hot. */
    private void warmUp(Map<String, Sender> routes) throws InterruptedException {
        Duration slice = Duration.ofMillis(500);
        long endNanos = System.nanoTime() + Duration.ofSeconds(warmUpSeconds).toNanos();
        while (System.nanoTime() - endNanos < 0) {
            measure(routes, 1, generator -> generator.closedLoop(window, slice))
                    .values()
                    .forEach(all -> common.out().printf(" %,9.0f", all.get(0).perSecond()));
            common.out().println();
            measure(routes, 1, generator -> generator.pingPong(slice));
        }
    }

    private void compareLatency(Map<String, Sender> routes) throws InterruptedException {
        PrintWriter out = common.out();
        out.printf("%-28s %8s %8s %10s%n", "one transfer in flight, ms", "p50", "p99", "p50 added");
        Map<String, List<Measurement>> measured =
                measure(routes, rounds, generator -> generator.pingPong(Duration.ofSeconds(seconds)));
        double nativeMedian = millis(Objects.requireNonNull(measured.get(NATIVE)), 50);
        measured.forEach((route, all) -> out.printf(
                "%-28s %8.2f %8.2f %+10.2f%n",
                route, millis(all, 50), millis(all, 99), millis(all, 50) - nativeMedian));
    }

    private static double millis(List<Measurement> all, double percentile) {
        Histogram merged = new Histogram(3);
        all.forEach(round -> merged.add(round.latencies()));
        return merged.getValueAtPercentile(percentile) / 1e6;
    }

    private void compareThroughput(Map<String, Sender> routes) throws InterruptedException {
        PrintWriter out = common.out();
        out.printf("%-28s %8s %8s %10s%n", window + " in flight, per second", "mean", "lowest", "highest");
        measure(routes, rounds, generator -> generator.closedLoop(window, Duration.ofSeconds(seconds)))
                .forEach((route, all) -> {
                    var rates = all.stream().mapToDouble(Measurement::perSecond).summaryStatistics();
                    out.printf(
                            "%-28s %,8.0f %,8.0f %,10.0f%n", route, rates.getAverage(), rates.getMin(), rates.getMax());
                });
    }

    private static Map<String, List<Measurement>> measure(Map<String, Sender> routes, int times, Load load)
            throws InterruptedException {
        Map<String, List<Measurement>> measured = new LinkedHashMap<>();
        for (int round = 0; round < times; round++) {
            for (Map.Entry<String, Sender> route : routes.entrySet()) {
                measured.computeIfAbsent(route.getKey(), name -> new ArrayList<>())
                        .add(measure(route.getKey(), route.getValue(), load));
            }
        }
        return measured;
    }

    private static Measurement measure(String route, Sender sender, Load load) throws InterruptedException {
        AtomicReference<Throwable> cause = new AtomicReference<>();
        Sender watched = () -> sender.send().whenComplete((result, failure) -> {
            if (failure != null) {
                cause.compareAndSet(null, failure);
            }
        });
        Measurement measured = load.apply(new LoadGenerator(watched, TIMEOUT, 1, LoadClock.SYSTEM));
        if (measured.failed() + measured.unanswered() > 0) {
            throw new IllegalStateException(
                    "transfers failed: route=" + route + ", failed=" + measured.failed() + ", unanswered="
                            + measured.unanswered(),
                    cause.get());
        }
        return measured;
    }
}
