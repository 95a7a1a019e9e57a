package io.dsfm.ratis.bench;

import io.dsfm.ratis.harness.report.Numbers;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/**
 * A figure of DSFM divided by the same figure of plain Ratis. Adjacent rounds are paired, so that background load on
 * the machine affects both sides of a ratio alike.
 *
 * @param pairs one ratio per pair of rounds, in order; NaN if a round lacks the figure
 */
record Ratio(List<Double> pairs) {

    static Ratio of(List<Round> group, List<Round> plain, ToDoubleFunction<Round> figure) {
        Double[] pairs = new Double[Math.min(group.size(), plain.size())];
        for (int i = 0; i < pairs.length; i++) {
            double divisor = figure.applyAsDouble(plain.get(i));
            pairs[i] = divisor == 0 ? Double.NaN : figure.applyAsDouble(group.get(i)) / divisor;
        }
        return new Ratio(List.of(pairs));
    }

    /** The median, or NaN if no pair has a ratio. */
    double median() {
        return Numbers.median(known().sorted().toArray());
    }

    /** The smallest ratio, or NaN if there is none. */
    double least() {
        return known().min().orElse(Double.NaN);
    }

    /** The largest ratio, or NaN if there is none. */
    double most() {
        return known().max().orElse(Double.NaN);
    }

    private DoubleStream known() {
        return pairs.stream().mapToDouble(Double::doubleValue).filter(value -> !Double.isNaN(value));
    }
}
