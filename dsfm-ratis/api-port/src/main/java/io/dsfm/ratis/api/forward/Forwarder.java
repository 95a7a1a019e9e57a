package io.dsfm.ratis.api.forward;

import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.CallOptions;
import io.dsfm.ratis.api.call.CallTrace;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SessionLostException;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import io.dsfm.ratis.tls.Caller;
import io.grpc.Status.Code;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends inputs and queries to the leader through one {@link GroupClient}. The client resends them after a failover and
 * the group deduplicates them, so a caller sees only latency. The client also enforces deadlines, so no call needs a
 * timer here.
 *
 * <p>A client's inputs wait in order. While they wait long or fill its window, {@linkplain CallOptions#isLight light} ones go through a second client.
 *
 * <p>Threading: thread-safe; only {@link #close} blocks. Futures complete on the client's thread and never fail.
 */
public final class Forwarder implements Forwarding {

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration MARGIN_MAX = Duration.ofMillis(250);
    /** Keeps a timeout within the range of a long in nanoseconds. */
    private static final Duration TIMEOUT_MAX = Duration.ofDays(365);

    /** Longer than an admitted input waits in the leader. */
    private static final long BACKLOG_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final SharedClient main;
    private final SharedClient light;
    private final Function<Caller, String> vouchers;

    /** Whether the last input that ended on the main client has waited long. */
    private volatile boolean hasBacklog;

    /**
     * Creates a forwarder.
     *
     * @param clients opens a client with a new client id
     * @param closer runs a task later on the clients' thread, where closing a client does not block
     * @param vouchers tells the leader who the original caller is
     */
    public Forwarder(Supplier<GroupClient> clients, Executor closer, Function<Caller, String> vouchers) {
        this.vouchers = vouchers;
        this.main = new SharedClient(clients, closer);
        this.light = new SharedClient(clients, closer);
    }

    /**
     * Returns how long to wait for the group. That is a little less than the caller's timeout, because a caller whose
     * own timer fires first cannot learn that the call was not executed.
     */
    static Duration groupTimeout(@Nullable Duration timeout) {
        if (timeout == null) {
            return DEFAULT_TIMEOUT;
        }
        if (timeout.isNegative()) {
            return Duration.ZERO;
        }
        long nanos = timeout.compareTo(TIMEOUT_MAX) < 0 ? timeout.toNanos() : TIMEOUT_MAX.toNanos();
        return Duration.ofNanos(nanos - Math.min(nanos / 10, MARGIN_MAX.toNanos()));
    }

    /** Returns the caller's timeout, or the default. */
    static Duration timeoutOf(@Nullable Duration timeout) {
        return timeout == null ? DEFAULT_TIMEOUT : timeout;
    }

    @Override
    public CompletableFuture<Answer> submit(byte[] input, CallOptions options, Function<Result, Answer> decoder) {
        Duration timeout = groupTimeout(options.timeout());
        String caller = options.key() == null ? "" : options.caller().keyOwner();
        SubmitOptions submit =
                new SubmitOptions(options.release(), timeout, options.key(), caller, vouchers.apply(options.caller()));
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        send(
                options.isLight() && hasBacklog ? light : main,
                options.isLight(),
                input,
                submit,
                options.trace(),
                decoder,
                answer,
                true);
        return answer;
    }

    @Override
    public CompletableFuture<Answer> query(byte[] query, CallOptions options, Function<byte[], Answer> decoder) {
        GroupClient current = main.get();
        if (current == null) {
            return CompletableFuture.completedFuture(shuttingDown());
        }
        String voucher = vouchers.apply(options.caller());
        return current.query(query, groupTimeout(options.timeout()), voucher).handle((bytes, failure) -> {
            if (failure == null) {
                return decode(decoder, bytes, Answer.NO_SEQUENCE);
            }
            main.replaceIfBroken(current, failure);
            return Failures.ofQuery(failure);
        });
    }

    @Override
    public CompletableFuture<Answer> readTables(
            TableRequest.Builder request, CallOptions options, Function<TablePage, CompletableFuture<Answer>> next) {
        GroupClient current = main.get();
        if (current == null) {
            return CompletableFuture.completedFuture(shuttingDown());
        }
        return current.readTables(request.build(), groupTimeout(options.timeout()))
                .thenComposeAsync(next, Forwarder::onNewThread)
                .exceptionally(failure -> {
                    main.replaceIfBroken(current, failure.getCause());
                    return Failures.ofTables(failure.getCause());
                });
    }

    /** Converting a page takes too long for an event loop. */
    private static void onNewThread(Runnable task) {
        Thread thread = new Thread(task, "dsfm-table-page");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() {
        main.close();
        light.close();
    }

    private void send(
            SharedClient shared,
            boolean mayUseLight,
            byte[] input,
            SubmitOptions options,
            @Nullable CallTrace trace,
            Function<Result, Answer> decoder,
            CompletableFuture<Answer> answer,
            boolean isFirst) {
        long startNanos = System.nanoTime();
        long deadlineNanos = startNanos + options.deadline().toNanos();
        GroupClient current = shared.get();
        if (current == null) {
            answer.complete(shuttingDown());
            return;
        }
        CompletableFuture<Result> sent =
                trace == null ? current.trySubmit(input, options) : current.trySubmit(input, options, trace::onTiming);
        if (sent == null && mayUseLight) {
            send(light, false, input, options, trace, decoder, answer, isFirst);
            return;
        }
        if (sent == null) {
            answer.complete(Answer.notExecuted(
                    Code.RESOURCE_EXHAUSTED,
                    "too many calls from this node are waiting for the leader, retry with backoff"));
            return;
        }
        sent.whenComplete((result, failure) -> {
            if (shared.equals(main)) {
                hasBacklog = System.nanoTime() - startNanos > BACKLOG_NANOS;
            }
            if (failure == null) {
                answer.complete(decode(decoder, result, result.sequence()));
                return;
            }
            shared.replaceIfBroken(current, failure);
            long leftNanos = deadlineNanos - System.nanoTime();
            if (isFirst && failure instanceof SessionLostException lost && !lost.mayBeExecuted()) {
                send(
                        shared,
                        mayUseLight,
                        input,
                        options.withDeadline(Duration.ofNanos(leftNanos)),
                        trace,
                        decoder,
                        answer,
                        false);
            } else {
                answer.complete(Failures.ofSubmit(failure, leftNanos <= 0));
            }
        });
    }

    private static <T> Answer decode(Function<T, Answer> decoder, T output, long sequence) {
        try {
            return decoder.apply(output);
        } catch (RuntimeException e) {
            return Answer.rejected(
                    Code.INTERNAL, "the call was executed, but its reply is malformed: " + e.getMessage(), sequence);
        }
    }

    private static Answer shuttingDown() {
        return Answer.notExecuted(Code.UNAVAILABLE, "this node is shutting down, retry on another node");
    }
}
