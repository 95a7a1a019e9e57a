package io.dsfm.ratis.bench;

import io.dsfm.ratis.harness.report.Numbers;
import java.util.List;
import java.util.function.ToDoubleFunction;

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
        return Numbers.median(sorted());
    }

    /** The smallest ratio, or NaN if there is none. */
    double least() {
        double[] sorted = sorted();
        return sorted.length == 0 ? Double.NaN : sorted[0];
    }

    /** The largest ratio, or NaN if there is none. */
    double most() {
        double[] sorted = sorted();
        return sorted.length == 0 ? Double.NaN : sorted[sorted.length - 1];
    }

    private double[] sorted() {
        return pairs.stream()
                .mapToDouble(Double::doubleValue)
                .filter(value -> !Double.isNaN(value))
                .sorted()
                .toArray();
    }
}
