package io.dsfm.demo.load;

import io.dsfm.demo.check.Journal;
import io.dsfm.demo.load.Outstanding.Input;
import io.dsfm.ratis.client.Result;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One client of the demo: submits orders under its client id, and journals the results. It keeps the state that a real
 * client would keep on disk, so its connection can crash and be resumed.
 *
 * <p>Threading: one thread calls {@link #submit} and {@link #reconnect}; results arrive on another.
 */
public final class Trader implements OrderEntry.Receiver, AutoCloseable {

    /** Receives the results of orders, one call at a time per trader. */
    interface Listener {

        /** A result was released. It may be provisional. */
        void onReleased(long order, long dueNanos);

        /** The final result arrived. */
        void onSettled(boolean wasRevoked);

        /** An order failed, and will get no result. */
        void onFailed(Throwable failure);
    }

    private static final class Order {
        final long number;
        final long dueNanos;
        final byte[] input;

        @Nullable
        Result released;

        Order(long number, long dueNanos, byte[] input) {
            this.number = number;
            this.dueNanos = dueNanos;
            this.input = input;
        }
    }

    private final Journal journal;
    private final OrderEntry entry;
    /** Orders without a final result, by request number. */
    private final TreeMap<Long, Order> open = new TreeMap<>();

    private @Nullable Listener listener;
    /**
     * The sequence of the latest result that left no earlier order unanswered. Recovery reads the result stream from
     * the next sequence.
     */
    private long lastSequence;
    /** The highest flow position of an order with a final result. */
    private long highestAnswered;

    @SuppressWarnings("ThisEscapedInObjectConstruction") // no callbacks before resume
    private Trader(Journal journal, Function<OrderEntry.Receiver, OrderEntry> entries) {
        this.journal = journal;
        this.entry = entries.apply(this);
    }

    /**
     * Connects and waits for the session. The client id must be new to the group.
     *
     * @param entries creates the connection, which stays idle until it is resumed
     */
    public static Trader connect(Journal journal, Function<OrderEntry.Receiver, OrderEntry> entries)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        Trader trader = new Trader(journal, entries);
        try {
            trader.resume(Outstanding.NONE);
            return trader;
        } catch (Throwable e) {
            trader.close();
            throw e;
        }
    }

    private long resume(Outstanding outstanding)
            throws IOException, InterruptedException, ExecutionException, TimeoutException {
        // The executed count must cover every order that already has a result, and cannot exceed the orders submitted.
        long lowest = outstanding.inputs().isEmpty()
                ? journal.submitted()
                : outstanding.inputs().get(0).requestNumber() - 1;
        long executed = entry.resume(outstanding);
        if (executed < lowest || executed > journal.submitted()) {
            throw new IllegalStateException(
                    "the group reports an impossible number of executed requests: clientId=" + clientId()
                            + ", requestsExecuted=" + executed + ", possible=" + lowest + " to " + journal.submitted());
        }
        return executed;
    }

    public long clientId() {
        return journal.clientId();
    }

    synchronized void listener(Listener newListener) {
        listener = newListener;
    }

    void submit(long number, long dueNanos, byte[] input) throws IOException {
        long requestNumber;
        synchronized (this) {
            journal.onSubmitted(input);
            requestNumber = journal.submitted();
            open.put(requestNumber, new Order(number, dueNanos, input));
        }
        entry.submit(requestNumber, input);
    }

    /** The number of orders without a final result. */
    public synchronized int inFlight() {
        return open.size();
    }

    /** Whether an order after this position in the flow has a final result. */
    public synchronized boolean hasResultAfter(long order) {
        return highestAnswered > order;
    }

    /** Resumes the session after a crash. The old connection must no longer deliver results. */
    public Recovery reconnect() throws IOException, InterruptedException, ExecutionException, TimeoutException {
        Outstanding outstanding = outstanding();
        long executed = resume(outstanding);
        return new Recovery(
                outstanding.through(executed).size(),
                outstanding.above(executed).size());
    }

    /**
     * How the orders in flight were recovered after a crash.
     *
     * @param executed orders that had been executed, so only their results were missing
     * @param submittedAgain orders that had not been executed, and were resubmitted
     */
    public record Recovery(int executed, int submittedAgain) {}

    private synchronized Outstanding outstanding() {
        List<Input> inputs = open.entrySet().stream()
                .map(order -> new Input(order.getKey(), order.getValue().input))
                .toList();
        return new Outstanding(inputs, lastSequence + 1);
    }

    @Override
    public synchronized void onReleased(long requestNumber, Result result) {
        Order order = open.get(requestNumber);
        if (order != null && order.released == null) {
            order.released = result;
            requireListener().onReleased(order.number, order.dueNanos);
        }
    }

    @Override
    public synchronized void onSettled(long requestNumber, Result result) {
        try {
            // Journal every result, even a duplicate, so that the verifier can detect it.
            journal.onResult(result);
        } catch (IOException e) {
            onFailed(requestNumber, new UncheckedIOException(e));
            return;
        }
        onReleased(requestNumber, result); // no effect if already released
        boolean isLowest = !open.isEmpty() && open.firstKey() == requestNumber;
        Order order = open.remove(requestNumber);
        if (order != null) {
            if (isLowest) {
                lastSequence = result.sequence();
            }
            highestAnswered = Math.max(highestAnswered, order.number);
            requireListener().onSettled(order.released != null && !order.released.isSameAs(result));
        }
    }

    @Override
    public synchronized void onFailed(long requestNumber, Throwable cause) {
        if (open.remove(requestNumber) != null) {
            requireListener().onFailed(cause);
        }
    }

    @Override
    public synchronized void onEnded(Throwable cause) {
        List.copyOf(open.keySet()).forEach(requestNumber -> onFailed(requestNumber, cause));
    }

    private Listener requireListener() {
        if (listener == null) {
            throw new IllegalStateException("the trader has no listener: clientId=" + clientId());
        }
        return listener;
    }

    @Override
    public void close() {
        entry.close();
    }
}
