package io.dsfm.ratis.bench;

import io.dsfm.ratis.bench.driver.Spread;
import io.dsfm.ratis.harness.load.Load;
import io.dsfm.ratis.harness.load.Measurement;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import org.HdrHistogram.Histogram;

/**
 * The rounds of both systems under one load. A list is empty if that system skipped the load.
 *
 * @param group DSFM's rounds, in order
 * @param plain the rounds of plain Ratis, each run directly after DSFM's round with the same index
 */
record Column(Load load, List<Round> group, List<Round> plain) {

    Column {
        group = List.copyOf(group);
        plain = List.copyOf(plain);
    }

    /** The ratio of median latencies; below 1 if DSFM is faster. */
    Spread latencyRatio() {
        return ratio(Round::p50Nanos);
    }

    /** The ratio of p99 latencies over all rounds; below 1 if DSFM is faster. */
    double tailRatio() {
        long divisor = together(plain).measurement().latencies().getValueAtPercentile(99);
        return divisor == 0
                ? Double.NaN
                : (double) together(group).measurement().latencies().getValueAtPercentile(99) / divisor;
    }

    /** The ratio of throughputs; above 1 if DSFM is faster. */
    Spread throughputRatio() {
        return ratio(round -> round.measurement().perSecond());
    }

    private Spread ratio(ToDoubleFunction<Round> figure) {
        return Spread.of(group, figure).dividedBy(Spread.of(plain, figure));
    }

    /** Merges the rounds of one system. */
    static Round together(List<Round> rounds) {
        List<Measurement> parts = rounds.stream().map(Round::measurement).toList();
        List<Usage> usages = rounds.stream().map(Round::usage).toList();
        Histogram latencies = new Histogram(3);
        parts.forEach(part -> latencies.add(part.latencies()));
        return new Round(
                new Measurement(
                        latencies,
                        parts.stream().mapToDouble(Measurement::seconds).sum(),
                        sum(parts, Measurement::due),
                        sum(parts, Measurement::sent),
                        sum(parts, Measurement::inTime),
                        sum(parts, Measurement::failed),
                        sum(parts, Measurement::unanswered)),
                new Usage(
                        sum(usages, Usage::elapsedNanos),
                        sum(usages, Usage::cpuNanos),
                        sum(usages, Usage::otherCpuNanos),
                        sum(usages, Usage::leaderBytes),
                        usages.stream()
                                .mapToDouble(Usage::loadAverage)
                                .average()
                                .orElse(0)));
    }

    /** A negative value means unknown, and makes the sum unknown. */
    private static <T> long sum(List<T> parts, ToLongFunction<T> value) {
        var values = parts.stream().mapToLong(value).summaryStatistics();
        return values.getMin() < 0 ? values.getMin() : values.getSum();
    }

    /** Whether a system sustained the load in every round. */
    static boolean isSustained(List<Round> rounds) {
        return !rounds.isEmpty()
                && rounds.stream().allMatch(round -> round.measurement().isSustained());
    }
}
