package io.dsfm.ratis.loader;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import io.dsfm.ratis.loader.RowFile.Row;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Splits a file into rows of cells, in one dialect. A cell without a value is null or empty, and empty rows are skipped.
 *
 * <p>Failure: {@link IllegalArgumentException} if the file is not in that dialect.
 */
final class CellReader implements Closeable {
    /** In a table that psql has aligned, a bar without spaces around it is part of a value. */
    private static final Pattern ALIGNED_BAR = Pattern.compile("(?<= )\\|(?= |$)");

    private final CsvLayout layout;
    private final Dialect dialect;
    private final Lines lines;
    private final @Nullable Iterator<Row> records;

    CellReader(BufferedReader in, CsvLayout layout, Dialect dialect) {
        this.layout = layout;
        this.dialect = dialect;
        lines = new Lines(in, dialect);
        records = dialect == Dialect.CSV ? records(in) : null;
    }

    private Iterator<Row> records(BufferedReader in) {
        var handler = new AbstractBaseCsvCallbackHandler<Row>() {
            private List<@Nullable String> cells = new ArrayList<>();
            private BitSet quoted = new BitSet();

            @Override
            protected void handleField(int index, char[] buffer, int offset, int length, boolean isQuoted) {
                String cell = new String(buffer, offset, length);
                quoted.set(index, isQuoted);
                cells.add(isQuoted || length > 0 ? cell : null);
            }

            @Override
            protected Row buildRecord() {
                Row row = new Row(getStartingLineNumber(), cells, quoted);
                cells = new ArrayList<>(cells.size());
                quoted = new BitSet();
                return row;
            }
        };
        return CsvReader.builder()
                .fieldSeparator(layout.separator())
                .trimWhitespacesAroundQuotes(layout.isPadded())
                .skipEmptyLines(false)
                .allowUnclosedQuote(false)
                .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                .build(handler, in)
                .iterator();
    }

    /** Reads past the lines before the first row, and returns the header's cells; none if the file has no header. */
    List<@Nullable String> readHeader() throws IOException {
        if (layout.hasSeparatorLine()) {
            next();
        }
        Row header = layout.hasHeader() ? next() : null;
        return header == null ? List.of() : header.cells();
    }

    /** Returns the next row, or null at the end. */
    @Nullable
    Row next() throws IOException {
        for (Row row = nextRecord(); row != null; row = nextRecord()) {
            if (hasData(row)) {
                return row;
            }
        }
        return null;
    }

    /** Spreadsheets add filler rows. PostgreSQL and DSFM do not, so their blank text is data. */
    private boolean hasData(Row row) {
        return dialect == Dialect.COPY
                || row.cells().stream().anyMatch(cell -> cell != null && (layout.isOwn() || !cell.isBlank()));
    }

    private @Nullable Row nextRecord() throws IOException {
        if (records == null) {
            String line = lines.next();
            return line == null ? null : new Row(lines.number(), split(line), new BitSet());
        }
        try {
            return records.hasNext() ? records.next() : null;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (CsvParseException e) {
            String cause = e.getCause() == null ? "" : ": " + e.getCause().getMessage();
            throw new IllegalArgumentException(
                    "broken quoting: " + e.getMessage() + cause + "; if quotation marks are text, use --dialect plain",
                    e);
        }
    }

    private List<@Nullable String> split(String line) {
        if (dialect == Dialect.COPY) {
            return splitCopy(line);
        }
        boolean isAligned = layout.isAligned() && !layout.isSingleColumn();
        return isAligned ? List.of(ALIGNED_BAR.split(line, -1)) : layout.split(line);
    }

    private List<@Nullable String> splitCopy(String line) {
        List<@Nullable String> cells = new ArrayList<>();
        char separator = layout.isSingleColumn() ? '\t' : layout.separator();
        int start = 0;
        for (int i = 0; i <= line.length(); i++) {
            if (i == line.length() || line.charAt(i) == separator) {
                String cell = line.substring(start, i);
                cells.add(cell.equals("\\N") ? null : Lines.unescapeCopy(cell));
                start = i + 1;
            } else if (line.charAt(i) == '\\') {
                i++; // an escaped separator does not end the cell
                if (i == line.length()) {
                    throw new Cell(lines.number(), "", line)
                            .refusal("a backslash ends the line; export the file as CSV");
                }
            }
        }
        return cells;
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
