package io.dsfm.ratis.loader;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.dsfm.ratis.loader.RowFile.Row;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Recognises PostgreSQL's formats and unquoted text by their signatures, and takes any other file for CSV. If a signature would give
 * a cell another value, other cells must confirm CSV. So damage to one row cannot change the values of the others.
 */
final class DialectDetector {
    private static final Pattern COPY_SIGNATURE = Pattern.compile("\\\\N|\\\\\\\\x(?:[0-9a-f]{2})*+");
    private static final Pattern COPY_TEXT = Pattern.compile("(?:[^\\\\]++|\\\\[\\\\bfnrtv])*+");
    /** ClickHouse and MySQL also escape quotation marks and NUL. */
    private static final Pattern ESCAPED_TEXT = Pattern.compile("(?:[^\\\\]++|\\\\[\\\\bfnrtv0'\"])*+");
    /** {@code COPY} would have doubled the backslashes of {@code C:\temp}. */
    private static final Pattern WINDOWS_PATH = Pattern.compile("[A-Z]:(?:\\\\[a-z]{2}[\\w .-]*+)++");
    /** As an escape, {@code CORP\bob} would have a control character that text rarely has. */
    private static final Pattern UNLIKELY_ESCAPE = Pattern.compile("\\w\\\\[bfv]\\w");
    /** A backslash as {@code COPY} writes it. The start of {@code \\server} does not count. */
    private static final Pattern DOUBLED_BACKSLASH = Pattern.compile("[\\w:]\\\\\\\\");
    /** A quoted cell of CSV, or its first part. */
    private static final Pattern QUOTED = Pattern.compile("\"(?:[^\"]++|\"\")*+\"?");
    /** Excel also quotes commas between tabs, and DuckDB quotes a number sign. */
    private static final Pattern NEEDS_QUOTES = Pattern.compile("^$|[,#]");

    private static final String CSV_OPTION = "--dialect csv";

    private static final String UNQUOTED =
            "text with a quotation mark (--dialect plain, or copy for PostgreSQL's text format)";

    private enum Reading {
        /** Backslashes are text. */
        NOT_COPY,
        /** In a column of text, {@code \N} is a missing value. */
        ESCAPED_NULL,
        /** An empty cell is a missing value. */
        EMPTY_IS_MISSING,
        /** Quotation marks around a cell are not part of its text. */
        QUOTING
    }

    private final CsvLayout layout;
    private final CsvHeader header;
    /** Spreadsheets write a header and CRLF. By default, {@code COPY} writes neither. */
    private final boolean isLikeSpreadsheet;

    private final Evidence notCopy;
    private final Evidence escapedNull;
    private final Evidence quoting;
    private final Evidence emptyIsMissing;
    private final BitSet quotedColumns = new BitSet();
    private final BitSet unquotedColumns = new BitSet();
    private long rows;
    private @Nullable Cell copySignature;

    DialectDetector(FileHead head, CsvLayout layout, CsvHeader header, Notations notations) {
        this.layout = layout;
        this.header = header;
        isLikeSpreadsheet = layout.hasHeader() && head.hasCarriageReturns();
        notCopy = notations.of(Reading.NOT_COPY);
        escapedNull = notations.of(Reading.ESCAPED_NULL);
        quoting = notations.of(Reading.QUOTING);
        emptyIsMissing = notations.of(Reading.EMPTY_IS_MISSING);
    }

