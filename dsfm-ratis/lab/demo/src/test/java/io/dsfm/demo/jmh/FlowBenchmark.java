package io.dsfm.demo.jmh;

import io.dsfm.demo.jmh.Batch.Kind;
import io.dsfm.demo.lobster.LobsterFlow;
import io.dsfm.sample.matching.domain.Side;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * The mean time of a command in a LOBSTER file, including garbage collection. After the last full batch, unmeasured
 * cancels empty the book, and the file repeats.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class FlowBenchmark {

    /** The message file. */
    @Param("")
    public String flow = "";

    /** Whose book. */
    @Param({"ladder", "direct"})
    public String book = "ladder";

    private final List<Batch> batches = new ArrayList<>();
    /** The orders that the file does not cancel, and which may therefore rest at its end. */
    private final Set<Long> uncancelled = new LinkedHashSet<>();

    @SuppressWarnings("NullAway.Init") // set before every trial
    private MeasuredBook measured;

    private int nextBatch;
    private long refusedBefore;

    /** Called by JMH. */
    public FlowBenchmark() {}

    /** Reads the file. */
    @Setup(Level.Trial)
    public void read() throws IOException {
        measured = BookTrial.book(book);
        BatchDecoder decoder = new BatchDecoder();
        Batch batch = new Batch(Workload.BATCH);
        try (LobsterFlow file = LobsterFlow.open(Path.of(flow), BatchDecoder.SYMBOL, "S")) {
            for (byte[] command = file.next(); command != null; command = file.next()) {
                decoder.add(command, batch);
                if (batch.size() == batch.capacity()) {
                    keep(batch);
                    batch = new Batch(Workload.BATCH);
                }
            }
        }
        if (batches.isEmpty()) {
            throw new IllegalArgumentException(
                    "too few orders: flow=" + flow + ", accepted: " + Workload.BATCH + " or more");
        }
    }

    private void keep(Batch batch) {
        batches.add(batch);
        for (int i = 0; i < batch.size(); i++) {
            if (batch.kinds[i] == Kind.NEW) {
                uncancelled.add(batch.orderIds[i]);
            } else if (batch.kinds[i] == Kind.CANCEL) {
                uncancelled.remove(batch.orderIds[i]);
            }
        }
    }

    /** Prepares the next batch. */
    @Setup(Level.Invocation)
    public void prepare() {
        if (measured.refused() > refusedBefore) {
            throw new IllegalStateException("a command was refused: batch=" + (nextBatch - 1));
        }
        if (nextBatch == batches.size()) {
            emptyBook();
            nextBatch = 0;
        }
        measured.load(batches.get(nextBatch++));
    }

    private void emptyBook() {
        Batch cancel = new Batch(1);
        for (long orderId : uncancelled) {
            cancel.clear();
            cancel.add(Kind.CANCEL, orderId, Side.BUY, 0, 0);
            measured.load(cancel);
            measured.execute();
        }
        refusedBefore = measured.refused(); // some of these orders had been filled
        if (measured.restingOrders() > 0) {
            throw new IllegalStateException("the book is not empty: restingOrders=" + measured.restingOrders());
        }
    }

    /** Executes a batch of commands. */
    @Benchmark
    @OperationsPerInvocation(Workload.BATCH)
    public long command() {
        return measured.execute();
    }
}
