package io.dsfm.ratis.loader;

import static io.dsfm.ratis.loader.RowFile.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A file of separated cells, whose header or {@code --columns} names the fields of a request. */
public final class CsvFile implements RowFile {
    /** What a spreadsheet leaves in place of a long number or a formula. */
    private static final Pattern DAMAGED = Pattern.compile("\\d([.,]\\d+)?E\\+\\d\\d|#N/A|#[A-Z/0]+[!?]|=\"\\w*\"");

    /** The values of other fields than text that are no formula, and so need no apostrophe. */
    private static final Pattern HARMLESS = Pattern.compile("(?s)-[\\d.,]+([eE][-+]?\\d+)?|\\w.*");

    private final CsvLayout layout;
    private final CsvHeader header;
    private final Dialect dialect;
    private final NullMarkers nulls;

    /** Null where a column sets no field. */
    private final List<@Nullable Column> columns = new ArrayList<>();

    private final CellReader records;
    private long total;

    /** The first text that loses an apostrophe in a file that DSFM did not write. */
    private @Nullable Cell firstUnescaped;

    CsvFile(Source source, FileHead head, Descriptor type, InputFile options, Consumer<String> notices)
            throws IOException {
        layout = CsvLayout.of(head, options.columns.size());
        Dialect likely = Objects.requireNonNullElse(options.dialect, layout.isAligned() ? Dialect.PSQL : Dialect.CSV);
        try (CellReader start = new CellReader(source.open(), layout, likely)) {
            header = new CsvHeader(layout.hasHeader() ? start.readHeader() : options.columns, type, options);
        }
        for (String name : header.names()) {
            List<FieldDescriptor> path = header.path(columns.size());
            columns.add(
                    path.isEmpty() ? null : new Column(name, path.get(path.size() - 1), options, /* isCsv= */ true));
        }
        dialect = options.dialect != null
                ? options.dialect
                : new DialectDetector(source, head, layout, columns.size(), this::admits).detect();
        nulls = new NullMarkers(options.nullMarker);
        try (CellReader all = new CellReader(source.open(), layout, dialect)) {
            all.readHeader();
            for (Row row = all.next(); row != null; row = all.next(), total++) {
                observe(row);
            }
        }
        decide(notices);
        records = new CellReader(source.open(), layout, dialect);
        records.readHeader();
    }

    private boolean admits(List<String> cells) {
        return IntStream.range(0, cells.size())
                .allMatch(i -> columns.get(i) == null || columns.get(i).admits(cells.get(i)));
    }

    /** Gathers evidence of the formats from one row of the first reading. */
    private void observe(Row row) {
        if (header.isShort(row) || isOverlong(row)) {
            return; // it will be rejected, and its cells may be in the wrong columns
        }
        header.observe(row);
        for (int i = 0; i < Math.min(columns.size(), row.cells().size()); i++) {
            Column column = columns.get(i);
            String cell = row.cells().get(i);
            if (column == null) {
                continue;
            }
            boolean mayBeText = column.isText() || column.isFreeForm();
            if (mayBeText && cell != null) {
                observeText(
                        new Cell(row.line(), header.names().get(i), cell),
                        row.quoted().get(i));
            }
            try {
                // Reading a value is what lets its column gather evidence. A string has none to give.
                boolean isUnset = !column.isString() && value(row, i) == null;
                if (isUnset && !mayBeText) {
                    nulls.observeUnset(Objects.requireNonNullElse(cell, ""));
                }
            } catch (IllegalArgumentException e) {
                // The row is rejected when its turn comes.
            }
        }
    }

    private void observeText(Cell cell, boolean isQuoted) {
        nulls.observeText(cell, isQuoted);
        boolean mayBeEscaped = cell.text().startsWith("'") && !layout.isOwn();
        if (mayBeEscaped && firstUnescaped == null && !text(cell.text()).equals(cell.text())) {
            firstUnescaped = cell;
        }
    }

    /** Ends the first reading, or refuses the file. */
    private void decide(Consumer<String> notices) {
        header.decide(layout.quotesAll(), notices);
        if (!isFromDatabase() && !layout.isOwn()) {
            nulls.decide(layout.quotesAll());
        }
        if (firstUnescaped != null) {
            notices.accept(firstUnescaped.warning(
                    "an apostrophe before a number or formula marks it as text, and is removed; double it to keep it"));
        }
        List<Column> loaded = columns.stream().filter(Objects::nonNull).toList();
        // Locales with a decimal comma normally separate cells with semicolons.
        boolean impliesPoint = (isFromDatabase() || layout.separator() == ',')
                && loaded.stream().noneMatch(Column::showsDecimalComma);
        loaded.forEach(column -> column.decide(impliesPoint));
    }

    private boolean isFromDatabase() {
        return dialect == Dialect.COPY || dialect == Dialect.PSQL;
    }

    @Override
    public long total() {
        return total;
    }

    @Override
    public boolean hasUsualDialect() {
        return dialect == Dialect.CSV;
    }

    @Override
    public @Nullable Row next() throws IOException {
        return records.next();
    }

