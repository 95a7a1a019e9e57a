package io.dsfm.ratis.ledger;

import io.dsfm.ratis.harness.load.LoadClock;
import io.dsfm.ratis.harness.load.LoadGenerator;
import io.dsfm.ratis.harness.load.Measurement;
import io.dsfm.ratis.harness.load.Sender;
import io.grpc.Status;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Keeps the API port at its peak rate for longer than keys must be retained. Exits with 1 if a call fails. */
@Command(
        name = "sustain",
        description = "Calls the API port with idempotency keys at peak rate, with default settings.")
final class SustainedKeys extends LedgerBench.Benchmark {

    private static final int ACCOUNTS = 100_000;

    @Option(names = "--window", defaultValue = "1000", description = "Transfers in flight.")
    int window;

    @Option(names = "--rounds", defaultValue = "15", description = "Rounds; each prints one line.")
    int rounds;

    @Option(names = "--seconds", defaultValue = "60", description = "Seconds per round.")
    int seconds;

    @Override
    int run() throws IOException, InterruptedException {
        PrintWriter out = out();
        Map<Status.Code, String> examples = new ConcurrentHashMap<>();
        long failures = 0;
        try (LedgerGroup group = LedgerGroup.withApiPorts(window)) {
            group.openAccounts(ACCOUNTS);
            out.println("round  calls/s  refused or failed  slowest call, ms  longest GC pause, ms");
            for (int round = 1; round <= rounds; round++) {
                Sender port = group.leaderPortWithKeys(false);
                Sender watched = () -> port.send().whenComplete((result, failure) -> {
                    if (failure != null) {
                        examples.putIfAbsent(Status.fromThrowable(failure).getCode(), failure.toString());
                    }
                });
                long startNanos = System.nanoTime();
                Measurement measured = new LoadGenerator(watched, Comparison.TIMEOUT, Long.MAX_VALUE, LoadClock.SYSTEM)
                        .closedLoop(window, Duration.ofSeconds(seconds));
                long failed = measured.failed() + measured.unanswered();
                failures += failed;
                double slowest = measured.latencies().getMaxValue() / 1e6;
                double pause = group.gcLogs().longestPauseMillis(startNanos, System.nanoTime());
                out.printf("%5d %,8.0f %,18d %,17.0f %21.1f%n", round, measured.perSecond(), failed, slowest, pause);
            }
        }
        examples.values().forEach(out::println);
        return failures == 0 ? 0 : 1;
    }
}
