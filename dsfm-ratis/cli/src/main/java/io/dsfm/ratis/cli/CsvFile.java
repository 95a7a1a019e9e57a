package io.dsfm.ratis.cli;

import static io.dsfm.ratis.cli.RowFile.require;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A CSV file whose header names the fields of a request. The header also shows the file's dialect. */
final class CsvFile implements RowFile {
    private final char separator;
    private final Iterator<Row> records;
    private final List<@Nullable String> header;
    private final CsvCells values;

    /** Each column's path from the request to its field; empty if the column is left out. */
    private final List<List<FieldDescriptor>> paths = new ArrayList<>();

    CsvFile(BufferedReader in, String first, Descriptor type, FileLoad options) throws IOException {
        separator = (first.replaceAll("\"(?!sep=)[^\"]*\"|[^,;\t|]", "") + ",").charAt(0);
        boolean isPadded = first.contains(separator + " ");
        boolean quotesAll = first.startsWith("\"") && first.endsWith("\"");
        var handler = new AbstractBaseCsvCallbackHandler<Row>() {
            private final List<@Nullable String> cells = new ArrayList<>();

            @Override
            protected void handleField(int index, char[] buffer, int offset, int length, boolean isQuoted) {
                String cell = new String(buffer, offset, length);
                String text = isPadded && !isQuoted ? cell.strip() : cell;
                cells.add(text.isEmpty() && (quotesAll || !isQuoted) ? null : text);
            }

            @Override
            protected Row buildRecord() {
                Row row = new Row(getStartingLineNumber(), new ArrayList<>(cells));
                cells.clear();
                return row;
            }
        };
        records = CsvReader.builder()
                .fieldSeparator(separator)
                .trimWhitespacesAroundQuotes(isPadded)
                .skipEmptyLines(false)
                .allowUnclosedQuote(false)
                .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
                .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                .build(handler, in)
                .iterator();
        if (first.matches("(?i)\"?sep=.*")) {
            next();
        }
        Row names = next();
        header = new ArrayList<>(names == null ? List.of() : names.cells());
        header.replaceAll(name -> isBlank(name) ? null : name.strip());
        for (String name : header) {
            boolean isIgnored = name == null || NOTES.contains(name) || options.ignored.contains(name);
            paths.add(isIgnored ? List.of() : path(type, name));
        }
        values = new CsvCells(options, separator == ',');
    }

    private List<FieldDescriptor> path(Descriptor request, String column) {
        List<FieldDescriptor> path = new ArrayList<>();
        Descriptor type = request;
        for (String name : column.split("\\.", -1)) {
            FieldDescriptor field = type == null ? null : CsvCells.find(type.getFields(), name);
            if (field == null) {
                throw RowFile.unknownColumn(column, type == null ? request : type);
            }
            path.add(field);
            type = field.getJavaType() == JavaType.MESSAGE && !field.isRepeated() ? field.getMessageType() : null;
        }
        for (List<FieldDescriptor> other : paths) {
            int shared = Math.min(path.size(), other.size());
            boolean overlaps = shared > 0 && path.subList(0, shared).equals(other.subList(0, shared));
            require(!overlaps, "column '" + column + "' sets the same field as an earlier column");
        }
        return path;
    }

    @Override
    public @Nullable Row next() throws IOException {
        try {
            while (records.hasNext()) {
                Row row = records.next();
                for (String cell : row.cells()) {
                    if (!isBlank(cell)) {
                        return row;
                    }
                }
            }
            return null;
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (CsvParseException e) {
            String cause = e.getCause() == null ? "" : ": " + e.getCause().getMessage();
            throw new IllegalArgumentException("broken quoting: " + e.getMessage() + cause, e);
        }
    }

    @Override
    public ObjectNode request(Row row) {
        List<@Nullable String> cells = row.cells();
        require(!cells.equals(header), "the row repeats the header");
        ObjectNode request = JSON.createObjectNode();
        for (int i = 0; i < Math.max(cells.size(), header.size()); i++) {
            String cell = i < cells.size() ? cells.get(i) : null;
            if (i >= header.size() || header.get(i) == null) {
                require(isBlank(cell), "a cell has no header; quote cells that contain the separator");
            } else if (i >= cells.size()) {
                throw new IllegalArgumentException("too few cells: the row ends before column '" + header.get(i) + "'");
            } else if (cell != null && !paths.get(i).isEmpty()) {
                values.set(request, paths.get(i), cell);
            }
        }
        return request;
    }

    @Override
    public String rejected(Row row, String reason, boolean isFirst) {
        return (isFirst ? "\ufeff" + format(NOTES, header) : "")
                + format(List.of("" + row.line(), reason), row.cells());
    }

    private String format(List<String> notes, List<@Nullable String> cells) {
        List<@Nullable String> all = new ArrayList<>(notes);
        for (int i = 0; i < cells.size(); i++) {
            if (i >= header.size() || !NOTES.contains(String.valueOf(header.get(i)))) {
                all.add(CsvCells.escape(i < paths.size() ? paths.get(i) : List.of(), cells.get(i)));
            }
        }
        StringWriter out = new StringWriter();
        CsvRows.writer(out, separator).writeRecord(all);
        return out.toString();
    }

    private static boolean isBlank(@Nullable String cell) {
        return cell == null || cell.isBlank();
    }
}
