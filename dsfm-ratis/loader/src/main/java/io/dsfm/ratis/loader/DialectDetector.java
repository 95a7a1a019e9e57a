package io.dsfm.ratis.loader;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.dsfm.ratis.loader.RowFile.Row;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Recognises PostgreSQL's formats by their signatures, and takes any other file for CSV. A cell that the signature would give
 * another value stops the load if the signature is missing, so damage to one row cannot change the values of the others.
 */
final class DialectDetector {
    private static final Pattern COPY_SIGNATURE = Pattern.compile("\\\\N|\\\\\\\\x(?:[0-9a-f]{2})*+");
    private static final Pattern COPY_TEXT = Pattern.compile("(?:[^\\\\]++|\\\\[\\\\bfnrtv])*+");
    /** {@code COPY} would have doubled the backslashes of {@code C:\temp}. */
    private static final Pattern WINDOWS_PATH = Pattern.compile("[A-Z]:(?:\\\\[a-z]{2}[\\w .-]*+)++");
    /** A quoted cell of CSV, or its first part. */
    private static final Pattern QUOTED = Pattern.compile("\"(?:[^\"]++|\"\")*+\"?");
    /** Excel also quotes commas between tabs, and DuckDB quotes a number sign. */
    private static final Pattern NEEDS_QUOTES = Pattern.compile("^$|[\"\r\n,#]");

    private final CsvLayout layout;
    private final CsvHeader header;
    private final Notations notations;
    private @Nullable Cell copySignature;

    DialectDetector(CsvLayout layout, CsvHeader header, Notations notations) {
        this.layout = layout;
        this.header = header;
        this.notations = notations;
    }

    Dialect detect(InputFile file) throws IOException {
        String lastLine = "";
        Cell unlikeCopy = null;
        try (Lines lines = new Lines(file.open(), Dialect.COPY)) {
            for (String line = lines.next(); line != null; line = lines.next()) {
                lastLine = line;
                List<String> cells = line.contains("\\") || line.contains("\"") ? layout.split(line) : List.of();
                for (String text : cells) {
                    if (COPY_SIGNATURE.matcher(text).matches()) {
                        copySignature = isRow(cells) ? new Cell(lines.number(), "", text) : copySignature;
                    } else if (unlikeCopy == null
                            && (QUOTED.matcher(text).matches()
                                    || WINDOWS_PATH.matcher(text).matches()
                                    || !COPY_TEXT.matcher(text).matches())) {
                        unlikeCopy = new Cell(lines.number(), "", text);
                    }
                }
            }
        }
        boolean mayBePsql = layout.hasHeader() && (layout.separator() == '|' || layout.isSingleColumn());
        if (mayBePsql && Lines.FOOTER.matcher(lastLine).matches()) {
            return Dialect.PSQL;
        }
        if (copySignature == null || (layout.separator() != '\t' && !layout.isSingleColumn())) {
            return Dialect.CSV;
        }
        if (unlikeCopy != null) {
            throw unlikeCopy.ambiguity(
                    "CSV (--dialect csv)",
                    "PostgreSQL's text format (--dialect copy), since " + copySignature.describe());
        }
        return Dialect.COPY;
    }

    /** Refuses the file if a row that was read as CSV has other values in another dialect. */
    void requireOneReading(Row row) {
        boolean fitsHeader = header.misfit(row) == null;
        for (int i = 0; i < Math.min(row.cells().size(), header.names().size()); i++) {
            Cell cell = header.cell(row, i);
            FieldDescriptor field = header.field(i);
            if (row.quoted().get(i)) {
                checkQuoted(row, cell, field != null && Values.isText(field));
            } else if (field != null && fitsHeader) {
                checkUnquoted(cell, field);
            }
            if (fitsHeader && isOnlyCsv(row, i)) {
                notations.record("", cell, Dialect.CSV, /* isCertain= */ true, () -> textOrEscapes(cell));
            }
        }
    }

    /** Whether {@code COPY}'s text format cannot have this cell. */
    private boolean isOnlyCsv(Row row, int index) {
        Cell cell = header.cell(row, index);
        String text = cell.text();
        if (row.quoted().get(index)) {
            return text.indexOf(layout.separator()) >= 0 || text.contains("\n");
        }
        FieldDescriptor field = header.field(index);
        return cell.column().isEmpty()
                || (text.isEmpty() && field != null && !Values.isText(field))
                || (text.contains("\\") && !COPY_TEXT.matcher(text).matches());
    }

    private void checkQuoted(Row row, Cell cell, boolean isText) {
        String text = cell.text();
        String plain = "text with a quotation mark (--dialect plain, or copy for PostgreSQL's text format)";
        if ((text.contains("\n") || text.contains("\r")) && holdsRows(row)) {
            throw cell.withText('"' + text).ambiguity("a quoted cell that holds whole rows (--dialect csv)", plain);
        }
        if (isText
                && mayBeUnquoted()
                && text.indexOf(layout.separator()) < 0
                && !NEEDS_QUOTES.matcher(text).find()) {
            throw cell.withText('"' + text + '"').ambiguity("a quoted cell (--dialect csv)", plain);
        }
    }

    private void checkUnquoted(Cell cell, FieldDescriptor field) {
        String text = cell.text();
        if (text.isEmpty() && mayBeUnquoted() && field.hasPresence() && Values.isText(field)) {
            throw cell.ambiguity("a missing value (--dialect csv)", "empty text (--dialect copy)");
        }
        if (text.contains("\\") && COPY_TEXT.matcher(text).matches()) {
            if (mayBeUnquoted() || layout.isSingleColumn()) {
                throw textOrEscapes(cell);
            }
            if (!WINDOWS_PATH.matcher(text).matches()) {
                notations.record("", cell, Dialect.CSV, /* isCertain= */ false, () -> textOrEscapes(cell));
            }
        }
    }

    private static Cell.Refusal textOrEscapes(Cell cell) {
        return cell.ambiguity("text with backslashes (--dialect csv)", "PostgreSQL's escapes (--dialect copy)");
    }

    /** Whether the separator or a cell suggests a format that has no quoting. */
    private boolean mayBeUnquoted() {
        return layout.separator() == '\t' || layout.separator() == '|' || copySignature != null;
    }

    /** Whether a record of several lines would be several rows without its quoting. */
    private boolean holdsRows(Row row) {
        StringJoiner record = new StringJoiner(String.valueOf(layout.separator()));
        row.cells().forEach(text -> record.add(Objects.requireNonNullElse(text, "")));
        List<List<String>> lines = record.toString().lines().map(layout::split).toList();
        int width = header.names().size();
        // If the first line is no whole row, the last one may have the record's other cells.
        int end = lines.get(0).size() >= width ? lines.size() : lines.size() - 1;
        return width > 1 && lines.stream().limit(end).skip(1).anyMatch(this::isRow);
    }

    private boolean isRow(List<String> cells) {
        return cells.size() == header.names().size()
                && IntStream.range(0, cells.size())
                        .allMatch(i -> header.field(i) == null || Values.admits(header.field(i), cells.get(i)));
    }
}
