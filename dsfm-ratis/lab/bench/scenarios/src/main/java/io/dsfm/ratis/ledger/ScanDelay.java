package io.dsfm.ratis.ledger;

import io.dsfm.ratis.bench.driver.Experiment;
import io.dsfm.ratis.bench.driver.Figures;
import io.dsfm.ratis.bench.driver.Recorder;
import io.dsfm.ratis.bench.driver.Results;
import io.dsfm.ratis.bench.driver.Rounds;
import io.dsfm.ratis.bench.driver.StrictLoad;
import io.dsfm.ratis.harness.load.Measurement;
import io.dsfm.ratis.harness.report.Columns;
import io.dsfm.ratis.harness.report.Table;
import io.dsfm.ratis.scenario.ScenarioCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Sends transfers at a fixed rate, in turns without and with a query that sums all accounts again and again. One client sends
 * both. A transfer's latency counts from the time at which it was due.
 */
@Command(name = "scan", description = "Measures how much a query that scans all accounts delays transfers.")
final class ScanDelay extends ScenarioCommand {

    private static final int WINDOW = 16_384;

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

    @Override
    protected void run(Recorder recorder) throws Exception {
        for (LedgerBench.EngineName engine : engines) {
            String variant = engine.variant();
            try (LedgerGroup group = new LedgerGroup(
                    Requests.TABLES, variant, scratchDirectory().resolve(variant), WINDOW, UnaryOperator.identity())) {
                out().printf("%s: opening %,d accounts, and warming up for %d s%n", variant, accounts, warmUpSeconds);
                group.openAccounts(accounts);
                transferAndScan(group, warmUpSeconds);
                List<Experiment> turns = List.of(
                        new Experiment(variant, "without scans", () -> transfer(group, seconds)),
                        new Experiment(variant, "with scans", () -> transferAndScan(group, seconds)));
                Rounds.of(rounds).record(turns, recorder);
            }
        }
        print("Latency of a transfer (milliseconds)", table(recorder.results()));
    }

    private static Table table(Results results) {
        return new Columns<Results>()
                .add("engine", Results::setup)
                .add("turns", Results::measurement)
                .add(">p99", turns -> turns.millis(Figures.P99).text())
                .add(">longest", turns -> turns.millis(Figures.MAX).text())
                .add(">s per scan", turns -> turns.spread("scanSeconds").text())
                .add(
                        ">snapshots",
                        turns -> Figures.text(turns.spread("snapshots").sum()))
                .table(results.groupBy(Results.SETUP, Results.MEASUREMENT));
    }

    private Figures transfer(LedgerGroup group, int turnSeconds) throws IOException, InterruptedException {
        long snapshots = group.checkpoints();
        Measurement measured =
                StrictLoad.open(perSecond, WINDOW).apply(group.nativeClient(false), Duration.ofSeconds(turnSeconds));
        return Figures.of(measured).add("snapshots", group.checkpoints() - snapshots);
    }

    /** Also waits for the last scan, so that it does not disturb the next turn. */
    private Figures transferAndScan(LedgerGroup group, int turnSeconds) throws Exception {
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
        Figures figures;
        try {
            figures = transfer(group, turnSeconds);
        } finally {
            isOver.set(true);
        }
        return figures.add("scanSeconds", scanning.get());
    }
}
