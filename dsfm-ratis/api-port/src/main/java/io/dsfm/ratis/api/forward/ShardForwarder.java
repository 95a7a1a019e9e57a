package io.dsfm.ratis.api.forward;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.CallOptions;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.ShardDescriptions;
import io.dsfm.ratis.client.ShardLink;
import io.dsfm.ratis.client.ShardRoutes;
import io.dsfm.ratis.network.api.ApiHost;
import io.dsfm.ratis.proto.Calls.Description;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.wire.Transport;
import io.grpc.Status.Code;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends each call to the {@link Forwarder} of the shard that owns its key. The routes come from the node's own shard, which
 * is asked again when a call has a method without one. Another shard is connected by its first call.
 *
 * <p>Threading: thread-safe.
 */
public final class ShardForwarder implements Forwarding {

    /** How often a call asks again whether the node's shard has opened. */
    private static final long PAUSE_MILLIS = 100;

    private static final Executor AFTER_PAUSE =
            CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run);

    private final OwnShard own;
    private final List<String> names;
    private final List<Forwarder> forwarders = new ArrayList<>();
    private final Shares shares;
    private volatile ShardRoutes routes;
    /** Empty until the node's shard is known to be open. Set after {@link #routes}. */
    private volatile Description description = Description.getDefaultInstance();

    /** Forwards a call, with the time that is left. */
    private interface Sending extends BiFunction<Forwarder, CallOptions, CompletableFuture<Answer>> {}

    /**
     * Creates a forwarder.
     *
     * @param local forwards to the node's own group
     * @param sockets reaches other shards, on the port's event loop
     * @param closer as for {@link Forwarder}
     */
    public ShardForwarder(ApiHost host, OwnShard own, Forwarder local, Supplier<Transport> sockets, Executor closer) {
        this.own = own;
        names = own.map().names();
        routes = new ShardRoutes(names.size());
        shares = new Shares(names.size(), host.api().maxCalls(), host.api().maxBytes());
        for (int i = 0; i < names.size(); i++) {
            int shard = i;
            Supplier<GroupClient> clients = () -> ShardLink.connect(
                    own.map(),
                    shard,
                    description,
                    host.clientOptions().window(host.api().maxCalls()).build(),
                    sockets.get());
            // The ordinary voucher contains the node's secret, which must stay within its group.
            forwarders.add(
                    shard == own.number() ? local : new Forwarder(clients, closer, host.callers()::shardVoucher));
        }
    }

    @Override
    public CompletableFuture<Answer> submit(byte[] input, CallOptions options, Function<Result, Answer> decoder) {
        return route(input, options, (forwarder, left) -> forwarder.submit(input, left, decoder));
    }

    @Override
    public CompletableFuture<Answer> query(byte[] query, CallOptions options, Function<byte[], Answer> decoder) {
        return route(query, options, (forwarder, left) -> forwarder.query(query, left, decoder));
    }

    /** Another shard does not know the key, and would execute the input. */
    @Override
    public CompletableFuture<Answer> repeat(byte[] input, CallOptions options, Function<Result, Answer> decoder) {
        if (options.shard() != null && !options.shard().equals(own.name())) {
            return completedFuture(Answer.notExecuted(
                    Code.FAILED_PRECONDITION,
                    "the call does not fit the active version, retry it on a node of its own shard: shard="
                            + Refusal.quote(options.shard())));
        }
        return send(own.number(), input, options, (forwarder, left) -> forwarder.submit(input, left, decoder));
    }

    @Override
    public CompletableFuture<Answer> readTables(
            TableRequest.Builder request, CallOptions options, Function<TablePage, CompletableFuture<Answer>> next) {
        try {
            own.requireNamed(options.shard());
        } catch (Refusal refusal) {
            return completedFuture(refusal.answer());
        }
        return local().readTables(request, options, next).thenApply(answer -> answer.withShard(own.name()));
    }

    @Override
    public void close() {
        forwarders.forEach(Forwarder::close);
    }

    private Forwarder local() {
        return forwarders.get(own.number());
    }

    private CompletableFuture<Answer> route(byte[] call, CallOptions options, Sending sending) {
        int owner = isOpen() ? routes.shardOf(call) : ShardRoutes.UNKNOWN_METHOD;
        if (owner != ShardRoutes.UNKNOWN_METHOD) {
            return sendOrRefuse(owner, call, options, sending);
        }
        long startNanos = System.nanoTime();
        Duration timeout = Forwarder.timeoutOf(options.timeout());
        Supplier<Duration> left = () -> timeout.minusNanos(System.nanoTime() - startNanos);
        CompletableFuture<Answer> described = new CompletableFuture<>();
        describe(left, described);
        return described.thenCompose(answer -> answer.isOk()
                ? sendOrRefuse(routes.shardOf(call), call, options.withTimeout(left.get()), sending)
                : completedFuture(Answer.notExecuted(answer.code(), "cannot route the call: " + answer.message())));
    }

    private boolean isOpen() {
        return description.getGroupIdsCount() > 0;
    }

    /** Updates the routes. Waits for the node's shard to open, as a call to it would. */
    private void describe(Supplier<Duration> left, CompletableFuture<Answer> described) {
        CallOptions options = new CallOptions(Caller.ANYBODY, null, null, left.get());
        local().query(ShardDescriptions.query(), options, this::onDescribed).thenAccept(answer -> {
            boolean isWaiting = answer.isOk() && !isOpen();
            if (!isWaiting) {
                described.complete(answer);
            } else if (Forwarder.groupTimeout(left.get()).toMillis() > 3 * PAUSE_MILLIS) {
                AFTER_PAUSE.execute(() -> describe(left, described));
            } else {
                described.complete(Answer.notExecuted(
                        Code.UNAVAILABLE,
                        "this node's shard waits for the first start of the others: shard=" + own.name()));
            }
        });
    }

    private synchronized Answer onDescribed(byte[] reply) {
        try {
            Description found = ShardDescriptions.decode(reply);
            String mismatch = ShardDescriptions.mismatch(found, own.map(), own.number());
            if (mismatch != null) {
                return Answer.notExecuted(Code.UNAVAILABLE, mismatch);
            }
            if (found.getGroupIdsCount() > 0) {
                routes = routes.with(found);
                description = found;
            }
            return Answer.ok(reply, Answer.NO_SEQUENCE);
        } catch (IOException e) {
            return Answer.notExecuted(Code.UNAVAILABLE, "the application does not support shards: " + e.getMessage());
        }
    }

    private CompletableFuture<Answer> sendOrRefuse(int owner, byte[] call, CallOptions options, Sending sending) {
        try {
            return send(choose(owner, call, options), call, options, sending);
        } catch (Refusal refusal) {
            return completedFuture(refusal.answer());
        }
    }

    /** Returns the call's shard, from the route's {@code owner} and the header. */
    private int choose(int owner, byte[] call, CallOptions options) throws Refusal {
        String header = options.shard();
        if (owner >= 0) {
            if (header != null && !header.equals(names.get(owner))) {
                throw Refusal.invalidHeader(
                        CallOptions.SHARD_HEADER, header, "none, or " + names.get(owner) + ", which owns the key");
            }
            return owner;
        }
        if (owner == ShardRoutes.MALFORMED) {
            throw Refusal.invalid(routes.problem(call));
        }
        if (header == null) {
            throw owner == ShardRoutes.NO_KEY
                    ? Refusal.invalid(routes.problem(call) + "; set the header " + CallOptions.SHARD_HEADER
                            + " to one of " + String.join(", ", names))
                    : new Refusal(Code.UNIMPLEMENTED, routes.problem(call));
        }
        int named = names.indexOf(header);
        if (named < 0) {
            throw Refusal.invalidHeader(CallOptions.SHARD_HEADER, header, String.join(", ", names));
        }
        return named;
    }

    private CompletableFuture<Answer> send(int shard, byte[] call, CallOptions options, Sending sending) {
        String name = names.get(shard);
        if (!shares.tryTake(shard, call.length, options.isLight())) {
            return completedFuture(Answer.notExecuted(
                            Code.RESOURCE_EXHAUSTED,
                            "too many calls from this node are waiting for one shard, retry with backoff: shard="
                                    + name)
                    .withShard(name));
        }
        CompletableFuture<Answer> sent;
        try {
            sent = sending.apply(forwarders.get(shard), options);
        } catch (RuntimeException e) {
            sent = completedFuture(Answer.unknown(Code.INTERNAL, "the API port failed: " + e));
        }
        return sent.thenApply(answer -> {
            shares.giveBack(shard, call.length);
            // The port looks an index up in the node's own log.
            return (shard == own.number() ? answer : answer.withIndex(Answer.NO_INDEX)).withShard(name);
        });
    }
}
