package io.dsfm.ratis.ledger;

import io.dsfm.ratis.harness.load.LoadClock;
import io.dsfm.ratis.harness.load.LoadGenerator;
import io.dsfm.ratis.harness.load.Measurement;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Sends transfers at a fixed rate, in turns without and with a query that sums all accounts again and again. One client sends
 * both. A transfer's latency counts from the time at which it was due.
 */
@Command(name = "scan", description = "Measures how much a query that scans all accounts delays transfers.")
final class ScanDelay extends LedgerBench.Benchmark {

    private static final int WINDOW = 16_384;
    private static final double GOAL_MILLIS = 20;

    @Option(names = "--accounts", defaultValue = "5000000", description = "Accounts, rounded up to thousands.")
    int accounts;

    @Option(names = "--engine", defaultValue = "heap,disk", split = ",", description = "heap, disk or both.")
    List<LedgerBench.EngineName> engines;

    @Option(names = "--rate", defaultValue = "2000", description = "Transfers per second.")
    int perSecond;

    @Option(names = "--warm-up", defaultValue = "60", description = "Seconds of transfers and scans before the rounds.")
    int warmUpSeconds;

    @Option(names = "--rounds", defaultValue = "5", description = "Rounds per engine; each has both turns.")
    int rounds;

    @Option(names = "--seconds", defaultValue = "10", description = "Seconds per turn.")
    int seconds;

    private record Scanned(Histogram latencyNanos, double secondsPerScan) {}

    @Override
    int run() throws Exception {
        for (LedgerBench.EngineName engine : engines) {
            String variant = engine.variant();
            try (LedgerGroup group = new LedgerGroup(
                    Requests.TABLES,
                    variant,
                    LedgerBench.scratchDirectory().resolve(variant),
                    WINDOW,
                    UnaryOperator.identity())) {
                out().printf("%s: opening %,d accounts, and warming up for %d s%n", variant, accounts, warmUpSeconds);
                group.openAccounts(accounts);
                transferAndScan(group, warmUpSeconds);
                measure(variant, group);
            }
        }
        return 0;
    }

    private void measure(String variant, LedgerGroup group) throws Exception {
        PrintWriter out = out();
        out.printf("round  p99 ms: without  with  longest ms: without    with  s per scan  snapshots%n");
        double longestWithout = 0;
        double longestWith = 0;
        for (int round = 1; round <= rounds; round++) {
            long snapshots = group.checkpoints();
            Histogram without = transfer(group, seconds);
            Scanned with = transferAndScan(group, seconds);
            out.printf(
                    "%5d  %15.1f  %4.1f  %19.1f  %6.1f  %10.2f  %9d%n",
                    round,
                    millis(without, 99),
                    millis(with.latencyNanos(), 99),
                    millis(without, 100),
                    millis(with.latencyNanos(), 100),
                    with.secondsPerScan(),
                    group.checkpoints() - snapshots);
            longestWithout = Math.max(longestWithout, millis(without, 100));
            longestWith = Math.max(longestWith, millis(with.latencyNanos(), 100));
        }
        out.printf(
                "%s: the longest transfer took %.1f ms without scans and %.1f ms with them: %+.1f ms (goal: up to +%.0f ms)%n",
                variant, longestWithout, longestWith, longestWith - longestWithout, GOAL_MILLIS);
    }

    /** Also waits for the last scan, so that it does not disturb the next turn. */
    private Scanned transferAndScan(LedgerGroup group, int turnSeconds) throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        FutureTask<Double> scanning = new FutureTask<>(() -> {
            long startNanos = System.nanoTime();
            int scans = 0;
            do {
                group.requireConstantTotal();
                scans++;
            } while (!isOver.get());
            return (System.nanoTime() - startNanos) / 1e9 / scans;
        });
        new Thread(scanning, "scans").start();
        Histogram latencyNanos;
        try {
            latencyNanos = transfer(group, turnSeconds);
        } finally {
            isOver.set(true);
        }
        return new Scanned(latencyNanos, scanning.get());
    }

    private Histogram transfer(LedgerGroup group, int turnSeconds) throws InterruptedException {
        Measurement measured = new LoadGenerator(group.nativeClient(false), Comparison.TIMEOUT, 1, LoadClock.SYSTEM)
                .openLoop(perSecond, WINDOW, Duration.ofSeconds(turnSeconds));
        if (measured.failed() + measured.unanswered() > 0) {
            throw new IllegalStateException(
                    "transfers failed: failed=" + measured.failed() + ", unanswered=" + measured.unanswered());
        }
        return measured.latencies();
    }

    private static double millis(Histogram latencyNanos, double percentile) {
        return latencyNanos.getValueAtPercentile(percentile) / 1e6;
    }
}
