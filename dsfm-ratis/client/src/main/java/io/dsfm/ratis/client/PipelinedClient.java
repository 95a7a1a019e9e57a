package io.dsfm.ratis.client;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.dsfm.ratis.proto.InputTiming;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import io.dsfm.ratis.wire.Transport;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link GroupClient} by handing requests from the callers' threads to the client's event loop. Requests
 * submitted while the event loop is busy are sent as one batch.
 *
 * <p>Threading: thread-safe.
 */
final class PipelinedClient implements GroupClient {

    private static final long CLOSE_MILLIS = 1_000;
    /** How long a silent shard may block a thread that has calls for other shards. Covers an ordinary failover. */
    private static final long SILENCE_MAX_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** How often a thread that waits for the window checks whether callbacks keep taking all of it. */
    private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final SecureRandom IDS = new SecureRandom();

    private final ClientOptions options;
    private final Transport transport;
    private final EventLoopGroup eventLoops;
    private final EventLoop eventLoop;
    private final CallbackWatch callbacks;
    private final SubmitQueue queue;
    private final ClientAgent agent;
    private final Runnable drain;
    /** Completes when the client has stopped, with the termination future of its event loop. */
    private final CompletableFuture<Future<?>> ended = new CompletableFuture<>();

    /** How many calls callbacks have made. */
    private final AtomicLong chainedCalls = new AtomicLong();

    private PipelinedClient(ClientOptions options, Transport transport) {
        this.options = options;
        this.transport = transport;
        eventLoops = transport.eventLoops(1, "dsfm-client-" + options.clientId());
        eventLoop = eventLoops.next();
        callbacks = new CallbackWatch(eventLoop);
        queue = new SubmitQueue(options.window());
        agent = new ClientAgent(transport, eventLoop, options, queue, IDS.nextLong());
        drain = agent::onQueued;
    }

    static PipelinedClient start(ClientOptions options, Transport transport) {
        PipelinedClient client = new PipelinedClient(options.forNewClient(), transport);
        client.eventLoop.execute(client.agent::start);
        return client;
    }

    /** Starts a client that sends only probes until its agent is released. It keeps a random id, which all shards share. */
    static PipelinedClient startHeld(ClientOptions options, Transport transport, String why) {
        PipelinedClient client = new PipelinedClient(options, transport);
        client.agent.hold(why);
        client.eventLoop.execute(client.agent::start);
        return client;
    }

    EventLoop eventLoop() {
        return eventLoop;
    }

    /** Only for use on {@link #eventLoop}. */
    ClientAgent agent() {
        return agent;
    }

    @Override
    public long clientId() {
        return options.clientId();
    }

    @Override
    public CompletableFuture<Long> ready() {
        ClientFuture<Long> opening = new ClientFuture<>();
        long deadlineNanos = ClientClock.after(options.deadline());
        callbacks.guard(opening, deadlineNanos);
        if (!tryExecute(() -> agent.await(opening, deadlineNanos))) {
            opening.completeExceptionally(RefusedException.closed());
        }
        return opening;
    }

    @Override
    public CompletableFuture<Result> submit(byte[] input) {
        return submit(input, options.deadline());
    }

    @Override
    public CompletableFuture<Result> submit(byte[] input, Duration deadline) {
        return submit(newRequest(input, Release.GROUP, deadline));
    }

    @Override
    public Submission submit(byte[] input, Release release) {
        return submit(input, release, options.deadline());
    }

    @Override
    public Submission submit(byte[] input, Release release, Duration deadline) {
        Request request = newRequest(input, release, deadline);
        Submission submission = request.newSubmission();
        submit(request);
        return submission;
    }

    @Override
    public CompletableFuture<Result> submit(byte[] input, SubmitOptions submit) {
        return submit(newRequest(input, submit));
    }

    private Request submit(Request request) {
        request.guardWith(callbacks);
        if (reserve(request, false)) {
            enqueue(request);
        }
        return request;
    }

    /** Takes room in the window, but does not wait long for a silent group. Returns false after failing the request. */
    boolean reserveUnlessSilent(Request request) {
        return reserve(request, true);
    }

    /** Takes room in the window even if there is none, for a thread that must not wait. */
    void overdraw() {
        queue.reduce(1);
    }

    private boolean reserve(Request request, boolean endsOnSilence) {
        if (eventLoop.inEventLoop() || CallbackWatch.isOwnThread()) {
            overdraw(); // a callback would wait in vain, since only the event loop can make room
            chainedCalls.incrementAndGet();
            return true;
        }
        return queue.tryReserve() || awaitPermit(request, endsOnSilence);
    }

