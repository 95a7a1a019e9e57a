package io.dsfm.ratis.loader;

import io.dsfm.ratis.loader.RowFile.Row;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the dialect of a CSV file from all of its lines, and refuses a file whose values differ between two dialects that
 * both fit. Files with commas or semicolons are normally quoted, whereas those with tabs or bars are often not.
 */
final class DialectDetector {
    private static final Pattern COPY_TEXT = Pattern.compile("(?:[^\\\\]++|\\\\[\\\\bfnrtv])*+");
    private static final Pattern COPY_BYTES = Pattern.compile("\\\\\\\\x(?:[0-9a-f]{2})*+");

    private final RowFile.Source source;
    private final FileHead head;
    private final CsvLayout layout;
    private final int width;
    private final Predicate<List<String>> isRow;

    // What the lines show.
    private String lastLine = "";
    private boolean hasQuotes;
    /** Whether every line splits into {@code width} cells. Not tracked between commas, where it decides nothing. */
    private boolean hasEvenLines = true;
    /** Whether a backslash starts no escape that {@code COPY} writes. */
    private boolean hasStrayBackslash;

    /** The first {@code \N} or {@code \\x00}, which are unlikely text. */
    private @Nullable Cell copyMarker;

    /** The first cell whose backslashes could all be escapes, but also text, as in a Windows path. */
    private @Nullable Cell copyEscape;

    // What the records show, if the file is read as quoted.
    private boolean provesQuoting;
    /** Whether a quoted cell has what {@code COPY} would have escaped. Quotes alone may be text there, as in JSON. */
    private boolean rulesOutCopy;

    private @Nullable IllegalArgumentException brokenQuoting;
    /** The first quoted cell whose lines look like rows of their own. */
    private @Nullable Cell swallowedRows;
    /** By column: the first quoted cell that needs no quotes. */
    private final Map<Integer, Cell> needlessQuotes = new TreeMap<>();

    private final BitSet hasUnquotedCell = new BitSet();

    /** {@code isRow} tells whether {@code width} cells could be a row of the file. */
    DialectDetector(RowFile.Source source, FileHead head, CsvLayout layout, int width, Predicate<List<String>> isRow) {
        this.source = source;
        this.head = head;
        this.layout = layout;
        this.width = width;
        this.isRow = isRow;
    }

    Dialect detect() throws IOException {
        if (layout.isAligned()) {
            return Dialect.PSQL;
        }
        if (layout.isOwn() || layout.quotesAll() || layout.hasSeparatorLine()) {
            return Dialect.CSV;
        }
        readLines();
        boolean mayBePsql = layout.hasHeader() && (layout.separator() == '|' || layout.isSingleColumn());
        if (mayBePsql && Lines.FOOTER.matcher(lastLine).matches()) {
            return Dialect.PSQL;
        }
        if (hasQuotes) {
            readRecords();
        }
        if (isCopy()) {
            return Dialect.COPY;
        }
        return isPlain() ? Dialect.PLAIN : Dialect.CSV;
    }

    /** Whether backslashes are PostgreSQL's escapes. Refuses the file if they may be either escapes or text. */
    private boolean isCopy() {
        boolean hasCopySeparator = layout.separator() == '\t' || layout.isSingleColumn();
        if (hasStrayBackslash) {
            return false;
        }
        if (hasCopySeparator && copyMarker != null && !provesQuoting) {
            return true;
        }
        boolean mayBeCopy = copyMarker != null || (hasCopySeparator && !rulesOutCopy);
        boolean hasDoubtfulEscape = copyEscape != null && mayBeCopy;
        boolean hasMarkerAndQuotes = copyMarker != null && layout.separator() == '\t';
        if (hasDoubtfulEscape || hasMarkerAndQuotes) {
            Cell doubtful = hasDoubtfulEscape ? copyEscape : copyMarker;
            throw doubtful.refusal("a backslash may be an escape or text; use --dialect copy for PostgreSQL's text"
                    + " format, or else --dialect csv if cells may be quoted, or --dialect plain");
        }
        return false;
    }

