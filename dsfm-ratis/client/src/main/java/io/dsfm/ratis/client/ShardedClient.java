package io.dsfm.ratis.client;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.dsfm.ratis.config.ShardMap;
import io.dsfm.ratis.wire.Delegation;
import io.dsfm.ratis.wire.SharedLoops;
import io.dsfm.ratis.wire.SocketTransport;
import io.dsfm.ratis.wire.Transport;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;

/**
 * Sends each call of a sharded service to the shard that owns its key. {@code ServiceClient} adds typed methods.
 *
 * <p>It has one {@link GroupClient} for each shard, with that interface's guarantees: an input is executed exactly once, and
 * the inputs for one shard are executed in submission order. A shard that is down affects only the calls for its keys. A shard
 * gets no call until it has confirmed the map.
 *
 * <p>Threading: thread-safe. All futures complete on one I/O thread, so continuations must not block.
 *
 * <p>Failure: as for {@link GroupClient}. A call is refused as {@link RefusedException.Reason#INVALID} if the map is wrong, or
 * if its method is unknown or has no shard key.
 */
public final class ShardedClient implements AutoCloseable {

    private static final long CLOSE_MILLIS = 2_000;

    private final ShardMap map;
    private final List<String> names;
    private final ClientOptions options;
    private final EventLoopGroup eventLoops;
    private final EventLoop eventLoop;
    private final CallbackWatch callbacks;
    private final ShardRouter router;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private ShardedClient(ShardMap map, ClientOptions options) {
        this.map = map;
        this.options = options;
        names = map.names();
        eventLoops = SocketTransport.INSTANCE.eventLoops(1, "dsfm-shards-" + options.clientId());
        eventLoop = eventLoops.next();
        callbacks = new CallbackWatch(eventLoop);
        router = new ShardRouter(map, options, new SharedLoops(eventLoops), eventLoop);
    }

    /** Starts a client with the default options. It connects to all shards in the background. */
    public static ShardedClient connect(ShardMap map) {
        return connect(map, UnaryOperator.identity());
    }

    /**
     * Starts a client, for example {@code connect(map, options -> options.tls(tls))}.
     *
     * @param options sets what all shards' clients have in common. The window applies to each shard
     * @throws IllegalArgumentException if an option is out of range, or names a group
     */
    public static ShardedClient connect(ShardMap map, UnaryOperator<ClientOptions.Builder> options) {
        ClientOptions common = options.apply(
                        ClientOptions.builder(map.shards().get(0).addresses()))
                .build();
        if (!common.group().isEmpty() || !common.groupId().isEmpty()) {
            throw new IllegalArgumentException("invalid client option: group=" + common.group() + ", groupId="
                    + common.groupId() + ", accepted: neither, because the shard map names the groups");
        }
        return new ShardedClient(map, common.forNewClient());
    }

    /** Returns the map that this client routes by. */
    public ShardMap map() {
        return map;
    }

    /** Returns this client's id, which is the same in every shard. */
    public long clientId() {
        return options.clientId();
    }

    /**
     * Returns the client of one shard, for a method without a shard key, or to read the shard's tables. It is closed with
     * this client. Its inputs may overtake routed ones whose results are outstanding.
     *
     * @throws IllegalArgumentException if the map has no such shard
     */
    public GroupClient shard(String name) {
        int shard = names.indexOf(name);
        if (shard < 0) {
            throw new IllegalArgumentException(
                    "unknown shard: shard=" + name + ", accepted: " + String.join(", ", names));
        }
        return router.client(shard);
    }

    /** Finds the name of the shard that owns an encoded input or query, within the default deadline. */
    public CompletableFuture<String> shardOf(byte[] call) {
        ClientFuture<String> name = new ClientFuture<>();
        long deadlineNanos = ClientClock.after(options.deadline());
        callbacks.guard(name, deadlineNanos);
        router.find(call, deadlineNanos, shard -> name.complete(names.get(shard)), name);
        return name;
    }

    /** Like {@link #submit(byte[], SubmitOptions)}, with the default options. */
    public CompletableFuture<Result> submit(byte[] input) {
        return submit(input, SubmitOptions.DEFAULT);
    }

    /**
     * Submits an input to its shard, as {@link GroupClient#submit(byte[], SubmitOptions)} does. The result's sequence counts
     * within that shard.
     *
     * <p>Blocks while the shard's window is full. Once the shard has not responded for two seconds, such an input is refused
     * as {@link RefusedException.Reason#OVERLOADED} instead, so that the thread can continue with other shards.
     */
    public CompletableFuture<Result> submit(byte[] input, SubmitOptions submit) {
        Duration deadline = requireNonNullElse(submit.deadline(), options.deadline());
        Request request = new Request(input, submit, ClientClock.after(deadline));
        request.guardWith(callbacks);
        router.submit(input, request);
        return request;
    }

    /** Runs a linearizable query on its shard. */
    public CompletableFuture<byte[]> query(byte[] query) {
        return query(query, options.deadline());
    }

    /** Like {@link #query(byte[])}, but times out after {@code deadline}. */
    public CompletableFuture<byte[]> query(byte[] query, Duration deadline) {
        return query(query, deadline, "");
    }

    /** Runs a query on its shard, as {@link GroupClient#queryOnBehalfOf} does. */
    public CompletableFuture<byte[]> queryOnBehalfOf(String caller, byte[] query, Duration deadline) {
        return query(query, deadline, Delegation.voucher(caller));
    }

    private CompletableFuture<byte[]> query(byte[] query, Duration deadline, String voucher) {
        PendingQuery question =
                new PendingQuery(requireNonNull(query, "query"), voucher, null, ClientClock.after(deadline));
        callbacks.guard(question, question.deadlineNanos);
        router.find(query, question.deadlineNanos, shard -> router.client(shard).ask(question), question);
        return question;
    }

    /** Closes the clients of all shards, as {@link GroupClient#close} does. */
    @Override
    public void close() {
        if (isClosed.getAndSet(true)) {
            return;
        }
        CompletableFuture<Future<?>> ended = router.close()
                .thenApply(closed -> SocketTransport.INSTANCE.giveBack(eventLoops, Transport.RELEASE_MILLIS));
        if (!eventLoop.inEventLoop()) {
            Closing.await(ended, CLOSE_MILLIS);
        }
    }
}
