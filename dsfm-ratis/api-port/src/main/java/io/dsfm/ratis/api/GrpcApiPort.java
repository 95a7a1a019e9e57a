package io.dsfm.ratis.api;

import io.dsfm.ratis.api.call.Admission;
import io.dsfm.ratis.api.call.Tracing;
import io.dsfm.ratis.api.forward.Forwarder;
import io.dsfm.ratis.api.forward.Forwarding;
import io.dsfm.ratis.api.forward.OwnShard;
import io.dsfm.ratis.api.forward.ShardForwarder;
import io.dsfm.ratis.api.grpc.GrpcServices;
import io.dsfm.ratis.api.grpc.TokenInterceptor;
import io.dsfm.ratis.api.method.MethodTable;
import io.dsfm.ratis.api.token.TokenAuthenticator;
import io.dsfm.ratis.api.transport.Limits;
import io.dsfm.ratis.api.transport.Listener;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.network.api.ApiHost;
import io.dsfm.ratis.network.api.ApiPort;
import io.dsfm.ratis.support.metrics.NodeMetric;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.ratis.wire.SharedLoops;
import io.dsfm.ratis.wire.Transport;
import io.grpc.ServerBuilder;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A node's API port. One event loop serves the callers' connections, the clients of the group, and the node's end of
 * their connections to this node. On the leader, a call therefore reaches the log without changing threads.
 *
 * <pre>
 * serving   -- drain -->  health is NOT_SERVING, streams end, connections get GOAWAY, calls in flight finish
 * draining  -- close -->  the remaining calls are answered as not executed or unknown, connections are closed
 * </pre>
 */
final class GrpcApiPort implements ApiPort {

    private static final long HEALTH_POLL_MILLIS = 100;
    /** How long the last answers may take to reach the callers. */
    private static final Duration LAST_ANSWERS = Duration.ofMillis(500);

    /** Completes as the listener starts, so no call waits for it. */
    private final CompletableFuture<EventLoop> loop = new CompletableFuture<>();

    private final ApiHost host;
    private final Forwarding forwarder;
    private final MethodTable methods;
    private final GrpcServices services;
    private final Listener listener;
    private final @Nullable TokenAuthenticator tokens;
    private boolean isDraining;

    GrpcApiPort(ApiHost host, Tracing tracing) throws IOException, ConfigException {
        this.host = host;
        Api api = host.api();
        Admission admission = new Admission(api.maxCalls(), api.maxBytes());
        CallMetrics metrics = new CallMetrics(host.metrics());
        Executor closer = task -> loop.join().execute(task);
        Forwarder local = new Forwarder(
                () -> GroupClient.connect(
                        host.clientOptions().window(api.maxCalls()).build(), transport()),
                closer,
                host.callers()::voucher);
        OwnShard shard = OwnShard.of(host.config());
        forwarder = shard == null ? local : new ShardForwarder(host, shard, local, this::sockets, closer);
        methods = new MethodTable(host, forwarder, metrics::onAnswered, tracing);
        methods.preload();
        services = new GrpcServices(host, methods, admission, this::transport);
        host.metrics().registerGauge(NodeMetric.API_IN_FLIGHT.source(), admission::calls);
        host.metrics().registerGauge(NodeMetric.API_SUBSCRIBERS.source(), services::subscribers);
        tokens = host.config().network().tokens() == null
                ? null
                : new TokenAuthenticator(Objects.requireNonNull(host.tokens(), "the node has no token verifier"));
        var address = new InetSocketAddress(api.address().host(), api.address().port());
        Limits limits = Limits.of(api, host.config().limits());
        UnaryOperator<Caller> policy = host.callers()::ofConnection;
        listener = new Listener(address, host.tls(), policy, tokens, limits, methods, admission, this::addServices);
        loop.complete(listener.eventLoop());
        loop.join()
                .scheduleWithFixedDelay(
                        services::onTick, HEALTH_POLL_MILLIS, HEALTH_POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void addServices(ServerBuilder<?> server) {
        services.addTo(server);
        if (tokens != null) {
            server.intercept(new TokenInterceptor(tokens, methods, loop::join));
        }
    }

    private Transport transport() {
        return host.transport(sockets());
    }

    private Transport sockets() {
        return new SharedLoops(loop.join());
    }

    @Override
    public void drain(Duration timeout) {
        stopAccepting();
        awaitCalls(timeout);
    }

    @Override
    public void close() {
        stopAccepting();
        forwarder.close();
        awaitCalls(LAST_ANSWERS);
        listener.close();
        methods.tracing().close();
    }

    private void stopAccepting() {
        if (!isDraining) {
            isDraining = true;
            methods.health().drain();
            loop.join().execute(services::drain);
            listener.shutdown();
        }
    }

    private void awaitCalls(Duration timeout) {
        try {
            listener.awaitTermination(timeout);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // closing continues without waiting
        }
    }
}
