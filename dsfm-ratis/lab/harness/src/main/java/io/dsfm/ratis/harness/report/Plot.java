package io.dsfm.ratis.harness.report;

import java.util.List;

/**
 * A chart of one or more series. A page shows the plot as inline SVG; a terminal shows its first series as a column chart. Points
 * outside the axes are drawn on the frame.
 *
 * @param title drawn above the plot; may be empty
 * @param isWide whether the plot takes the full width of a page rather than half
 */
public record Plot(String title, Axis x, Axis y, List<Series> series, List<Marker> markers, boolean isWide)
        implements Block {

    /**
     * An event on the x axis, such as a fault: a vertical line if {@code from == to}, otherwise a shaded range.
     *
     * @param detail appended to the label in the tooltip
     */
    public record Marker(double from, double to, String label, String detail) {}

    /** A half-width plot without markers. */
    public Plot(String title, Axis x, Axis y, List<Series> series) {
        this(title, x, y, series, List.of(), false);
    }

    /** Renders the plot as a standalone SVG image. */
    public String svg() {
        return new SvgRenderer(this).render();
    }

    @Override
    public boolean isEmpty() {
        return series.stream().allMatch(one -> one.points.isEmpty()) && markers.isEmpty();
    }
}
