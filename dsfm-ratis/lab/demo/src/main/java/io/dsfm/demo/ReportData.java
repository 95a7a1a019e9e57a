package io.dsfm.demo;

import io.dsfm.demo.check.Verdict;
import io.dsfm.demo.fault.Fault;
import io.dsfm.demo.load.Phase;
import io.dsfm.demo.report.DemoReport.Checks;
import io.dsfm.demo.report.DemoReport.FaultLine;
import io.dsfm.demo.report.DemoReport.InstanceLine;
import io.dsfm.demo.report.DemoReport.LatencyMicros;
import io.dsfm.demo.report.DemoReport.MemoryLine;
import io.dsfm.demo.report.DemoReport.PercentilePoint;
import io.dsfm.demo.report.DemoReport.PhaseLine;
import io.dsfm.demo.report.DemoReport.Timeline;
import io.dsfm.demo.report.DemoReport.TimelinePoint;
import io.dsfm.ratis.cluster.NodeProcess;
import io.dsfm.ratis.harness.load.Interval;
import io.dsfm.ratis.harness.load.LatencyRecorder;
import io.dsfm.ratis.harness.report.Numbers;
import io.dsfm.ratis.proto.Status;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramIterationValue;

/** Converts measurements and verdicts into the records of a {@link io.dsfm.demo.report.DemoReport}. */
final class ReportData {

    /** The in-flight count of a {@link Fault} for which it was not measured. */
    static final long NOT_COUNTED = -1;
    /** Points of the percentile curve for each halving of the distance to 100%. */
    private static final int POINTS_PER_HALVING = 5;

    private ReportData() {}

    static Checks checks(Verdict verdict, boolean digestsEqual) {
        return new Checks(
                verdict.submitted(),
                verdict.acknowledged(),
                verdict.lost(),
                verdict.duplicated(),
                verdict.contradicted(),
                verdict.gaps(),
                verdict.reordered(),
                verdict.reversed(),
                digestsEqual);
    }

    static LatencyMicros latency(Histogram nanos) {
        return new LatencyMicros(
                micros(nanos.getValueAtPercentile(50)),
                micros(nanos.getValueAtPercentile(90)),
                micros(nanos.getValueAtPercentile(99)),
                micros(nanos.getValueAtPercentile(99.9)),
                micros(nanos.getMaxValue()));
    }

    static Map<Phase, PhaseLine> phases(Map<Phase, Histogram> latencies) {
        Map<Phase, PhaseLine> lines = new EnumMap<>(Phase.class);
        latencies.forEach((phase, nanos) -> lines.put(phase, new PhaseLine(nanos.getTotalCount(), latency(nanos))));
        return lines;
    }

    static List<PercentilePoint> percentiles(Histogram nanos) {
        List<PercentilePoint> points = new ArrayList<>();
        for (HistogramIterationValue value : nanos.percentiles(POINTS_PER_HALVING)) {
            points.add(new PercentilePoint(value.getPercentileLevelIteratedTo(), micros(value.getValueIteratedTo())));
        }
        return points;
    }

    static Timeline timeline(List<Interval> intervals) {
        long millis = TimeUnit.NANOSECONDS.toMillis(LatencyRecorder.INTERVAL_NANOS);
        List<TimelinePoint> points = new ArrayList<>();
        for (Interval each : intervals) {
            boolean isIdle = each.due() == 0;
            points.add(new TimelinePoint(
                    Numbers.rounded(each.number() * millis / 1e3),
                    each.answered(),
                    isIdle ? null : micros(each.p50Nanos()),
                    isIdle ? null : micros(each.p99Nanos()),
                    isIdle ? null : micros(each.maxNanos())));
        }
        return new Timeline(millis, points);
    }

    static List<FaultLine> faults(List<Fault> faults, long loadStartNanos) {
        return faults.stream()
                .map(fault -> new FaultLine(
                        fault.kind().signal(),
                        fault.node(),
                        fault.inFlight() == NOT_COUNTED ? null : fault.inFlight(),
                        Numbers.rounded((fault.injectedNanos() - loadStartNanos) / 1e9),
                        Numbers.rounded(fault.failoverNanos() / 1e6),
                        Numbers.rounded(fault.recoveryNanos() / 1e6)))
                .toList();
    }

    static List<InstanceLine> instances(Map<NodeProcess, Status> statuses) {
        List<InstanceLine> lines = new ArrayList<>();
        statuses.forEach((node, status) -> status.getInstancesList().stream()
                .filter(instance -> !instance.hasCandidate())
                .forEach(instance -> lines.add(new InstanceLine(
                        node.id(),
                        instance.getOrdinal(),
                        instance.getName(),
                        instance.getSequence(),
                        String.format("%016x", instance.getDigest()),
                        instance.getWins(),
                        instance.getDuplicates(),
                        Numbers.rounded(instance.getLeadMedianNanos() / 1e3),
                        Numbers.rounded(instance.getLeadP99Nanos() / 1e3)))));
        return lines;
    }

    static List<MemoryLine> memory(Map<NodeProcess, Status> statuses) {
        List<MemoryLine> lines = new ArrayList<>();
        statuses.forEach((node, status) -> lines.add(new MemoryLine(
                node.id(),
                metric(status, "jvm.heapUsedBytes") >> 20,
                metric(status, "jvm.heapMaxBytes") >> 20,
                metric(status, "jvm.collections"),
                metric(status, "jvm.collectionMillis"),
                metric(status, "jvm.fullCollections"))));
        return lines;
    }

    private static long metric(Status status, String name) {
        return Math.round(status.getMetricsOrThrow(name));
    }

    private static long micros(long nanos) {
        return TimeUnit.NANOSECONDS.toMicros(nanos);
    }
}
