package io.dsfm.ratis.client;

import io.dsfm.ratis.proto.InputTiming;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import io.dsfm.ratis.wire.Delegation;
import io.dsfm.ratis.wire.SocketTransport;
import io.dsfm.ratis.wire.Transport;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Submits inputs and queries to a group.
 *
 * <p>Each input is executed exactly once, and a client's inputs are executed in submission order, across reconnects,
 * leader changes and node restarts. The client numbers its requests and resends unanswered ones to the current leader,
 * and the group deduplicates them.
 *
 * <p>Threading: thread-safe. Futures complete on the client's I/O thread (or on a {@link ClientThreads} thread), so
 * continuations must not block. A continuation may make further calls, which never block there. If it waits for one, it gets an
 * {@link IllegalStateException}.
 *
 * <p>Failure: a future fails with one of these exceptions.
 *
 * <ul>
 *   <li>{@link RefusedException}: the input was not executed and never will be. It is safe to submit it again, although
 *       that will not help after a {@link NotPermittedException}.
 *   <li>{@link IndeterminateException}: the deadline passed or the client was closed, and the input may or may not have
 *       been executed.
 *   <li>{@link SessionLostException}: the session expired or was taken over. This client cannot submit any more.
 * </ul>
 */
public interface GroupClient extends AutoCloseable {

    /** The result of {@link #ready} if the group may have forgotten the requests of this client id. */
    long UNKNOWN_NUMBER = -1;

    /**
     * Starts a client. It connects, finds the leader and opens a session in the background, and reconnects as needed.
     * Requests wait for the session until their deadline.
     */
    static GroupClient connect(ClientOptions options) {
        return connect(options, SocketTransport.INSTANCE);
    }

    /** Like {@link #connect(ClientOptions)}, with a custom transport. */
    static GroupClient connect(ClientOptions options, Transport transport) {
        return PipelinedClient.start(options, transport);
    }

    /** Returns this client's id. */
    long clientId();

    /**
     * Completes when the session is open, with the highest request number ever executed for this client id. That number
     * is 0 unless an earlier process used the id, and survives the expiry of that process's session. Fails in the same
     * ways as a request.
     *
     * <p>With {@code sessions.expired-ids: forget} on the nodes, the result is 0 once the id's session has expired.
     *
     * <p>Otherwise the group remembers the 65,536 lowest expired ids. If it may have forgotten a fixed id, the result is
     * {@link #UNKNOWN_NUMBER}. The client then works as usual, and numbers its requests from 1. Choose an id below 2^44:
     * the group may take a higher one for random, and report 0 after its expiry.
     */
    CompletableFuture<Long> ready();

    /**
     * Submits an input with the default deadline. The future completes with the final result, never with a provisional
     * one. Blocks while {@link ClientOptions#window()} requests are in flight, except in a continuation.
     *
     * <p>Cancelling the future, or completing it with {@code orTimeout}, does not withdraw the request.
     *
     * @param input the input, within the group's size limit; it is not copied, so do not modify it until this client
     *     completes the future, or at all if you complete the future yourself
     */
    CompletableFuture<Result> submit(byte[] input);

    /** Submits an input that times out after {@code deadline}. A zero or negative deadline is refused. */
    CompletableFuture<Result> submit(byte[] input, Duration deadline);

    /**
     * Submits an input with the default deadline. Its result is released at {@code release} or at the group's level,
     * whichever is stricter. The returned value exposes both the first released result and the final one.
     */
    Submission submit(byte[] input, Release release);

    /** Like {@link #submit(byte[], Release)}, but times out after {@code deadline}. */
    Submission submit(byte[] input, Release release, Duration deadline);

    /** Submits an input without blocking. Returns null if the window is full. */
    @Nullable
    CompletableFuture<Result> trySubmit(byte[] input);

    /**
     * Submits an input with options, such as an idempotency key. The future completes with the final result. Blocks
     * while the window is full.
     */
    default CompletableFuture<Result> submit(byte[] input, SubmitOptions options) {
        throw new UnsupportedOperationException("this client does not support SubmitOptions: " + getClass());
    }

    /** Like {@link #submit(byte[], SubmitOptions)}, but never blocks. Returns null if the window is full. */
    default @Nullable CompletableFuture<Result> trySubmit(byte[] input, SubmitOptions options) {
        throw new UnsupportedOperationException("this client does not support SubmitOptions: " + getClass());
    }

    /**
     * Internal: like {@link #trySubmit(byte[], SubmitOptions)}. {@code timings} gets the leader's timing on the client's
     * thread, before the future completes. It is not called if there is no result, or if the leader is too old.
     */
    default @Nullable CompletableFuture<Result> trySubmit(
            byte[] input, SubmitOptions options, Consumer<InputTiming> timings) {
        return trySubmit(input, options);
    }

    /**
     * Runs a linearizable query on the leader. The answer reflects every result that any client had seen before the
     * call.
     */
    CompletableFuture<byte[]> query(byte[] query);

    /** Like {@link #query(byte[])}, but times out after {@code deadline}. */
    CompletableFuture<byte[]> query(byte[] query, Duration deadline);

    /**
     * Like {@link #query(byte[], Duration)}, for a gateway that acts for another caller. The rules of
     * {@link SubmitOptions#onBehalfOf} apply.
     */
    default CompletableFuture<byte[]> queryOnBehalfOf(String caller, byte[] query, Duration deadline) {
        return query(query, deadline, Delegation.voucher(caller));
    }

    /** Internal: sends one request of a {@link TableView}. A null deadline means the default. */
    default CompletableFuture<TablePage> readTables(TableRequest request, @Nullable Duration deadline) {
        throw new UnsupportedOperationException("this client cannot read tables: " + getClass());
    }

    /** Internal: runs a query that a node forwards, with a {@link SubmitOptions#voucher}. */
    default CompletableFuture<byte[]> query(byte[] query, Duration deadline, String voucher) {
        throw new UnsupportedOperationException("this client cannot forward queries: " + getClass());
    }

    /**
     * Closes the session and the connections. Unanswered requests fail with {@link IndeterminateException}, or with
     * {@link RefusedException} if they were never sent.
     *
     * <p>A closed session no longer counts towards the group's limit. The group remembers the client's highest request
     * number, and {@link #ready} reports it to a process that returns with the same id.
     */
    @Override
    void close();
}
