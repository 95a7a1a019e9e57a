package io.dsfm.ratis.harness.report;

import io.dsfm.ratis.harness.report.Text.Tone;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Renders a report for a terminal. Plots and bars fit in 80 columns; tables are as wide as their content. */
record TextRenderer(boolean isColoured) {

    private static final int PLOT_COLUMNS = 66;
    private static final int PLOT_ROWS = 9;
    private static final int LABEL_COLUMNS = 7;
    private static final int BAR_COLUMNS = 40;
    /** Block characters by how many eighths of a cell they fill, upwards and rightwards. */
    private static final String COLUMN_TOPS = " ▁▂▃▄▅▆▇█";

    private static final String BAR_ENDS = " ▏▎▍▌▋▊▉";

    String render(Report report) {
        List<String> lines = new ArrayList<>();
        heading(lines, report.title, report.subtitle);
        for (Report.Section section : report.sections) {
            heading(lines, section.title(), section.note());
            for (int i = 0; i < section.blocks().size(); i++) {
                Block block = section.blocks().get(i);
                if (i > 0 && !(block instanceof Text)) {
                    lines.add("");
                }
                block(block).forEach(line -> lines.add("  " + line));
            }
        }
        if (report.verdict != null) {
            lines.addAll(List.of("", paint(report.verdict)));
        }
        return String.join("\n", lines) + "\n";
    }

    private void heading(List<String> lines, String title, String note) {
        lines.add("");
        title.lines().forEach(line -> lines.add(Tone.STRONG.paint(line, isColoured)));
        note.lines().forEach(line -> lines.add(Tone.QUIET.paint(line, isColoured)));
    }

    private List<String> block(Block block) {
        if (block instanceof Text text) {
            return List.of(paint(text));
        } else if (block instanceof Table table) {
            return table(table);
        } else if (block instanceof Plot plot) {
            return plot(plot);
        } else if (block instanceof Block.Items items) {
            return items.items().stream().map(item -> "- " + paint(item)).toList();
        } else if (block instanceof Block.Tiles tiles) {
            String[] names = tiles.figures().keySet().stream()
                    .map(name -> String.format(Locale.ROOT, ">%9s", name))
                    .toArray(String[]::new);
            return table(new Table(names).row(tiles.figures().values().toArray()));
        } else if (block instanceof Block.Shares shares) {
            Table table = new Table("", "", ">", ">");
            shares.counts()
                    .forEach((name, count) -> table.row(
                            name,
                            bar(shares.share(count)),
                            Numbers.count(count),
                            Numbers.fixed(shares.share(count) * 100, 1) + "%"));
            return table(table);
        }
        return List.of();
    }

    List<String> table(Table table) {
        List<List<Text>> rows = new ArrayList<>(table.rows);
        if (!table.header().isEmpty()) {
            rows.add(0, table.header());
        }
        int[] widths = new int[rows.isEmpty() ? 0 : rows.get(0).size()];
        for (List<Text> row : rows) {
            Arrays.setAll(widths, i -> Math.max(widths[i], row.get(i).value().length()));
        }
        List<String> lines = new ArrayList<>();
        for (List<Text> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                String padding = " ".repeat(widths[i] - row.get(i).value().length());
                line.append(table.isRightAligned(i) ? padding + paint(row.get(i)) : paint(row.get(i)) + padding)
                        .append("  ");
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }

    private static String bar(double share) {
        int eighths = (int) Math.round(share * BAR_COLUMNS * 8);
        return "█".repeat(eighths / 8) + BAR_ENDS.charAt(eighths % 8);
    }

    /** Draws the first series, with each column as high as the highest point that falls into it. */
    private List<String> plot(Plot plot) {
        List<Series.Point> points = plot.series().get(0).points;
        int columns = Math.max(1, Math.min(PLOT_COLUMNS, points.size()));
        double[] heights = new double[columns];
        for (Series.Point point : points) {
            int column = column(plot, point.x(), columns);
            // A label marks the middle of its row, so the axis starts half a row above the baseline.
            heights[column] = Math.max(heights[column], plot.y().share(point.y()) * (PLOT_ROWS - 1) + 0.5);
        }
        String[] labels = new String[PLOT_ROWS];
        Arrays.fill(labels, "");
        for (double tick : plot.y().ticks()) {
            labels[(int) Math.round(plot.y().share(tick) * (PLOT_ROWS - 1))] =
                    plot.y().format().apply(tick);
        }
        List<String> lines = new ArrayList<>(plot.title().lines().toList());
        for (int row = PLOT_ROWS - 1; row >= 0; row--) {
            StringBuilder line =
                    new StringBuilder(String.format(Locale.ROOT, "%" + LABEL_COLUMNS + "s ┤", labels[row]));
            for (double height : heights) {
                line.append(COLUMN_TOPS.charAt((int) Math.max(0, Math.min(8, Math.round((height - row) * 8)))));
            }
            lines.add(line.toString().stripTrailing());
        }
        String margin = " ".repeat(LABEL_COLUMNS + 1);
        lines.add(margin + "└" + "─".repeat(columns));
        if (!plot.markers().isEmpty()) {
            lines.add(margin + " " + Tone.BAD.paint(markers(plot, columns), isColoured));
        }
        String start = plot.x().format().apply(plot.x().from());
        String end = plot.x().format().apply(plot.x().to());
        String gap = " ".repeat(Math.max(1, columns - start.length() - end.length()));
        lines.add(margin + " " + Tone.QUIET.paint(start + gap + end, isColoured));
        return lines;
    }

    /** Labels the markers only if there are few and the label fits. */
    private static String markers(Plot plot, int columns) {
        StringBuilder line = new StringBuilder(" ".repeat(columns));
        for (Plot.Marker marker : plot.markers()) {
            int column = column(plot, marker.from(), columns);
            String labelled = "▲ " + marker.label();
            String text = plot.markers().size() <= 2 && column + labelled.length() <= columns ? labelled : "▲";
            line.replace(column, column + text.length(), text);
        }
        return line.toString().stripTrailing();
    }

    private static int column(Plot plot, double x, int columns) {
        // The small offset keeps rounding errors from moving a point on a column's edge into the previous column.
        return Math.min(columns - 1, (int) (plot.x().share(x) * columns + 1e-6));
    }

    private String paint(Text text) {
        return text.tone().paint(text.value(), isColoured);
    }
}
