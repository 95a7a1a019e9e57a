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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    /** A closed loop of transfers, which throws if one fails. */
    interface Route {
        Sample measure(int inFlight, Duration time) throws IOException, InterruptedException;
    }

    record Sample(Histogram latencyNanos, double perSecond) {}

    private record Turn(Route route, int inFlight, List<Sample> samples) {
        double median(ToDoubleFunction<Sample> figure) {
            return Numbers.median(samples.stream().mapToDouble(figure).sorted().toArray());
        }

        String millis(double percentile) {
            return Numbers.fixed(median(sample -> sample.latencyNanos().getValueAtPercentile(percentile)) / 1e6, 2);
        }
    }

    @Option(names = "--accounts", defaultValue = "100000", description = "Accounts, rounded up to thousands.")
    int accounts;

    @Option(names = "--warm-up", defaultValue = "180", description = "Seconds of warm-up, shared by all rows.")
    int warmUpSeconds;

    @Option(names = "--rounds", defaultValue = "5", description = "Rounds; each measures every row.")
    int rounds;

    @Option(names = "--seconds", defaultValue = "2", description = "Seconds per load, row and round.")
    int seconds;

    private final Map<String, List<Turn>> rows = new LinkedHashMap<>();

    /** Adds a row, which shows a single transfer and the best of the windows. */
    void add(String name, List<Integer> windows, Route route) {
        rows.put(
                name,
                Stream.concat(Stream.of(1), windows.stream())
                        .map(inFlight -> new Turn(route, inFlight, new ArrayList<>()))
                        .toList());
    }

    void run(PrintWriter out) throws IOException, InterruptedException {
        out.printf("warming up for %d s%n", warmUpSeconds);
        Duration perRow = Duration.ofSeconds(warmUpSeconds).dividedBy(rows.size());
        for (List<Turn> turns : rows.values()) {
            for (Turn turn : turns) {
                turn.route().measure(turn.inFlight(), perRow.dividedBy(turns.size()));
            }
        }
        for (int round = 1; round <= rounds; round++) {
            for (Map.Entry<String, List<Turn>> row : rows.entrySet()) {
                TimeUnit.SECONDS.sleep(1); // for the background work that the previous row has left
                out.printf("round %d, %s:", round, row.getKey());
                for (Turn turn : row.getValue()) {
                    Sample sample = turn.route().measure(turn.inFlight(), Duration.ofSeconds(seconds));
                    turn.samples().add(sample);
                    out.printf("  %,.0f/s with %d", sample.perSecond(), turn.inFlight());
                }
                out.println();
            }
        }
        Table table = new Table(
                "medians of the rounds",
                ">single p50 ms",
                ">p99 ms",
                ">peak per second",
                ">in flight",
                ">p99 at the peak");
        rows.forEach((name, turns) -> {
            Turn best = Collections.max(turns, Comparator.comparingDouble(turn -> turn.median(Sample::perSecond)));
            String peak = Numbers.count(Math.round(best.median(Sample::perSecond)));
            table.row(name, turns.get(0).millis(50), turns.get(0).millis(99), peak, best.inFlight(), best.millis(99));
        });
        out.printf("%n%s", table.text());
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
