package io.dsfm.ratis.ledger;

import io.dsfm.bench.ledger.TableLedger;
import io.dsfm.service.Services;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.BufferedOutputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Takes snapshots of one instance as a node does, while transfers continue. The pause is the time in {@code digest},
 * {@code freeze} and {@code release}. The longest transfer also shows copy-on-write and garbage collection.
 */
@Command(name = "pause", description = "Measures how long a snapshot pauses execution.")
final class SnapshotPause extends LedgerBench.Benchmark {

    private static final long BASELINE_NANOS = TimeUnit.SECONDS.toNanos(1);

    @Option(names = "--accounts", defaultValue = "5000000", description = "Accounts, rounded up to thousands.")
    int accounts;

    @Option(names = "--engine", defaultValue = "heap,disk", split = ",", description = "heap, disk or both.")
    List<LedgerBench.EngineName> engines;

    @Option(names = "--rate", defaultValue = "10000", description = "Transfers per second.")
    int perSecond;

    @Option(names = "--rounds", defaultValue = "5", description = "Snapshots per engine.")
    int rounds;

    private final SplittableRandom random = new SplittableRandom(1);
    private final Driver driver = new Driver();

    @Override
    int run() throws Exception {
        PrintWriter out = out();
        for (LedgerBench.EngineName engine : engines) {
            StateMachine machine =
                    Services.variant(TableLedger.class, engine.variant()).create();
            try (AutoCloseable closing = (AutoCloseable) machine) {
                out.printf("%s: opening %,d accounts%n", engine.variant(), accounts);
                for (int opened = 0; opened < accounts; opened += Requests.ACCOUNTS_PER_OPEN) {
                    driver.execute(machine, Requests.TABLES.open());
                }
                out.printf("round  pause ms  written in ms  longest transfer ms: before  during%n");
                for (int round = 1; round <= rounds; round++) {
                    measure(machine, round, out);
                }
            }
        }
        return 0;
    }

    private void measure(StateMachine machine, int round, PrintWriter out) throws Exception {
        long baselineStart = System.nanoTime();
        long beforeNanos = transferUntil(machine, () -> System.nanoTime() - baselineStart > BASELINE_NANOS);

        long start = System.nanoTime();
        machine.digest();
        Freezable.View view = ((Freezable) machine).freeze();
        long frozen = System.nanoTime();

        Path file = LedgerBench.scratchDirectory().resolve("snapshot");
        FutureTask<Long> writing = new FutureTask<>(() -> {
            try (OutputStream stream = new BufferedOutputStream(Files.newOutputStream(file))) {
                view.writeSnapshot(stream);
            }
            return System.nanoTime() - frozen;
        });
        new Thread(writing, "snapshot-writer").start();
        long duringNanos = transferUntil(machine, writing::isDone);

        long written = System.nanoTime();
        view.release();
        long pauseNanos = frozen - start + System.nanoTime() - written;
        out.printf(
                "%5d  %8.2f  %13.0f  %27.1f  %6.1f%n",
                round, pauseNanos / 1e6, writing.get() / 1e6, beforeNanos / 1e6, duringNanos / 1e6);
    }

    /** Executes transfers at the configured rate, and returns the longest execution time in nanoseconds. */
    private long transferUntil(StateMachine machine, BooleanSupplier isDone) {
        long longestNanos = 0;
        long origin = System.nanoTime();
        for (long sent = 0; !isDone.getAsBoolean(); sent++) {
            LockSupport.parkNanos(origin + TimeUnit.SECONDS.toNanos(sent) / perSecond - System.nanoTime());
            byte[] input = Requests.TABLES.randomTransfer(random, Math.max(2, accounts));
            long start = System.nanoTime();
            int events = driver.execute(machine, input);
            longestNanos = Math.max(longestNanos, System.nanoTime() - start);
            if (events != 1) {
                throw new IllegalStateException("a transfer was rejected");
            }
        }
        return longestNanos;
    }

    /** Stands in for the node: numbers the inputs, and counts their events. */
    private static final class Driver implements Outputs {
        private record Context(long index, long sequence, long timestampNanos, long clientId) implements InputContext {}

        private long sequence;
        private int events;

        int execute(StateMachine machine, byte[] input) {
            sequence++;
            events = 0;
            Context context = new Context(sequence, sequence, sequence, 1);
            machine.execute(context, ByteBuffer.wrap(input).asReadOnlyBuffer(), this);
            return events;
        }

        @Override
        public void reply(byte[] bytes, int offset, int length) {}

        @Override
        public void event(int type, byte[] bytes, int offset, int length) {
            events++;
        }

        @Override
        public void scheduleTimer(long timerId, long deadlineNanos) {}

        @Override
        public void cancelTimer(long timerId) {}
    }
}
