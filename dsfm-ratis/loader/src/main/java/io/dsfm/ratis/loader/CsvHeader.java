package io.dsfm.ratis.loader;

import static io.dsfm.ratis.loader.RowFile.require;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.dsfm.ratis.loader.RowFile.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Maps the columns of a CSV file to the fields of a request. */
final class CsvHeader {
    private final Descriptor type;
    private final List<String> ignored;

    /** Empty for a column without a name. */
    private final List<String> names = new ArrayList<>();

    /** Each column's path from the request to its field; empty if it has none. */
    private final List<List<FieldDescriptor>> paths = new ArrayList<>();

    /** The columns after this one have no names, and a value in them is a fault of its row. */
    private int lastNamed;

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

    /** Adds a last column without a name, whose cells must be empty. */
    void addEmptyColumn() {
        names.add("");
        paths.add(List.of());
    }

    List<String> names() {
        return names;
    }

    List<FieldDescriptor> path(int column) {
        return paths.get(column);
    }

    /** Returns null if the column sets no field. */
    @Nullable
    FieldDescriptor field(int column) {
        List<FieldDescriptor> path = column < paths.size() ? paths.get(column) : List.of();
        return path.isEmpty() ? null : path.get(path.size() - 1);
    }

    Cell cell(Row row, int column) {
        return new Cell(
                row.line(),
                column < names.size() ? names.get(column) : "",
                Objects.requireNonNullElse(row.cells().get(column), ""));
    }

    boolean isLeftOut(String name) {
        return RowFile.NOTES.contains(name) || ignored.contains(name);
    }

    /** Whether the cells of a column may have values, because it has a name or is left out. */
    boolean covers(int column) {
        return column <= lastNamed || (column < names.size() && isLeftOut(""));
    }

    /** Returns why a row does not fit, or null. Even an empty extra cell counts, since a stray separator may have moved it there. */
    @Nullable
    String misfit(Row row) {
        int size = row.cells().size();
        if (size <= lastNamed) {
            return "too few cells: the row ends before column '" + names.get(size) + "'";
        }
        for (int i = size - 1; !covers(i); i--) {
            if (i >= names.size() || !cell(row, i).text().isBlank()) {
                return "a cell has no header; quote cells that contain the separator, as psql --csv does";
            }
        }
        return null;
    }

    /**
     * Refuses the file if a column without a name has a value, other than the row numbers that pandas and R write first. Integers
     * may also be ids that have lost their header, unless the request's first field has its own column.
     */
    void requireNames(Row row, long rowsBefore, boolean isQuoted) {
        for (int i = 0; i < lastNamed && !isLeftOut(""); i++) {
            Cell cell = cell(row, i);
            if (!cell.column().isEmpty() || cell.text().isBlank()) {
                continue;
            }
            // pandas counts from 0, and R quotes its header.
            boolean mayBeIndex = isQuoted
                    || cell.text().equals(Long.toString(rowsBefore))
                    || paths.stream()
                            .anyMatch(path -> !path.isEmpty() && path.get(0).getIndex() == 0);
            if (i > 0 || !mayBeIndex || !RequestEncoder.isPlainNumber(cell.text(), false)) {
                throw cell.refusal("column " + (i + 1) + " has no name; name it, or use --ignore '' to leave it out");
            }
        }
    }
}