    /** Waits for room in the window. Returns false after failing the request. */
    private boolean awaitPermit(Request request, boolean endsOnSilence) {
        long chainedCallsMax = chainedCalls.get() + options.window();
        try {
            long leftNanos;
            do {
                long endNanos = endsOnSilence
                        ? Math.min(request.deadlineNanos, agent.silentSinceNanos() + SILENCE_MAX_NANOS)
                        : request.deadlineNanos;
                leftNanos = endNanos - ClientClock.nanos();
                if (queue.tryReserve(Math.min(leftNanos, RECHECK_NANOS))) {
                    return true;
                }
                if (chainedCalls.get() >= chainedCallsMax) { // chains that fill the window never leave a permit
                    overdraw();
                    return true;
                }
            } while (leftNanos > 0);
            String what = request.deadlineNanos <= ClientClock.nanos()
                    ? "window was full until the deadline: "
                    : "window is full, and the shard does not respond: group=" + options.group() + ", ";
            request.fail(new RefusedException(
                    RefusedException.Reason.OVERLOADED, what + "window=" + options.window() + ", executed=no"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            request.fail(new RefusedException("interrupted while the window was full: executed=no"));
        }
        return false;
    }

    private static Request newRequest(byte[] input, Release release, Duration deadline) {
        return new Request(input, release, ClientClock.after(requireNonNull(deadline, "deadline")));
    }

    private Request newRequest(byte[] input, SubmitOptions submit) {
        Duration deadline = requireNonNullElse(submit.deadline(), options.deadline());
        return new Request(input, submit, ClientClock.after(deadline));
    }

    @Override
    public @Nullable CompletableFuture<Result> trySubmit(byte[] input) {
        return trySubmit(input, SubmitOptions.DEFAULT);
    }

    @Override
    public @Nullable CompletableFuture<Result> trySubmit(byte[] input, SubmitOptions submit) {
        return trySubmit(newRequest(input, submit));
    }

    @Override
    public @Nullable CompletableFuture<Result> trySubmit(
            byte[] input, SubmitOptions submit, Consumer<InputTiming> timings) {
        Request request = newRequest(input, submit);
        request.timings = timings;
        return trySubmit(request);
    }

    private @Nullable Request trySubmit(Request request) {
        if (!queue.tryReserve()) {
            return null;
        }
        request.guardWith(callbacks);
        enqueue(request);
        return request;
    }

    @Override
    public CompletableFuture<byte[]> query(byte[] query) {
        return query(query, options.deadline());
    }

    @Override
    public CompletableFuture<byte[]> query(byte[] query, Duration deadline) {
        return query(query, deadline, "");
    }

    @Override
    public CompletableFuture<byte[]> query(byte[] query, Duration deadline, String voucher) {
        requireNonNull(query, "query");
        return ask(new PendingQuery(query, voucher, null, ClientClock.after(deadline)));
    }

    @Override
    public CompletableFuture<TablePage> readTables(TableRequest request, @Nullable Duration deadline) {
        long deadlineNanos = ClientClock.after(requireNonNullElse(deadline, options.deadline()));
        PendingQuery question = ask(new PendingQuery(new byte[0], "", request, deadlineNanos));
        return question.thenApply(answered -> {
            if (question.page == null) {
                throw new RefusedException("the leader's version of DSFM cannot read tables; upgrade it");
            }
            return question.page;
        });
    }

    PendingQuery ask(PendingQuery question) {
        if (question.eventLoop == null) { // a sharded client has guarded its own
            callbacks.guard(question, question.deadlineNanos);
        }
        if (!tryExecute(() -> agent.ask(question))) {
            question.completeExceptionally(RefusedException.closed());
        }
        return question;
    }

    @Override
    public void close() {
        if (beginToClose() && !isOnClientThread()) {
            Closing.await(ended, CLOSE_MILLIS);
        }
    }

    /** Starts closing without waiting. Returns false if the event loop has already stopped. */
    boolean beginToClose() {
        return tryExecute(() -> agent.close(() -> ended.complete(transport.giveBack(eventLoops, CLOSE_MILLIS))));
    }

    /** Starts closing, and completes when the client has stopped. */
    CompletableFuture<?> closeLater() {
        beginToClose();
        return ended;
    }

    void onEnded(Runnable callback) {
        ended.thenRun(callback);
    }

    /** A shared thread must not wait for a client to close: it would stall its own clients and could deadlock. */
    private boolean isOnClientThread() {
        return StreamSupport.stream(eventLoops.spliterator(), false).anyMatch(EventExecutor::inEventLoop);
    }

    /** Queues a request that has room in the window. */
    void enqueue(Request request) {
        if (queue.add(request)) {
            // If the event loop has stopped, the queue is closed and has already failed the request.
            tryExecute(drain);
        }
    }

    private boolean tryExecute(Runnable task) {
        try {
            eventLoop.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }
}
