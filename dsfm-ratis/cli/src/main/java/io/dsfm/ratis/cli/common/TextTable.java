package io.dsfm.ratis.cli.common;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A text table whose columns are as wide as their widest cell.
 *
 * <p>Threading: not thread-safe.
 */
public final class TextTable {

    private static final String GAP = "  ";

    private final List<String[]> rows = new ArrayList<>();
    private final String[] headings;

    /** Creates a table. A heading that starts with {@code >} makes its column right-aligned. */
    public TextTable(String... headings) {
        this.headings = headings;
        add(Arrays.stream(headings)
                .map(heading -> heading.replaceFirst("^>", ""))
                .toArray());
    }

    public void add(Object... cells) {
        if (cells.length != headings.length) {
            throw new IllegalArgumentException(
                    "wrong number of cells: cells=" + cells.length + ", columns=" + headings.length);
        }
        rows.add(Arrays.stream(cells).map(String::valueOf).toArray(String[]::new));
    }

    public void addPadded(String filler, Object... cells) {
        Object[] row = Arrays.copyOf(cells, headings.length);
        Arrays.fill(row, cells.length, row.length, filler);
        add(row);
    }

    /** Returns the heading and the rows, without trailing spaces. */
    public List<String> lines() {
        int[] widths = new int[headings.length];
        for (String[] row : rows) {
            for (int i = 0; i < row.length; i++) {
                widths[i] = Math.max(widths[i], row[i].length());
            }
        }
        List<String> lines = new ArrayList<>();
        for (String[] row : rows) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < row.length; i++) {
                String padding = " ".repeat(widths[i] - row[i].length());
                line.append(i == 0 ? "" : GAP)
                        .append(headings[i].startsWith(">") ? padding + row[i] : row[i] + padding);
            }
            lines.add(line.toString().stripTrailing());
        }
        return lines;
    }
}