    Dialect detect(InputFile file) throws IOException {
        String lastLine = "";
        Cell unlikeCopy = null;
        boolean hasQuotedCell = false;
        boolean hasLiteralQuotes = false;
        try (Lines lines = new Lines(file.open(), Dialect.COPY)) {
            for (String line = lines.next(); line != null; line = lines.next()) {
                lastLine = line;
                List<String> cells = line.contains("\\") || line.contains("\"") ? layout.split(line) : List.of();
                for (String text : cells) {
                    boolean isQuoted = QUOTED.matcher(text.strip()).matches();
                    hasQuotedCell |= isQuoted;
                    hasLiteralQuotes |= !isQuoted && text.startsWith("\"") && isRow(cells);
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
            // A cell such as "Weird Al" Yankovic is not CSV. Without a quoted cell, the other rows read the same either
            // way.
            boolean isPlain = isOftenUnquoted() && hasLiteralQuotes && !hasQuotedCell;
            return isPlain && file.apostrophes == null ? Dialect.PLAIN : Dialect.CSV;
        }
        if (unlikeCopy != null) {
            throw unlikeCopy.ambiguity(
                    "CSV (--dialect csv)",
                    "PostgreSQL's text format (--dialect copy), since " + copySignature.describe());
        }
        observeEscapedNulls(file);
        return Dialect.COPY;
    }

    /** In CSV with tabs, {@code \N} would be text. Only a column that cannot hold text rules that out. */
    private void observeEscapedNulls(InputFile file) throws IOException {
        try (CellReader all = new CellReader(file.open(), layout, Dialect.COPY)) {
            all.readHeader();
            for (Row row = all.next(); row != null; row = all.next()) {
                for (int i = 0; i < row.cells().size(); i++) {
                    if (row.cells().get(i) == null && header.field(i) != null) {
                        observeEscapedNull(header.cell(row, i).withText("\\N"), header.field(i));
                    }
                }
            }
        }
    }

    private void observeEscapedNull(Cell cell, FieldDescriptor field) {
        if (Values.mayBeText(field)) {
            escapedNull.warnUnlessConfirmed(
                    () -> cell.ambiguity("a missing value (--dialect copy)", "that text (--dialect csv --null '')"));
        } else {
            escapedNull.confirm();
        }
    }

    /** Gathers the evidence of a row that was read without escapes. */
    void observe(Row row) {
        rows++;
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
                emptyIsMissing.confirm();
                if (row.quoted().get(i) || !mayBeFromEscapingWriter(cell)) {
                    notCopy.confirm();
                }
            }
            if (row.quoted().get(i)) {
                quotedColumns.set(i);
            } else if (!cell.text().isEmpty() && !Values.isNullWord(cell.text())) {
                unquotedColumns.set(i);
            }
        }
    }

    /** Adds the evidence that only the whole file gives: some programs quote every cell of a text column. */
    void onEnd() {
        if (rows > 1 && quotedColumns.stream().anyMatch(column -> !unquotedColumns.get(column))) {
            quoting.presume(CSV_OPTION);
        }
    }

    /** Whether {@code COPY}'s text format cannot have this cell. */
    private boolean isOnlyCsv(Row row, int index) {
        Cell cell = header.cell(row, index);
        String text = cell.text();
        if (row.quoted().get(index)) {
            return text.indexOf(layout.separator()) >= 0 || text.contains("\n") || text.contains("\"");
        }
        FieldDescriptor field = header.field(index);
        return cell.column().isEmpty()
                || (text.isEmpty() && field != null && !Values.isText(field))
                || (text.contains("\\")
                        && !text.equals("\\N")
                        && !COPY_TEXT.matcher(text).matches());
    }

    /** Whether another database, or {@code COPY} with {@code NULL ''}, may have written this unquoted cell. */
    private boolean mayBeFromEscapingWriter(Cell cell) {
        return (mayBeUnquoted() || layout.isSingleColumn())
                && !cell.column().isEmpty()
                && ESCAPED_TEXT.matcher(cell.text()).matches();
    }

    private void checkQuoted(Row row, Cell cell, boolean isText) {
        String text = cell.text();
        boolean hasLineBreak = text.contains("\n") || text.contains("\r");
        if (hasLineBreak && holdsRows(row)) {
            throw cell.withText('"' + text).ambiguity("a quoted cell that holds whole rows (--dialect csv)", UNQUOTED);
        }
        if (hasLineBreak || text.indexOf(layout.separator()) >= 0 || text.contains("\"")) {
            if (header.misfit(row) == null) {
                quoting.confirm();
            }
        } else if (NEEDS_QUOTES.matcher(text).find()) {
            if (isLikeSpreadsheet || !text.contains(",")) {
                quoting.hint(CSV_OPTION);
            }
            if (isText && mayBeUnquoted()) {
                quoting.warnUnlessConfirmed(() -> quotesOrText(cell));
            }
        } else if (isText && mayBeUnquoted()) {
            quoting.doubt(() -> quotesOrText(cell));
        }
    }

