package io.dsfm.ratis.harness.report;

import static io.dsfm.ratis.harness.report.Text.escape;

import io.dsfm.ratis.harness.report.Series.Point;
import io.dsfm.ratis.harness.report.Series.Shape;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Renders one plot as SVG. The colours in the attributes suit a standalone image; on a page, the stylesheet overrides them.
 *
 * <p>Threading: one thread, one call of {@link #render}.
 */
final class SvgRenderer {

    private static final int LEFT = 62;
    private static final int LEGEND_LINE = 18;
    private static final double LETTER_WIDTH = 7;
    private static final String CENTRED = "text-anchor=\"middle\"";
    private static final double RADIUS = 3.2;
    /** A line with more points than this gets no tooltips, because they would dominate the size of the file. */
    private static final int MAX_TOOLTIPS = 1_000;

    private final Plot plot;
    private final StringBuilder svg = new StringBuilder();
    private final int width;
    private final int right;
    private final int top;
    private final int bottom;
    /** The height that stacked bars have reached at each x. */
    private final Map<Double, Double> stacked = new HashMap<>();

    SvgRenderer(Plot plot) {
        this.plot = plot;
        this.width = plot.isWide() ? 1100 : 530;
        this.right = width - 26;
        this.top = (plot.title().isEmpty() ? 8 : 32) + (plot.markers().isEmpty() ? 0 : 12);
        this.bottom = top + (plot.isWide() ? 290 : 230);
    }

    String render() {
        text(LEFT, 18, "class=\"title\" font-weight=\"bold\" font-size=\"13\"", plot.title());
        axes();
        markers();
        plot.series().stream().filter(series -> !series.points.isEmpty()).forEach(this::series);
        int height = legend(bottom + (plot.x().title().isEmpty() ? 42 : 58)) + 8;
        return "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 " + width + " " + height + "\" width=\"" + width
                + "\" height=\"" + height + "\" font-family=\"sans-serif\" font-size=\"12\" fill=\"#4b5361\">\n"
                + "<rect width=\"100%\" height=\"100%\" fill=\"white\"/>\n" + svg + "</svg>\n";
    }

    private void axes() {
        String grid = "class=\"grid\" stroke=\"#e3e6eb\"";
        for (double tick : plot.y().ticks()) {
            line(LEFT - 4, y(tick), right, y(tick), grid);
            text(LEFT - 8, y(tick) + 4, "text-anchor=\"end\"", plot.y().format().apply(tick));
        }
        for (double tick : plot.x().ticks()) {
            line(x(tick), top, x(tick), bottom + 4, grid);
            text(x(tick), bottom + 18, CENTRED, plot.x().format().apply(tick));
        }
        line(LEFT, bottom, right, bottom, "stroke=\"" + Series.GREY + "\"");
        text((LEFT + right) / 2.0, bottom + 36, CENTRED, plot.x().title());
        text(
                -(top + bottom) / 2.0,
                12,
                CENTRED + " transform=\"rotate(-90)\"",
                plot.y().title());
    }

    private void markers() {
        double labelEnd = 0;
        for (Plot.Marker marker : plot.markers()) {
            double from = x(marker.from());
            if (marker.to() > marker.from()) {
                add(
                        "<rect class=\"fault\" x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\" fill=\"#e5484d\" fill-opacity=\"0.16\"><title>%s</title></rect>",
                        from,
                        top,
                        Math.max(1, x(marker.to()) - from),
                        bottom - top,
                        escape(marker.label() + ": " + marker.detail()));
            } else {
                line(from, top, from, bottom, "stroke=\"#e5484d\" stroke-width=\"1.5\" stroke-dasharray=\"4 3\"");
            }
            double labelWidth = LETTER_WIDTH * marker.label().length();
            double start = Math.min(from, width - labelWidth);
            if (start >= labelEnd) { // skips labels that would overlap
                text(start, top - 6, "class=\"bad\" fill=\"#c0262d\" font-size=\"11\"", marker.label());
                labelEnd = start + labelWidth;
            }
        }
    }

    private void series(Series series) {
        if (series.shape == Shape.LINE || series.shape == Shape.AREA || series.shape == Shape.LINE_WITH_MARKS) {
            String points = series.points.stream()
                    .map(point -> String.format(Locale.ROOT, "%.1f,%.1f", x(point.x()), y(point.y())))
                    .collect(Collectors.joining(" "));
            if (series.shape == Shape.AREA) {
                add(
                        "<polygon points=\"%.1f,%d %s %.1f,%d\" fill=\"%s\" fill-opacity=\"0.2\"/>",
                        x(series.points.get(0).x()),
                        bottom,
                        points,
                        x(series.points.get(series.points.size() - 1).x()),
                        bottom,
                        series.colour);
            }
            add(
                    "<polyline points=\"%s\" fill=\"none\" stroke-width=\"1.7\" stroke-linejoin=\"round\" %s/>",
                    points, stroke(series));
        }
        for (Point point : series.points) {
            switch (series.shape) {
                case LINE, AREA -> {
                    if (series.points.size() <= MAX_TOOLTIPS) {
                        mark(series, point, "class=\"hover\" opacity=\"0\" ");
                    }
                }
                case LINE_WITH_MARKS, MARKS -> mark(series, point, "");
                case DOTS ->
                    add(
                            "<circle class=\"%s\" cx=\"%.1f\" cy=\"%.1f\" r=\"1.7\" fill=\"%s\" fill-opacity=\"0.6\"/>",
                            escape(series.name), x(point.x()), y(point.y()), series.colour);
                case BARS -> bar(series, point);
            }
        }
    }

    private void mark(Series series, Point point, String attributes) {
        add(
                "<circle %scx=\"%.1f\" cy=\"%.1f\" r=\"%.1f\" fill=\"%s\" stroke=\"%s\" stroke-width=\"1.5\"><title>%s</title></circle>",
                attributes,
                x(point.x()),
                y(point.y()),
                RADIUS,
                point.isHollow() ? "white" : series.colour,
                series.colour,
                tooltip(point));
    }

    private void bar(Series series, Point point) {
        double sum = stacked.merge(point.x(), point.y(), Double::sum);
        add(
                "<rect class=\"%s\" x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\" fill=\"%s\" fill-opacity=\"0.8\"><title>%s</title></rect>",
                escape(series.name),
                x(point.x()),
                y(sum),
                Math.max(1, x(point.x() + 1) - x(point.x()) - 1),
                y(sum - point.y()) - y(sum),
                series.colour,
                tooltip(point));
    }

    private String tooltip(Point point) {
        return escape(point.label() + ": " + plot.x().format().apply(point.x()) + ", "
                + plot.y().format().apply(point.y()));
    }

    /** Draws the legend on as many lines as it needs, and returns the baseline of the last line. */
    private int legend(int firstBaseline) {
        Set<String> listed = new HashSet<>();
        double x = LEFT;
        int y = firstBaseline;
        for (Series series : plot.series()) {
            if (!series.points.isEmpty() && listed.add(series.name)) {
                double entryWidth = 42 + LETTER_WIDTH * series.name.length();
                if (x > LEFT && x + entryWidth > width) {
                    x = LEFT;
                    y += LEGEND_LINE;
                }
                line(x, y - 4, x + 22, y - 4, "stroke-width=\"3\" " + stroke(series));
                text(x + 28, y, "", series.name);
                x += entryWidth;
            }
        }
        return y;
    }

    private static String stroke(Series series) {
        return "stroke=\"" + series.colour + (series.isDashed ? "\" stroke-dasharray=\"6 4\"" : "\"");
    }

    private double x(double value) {
        return LEFT + plot.x().share(value) * (right - LEFT);
    }

    private double y(double value) {
        return bottom - plot.y().share(value) * (bottom - top);
    }

    private void line(double x1, double y1, double x2, double y2, String attributes) {
        add("<line x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\" %s/>", x1, y1, x2, y2, attributes);
    }

    private void text(double x, double y, String attributes, String text) {
        add("<text x=\"%.1f\" y=\"%.1f\" %s>%s</text>", x, y, attributes, escape(text));
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation would need a dependency
    private void add(String format, Object... arguments) {
        svg.append(String.format(Locale.ROOT, format, arguments)).append('\n');
    }
}
