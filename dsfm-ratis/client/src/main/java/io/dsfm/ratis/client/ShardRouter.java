package io.dsfm.ratis.client;

import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.wire.Transport;
import io.netty.channel.EventLoop;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Hands each call to the client of its shard. The caller's thread does that itself if it knows the route. A call of an unknown
 * method waits for the {@link ShardSurvey}, and later inputs wait behind it, since they may be for the same shard.
 *
 * <p>Threading: thread-safe. The queue of waiting calls belongs to the event loop, which all shards' clients share.
 */
final class ShardRouter {

    private final EventLoop eventLoop;
    private final ShardSurvey survey;
    private final List<ShardLink> links;
    private final int window;

    /** Bounds the inputs without a route. Any other input has room in its shard's window before it waits here. */
    private final SubmitQueue.Permits unroutedInputs;

    private final Semaphore unroutedQueries = new Semaphore(QueryTracker.LIMIT);
    /** Counts a call from before it is queued until after it has been handed on. */
    private final AtomicInteger waitingCount = new AtomicInteger();

    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final Alarm alarm;
    private boolean isClosed;

    /** A call that ends with exactly one of its two callbacks. */
    private static final class Waiting {
        final byte[] call;
        final long deadlineNanos;
        final IntConsumer onRouted;
        final Consumer<RefusedException> onRefused;
        /** The rounds that had started when the call arrived. Only a later one can show that its method is unknown. */
        long earlierRounds;

        Waiting(byte[] call, long deadlineNanos, IntConsumer onRouted, Consumer<RefusedException> onRefused) {
            this.call = call;
            this.deadlineNanos = deadlineNanos;
            this.onRouted = onRouted;
            this.onRefused = onRefused;
        }
    }

    /** Connects to all shards; {@code transport} runs everything on {@code eventLoop}. */
    ShardRouter(ShardMap map, ClientOptions options, Transport transport, EventLoop eventLoop) {
        this.eventLoop = eventLoop;
        window = options.window();
        unroutedInputs = new SubmitQueue.Permits(window);
        alarm = new Alarm(eventLoop, this::expire);
        survey = new ShardSurvey(map.size(), eventLoop, this::drain);
        links = IntStream.range(0, map.size())
                .mapToObj(shard -> new ShardLink(map, shard, options, transport, survey))
                .toList();
        eventLoop.execute(() -> survey.start(links));
    }

    PipelinedClient client(int shard) {
        return links.get(shard).client();
    }

    void submit(byte[] input, Request request) {
        int shard = survey.routes().shardOf(input);
        if (shard < 0) {
            submitUnrouted(input, request);
            return;
        }
        PipelinedClient client = client(shard);
        if (!client.reserveUnlessSilent(request)) {
            return;
        }
        if (waitingCount.get() == 0) {
            client.enqueue(request);
        } else {
            // Only the shard's client can give the room in its window back, so it also fails an expired request.
            add(new Waiting(
                    input, request.deadlineNanos, same -> client.enqueue(request), late -> client.enqueue(request)));
        }
    }

    private void submitUnrouted(byte[] input, Request request) {
        if (!unroutedInputs.tryAcquire() && !awaitRoom(request)) {
            return;
        }
        IntConsumer onRouted = shard -> {
            client(shard).overdraw();
            client(shard).enqueue(request);
        };
        if (survey.routes().shardOf(input) >= 0) { // the routes have arrived meanwhile, so the shard's window applies
            unroutedInputs.release();
            submit(input, request);
        } else {
            addUnrouted(input, request.deadlineNanos, unroutedInputs, onRouted, request::fail);
        }
    }

