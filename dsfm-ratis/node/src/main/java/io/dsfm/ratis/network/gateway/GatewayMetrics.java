package io.dsfm.ratis.network.gateway;

import com.codahale.metrics.Meter;
import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.proto.GoodbyeReason;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The metrics of the gateway.
 *
 * <p>Threading: any.
 */
final class GatewayMetrics {

    final Meter requests;
    final Meter outcomes;
    final Meter refusals;
    final Meter queries;
    private final MetricRegistry registry;

    GatewayMetrics(MetricRegistry registry, AtomicInteger connections, SendBudget budget) {
        this.registry = registry;
        requests = registry.meter("gateway.requests");
        outcomes = registry.meter("gateway.outcomes");
        refusals = registry.meter("gateway.refusals");
        queries = registry.meter("gateway.queries");
        for (GoodbyeReason reason : GoodbyeReason.values()) {
            if (reason != GoodbyeReason.UNRECOGNIZED && reason != GoodbyeReason.GOODBYE_REASON_UNSPECIFIED) {
                goodbyes(reason); // so that it is exported before its first use
            }
        }
        registry.gauge("gateway.connections", () -> connections::get);
        registry.gauge("gateway.waitingBytes", () -> budget::waitingBytes);
    }

    Meter goodbyes(GoodbyeReason reason) {
        return registry.meter("gateway.goodbyes." + reason);
    }
}