    private static Cell.Refusal quotesOrText(Cell cell) {
        return cell.withText('"' + cell.text() + '"').ambiguity("a quoted cell (--dialect csv)", UNQUOTED);
    }

    private void checkUnquoted(Cell cell, FieldDescriptor field) {
        String text = cell.text();
        boolean mayBeEmptyText = text.isEmpty() && field.hasPresence() && Values.isText(field);
        boolean mayBeCopy = copySignature != null || (isOftenUnquoted() && !isLikeSpreadsheet);
        if (mayBeEmptyText && (mayBeCopy || !layout.hasHeader())) {
            Supplier<Cell.Refusal> readings =
                    () -> cell.ambiguity("a missing value (--dialect csv)", "empty text (--dialect copy)");
            boolean isLikeCopy = copySignature != null || (isOftenUnquoted() && !layout.hasHeader());
            if (isLikeCopy) {
                emptyIsMissing.doubt(readings);
            } else {
                emptyIsMissing.warnUnlessConfirmed(readings);
            }
        }
        if (text.contains("\\") && COPY_TEXT.matcher(text).matches()) {
            checkEscapes(cell);
        }
    }

    /** Observes a cell whose backslashes could all be escapes. */
    private void checkEscapes(Cell cell) {
        String text = cell.text();
        boolean hasCopyLayout = layout.separator() == '\t' || layout.isSingleColumn() || copySignature != null;
        if (hasCopyLayout || DOUBLED_BACKSLASH.matcher(text).find()) {
            notCopy.doubt(() -> textOrEscapes(cell));
        } else if (WINDOWS_PATH.matcher(text).matches()
                || UNLIKELY_ESCAPE.matcher(text).find()) {
            notCopy.hint(CSV_OPTION);
            notCopy.warnUnlessConfirmed(() -> textOrEscapes(cell));
        } else if (isOftenUnquoted()) {
            notCopy.doubt(() -> textOrEscapes(cell));
        } else {
            notCopy.warnUnlessConfirmed(() -> textOrEscapes(cell));
        }
    }

    private static Cell.Refusal textOrEscapes(Cell cell) {
        return cell.ambiguity("text with backslashes (--dialect csv)", "PostgreSQL's escapes (--dialect copy)");
    }

    /** Whether the separator or a cell suggests a format that has no quoting. */
    private boolean mayBeUnquoted() {
        return isOftenUnquoted() || copySignature != null;
    }

    private boolean isOftenUnquoted() {
        return layout.separator() == '\t' || layout.separator() == '|';
    }

    /** Whether a record of several lines would be several rows without its quoting. */
    private boolean holdsRows(Row row) {
        StringJoiner record = new StringJoiner(String.valueOf(layout.separator()));
        row.cells().forEach(text -> record.add(Objects.requireNonNullElse(text, "")));
        List<List<String>> lines = record.toString().lines().map(layout::split).toList();
        int width = header.names().size();
        // If the first line is no whole row, the last one may have the record's other cells.
        List<String> first = lines.get(0);
        int surplus = first.size() - width;
        boolean isFirstWhole =
                surplus >= 0 && (isRow(first.subList(0, width)) || isRow(first.subList(surplus, first.size())));
        int end = isFirstWhole ? lines.size() : lines.size() - 1;
        return width > 1 && lines.stream().limit(end).skip(1).anyMatch(this::isRow);
    }

    private boolean isRow(List<String> cells) {
        return cells.size() == header.names().size()
                && IntStream.range(0, cells.size())
                        .allMatch(i -> header.field(i) == null || Values.admits(header.field(i), cells.get(i)));
    }
}