    /** Whether quotation marks are text. Refuses the file if that is unclear, or if its quoting is broken. */
    private boolean isPlain() {
        boolean isOftenPlain = layout.separator() == '\t' || layout.separator() == '|';
        if (brokenQuoting != null) {
            boolean mayBeCutShort = lastLine.chars().filter(each -> each == '"').count() % 2 == 1;
            boolean fitsPlain = isOftenPlain && hasEvenLines;
            boolean mayBeDamagedCsv = provesQuoting || mayBeCutShort;
            if (fitsPlain && !mayBeDamagedCsv) {
                return true;
            }
            throw brokenQuoting;
        }
        String advice = "; use --dialect plain if quotation marks are text, or --dialect csv";
        if (swallowedRows != null && !provesQuoting) {
            throw swallowedRows.refusal("if the quotation mark opens a cell, that cell holds whole rows" + advice);
        }
        if (isOftenPlain && !provesQuoting && !needlessQuotes.isEmpty()) {
            throw needlessQuotes.values().iterator().next().refusal("the cell needs no quotes" + advice);
        }
        return false;
    }

    private void readLines() throws IOException {
        try (Lines lines = new Lines(source.open(), Dialect.COPY)) {
            for (String line = lines.next(); line != null; line = lines.next()) {
                lastLine = line;
                hasQuotes |= line.indexOf('"') >= 0;
                boolean hasBackslash = line.indexOf('\\') >= 0;
                if (hasBackslash || (hasEvenLines && layout.separator() != ',')) {
                    List<String> cells = layout.split(line);
                    hasEvenLines &= cells.size() == width;
                    for (int i = 0; hasBackslash && i < cells.size(); i++) {
                        observeBackslashes(new Cell(lines.number(), "", cells.get(i)));
                    }
                }
            }
        }
    }

    private void observeBackslashes(Cell cell) {
        String text = cell.text();
        if (text.equals("\\N") || COPY_BYTES.matcher(text).matches()) {
            copyMarker = Objects.requireNonNullElse(copyMarker, cell);
        } else if (!COPY_TEXT.matcher(text).matches()) {
            hasStrayBackslash = true;
        } else if (text.contains("\\")) {
            copyEscape = Objects.requireNonNullElse(copyEscape, cell);
        }
    }

    private void readRecords() throws IOException {
        try (CellReader records = new CellReader(source.open(), layout, Dialect.CSV)) {
            records.readHeader();
            for (Row row = records.next(); row != null && !rulesOutCopy; row = records.next()) {
                observeQuotes(row);
            }
            // Some programs quote every cell of a text column.
            provesQuoting |=
                    swallowedRows == null && needlessQuotes.keySet().stream().anyMatch(i -> !hasUnquotedCell.get(i));
        } catch (IllegalArgumentException e) {
            brokenQuoting = e;
        }
    }

    private void observeQuotes(Row row) {
        for (int i = 0; i < row.cells().size(); i++) {
            String text = row.cells().get(i);
            if (text == null) {
                continue;
            }
            if (!row.quoted().get(i)) {
                hasUnquotedCell.set(i, hasUnquotedCell.get(i) || !NullMarkers.isCommon(text));
                continue;
            }
            Cell cell = new Cell(row.line(), "", '"' + text + '"');
            if (hasLineBreak(text) && holdsRows(row)) {
                swallowedRows = Objects.requireNonNullElse(swallowedRows, cell);
            } else if (needsQuotes(text) && row.cells().size() >= width) {
                provesQuoting = true;
                rulesOutCopy |= hasLineBreak(text) || text.indexOf('\t') >= 0 || text.contains("\"");
            } else {
                needlessQuotes.putIfAbsent(i, cell);
            }
        }
    }

    /** Excel also quotes commas between tabs, and DuckDB quotes a number sign. */
    private boolean needsQuotes(String text) {
        return text.isEmpty()
                || hasLineBreak(text)
                || text.indexOf(layout.separator()) >= 0
                || text.contains("\"")
                || text.contains("#")
                || (text.contains(",") && head.hasCarriageReturns());
    }

    /** Whether the first and the last line of a record would be rows without its quoting. */
    private boolean holdsRows(Row row) {
        StringJoiner record = new StringJoiner(String.valueOf(layout.separator()));
        for (int i = 0; i < row.cells().size(); i++) {
            String text = Objects.requireNonNullElse(row.cells().get(i), "");
            record.add(row.quoted().get(i) ? '"' + text + '"' : text);
        }
        List<String> lines = record.toString().lines().toList();
        return width > 1 && isRow(lines.get(0)) && isRow(lines.get(lines.size() - 1));
    }

    private boolean isRow(String line) {
        List<String> cells = layout.split(line);
        return cells.size() == width && isRow.test(cells);
    }

    private static boolean hasLineBreak(String text) {
        return text.indexOf('\n') >= 0 || text.indexOf('\r') >= 0;
    }
}