    /** Returns false after failing the request. */
    private boolean awaitRoom(Request request) {
        if (eventLoop.inEventLoop()) {
            unroutedInputs.reduce(1); // only this thread can make room
            return true;
        }
        try {
            if (unroutedInputs.tryAcquire(request.deadlineNanos - ClientClock.nanos(), TimeUnit.NANOSECONDS)) {
                return true;
            }
            request.fail(new RefusedException(
                    RefusedException.Reason.OVERLOADED,
                    "window was full until the deadline: window=" + window + ", executed=no"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            request.fail(new RefusedException("interrupted while the window was full: executed=no"));
        }
        return false;
    }

    /** Passes the call's shard to {@code onRouted}, now if it is known, or else fails {@code result}. Never blocks. */
    void find(byte[] call, long deadlineNanos, IntConsumer onRouted, CompletableFuture<?> result) {
        int shard = survey.routes().shardOf(call);
        if (shard >= 0) {
            onRouted.accept(shard);
        } else if (unroutedQueries.tryAcquire()) {
            addUnrouted(call, deadlineNanos, unroutedQueries, onRouted, result::completeExceptionally);
        } else {
            result.completeExceptionally(new RefusedException(
                    RefusedException.Reason.OVERLOADED,
                    "too many queries in flight: accepted: up to " + QueryTracker.LIMIT));
        }
    }

    private void addUnrouted(
            byte[] call,
            long deadlineNanos,
            Semaphore room,
            IntConsumer onRouted,
            Consumer<RefusedException> onRefused) {
        add(new Waiting(
                call,
                deadlineNanos,
                shard -> {
                    room.release();
                    onRouted.accept(shard);
                },
                refusal -> {
                    room.release();
                    onRefused.accept(refusal);
                }));
    }

    private void add(Waiting call) {
        waitingCount.incrementAndGet();
        try {
            eventLoop.execute(() -> onAdded(call));
        } catch (RejectedExecutionException e) {
            refuse(call, RefusedException.closed());
        }
    }

    private void onAdded(Waiting call) {
        if (isClosed) {
            refuse(call, RefusedException.closed());
            return;
        }
        call.earlierRounds = survey.startedRounds();
        waiting.add(call);
        drain();
        if (!waiting.isEmpty()) {
            alarm.set(call.deadlineNanos, ClientClock.nanos());
        }
    }

    private void drain() {
        while (!waiting.isEmpty()) {
            Waiting call = waiting.element();
            ShardRoutes routes = survey.routes();
            int shard = routes.shardOf(call.call);
            if (shard == ShardRoutes.UNKNOWN_METHOD && survey.endedRounds() <= call.earlierRounds) {
                survey.startRound();
                return;
            }
            waiting.remove();
            RefusedException unreachable = shard == ShardRoutes.UNKNOWN_METHOD ? survey.failure() : null;
            if (shard >= 0) {
                call.onRouted.accept(shard);
                waitingCount.decrementAndGet();
            } else if (unreachable != null) {
                refuse(call, unreachable);
            } else {
                FailureCode code = shard == ShardRoutes.NO_KEY ? FailureCode.NO_SHARD_KEY : FailureCode.NONE;
                refuse(
                        call,
                        code.mark(new RefusedException(RefusedException.Reason.INVALID, routes.problem(call.call))));
            }
        }
    }

    private void expire() {
        long now = ClientClock.nanos();
        long earliestDeadlineNanos = ClientClock.NEVER;
        for (int left = waiting.size(); left > 0; left--) {
            Waiting call = waiting.remove();
            if (call.deadlineNanos <= now) {
                refuse(call, expired());
            } else {
                waiting.add(call);
                earliestDeadlineNanos = Math.min(earliestDeadlineNanos, call.deadlineNanos);
            }
        }
        alarm.set(earliestDeadlineNanos, now);
        drain();
    }

    private RefusedException expired() {
        RefusedException failure = survey.failure();
        if (failure != null && failure.reason() == RefusedException.Reason.INVALID) {
            return failure; // a wrong map may name a shard that does not exist, and a retry would not help
        }
        ConnectionState state = failure == null
                ? client(0).agent().state()
                : new ConnectionState(String.valueOf(failure.getMessage()), failure.code);
        String message =
                "deadline passed before any shard told where the call belongs: " + state.text() + ", executed=no";
        return state.code().mark(new RefusedException(RefusedException.Reason.DEADLINE, message));
    }

    private void refuse(Waiting call, RefusedException why) {
        call.onRefused.accept(why);
        waitingCount.decrementAndGet();
    }

    /** Refuses the waiting calls and all later ones, and closes the clients. Completes when all have stopped. */
    CompletableFuture<Void> close() {
        eventLoop.execute(() -> {
            isClosed = true;
            alarm.cancel();
            while (!waiting.isEmpty()) {
                refuse(waiting.remove(), RefusedException.closed());
            }
        });
        return CompletableFuture.allOf(
                links.stream().map(link -> link.client().closeLater()).toArray(CompletableFuture[]::new));
    }
}
