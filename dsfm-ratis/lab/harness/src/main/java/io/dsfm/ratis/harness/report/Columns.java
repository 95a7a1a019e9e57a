package io.dsfm.ratis.harness.report;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/** The columns of a {@link Table} with one row per item. Each heading is declared together with its cells. */
public final class Columns<T> {

    private final List<String> headings = new ArrayList<>();
    private final List<Function<T, ?>> cells = new ArrayList<>();

    /** Appends a column, which is right-aligned if its heading starts with {@code >}. */
    public Columns<T> add(String heading, Function<T, ?> cell) {
        headings.add(heading);
        cells.add(cell);
        return this;
    }

    public Table table(Collection<T> items) {
        Table table = new Table(headings.toArray(String[]::new));
        for (T item : items) {
            table.row(cells.stream().map(cell -> cell.apply(item)).toArray());
        }
        return table;
    }
}
