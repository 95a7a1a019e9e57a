package io.dsfm.ratis.harness.report;

import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.DoubleFunction;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.DoubleStream;

/**
 * An axis of a {@link Plot}.
 *
 * @param title the quantity and its unit; may be empty
 * @param scale maps a value to its position
 * @param from the position at which the axis starts
 * @param to the position at which the axis ends, greater than {@code from}
 * @param ticks the values that get a label and a grid line, ascending
 * @param format formats a value for tick labels and tooltips
 */
public record Axis(
        String title,
        DoubleUnaryOperator scale,
        double from,
        double to,
        List<Double> ticks,
        DoubleFunction<String> format) {

    /** A logarithmic axis that spans fewer decades than this also has ticks at 2 and 5 times each power of ten. */
    private static final double DENSE_DECADES = 2.2;
    /** A shorter logarithmic axis would exaggerate small differences. */
    private static final double MIN_DECADES = 0.6;

    private static final double MAX_NINES = 6;
    private static final double EPSILON = 1e-6;

    /** Returns a linear axis from 0 to a round number that covers the values. */
    public static Axis linear(String title, List<Double> values) {
        double max = Math.max(range(values).getMax(), EPSILON);
        double step = roundStep(max / 5);
        double end = Math.ceil(max / step - EPSILON) * step;
        return new Axis(title, value -> value, 0, end, multiples(step, end), Numbers::brief);
    }

    /** Returns a time axis from 0 to exactly {@code end} seconds. */
    public static Axis seconds(double end) {
        double to = Math.max(end, 0.1);
        return new Axis(
                "", value -> value, 0, to, multiples(roundStep(to / 11), to), value -> Numbers.plain(value) + " s");
    }

    /** Returns a logarithmic axis that covers the values, which must be positive. */
    public static Axis logarithmic(String title, List<Double> values) {
        double min = Math.log10(range(values).getMin());
        double max = Math.log10(range(values).getMax());
        double half = Math.max(max - min, MIN_DECADES) * 0.54; // leaves a margin at both ends
        double from = (min + max) / 2 - half;
        double to = (min + max) / 2 + half;
        List<Double> ticks = new ArrayList<>();
        for (int decade = (int) Math.floor(from); decade <= to; decade++) {
            for (int factor : to - from < DENSE_DECADES ? List.of(1, 2, 5) : List.of(1)) {
                double value = factor * Math.pow(10, decade);
                if (Math.log10(value) >= from && Math.log10(value) <= to) {
                    ticks.add(value);
                }
            }
        }
        return new Axis(title, Math::log10, from, to, ticks, Numbers::brief);
    }

    /** Returns an axis that spaces the distinct values evenly, in ascending order. */
    public static Axis steps(String title, List<Double> values) {
        List<Double> sorted = values.stream().distinct().sorted().toList();
        return new Axis(title, sorted::indexOf, -0.5, sorted.size() - 0.5, sorted, Numbers::plain);
    }

    /** Returns a percentile axis on which 90%, 99%, 99.9% and so on are evenly spaced. The values must be below 100. */
    public static Axis percentiles(String title, List<Double> values) {
        DoubleUnaryOperator nines = percentile -> 2 - Math.log10(100 - percentile);
        double to = Math.min(
                MAX_NINES, Math.max(1, nines.applyAsDouble(range(values).getMax())));
        List<Double> ticks = multiples(1, to).stream()
                .map(count -> 100 - Math.pow(10, 2 - count))
                .toList();
        return new Axis(
                title, nines, 0, to, ticks, value -> Numbers.fixed(value, 4).replaceFirst("\\.?0+$", "") + "%");
    }

    public Axis withFormat(DoubleFunction<String> other) {
        return new Axis(title, scale, from, to, ticks, other);
    }

    /** Where a value lies, from 0 at the start of the axis to 1 at its end. Values outside the axis are clamped. */
    double share(double value) {
        return Math.max(0, Math.min(1, (scale.applyAsDouble(value) - from) / (to - from)));
    }

    private static DoubleSummaryStatistics range(List<Double> values) {
        return (values.isEmpty() ? DoubleStream.of(1) : values.stream().mapToDouble(Double::doubleValue))
                .summaryStatistics();
    }

    private static List<Double> multiples(double step, double end) {
        List<Double> multiples = new ArrayList<>();
        for (int i = 0; i <= end / step + EPSILON; i++) {
            multiples.add(i * step);
        }
        return multiples;
    }

    /** The smallest of 1, 2 or 5 times a power of ten that is at least {@code min}. */
    private static double roundStep(double min) {
        double power = Math.pow(10, Math.floor(Math.log10(min)));
        return power
                * DoubleStream.of(1, 2, 5)
                        .filter(factor -> factor >= min / power - EPSILON)
                        .findFirst()
                        .orElse(10);
    }
}
