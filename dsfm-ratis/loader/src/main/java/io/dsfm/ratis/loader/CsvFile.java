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
import java.util.BitSet;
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
    private final InputFile options;
    /** Whether DSFM wrote the file. A spreadsheet's first column may be named "key" too, but is then loaded. */
    private final boolean isOwn;

    private final Notations notations = new Notations();
    private final CsvText texts;
    private final Values values;
    private final CellReader records;
    private long total;

    CsvFile(InputFile options, FileHead head, Descriptor type, Consumer<String> notices) throws IOException {
        this.options = options;
        layout = CsvLayout.of(head, options.columns.size());
        Dialect likely = Objects.requireNonNullElse(options.dialect, layout.isAligned() ? Dialect.PSQL : Dialect.CSV);
        try (CellReader start = new CellReader(options.open(), layout, likely)) {
            List<@Nullable String> names = layout.hasHeader() ? start.readHeader() : options.columns;
            header = new CsvHeader(names, type, options);
            texts = new CsvText(layout, header, notations);
            texts.observeHeader(names);
        }
        isOwn = layout.isOwn() && header.field(0) == null;
        boolean isDialectKnown = options.dialect != null
                || isOwn
                || layout.isAligned()
                || layout.quotesAll()
                || layout.hasSeparatorLine();
        DialectDetector detector = new DialectDetector(head, layout, header, notations);
        dialect = isDialectKnown ? likely : detector.detect(options);
        values = new Values(options, origin(), notations);
        for (int i = trailingSeparators(); i > 0; i--) {
            header.addEmptyColumn();
            notations.onLooseRow();
            notices.accept("column " + header.names().size() + " has no header and is always empty, so it is left out");
        }
        checkRows(isDialectKnown || isFromDatabase() ? row -> {} : detector::observe);
        detector.onEnd();
        texts.onEnd();
        values.onEnd();
        notations.requireSettled(notices);
        texts.warnOfEscapes(notices);
        if (header.names().get(0).isEmpty() && !header.isLeftOut("")) {
            notices.accept("the first column has no name, so it is left out");
        }
        if (layout.isAligned()) {
            notices.accept("warning: an aligned table does not show tabs or trailing spaces in text; psql --csv does");
        }
        records = new CellReader(options.open(), layout, dialect);
        records.readHeader();
    }

    /**
     * Returns how many empty cells every row has beyond the header. If only some rows have one, a stray separator may have moved
     * their cells. That may also be why rows were rejected before.
     */
    private int trailingSeparators() throws IOException {
        if (isFromDatabase() || NOTES.contains(header.names().get(0))) {
            return 0;
        }
        int width = header.names().size();
        int fewest = Integer.MAX_VALUE;
        long rows = 0;
        boolean mayAllBeShifted = true;
        try (CellReader all = new CellReader(options.open(), layout, dialect)) {
            all.readHeader();
            for (Row row = all.next(); row != null; row = all.next(), rows++) {
                fewest = Math.min(fewest, row.cells().size() - width);
                if (fewest <= 0 || row.cells().stream().skip(width).anyMatch(cell -> cell != null && !cell.isBlank())) {
                    return 0;
                }
                mayAllBeShifted = mayAllBeShifted && mayBeShifted(row);
            }
        }
        return rows > 1 && !mayAllBeShifted ? fewest : 0;
    }

    /** Whether the row also fits the header if two cells are one unquoted value, such as {@code 1,500} or {@code Doe, Jo}. */
    private boolean mayBeShifted(Row row) {
        for (int i = header.names().size() - 1; i > 0; i--) {
            FieldDescriptor field = header.field(i);
            String shifted = Objects.requireNonNullElse(row.cells().get(i + 1), "");
            if (field != null && !Values.admits(field, shifted)) {
                return false;
            }
            String left = header.cell(row, i - 1).text().strip();
            String right = header.cell(row, i).text();
            boolean isNumber = layout.separator() == ',' && Numbers.isNumberWithPoint(left + ',' + right);
            boolean isPhrase = right.startsWith(" ") && !layout.isPadded();
            if ((isNumber || isPhrase)
                    && !row.quoted().get(i - 1)
                    && !row.quoted().get(i)) {
                return true;
            }
        }
        return false;
    }

    /** Counts the rows, and gathers their evidence. */
    private void checkRows(Consumer<Row> dialectCheck) throws IOException {
        boolean mayHaveEscapes = options.dialect == null && !isOwn && !isFromDatabase();
        try (CellReader all = new CellReader(options.open(), layout, dialect)) {
            all.readHeader();
            for (Row row = all.next(); row != null; row = all.next(), total++) {
                dialectCheck.accept(row);
                if (mayHaveEscapes) {
                    texts.observeBackslashes(row);
                }
                if (header.misfit(row) == null) {
                    header.requireNames(row, total, layout.quotesAll());
                    // Also in a row that will be rejected, because the file of rejected rows has only one reading.
                    for (int i = 0; i < row.cells().size(); i++) {
                        checkText(row, i);
                    }
                    requireOneReading(row);
                }
            }
        }
    }

    private Origin origin() {
        String first = header.names().get(0);
        if (isFromDatabase()) {
            return Origin.POSTGRES;
        }
        if (layout.separator() != ',') {
            return layout.separator() == ';' ? Origin.SEMICOLONS : Origin.TABS;
        }
        if (isOwn && !NOTES.contains(first)) {
            return Origin.DUMP;
        }
        int firstLoaded = NOTES.contains(first) ? NOTES.size() : 0;
        return header.names().indexOf("") == firstLoaded ? Origin.PANDAS : Origin.COMMAS;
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
    public boolean hasLooseRows() {
        return notations.hasLooseRows();
    }

    @Override
    public @Nullable Row next() throws IOException {
        return records.next();
    }

    @Override
    public ObjectNode request(Row row) {
        String misfit = header.misfit(row);
        require(misfit == null, misfit);
        int width = row.cells().size();
        boolean repeatsHeader = IntStream.range(0, width)
                .mapToObj(i -> header.cell(row, i))
                .allMatch(cell -> cell.text().strip().equals(cell.column()));
        require(isOwn || dialect == Dialect.COPY || !repeatsHeader, "the row repeats the header");
        ObjectNode request = JSON.createObjectNode();
        for (int i = 0; i < width; i++) {
            String name = header.names().get(i);
            String cell = cell(row, i);
            if (header.field(i) != null) {
                set(
                        request,
                        header.path(i),
                        cell == null ? null : value(header.field(i), new Cell(row.line(), name, cell)));
            } else if (name.equals(CsvDump.UNKNOWN) && !header.isLeftOut(name) && cell != null) {
                request.put(name, text(cell));
            }
        }
        return request;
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

    /** Looks for a word, spaces or an apostrophe that may or may not be part of a value, if no option says which. */
    private void checkText(Row row, int index) {
        FieldDescriptor field = header.field(index);
        if (field == null || dialect == Dialect.COPY) {
            return;
        }
        Cell written = header.cell(row, index);
        boolean isQuoted = row.quoted().get(index);
        if (isOwn) {
            boolean wasRejected = NOTES.contains(header.names().get(0));
            if (wasRejected && isUndecided(row, index) && CsvText.isAmbiguousWord(field, written.text())) {
                throw Values.nullOrValue(written);
            }
            return;
        }
        String text = isQuoted ? written.text() : withoutPadding(written.text());
        if (options.nullMarker == null && dialect != Dialect.PSQL) {
            texts.observeMarker(field, written.withText(text), isQuoted);
        }
        if (layout.isPadded() && !isQuoted && options.spaces == null) {
            texts.observeSpaces(row, index);
        }
        boolean lacksOption = options.apostrophes == null && !layout.isOwn();
        if (lacksOption && Values.mayBeText(field) && !text(text).equals(text)) {
            throw written.ambiguity(
                    "protected from spreadsheets (--apostrophes remove)",
                    "text with an apostrophe (--apostrophes keep)");
        }
    }

    /** Whether neither quotes, the dialect nor an option say what a word such as {@code NULL} means in this cell. */
    private boolean isUndecided(Row row, int index) {
        return !row.quoted().get(index) && !isFromDatabase() && options.nullMarker == null;
    }

    /** Returns null if the cell leaves its field unset. */
    private @Nullable JsonNode value(FieldDescriptor field, Cell cell) {
        if (Values.isText(field) && isDamaged(cell.text())) {
            throw cell.rejection(
                    "a spreadsheet has replaced the value; if this is the text, put an apostrophe before it");
        }
        String text = text(cell.text());
        boolean isMarkedAsText = Values.isFreeForm(field) && cell.text().startsWith("'");
        return isMarkedAsText ? TextNode.valueOf(text) : values.readCell(field, cell.withText(text));
    }

    /** Returns a cell without its padding, or null if it stands for a missing value. */
    private @Nullable String cell(Row row, int index) {
        String cell = row.cells().get(index);
        if (cell == null || row.quoted().get(index)) {
            boolean isEmptyMissing = layout.quotesAll() && (options.nullMarker == null || options.nullMarker.isEmpty());
            return isEmptyMissing && "".equals(cell) ? null : cell;
        }
        String text = withoutPadding(cell);
        boolean isMissing = text.isEmpty() ? dialect != Dialect.COPY : isNullMarker(text, index);
        return isMissing ? null : text;
    }

    private String withoutPadding(String unquoted) {
        boolean isPadded = options.spaces == null
                ? layout.isPadded() && dialect != Dialect.COPY
                : options.spaces == InputFile.Treatment.REMOVE;
        return isPadded && !isOwn ? unquoted.strip() : unquoted;
    }

    /** A writer that quotes its header also quotes its text, so an unquoted {@code NA} is none. */
    private boolean isNullMarker(String unquoted, int index) {
        if (options.nullMarker != null) {
            return unquoted.equals(options.nullMarker);
        }
        return layout.quotesAll() && !isFromDatabase() && CsvText.isAmbiguousWord(header.field(index), unquoted);
    }

    /** Removes the apostrophes that protect text from spreadsheets. No spreadsheet writes the other dialects. */
    private String text(String cell) {
        boolean isProtected = isOwn || (dialect == Dialect.CSV && options.apostrophes != InputFile.Treatment.KEEP);
        return isProtected ? CsvRows.unescape(cell, layout.isOwn(), layout.separator()) : cell;
    }

    private boolean isDamaged(String cell) {
        return dialect == Dialect.CSV
                && cell.compareTo(">") < 0 // spares most matches, since digits, '#' and '=' sort before letters
                && DAMAGED.matcher(cell).matches();
    }

    @Override
    public String rejected(Row row, String reason, boolean isFirst) {
        StringWriter out = new StringWriter();
        BitSet undecided = new BitSet();
        var csv = CsvRows.writer(out, rejectedSeparator(), undecided::get);
        if (isFirst) {
            out.write('\ufeff');
            List<String> names = new ArrayList<>(NOTES);
            header.names().stream().filter(name -> !NOTES.contains(name)).forEach(name -> names.add(escape(name)));
            csv.writeRecord(names);
        }
        List<@Nullable String> cells = new ArrayList<>(List.of(Long.toString(row.line()), escape(reason)));
        boolean isUnchecked = header.misfit(row) != null; // its cells may belong to other fields
        for (int i = 0; i < row.cells().size(); i++) {
            if (!NOTES.contains(header.cell(row, i).column())) {
                undecided.set(cells.size(), isUnchecked && isUndecided(row, i));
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
        FieldDescriptor field = header.field(index);
        String text = text(cell);
        boolean isHarmless = (field == null || !Values.isText(field))
                && HARMLESS.matcher(cell).matches();
        return isHarmless ? CsvRows.escapeInside(text, rejectedSeparator()) : escape(text);
    }

    private String escape(String text) {
        return CsvRows.escape(text, rejectedSeparator());
    }

    /** Rejected rows are always quoted CSV. Their separator never suggests another decimal mark than they have. */
    private char rejectedSeparator() {
        if (options.decimal != null) {
            return options.decimal == Numbers.Decimal.COMMA ? ';' : ',';
        }
        return isFromDatabase() ? ',' : layout.separator();
    }

    @Override
    public void close() throws IOException {
        records.close();
    }
}
