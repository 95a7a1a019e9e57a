package io.dsfm.ratis.api;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.support.metrics.LatencyHistogram;
import io.dsfm.ratis.support.metrics.NodeMetric;
import io.grpc.Status;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;

/**
 * The metrics of finished calls, in the node's registry.
 *
 * <p>Threading: thread-safe.
 */
final class CallMetrics {

    private final Map<Status.Code, Counter> calls = new EnumMap<>(Status.Code.class);
    private final LatencyHistogram latency = new LatencyHistogram();

    CallMetrics(MetricRegistry registry) {
        for (Status.Code code : Status.Code.values()) {
            calls.put(
                    code,
                    registry.counter(NodeMetric.API_CALLS.source() + code.name().toLowerCase(Locale.ROOT)));
        }
        registry.register(NodeMetric.API_TIME.source(), latency);
    }

    synchronized void onAnswered(Answer answer, long elapsedNanos) {
        calls.get(answer.code()).inc();
        latency.record(elapsedNanos, 1);
    }
}