    @Override
    public ObjectNode request(Row row) {
        List<@Nullable String> cells = row.cells();
        require(layout.isOwn() || dialect == Dialect.COPY || !repeatsHeader(cells), "the row repeats the header");
        require(
                !isOverlong(row),
                dialect == Dialect.PSQL
                        ? "a value contains the separator; export with psql --csv"
                        : "a cell has no header; quote cells that contain the separator");
        if (header.isShort(row)) {
            String missing = header.names().get(cells.size());
            throw new IllegalArgumentException("too few cells: the row ends before column '" + missing + "'");
        }
        ObjectNode request = JSON.createObjectNode();
        for (int i = 0; i < Math.min(columns.size(), cells.size()); i++) {
            String name = header.names().get(i);
            if (columns.get(i) != null) {
                set(request, header.path(i), value(row, i));
            } else if (name.equals(CsvDump.UNKNOWN) && !header.isLeftOut(name) && cells.get(i) != null) {
                request.put(name, text(cells.get(i)));
            }
        }
        return request;
    }

    private boolean repeatsHeader(List<@Nullable String> cells) {
        return cells.size() == columns.size()
                && IntStream.range(0, cells.size())
                        .allMatch(i -> header.names().get(i).equals(Objects.requireNonNullElse(cells.get(i), "")));
    }

    private boolean isOverlong(Row row) {
        if (isFromDatabase()) { // only spreadsheets add empty cells
            return row.cells().size() > columns.size();
        }
        for (int i = row.cells().size() - 1; !header.covers(i); i--) {
            String cell = row.cells().get(i);
            if (cell != null && !cell.isBlank()) {
                return true;
            }
        }
        return false;
    }

    private static void set(ObjectNode request, List<FieldDescriptor> path, @Nullable JsonNode value) {
        if (value == null) {
            return;
        }
        ObjectNode parent = request;
        for (int i = 0; i < path.size() - 1; i++) {
            parent = parent.withObjectProperty(path.get(i).getName());
        }
        parent.set(path.get(path.size() - 1).getName(), value);
    }

    /** Returns null if the cell leaves its field unset. */
    private @Nullable JsonNode value(Row row, int index) {
        String cell = cell(row, index);
        if (cell == null) {
            return null;
        }
        Column column = columns.get(index);
        if (column.isString() && isDamaged(cell)) {
            throw new Cell(row.line(), header.names().get(index), cell)
                    .rejection(
                            "a spreadsheet has replaced the value; if this is the text, put an apostrophe before it");
        }
        String text = text(cell);
        boolean isMarkedAsText = column.isFreeForm() && cell.startsWith("'");
        return isMarkedAsText ? TextNode.valueOf(text) : column.readCell(text, row.line());
    }

    private @Nullable String cell(Row row, int index) {
        String cell = row.cells().get(index);
        boolean isMarker = cell != null && !cell.isEmpty() && !row.quoted().get(index) && nulls.isMarker(cell);
        return isMarker ? null : cell;
    }

    /** Removes the apostrophes that protect text from spreadsheets. No spreadsheet writes the other dialects. */
    private String text(String cell) {
        return dialect == Dialect.CSV ? CsvRows.unescape(cell, layout.isOwn(), layout.separator()) : cell;
    }

    private boolean isDamaged(String cell) {
        return dialect == Dialect.CSV
                && cell.compareTo(">") < 0 // spares most matches, since digits, '#' and '=' sort before letters
                && DAMAGED.matcher(cell).matches();
    }

    @Override
    public String rejected(Row row, String reason, boolean isFirst) {
        StringWriter out = new StringWriter();
        var csv = CsvRows.writer(out, rejectedSeparator());
        if (isFirst) {
            out.write('\ufeff');
            List<String> names = new ArrayList<>(NOTES);
            header.names().stream().filter(name -> !NOTES.contains(name)).forEach(name -> names.add(escape(name)));
            csv.writeRecord(names);
        }
        List<@Nullable String> cells = new ArrayList<>(List.of(Long.toString(row.line()), escape(reason)));
        for (int i = 0; i < row.cells().size(); i++) {
            if (i >= columns.size() || !NOTES.contains(header.names().get(i))) {
                cells.add(rejectedCell(row, i));
            }
        }
        csv.writeRecord(cells);
        return out.toString();
    }

    /** Escapes a rejected cell for spreadsheets, without changing what it loads as. */
    private @Nullable String rejectedCell(Row row, int index) {
        String cell = cell(row, index);
        if (cell == null || (header.covers(index) && header.names().get(index).isEmpty())) {
            return null;
        }
        if (isDamaged(cell)) {
            return cell;
        }
        Column column = index < columns.size() ? columns.get(index) : null;
        String text = column == null ? text(cell) : column.standalone(text(cell));
        boolean isHarmless =
                (column == null || !column.isText()) && HARMLESS.matcher(cell).matches();
        return isHarmless ? CsvRows.escapeInside(text, rejectedSeparator()) : escape(text);
    }

    private String escape(String text) {
        return CsvRows.escape(text, rejectedSeparator());
    }

    /** Rejected rows are always quoted CSV. Commas keep a database's decimal point implied. */
    private char rejectedSeparator() {
        return isFromDatabase() ? ',' : layout.separator();
    }

    @Override
    public void close() throws IOException {
        records.close();
    }
}
