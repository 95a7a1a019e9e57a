package io.dsfm.ratis.harness.report;

import java.util.ArrayList;
import java.util.List;

/**
 * The points of one data set in a {@link Plot}, in the order in which a line joins them.
 *
 * <p>Threading: one thread.
 */
public final class Series {

    /** Series colours that are legible on both light and dark backgrounds. */
    public static final String BLUE = "#3b76d9";

    public static final String ORANGE = "#d97706";
    public static final String TEAL = "#0d9488";
    public static final String GREY = "#9aa3b2";

    public enum Shape {
        LINE,
        /** A line with the area below it filled. */
        AREA,
        LINE_WITH_MARKS,
        MARKS,
        /** Small marks without tooltips, for thousands of points. */
        DOTS,
        /** Bars from x to x + 1, stacked on the bars of earlier series. */
        BARS
    }

    record Point(double x, double y, String label, boolean isHollow) {}

    final String name;
    final String colour;
    final Shape shape;
    final boolean isDashed;
    final List<Point> points = new ArrayList<>();

    /** Starts a series with a solid line. */
    public Series(String name, String colour, Shape shape) {
        this(name, colour, shape, false);
    }

    /** Starts a series. Series with the same name share one legend entry. */
    public Series(String name, String colour, Shape shape, boolean isDashed) {
        this.name = name;
        this.colour = colour;
        this.shape = shape;
        this.isDashed = isDashed;
    }

    /** Adds a point, unless a coordinate is NaN. */
    public Series add(double x, double y) {
        return add(x, y, name, false);
    }

    /** Adds a point whose tooltip starts with {@code label}, unless a coordinate is NaN. */
    public Series add(double x, double y, String label, boolean isHollow) {
        if (!Double.isNaN(x) && !Double.isNaN(y)) {
            points.add(new Point(x, y, label, isHollow));
        }
        return this;
    }

    /** Returns the x values of all the series, to size an axis. */
    public static List<Double> xs(List<Series> series) {
        return series.stream().flatMap(one -> one.points.stream()).map(Point::x).toList();
    }

    /** Returns the y values of all the series, to size an axis. */
    public static List<Double> ys(List<Series> series) {
        return series.stream().flatMap(one -> one.points.stream()).map(Point::y).toList();
    }
}
