package io.dsfm.ratis.api;

import io.dsfm.ratis.api.call.Admission;
import io.dsfm.ratis.api.forward.Forwarder;
import io.dsfm.ratis.api.grpc.GrpcServices;
import io.dsfm.ratis.api.method.MethodTable;
import io.dsfm.ratis.api.method.Preload;
import io.dsfm.ratis.api.transport.Listener;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.metrics.NodeMetric;
import io.dsfm.ratis.node.api.ApiHost;
import io.dsfm.ratis.node.api.ApiPort;
import io.dsfm.ratis.wire.SharedLoops;
import io.dsfm.ratis.wire.Transport;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A node's API port. One event loop serves the callers' connections and runs the clients of the group, so a call never
 * changes threads here.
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

    private final Forwarder forwarder;
    private final MethodTable methods;
    private final GrpcServices services;
    private final Listener listener;
    private boolean isDraining;

    GrpcApiPort(ApiHost host) throws IOException {
        Api api = host.api();
        Admission admission = new Admission(api.maxCalls(), api.maxBytes());
        CallMetrics metrics = new CallMetrics(host.metrics());
        forwarder = new Forwarder(
                () -> GroupClient.connect(
                        host.clientOptions().window(api.maxCalls()).build(), transport()),
                task -> loop.join().execute(task));
        methods = new MethodTable(host, forwarder, metrics::onAnswered);
        Preload.run(methods);
        services = new GrpcServices(host, methods, admission, this::transport);
        metrics.gauge(NodeMetric.API_IN_FLIGHT, admission::calls);
        metrics.gauge(NodeMetric.API_SUBSCRIBERS, services::subscribers);
        listener = Listener.start(host, methods, admission, services::addTo);
        loop.complete(listener.eventLoop());
        loop.join()
                .scheduleWithFixedDelay(
                        services::onTick, HEALTH_POLL_MILLIS, HEALTH_POLL_MILLIS, TimeUnit.MILLISECONDS);
    }

    private Transport transport() {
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
