package io.dsfm.check.run;

import io.dsfm.check.observed.Call;
import io.dsfm.check.project.Application;
import io.dsfm.check.project.Calls;
import io.dsfm.ratis.cli.CommandException;
import io.dsfm.ratis.harness.fault.WriteGate;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.statemachine.VersionDifference.Event;
import io.dsfm.statemachine.internal.CallSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls at a steady rate through several clients, and records how each one ends.
 *
 * <p>Threading: a thread of its own sends the calls, and alone touches the source. The run's thread calls the other
 * methods, and takes over once {@link #finish} has stopped that thread.
 */
final class Clients implements AutoCloseable {

    static final int COUNT = 6;

    /** About 200 calls per second: some are in flight at every fault, and the replays still take only seconds. */
    private static final double MEAN_GAP_NANOS = 5e6;
    /** A call waits this long for the client that its source chose, which is probably cut off after that. */
    private static final long CLIENT_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long POLL_MILLIS = 100;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final CallSource source;
    private final int orderedCalls;
    private final String origin;
    private final WriteGate writes;
    private final LongSupplier clock;
    private final Random random;
    private final List<Client> clients = new ArrayList<>();
    private final BlockingQueue<Call> ended = new LinkedBlockingQueue<>();
    private final List<Call> calls = new ArrayList<>();
    private final Thread sender = Daemons.named("check-calls").newThread(this::sendUntilStopped);
    private int sent;
    private volatile int endedCount;
    private volatile int lastEndedInput;
    private volatile boolean isStopped;
    private volatile @Nullable Throwable sourceFailure;

    Clients(
            Calls given,
            RealGroup group,
            Links links,
            CallerTokens tokens,
            WriteGate writes,
            LongSupplier clock,
            long seed) {
        this.source = given.source();
        this.orderedCalls = source.orderedCalls();
        this.origin = given.origin();
        this.writes = writes;
        this.clock = clock;
        this.random = new Random(seed);
        for (int number = 0; number < COUNT; number++) {
            String side = Schedule.NODES.get(number * Schedule.NODES.size() / COUNT);
            clients.add(new Client(number, side, group.cluster().clientAddresses(), links.transport(side), tokens));
        }
    }

    void start() {
        sender.start();
    }

    /**
     * Waits until the calls that set up the state have ended, and then this many more. Gives up if the group has a problem
     * or is too slow.
     */
    void awaitCalls(int count, BooleanSupplier isHealthy, Duration timeout) throws InterruptedException {
        int target = Math.max(endedCount, orderedCalls) + count;
        await(() -> endedCount >= target, isHealthy, timeout);
    }

    /** Waits until another input has ended. Gives up like {@link #awaitCalls}. */
    void awaitInput(BooleanSupplier isHealthy, Duration timeout) throws InterruptedException {
        int before = lastEndedInput;
        await(() -> lastEndedInput != before, isHealthy, timeout);
    }

    private void await(BooleanSupplier isReached, BooleanSupplier isHealthy, Duration timeout)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean isOver = false;
        while (!isOver) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            boolean cannotContinue = sourceFailure != null || !isHealthy.getAsBoolean();
            isOver = isReached.getAsBoolean() || cannotContinue || System.nanoTime() - deadline > 0;
        }
    }

    /** Throws if the user's generator has. */
    void requireGenerating() throws CommandException {
        Throwable failure = sourceFailure;
        if (failure != null) {
            throw CommandException.failed(
                    "the calls " + origin + " ended with " + Application.explain(failure), failure);
        }
    }

    private void sendUntilStopped() {
        try {
            while (!isStopped) {
                if (sent <= orderedCalls) {
                    awaitAllEnded();
                }
                send(source.next(Calls.nowNanos()));
                learnFor((long) (random.nextExponential() * MEAN_GAP_NANOS));
            }
        } catch (InterruptedException | RuntimeException | Error e) {
            sourceFailure = e;
        }
    }

    private void awaitAllEnded() throws InterruptedException {
        while (calls.size() < sent && !isStopped) {
            learnFor((long) MEAN_GAP_NANOS);
        }
    }

    private void send(CallSource.Call request) throws InterruptedException {
        while (!isStopped) {
            Optional<Client> client = choose(request);
            if (client.isPresent()) {
                sent++;
                var unused = client.get().send(sent, request, clock).thenAccept(ended::add);
                return;
            }
            learnFor((long) MEAN_GAP_NANOS);
        }
    }

    /** Returns nothing if the call has to wait. */
    private Optional<Client> choose(CallSource.Call request) {
        Predicate<Client> mayWrite = client -> writes.isOpen(client.side());
        if (request.isQuery()) {
            // Clients that may only read are beside an isolated leader, where a stale read would show.
            return anyWithRoom(mayWrite.negate()).or(() -> anyWithRoom(mayWrite));
        }
        Client preferred = clients.get(Math.floorMod(request.clientId() - 1, COUNT));
        if (mayWrite.test(preferred) && preferred.hasRoom()) {
            return Optional.of(preferred);
        }
        if (mayWrite.test(preferred) && clock.getAsLong() - preferred.progressNanos() < CLIENT_TIMEOUT_NANOS) {
            return Optional.empty();
        }
        return anyWithRoom(mayWrite);
    }

    private Optional<Client> anyWithRoom(Predicate<Client> isSuitable) {
        List<Client> suitable =
                clients.stream().filter(isSuitable.and(Client::hasRoom)).toList();
        return suitable.isEmpty() ? Optional.empty() : Optional.of(suitable.get(random.nextInt(suitable.size())));
    }

    /** Passes replies to the source for a while. */
    private void learnFor(long nanos) throws InterruptedException {
        long deadline = System.nanoTime() + nanos;
        for (Call call = nextEnded(deadline); call != null; call = nextEnded(deadline)) {
            if (call.ending() instanceof Call.Acknowledged result) {
                source.onReply(
                        call.request(),
                        result.reply(),
                        result.events().stream().map(Event::bytes).toList());
            } else if (call.ending() instanceof Call.Answered answered) {
                source.onReply(call.request(), answered.answer(), List.of());
            }
        }
    }

    /** Records the next call that ends. Returns null at the deadline. */
    private @Nullable Call nextEnded(long deadlineNanos) throws InterruptedException {
        Call call = ended.poll(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        if (call != null) {
            clients.get(call.client()).onEnded(call);
            calls.add(call);
            endedCount = calls.size();
            if (!call.request().isQuery()) {
                lastEndedInput = call.number();
            }
        }
        return call;
    }

    /** Stops sending, and returns whether all calls in flight ended in time. */
    boolean finish(Duration timeout) throws CommandException, InterruptedException {
        if (!stopSender()) {
            throw CommandException.failed("the calls " + origin + " hang at " + List.of(sender.getStackTrace()));
        }
        requireGenerating();
        return recordRest(timeout);
    }

    private boolean stopSender() throws InterruptedException {
        isStopped = true;
        sender.join(CLOSE_TIMEOUT.toMillis());
        return !sender.isAlive();
    }

    private boolean recordRest(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (calls.size() < sent) {
            if (nextEnded(deadline) == null) {
                return false;
            }
        }
        return true;
    }

    /** Returns the highest sequence that a client has seen. */
    long lastSequence() {
        return calls.stream().mapToLong(Call::sequence).max().orElse(0);
    }

    List<String> columns() {
        return IntStream.range(0, COUNT)
                .mapToObj(number -> "client " + (number + 1) + ", beside "
                        + clients.get(number).side())
                .toList();
    }

    /** Returns all calls in the order in which they were sent. Close the clients first, which ends those in flight. */
    List<Call> calls() throws InterruptedException {
        if (!recordRest(CLOSE_TIMEOUT)) {
            throw new IllegalStateException("calls of a closed client did not end: count=" + (sent - calls.size()));
        }
        return calls.stream().sorted(Comparator.comparingInt(Call::number)).toList();
    }

    @Override
    public void close() {
        try {
            stopSender();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        clients.parallelStream().forEach(Client::close); // each waits for a group that may be gone
    }
}
