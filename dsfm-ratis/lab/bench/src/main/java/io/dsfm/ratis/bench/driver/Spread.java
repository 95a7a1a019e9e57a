package io.dsfm.ratis.bench.driver;

import io.dsfm.ratis.harness.report.Numbers;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/**
 * The values of one figure over several rounds. Each statistic is NaN if no round has the figure.
 *
 * @param values one per round, in order; NaN if a round lacks the figure
 */
public record Spread(List<Double> values) {

    public static <T> Spread of(List<T> rounds, ToDoubleFunction<T> figure) {
        return new Spread(rounds.stream().mapToDouble(figure).boxed().toList());
    }

    /** Divides round by round, so that background load on the machine affects both sides of a ratio alike. */
    public Spread dividedBy(Spread divisors) {
        List<Double> ratios = new ArrayList<>();
        for (int round = 0; round < Math.min(values.size(), divisors.values.size()); round++) {
            double divisor = divisors.values.get(round);
            ratios.add(divisor == 0 ? Double.NaN : values.get(round) / divisor);
        }
        return new Spread(ratios);
    }

    public Spread times(double factor) {
        return of(values, value -> value * factor);
    }

    public double median() {
        return Numbers.median(known().sorted().toArray());
    }

    public double least() {
        return known().min().orElse(Double.NaN);
    }

    public double most() {
        return known().max().orElse(Double.NaN);
    }

    public double sum() {
        return known().reduce(Double::sum).orElse(Double.NaN);
    }

    private DoubleStream known() {
        return values.stream().mapToDouble(Double::doubleValue).filter(value -> !Double.isNaN(value));
    }

    /** The form in which figures are published: {@code 0.78 (0.72 to 1.03)}. A single round has no range. */
    public String text() {
        String range = known().count() < 2 ? "" : " (" + Figures.text(least()) + " to " + Figures.text(most()) + ")";
        return Figures.text(median()) + range;
    }
}
