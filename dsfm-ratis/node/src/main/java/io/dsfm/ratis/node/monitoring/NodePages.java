package io.dsfm.ratis.node.monitoring;

import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.race.InstanceScore;
import io.dsfm.ratis.network.http.HttpPage;
import io.dsfm.ratis.network.http.HttpReply;
import io.dsfm.ratis.node.group.membership.Members;
import io.dsfm.ratis.node.instance.Fault;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.proto.InstanceFault;
import io.dsfm.ratis.raft.Raft;
import io.dsfm.ratis.support.metrics.Exposition;
import io.dsfm.ratis.support.metrics.NodeMetric;
import io.dsfm.ratis.support.thread.Daemons;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The metrics and health endpoints of a node's HTTP port.
 *
 * <p>Threading: any thread; nothing blocks.
 */
public record NodePages(
        NodeConfig config,
        Members members,
        Raft log,
        Execution execution,
        Readiness readiness,
        MetricRegistry metrics,
        ApplicationMetrics application) {

    /** If the release thread takes longer than this, the metrics are served without the instances' scores. */
    private static final long SCORES_MILLIS = 500;
    /** If an instance takes longer than this, the metrics are served with the sizes that it reported last. */
    private static final long SIZES_MILLIS = 500;

    public Map<String, HttpPage> pages() {
        return Map.of(
                "/livez",
                accept -> answer(readiness.live()),
                "/readyz",
                accept -> answer(readiness.ready()),
                "/metrics",
                this::metrics);
    }

    private static CompletionStage<HttpReply> answer(Readiness.Verdict verdict) {
        return CompletableFuture.completedFuture(HttpReply.text(verdict.isHealthy() ? 200 : 503, verdict.reason()));
    }

    private CompletionStage<HttpReply> metrics(String accept) {
        return readMetrics().thenApplyAsync(exposition -> render(exposition, accept), Daemons.POOL);
    }

    private static HttpReply render(Exposition exposition, String accept) {
        JvmMetrics.addTo(exposition);
        Exposition.Page page = exposition.write(accept);
        return new HttpReply(200, page.contentType(), page.body());
    }

    /** Reads the node's own metrics, without the JVM's. */
    public CompletableFuture<Exposition> readMetrics() {
        CompletableFuture<?> sizes =
                application.refreshSizes().completeOnTimeout(null, SIZES_MILLIS, TimeUnit.MILLISECONDS);
        return execution
                .release()
                .scores()
                .completeOnTimeout(List.of(), SCORES_MILLIS, TimeUnit.MILLISECONDS)
                // Off the port's thread, so that a hung disk cannot block the health checks.
                .thenCombineAsync(sizes, (scores, done) -> collect(scores), Daemons.POOL);
    }

    private Exposition collect(List<InstanceScore> scores) {
        Exposition exposition = new Exposition(config.group(), config.node());
        exposition.add(metrics);
        application.addTo(exposition);
        for (int i = 0; i < scores.size(); i++) {
            Instance instance = execution.instances().get(i);
            InstanceScore score = scores.get(i);
            String name = NodeMetrics.name(execution.instances(), instance);
            exposition.add(NodeMetric.FIRST.family(), name, (double) score.wins());
            exposition.add(NodeMetric.DUPLICATES.family(), name, (double) score.duplicates());
            exposition.addTimes(NodeMetric.LEAD.family(), name, score.wins(), (double) score.leadMedianNanos(), (double)
                    score.leadP99Nanos());
        }
        for (Instance instance : execution.instances()) {
            add(exposition, NodeMetric.STUCK, instance, instance.faults().current());
            add(exposition, NodeMetric.LAST_FALLBACK, instance, instance.lastFallback());
        }
        log.addMetrics(
                exposition, members.list().all().map(NodeConfig.Member::node).toList());
        return exposition;
    }

    private void add(Exposition exposition, NodeMetric metric, Instance instance, @Nullable Fault fault) {
        if (fault != null) {
            InstanceFault status = fault.toStatus();
            exposition.add(
                    metric.family(),
                    NodeMetrics.name(execution.instances(), instance),
                    (double) status.getSequence(),
                    Labels.of(
                            "call",
                            status.getCall(),
                            "method",
                            status.getMethod(),
                            "stack",
                            String.join(" < ", status.getStackList())));
        }
    }
}
