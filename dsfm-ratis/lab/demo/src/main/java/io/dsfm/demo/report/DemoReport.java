package io.dsfm.demo.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.dsfm.demo.load.Phase;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a demo run. This record is serialized as the JSON report, so its field names are a stable format.
 *
 * @param checks its fields appear at the top level of the JSON
 * @param ratisFailoverMillis the failover times of plain Ratis with the same election timeouts, rate and machine; empty if not measured
 * @param latencyMicros from each order's due time to its result, without the single orders after the load
 * @param phases the latencies of each phase that had an order; empty for a drill
 * @param throughputPerSecond results per second, from the first order's due time to the last result of the load
 * @param wins how often each variant's output came first on its node, summed over all nodes and restarts
 * @param instances the final state of each instance
 * @param memory the final heap usage of each node
 * @param faults the injected faults, in order
 * @param deaths nodes that were killed by something other than the demo
 * @param findings the problems found; empty if there are none
 * @param events what a drill did and observed
 */
@JsonPropertyOrder({"passed", "checks", "takeoverMillis", "ratisTakeoverMillis"})
public record DemoReport(
        @JsonUnwrapped Checks checks,
        @JsonProperty("ratisTakeoverMillis") List<Double> ratisFailoverMillis,
        LatencyMicros latencyMicros,
        Map<Phase, PhaseLine> phases,
        double throughputPerSecond,
        Map<String, Long> wins,
        List<InstanceLine> instances,
        List<MemoryLine> memory,
        List<FaultLine> faults,
        List<String> deaths,
        List<String> findings,
        RunLine run,
        List<PercentilePoint> percentiles,
        Timeline timeline,
        List<String> events) {

    @JsonProperty("passed")
    public boolean passed() {
        return checks.passed() && findings.isEmpty();
    }

    @JsonProperty("takeoverMillis")
    public List<Double> failoverMillis() {
        return faults.stream().map(FaultLine::failoverMillis).toList();
    }

    /** Returns a copy with the results of a comparison appended. */
    public DemoReport with(List<Double> moreRatisFailovers, List<String> moreEvents, List<String> moreFindings) {
        return new DemoReport(
                checks,
                concat(ratisFailoverMillis, moreRatisFailovers),
                latencyMicros,
                phases,
                throughputPerSecond,
                wins,
                instances,
                memory,
                faults,
                deaths,
                concat(findings, moreFindings),
                run,
                percentiles,
                timeline,
                concat(events, moreEvents));
    }

    private static <T> List<T> concat(List<T> first, List<T> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /**
     * The counts of the demo's {@link io.dsfm.demo.check.Verdict}, which defines them.
     *
     * @param digestsEqual whether all instances on all nodes have the same digest at the last result's sequence
     */
    public record Checks(
            long orders,
            long acknowledged,
            long lost,
            long duplicated,
            long contradicted,
            long gaps,
            long reordered,
            long reversed,
            boolean digestsEqual) {

        boolean passed() {
            return digestsEqual && lost + duplicated + contradicted + gaps + reordered + reversed == 0;
        }
    }

    /** Latency percentiles, in microseconds. */
    public record LatencyMicros(long p50, long p90, long p99, long p999, long max) {}

    /** The orders of one phase that had a result. */
    public record PhaseLine(long orders, LatencyMicros latencyMicros) {}

    public record PercentilePoint(double percentile, long micros) {}

    /**
     * The final state of an instance.
     *
     * @param sequence the last input that it executed
     * @param digest its state digest, in hexadecimal
     * @param wins its outputs that came first, since the node last started
     * @param duplicates its outputs that came after another instance's, since the node last started
     * @param leadP50Micros the median time by which its winning outputs beat the next instance
     */
    public record InstanceLine(
            String node,
            int ordinal,
            String variant,
            long sequence,
            String digest,
            long wins,
            long duplicates,
            double leadP50Micros,
            double leadP99Micros) {}

    /**
     * A node's final heap usage, and its garbage collections since it last started.
     *
     * @param heapMegabytes the used heap, including garbage
     * @param collections all collections, including the full ones
     */
    public record MemoryLine(
            String node,
            long heapMegabytes,
            long heapMaxMegabytes,
            long collections,
            long collectionMillis,
            long fullCollections) {}

    /**
     * A signal that was sent to the leader.
     *
     * @param inFlight the orders without a result at that moment; null if not counted
     * @param atSeconds the time since the start of the load
     * @param failoverMillis from just before the signal to the first result of an order submitted after it
     * @param recoveryMillis from the signal until the node was running again and had caught up
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record FaultLine(
            String signal,
            String node,
            @JsonProperty("underWay") @Nullable Long inFlight,
            double atSeconds,
            @JsonProperty("takeoverMillis") double failoverMillis,
            double recoveryMillis) {}

    /**
     * The parameters and the environment of the run.
     *
     * @param rate orders per second; 0 for unlimited
     * @param seed null unless the flow was generated
     * @param nodes the variants of each node, by node id
     * @param release the release level
     * @param revoked provisional results that were revoked and replaced
     * @param totalSeconds from starting the nodes to the end of the checks
     * @param startedAt in ISO 8601
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record RunLine(
            double rate,
            String flow,
            @Nullable Long seed,
            Map<String, List<String>> nodes,
            int clients,
            int clientKills,
            int kills,
            String release,
            long revoked,
            int window,
            double loadSeconds,
            double totalSeconds,
            String startedAt,
            String machine,
            String java) {}

    /** The run, divided into intervals of equal length. */
    public record Timeline(long intervalMillis, List<TimelinePoint> points) {}

    /**
     * One interval. The latencies are those of the orders that were due in it, and null if there were none.
     *
     * @param seconds its start, relative to the start of the load
     * @param answered the results that arrived in it
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    public record TimelinePoint(
            double seconds,
            long answered,
            @Nullable Long p50Micros,
            @Nullable Long p99Micros,
            @Nullable Long maxMicros) {}
}
