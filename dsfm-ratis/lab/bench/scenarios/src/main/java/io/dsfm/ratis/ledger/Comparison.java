package io.dsfm.ratis.ledger;

import io.dsfm.ratis.harness.load.LoadClock;
import io.dsfm.ratis.harness.load.LoadGenerator;
import io.dsfm.ratis.harness.load.Measurement;
import io.dsfm.ratis.harness.load.Sender;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.harness.report.Table;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Warms up several routes to a ledger, and measures them in turns, so that the machine's drift affects all alike. */
@Command
final class Comparison {

    static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** The warm-up of each load on servers that only have caches to fill. */
    private static final Duration CACHE_WARM_UP = Duration.ofSeconds(2);

    /** A closed loop of transfers, which throws if one fails. */
    interface Route {
        Sample measure(int inFlight, Duration time) throws IOException, InterruptedException;
    }

    record Sample(Histogram latencyNanos, double perSecond) {
        double millis(double percentile) {
            return latencyNanos.getValueAtPercentile(percentile) / 1e6;
        }
    }

    /** One measurement, and the checkpoints that its system's servers completed meanwhile. */
    private record Turn(Sample sample, long checkpoints) {
        String text() {
            return String.format(
                    Locale.ROOT,
                    "%,.0f/s, p50 %.2f ms, p99 %.2f ms, longest %.0f ms, %d snapshots or checkpoints",
                    sample.perSecond(),
                    sample.millis(50),
                    sample.millis(99),
                    sample.millis(100),
                    checkpoints);
        }
    }

    private record Load(int inFlight, List<Turn> turns) {
        double median(ToDoubleFunction<Sample> figure) {
            return Numbers.median(turns.stream()
                    .map(Turn::sample)
                    .mapToDouble(figure)
                    .sorted()
                    .toArray());
        }

        double perSecond() {
            return median(Sample::perSecond);
        }

        String millis(double percentile) {
            return Numbers.fixed(median(sample -> sample.millis(percentile)), 2);
        }

        long checkpoints() {
            return turns.stream().mapToLong(Turn::checkpoints).sum();
        }
    }

    /** The first load is the single transfer. */
    private record Row(String name, Servers servers, Route route, List<Load> loads) {}

    @Option(names = "--accounts", defaultValue = "100000", description = "Accounts, rounded up to thousands.")
    int accounts;

    @Option(names = "--warm-up", defaultValue = "180", description = "Seconds of warm-up, shared by DSFM's rows.")
    int warmUpSeconds;

    @Option(names = "--rounds", defaultValue = "5", description = "Rounds; each measures every row.")
    int rounds;

    @Option(names = "--seconds", defaultValue = "2", description = "Seconds per load, row and round.")
    int seconds;

    @Option(
            names = "--checkpoint",
            description = "In each turn, make every server of the measured system take a snapshot or checkpoint.")
    boolean requestsCheckpoints;

    private final List<Row> rows = new ArrayList<>();

    /** Adds a row, which shows a single transfer and the best of the windows. */
    void add(String name, List<Integer> windows, Servers servers, Route route) {
        List<Load> loads = Stream.concat(Stream.of(1), windows.stream())
                .map(inFlight -> new Load(inFlight, new ArrayList<>()))
                .toList();
        rows.add(new Row(name, servers, route, loads));
    }

    void run(PrintWriter out) throws IOException, InterruptedException, ExecutionException {
        out.printf("warming up for %d s%n", warmUpSeconds);
        warmUp();
        for (int round = 1; round <= rounds; round++) {
            for (Row row : rows) {
                TimeUnit.SECONDS.sleep(1); // for the background work that the previous row has left
                for (Load load : row.loads()) {
                    Turn turn = takeTurn(row, load.inFlight());
                    load.turns().add(turn);
                    out.printf("round %d, %s, %d in flight: %s%n", round, row.name(), load.inFlight(), turn.text());
                }
            }
        }
        out.printf("%n%s", summary().text());
    }

    private void warmUp() throws IOException, InterruptedException {
        long compiledRows =
                rows.stream().filter(row -> row.servers().hasJitCompiler()).count();
        for (Row row : rows) {
            Duration perLoad = row.servers().hasJitCompiler()
                    ? Duration.ofSeconds(warmUpSeconds)
                            .dividedBy(compiledRows * row.loads().size())
                    : CACHE_WARM_UP;
            // The windows come first, because cold servers would execute few single transfers.
            for (int i = row.loads().size() - 1; i >= 0; i--) {
                row.route().measure(row.loads().get(i).inFlight(), perLoad);
            }
        }
    }

    private Turn takeTurn(Row row, int inFlight) throws IOException, InterruptedException, ExecutionException {
        Duration time = Duration.ofSeconds(seconds);
        long before = row.servers().checkpoints();
        FutureTask<Boolean> requested = new FutureTask<>(() -> {
            row.servers().checkpoint();
            return true;
        });
        if (requestsCheckpoints) {
            // Early enough for the checkpoints and their after-effects to fall into the turn.
            CompletableFuture.delayedExecutor(time.dividedBy(4).toMillis(), TimeUnit.MILLISECONDS)
                    .execute(requested);
        }
        Sample sample = row.route().measure(inFlight, time);
        long checkpoints = row.servers().checkpoints() - before;
        if (requestsCheckpoints) {
            requested.get(); // a late one counts for no turn, and must not disturb the next
        }
        return new Turn(sample, checkpoints);
    }

    private Table summary() {
        Table table = new Table(
                "medians of the rounds",
                ">single p50 ms",
                ">p99 ms",
                ">peak per second",
                ">in flight",
                ">p99 at the peak",
                ">all checkpoints, single / peak");
        for (Row row : rows) {
            Load single = row.loads().get(0);
            Load best = Collections.max(row.loads(), Comparator.comparingDouble(Load::perSecond));
            table.row(
                    row.name(),
                    single.millis(50),
                    single.millis(99),
                    Numbers.count(Math.round(best.perSecond())),
                    best.inFlight(),
                    best.millis(99),
                    single.checkpoints() + " / " + best.checkpoints());
        }
        return table;
    }

    /** A route that asks for its sender before each turn, because the leader may have changed. */
    static Route through(Supplier<Sender> sender) {
        return (inFlight, time) -> measure(sender.get(), inFlight, time);
    }

    static Sample measure(Sender sender, int inFlight, Duration time) throws InterruptedException {
        AtomicReference<Throwable> cause = new AtomicReference<>();
        Sender watched = () -> sender.send().whenComplete((result, failure) -> {
            if (failure != null) {
                cause.compareAndSet(null, failure);
            }
        });
        LoadGenerator generator = new LoadGenerator(watched, TIMEOUT, 1, LoadClock.SYSTEM);
        Measurement measured = inFlight == 1 ? generator.pingPong(time) : generator.closedLoop(inFlight, time);
        if (measured.failed() + measured.unanswered() > 0) {
            throw new IllegalStateException(
                    "transfers failed: failed=" + measured.failed() + ", unanswered=" + measured.unanswered(),
                    cause.get());
        }
        return new Sample(measured.latencies(), measured.perSecond());
    }
}
