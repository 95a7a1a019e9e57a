package io.dsfm.demo.load;

import io.dsfm.ratis.harness.load.LatencyRecorder;
import io.dsfm.ratis.harness.load.LoadClock;
import io.dsfm.ratis.harness.load.Pace;
import io.dsfm.ratis.harness.load.Throttle;
import io.dsfm.sample.matching.domain.CommandType;
import io.dsfm.sample.matching.flow.OrderFlow;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Submits an order flow at the load generator's pace, routing each order to the trader that owns it, and records
 * latencies.
 *
 * <p>Threading: one thread calls {@link #run}; results arrive on the clients' threads. Any thread may read
 * {@link #submitted}, {@link #acknowledged} and {@link LatencyRecorder#recent}.
 *
 * <p>Failure: the first failed request stops the load. Its order has no result in the journal, and {@link #failure}
 * returns the cause.
 */
public final class OrderLoad implements Trader.Listener {

    /** Orders are sent early only while fewer than this many are in flight, which is enough to keep a group busy. */
    private static final int MAX_IN_FLIGHT_TO_EXPEDITE = 512;
    /** The offset of the order id in commands that refer to one order; see the engine's specification. */
    private static final int ORDER_ID_OFFSET = 8;

    private final List<Trader> traders;
    private final Gate gate;
    private final ResultListener listener;
    private final PhaseRecorder phases;
    private final int window;
    private final Throttle throttle;
    private final Pace pace;
    private final LatencyRecorder latencies;

    private long heldNanos;
    private long revoked;
    private volatile boolean isLoadOver;
    private volatile long submitted;
    private volatile long acknowledged;
    private volatile @Nullable Throwable failure;

    /**
     * Starts the clock.
     *
     * @param traders at least one
     * @param window the limit on orders in flight across all traders; at most one client's window
     * @param ratePerSecond orders per second, or 0 for no limit
     */
    public OrderLoad(
            List<Trader> traders,
            Gate gate,
            ResultListener listener,
            PhaseRecorder phases,
            int window,
            double ratePerSecond) {
        this.traders = List.copyOf(traders);
        this.gate = gate;
        this.listener = listener;
        this.phases = phases;
        this.window = window;
        long now = System.nanoTime();
        this.pace = Pace.fixed(ratePerSecond, now);
        this.throttle = new Throttle(pace, window, LoadClock.SYSTEM);
        this.latencies = new LatencyRecorder(now);
    }

    /**
     * Submits the whole flow, and waits for all results.
     *
     * @param timeout how long to wait for room in the window, and for the last results
     * @throws IOException if a journal cannot be written
     */
    public void run(OrderFlow flow, Duration timeout) throws IOException, InterruptedException {

        traders.forEach(trader -> trader.listener(this));
        byte[] first = flow.next();
        heldNanos = System.nanoTime() - latencies.startNanos(); // opening the flow is not the group's latency
        pace.postpone(heldNanos);
        for (byte[] input = first; input != null && failure == null; input = flow.next()) {
            long held = gate.pass(submitted);
            pace.postpone(held);
            heldNanos += held;
            if (gate.isUrgent() && throttle.inFlight() < MAX_IN_FLIGHT_TO_EXPEDITE) {
                pace.expedite(System.nanoTime());
            }
            submitNext(input, timeout);
            if (traders.size() > 1 && type(input) == CommandType.ADD_SYMBOL) {
                throttle.drain(timeout); // the other traders' next orders may use this symbol
            }
        }
        throttle.drain(timeout);
        rethrowJournalFailure();
    }

    /**
     * Submits each order of the flow once the previous one has its final result. Call it after {@link #run}. These orders
     * count for {@link Phase#SINGLE_ORDER}, and not for {@link #latencies}.
     */
    public void runSingly(OrderFlow flow, Duration timeout) throws IOException, InterruptedException {
        isLoadOver = true;
        for (byte[] input = flow.next(); input != null && isIdle(); input = flow.next()) {
            throttle.tryAcquire(); // the window is empty
            submit(input, System.nanoTime());
            throttle.drain(timeout);
        }
        rethrowJournalFailure();
    }

    /** Whether every order so far has its final result. */
    private boolean isIdle() {
        return failure == null && throttle.inFlight() == 0;
    }

    private void rethrowJournalFailure() throws IOException {
        if (failure instanceof UncheckedIOException broken) {
            throw broken.getCause();
        }
    }

    private void submitNext(byte[] input, Duration timeout) throws IOException, InterruptedException {
        long dueNanos = throttle.acquire(timeout);
        if (dueNanos == Throttle.TIMED_OUT) {
            onStalled(timeout);
            return;
        }
        submit(input, dueNanos);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // one writer
    private void submit(byte[] input, long dueNanos) throws IOException {
        submitted++;
        traders.get(owner(input)).submit(submitted, dueNanos, input);
    }

    private synchronized void onStalled(Duration timeout) {
        if (failure == null) {
            failure = new TimeoutException(
                    "no result for " + timeout.toSeconds() + " s while the window was full: inFlight=" + window);
        }
    }

    /** Routes by order id, so that a cancel or replace goes through the trader that placed the order. */
    private int owner(byte[] input) {
        CommandType type = type(input);
        boolean isOfOrder = type == CommandType.NEW_ORDER || type == CommandType.CANCEL || type == CommandType.REPLACE;
        return isOfOrder && input.length >= ORDER_ID_OFFSET + Long.BYTES
                ? (int) Long.remainderUnsigned(ByteBuffer.wrap(input).getLong(ORDER_ID_OFFSET), traders.size())
                : 0;
    }

    private static @Nullable CommandType type(byte[] input) {
        return input.length == 0 ? null : CommandType.ofCode(input[0]);
    }

    // The following callbacks are synchronized because several client threads may call them.

    @Override
    public synchronized void onReleased(long order, long dueNanos) {
        long now = System.nanoTime();
        if (isLoadOver) {
            phases.record(Phase.SINGLE_ORDER, dueNanos, now);
        } else {
            latencies.record(dueNanos, now);
            phases.record(dueNanos, now);
        }
        listener.onResult(order, now);
    }

    @Override
    public synchronized void onSettled(boolean wasRevoked) {
        if (wasRevoked) {
            revoked++;
        }
        acknowledged = acknowledged + 1;
        throttle.release();
    }

    @Override
    public synchronized void onFailed(Throwable cause) {
        failure = failure == null ? cause : failure;
        throttle.release();
    }

    public long submitted() {
        return submitted;
    }

    /** The number of orders with a final result. */
    public long acknowledged() {
        return acknowledged;
    }

    /** The number of provisional results that were replaced by a different one. Read after the run. */
    public long revoked() {
        return revoked;
    }

    /** The total time for which the load waited for its flow to open, or for the gate. Read after the run. */
    public long heldNanos() {
        return heldNanos;
    }

    public LatencyRecorder latencies() {
        return latencies;
    }

    /** The failure that stopped the load early, if any. */
    public Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }
}
