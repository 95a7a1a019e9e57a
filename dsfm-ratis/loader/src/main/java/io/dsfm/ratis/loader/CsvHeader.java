package io.dsfm.ratis.loader;

import static io.dsfm.ratis.loader.RowFile.require;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.dsfm.ratis.loader.RowFile.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Maps the columns of a CSV file to the fields of a request, and decides about those that have no name. */
final class CsvHeader {
    private final Descriptor type;
    private final List<String> ignored;

    /** Empty for a column without a name. */
    private final List<String> names = new ArrayList<>();

    /** Each column's path from the request to its field; empty if it has none. */
    private final List<List<FieldDescriptor>> paths = new ArrayList<>();

    /** The columns after this one have no names, and a value in them is a fault of its row. */
    private int lastNamed;

    private long rows;
    /** The cell to name in a refusal: the first in a column without a name, preferably one that is no row number. */
    private @Nullable Cell firstUnnamed;

    private int unnamedColumn;
    /** Whether all cells without a column name are integers in the first column. */
    private boolean isIndexOfIntegers = true;
    /** Whether those cells count the rows from 0. */
    private boolean isIndexFromZero = true;

    CsvHeader(List<@Nullable String> cells, Descriptor type, InputFile options) {
        this.type = type;
        cells.forEach(cell -> names.add(cell == null ? "" : CsvRows.unescape(cell.strip(), false, ',')));
        ignored = options.ignored(type, names.contains(CsvDump.OTHER_KEY));
        for (String name : names) {
            if (!name.isEmpty()) {
                lastNamed = paths.size();
            }
            boolean hasField = !name.isEmpty() && !name.equals(CsvDump.UNKNOWN) && !isLeftOut(name);
            paths.add(hasField ? path(name) : List.of());
        }
    }

    private List<FieldDescriptor> path(String column) {
        List<FieldDescriptor> path = Fields.path(type, column);
        for (List<FieldDescriptor> other : paths) {
            int shared = Math.min(path.size(), other.size());
            boolean overlaps = shared > 0 && path.subList(0, shared).equals(other.subList(0, shared));
            require(!overlaps, "column '" + column + "' sets the same field as an earlier column");
        }
        return path;
    }

    List<String> names() {
        return names;
    }

    List<FieldDescriptor> path(int column) {
        return paths.get(column);
    }

    boolean isLeftOut(String name) {
        return RowFile.NOTES.contains(name) || ignored.contains(name);
    }

    /** Whether the cells of a column may have values, because it has a name or is left out. */
    boolean covers(int column) {
        return column <= lastNamed || (column < names.size() && isLeftOut(""));
    }

    boolean isShort(Row row) {
        return row.cells().size() <= lastNamed;
    }

    /** Takes note of a row that is not {@link #isShort short}. */
    void observe(Row row) {
        for (int i = 0; i < lastNamed; i++) {
            String text = row.cells().get(i);
            if (names.get(i).isEmpty() && text != null && !text.isBlank()) {
                boolean isInteger = i == 0 && RequestEncoder.isPlainNumber(text, false);
                if (firstUnnamed == null || (isIndexOfIntegers && !isInteger)) {
                    firstUnnamed = new Cell(row.line(), "", text);
                    unnamedColumn = i + 1;
                }
                isIndexOfIntegers &= isInteger;
                isIndexFromZero &= text.equals(Long.toString(rows));
            }
        }
        rows++;
    }

    /**
     * Leaves out the row numbers that pandas and R write first, and refuses the file if another column with values has no
     * name. Integers may also be ids that have lost their header, unless the request's first field has its own column.
     */
    void decide(boolean isQuoted, Consumer<String> notices) {
        if (firstUnnamed == null || isLeftOut("")) {
            return;
        }
        boolean hasFirstField =
                paths.stream().anyMatch(path -> !path.isEmpty() && path.get(0).getIndex() == 0);
        // pandas counts from 0, and R quotes its header.
        boolean holdsRowNumbers = isIndexOfIntegers && (isIndexFromZero || isQuoted || hasFirstField);
        if (!holdsRowNumbers) {
            throw firstUnnamed.refusal(
                    "column " + unnamedColumn + " has no name; name it, or use --ignore '' to leave it out");
        }
        notices.accept("the first column has no name and holds row numbers, so it is left out");
    }
}
