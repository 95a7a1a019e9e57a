package io.dsfm.ratis.loader;

import static io.dsfm.ratis.loader.RowFile.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import java.io.IOException;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A file with one request per line, in Protobuf's JSON mapping or with the spellings that CSV cells may have. */
final class JsonLinesFile implements RowFile {
    private static final String ROW = "row";
    /** The member that holds a line which is not a JSON object. */
    private static final String TEXT = "#text";

    private final Source source;
    private final Descriptor type;
    private final InputFile options;
    private final List<String> ignoredInDump;
    private final Map<FieldDescriptor, Column> columns = new LinkedHashMap<>();

    /** Whether a line with a column's name comes first, as from psql. */
    private final boolean hasTitle;

    private final Dialect dialect;

    /** Whether a line that has just a key and a row is a line of a table dump, rather than a request with these fields. */
    private final boolean unwrapsRows;

    private final Lines lines;
    private long total;

    JsonLinesFile(Source source, boolean hasTitle, Descriptor type, InputFile options, Consumer<String> notices)
            throws IOException {
        this.source = source;
        this.hasTitle = hasTitle;
        this.type = type;
        this.options = options;
        ignoredInDump = options.ignored(type, true);
        type.getFields()
                .forEach(field -> columns.put(field, new Column(field.getName(), field, options, /* isCsv= */ false)));
        dialect = options.dialect == null ? JsonDialectDetector.detect(source, notices) : options.dialect;
        unwrapsRows = unwrapsRows();
        try (Lines all = open()) {
            for (Row row = next(all); row != null; row = next(all), total++) {
                observe(row);
            }
        }
        columns.values().forEach(column -> column.decide(/* impliesPoint= */ true));
        lines = open();
    }

    private Lines open() throws IOException {
        Lines opened = new Lines(source.open(), hasTitle && dialect != Dialect.COPY ? Dialect.PSQL : dialect);
        if (hasTitle) {
            opened.next();
        }
        return opened;
    }

    /** If the request has a message field {@code row}, the members of the file's rows tell which type they are of. */
    private boolean unwrapsRows() throws IOException {
        FieldDescriptor field = type.findFieldByName(ROW);
        if (field == null || field.getJavaType() != JavaType.MESSAGE) {
            return true;
        }
        boolean fitsRequest = true;
        boolean fitsField = true;
        try (Lines all = open()) {
            for (Row row = next(all); row != null && fitsRequest; row = next(all)) {
                ObjectNode line = members(row);
                fitsRequest = line.has(TEXT) || (isOfDump(line) && fits(line.get(ROW), type));
                fitsField &= !Fields.wellKnown(field).isEmpty() || fits(line.path(ROW), field.getMessageType());
            }
        }
        return fitsRequest && (!fitsField || ignoredInDump.contains(CsvDump.OTHER_KEY));
    }

    private boolean fits(JsonNode object, Descriptor message) {
        return object.propertyStream()
                .map(Map.Entry::getKey)
                .allMatch(name -> isKnown(message, name) || options.ignored.contains(name));
    }

    private static boolean isKnown(Descriptor message, String name) {
        return name.equals(CsvDump.UNKNOWN) || RequestEncoder.field(message, name) != null;
    }

    private void observe(Row row) {
        ObjectNode members = columns(members(row));
        if (total == 0) {
            checkFirst(members);
        }
        try {
            convert(members, row.line());
        } catch (IllegalArgumentException e) {
            // The row is rejected when its turn comes.
        }
    }

    private void checkFirst(ObjectNode members) {
        for (var member : members.properties()) {
            if (!member.getKey().equals(TEXT) && !isKnown(type, member.getKey())) {
                throw Fields.unknownColumn(member.getKey(), type);
            }
            FieldDescriptor field = RequestEncoder.field(type, member.getKey());
            // By default, pandas writes each column as an object whose keys are the row numbers.
            boolean isWholeColumn = field != null
                    && field.getJavaType() != JavaType.MESSAGE
                    && member.getValue().has("0");
            require(
                    !isWholeColumn,
                    "an object of columns, accepted: JSON Lines; in pandas, use orient='records', lines=True");
        }
    }

    @Override
    public long total() {
        return total;
    }

    @Override
    public boolean hasUsualDialect() {
        return !hasTitle && dialect == Dialect.PLAIN;
    }

    @Override
    public @Nullable Row next() throws IOException {
        return next(lines);
    }

    private @Nullable Row next(Lines from) throws IOException {
        for (String text = from.next(); text != null; text = from.next()) {
            if (!text.isBlank()) {
                String json = dialect == Dialect.COPY ? Lines.unescapeCopy(text) : text;
                return new Row(from.number(), List.of(json), new BitSet(0));
            }
        }
        return null;
    }

    @Override
    public ObjectNode request(Row row) {
        return convert(columns(parse(row)), row.line());
    }

    private ObjectNode convert(ObjectNode members, long line) {
        ObjectNode request = members.objectNode();
        for (var member : members.properties()) {
            Column column = columns.get(RequestEncoder.field(type, member.getKey()));
            JsonNode value = column == null ? member.getValue() : column.readMember(member.getValue(), line);
            if (value != null) {
                request.set(member.getKey(), value);
            }
        }
        return request;
    }

    /** Gives a line of a table dump the columns that the dump has as CSV, and drops the ignored ones. */
    private ObjectNode columns(ObjectNode line) {
        if (!unwrapsRows || !isOfDump(line)) {
            return line.remove(options.ignored);
        }
        ObjectNode row = (ObjectNode) line.get(ROW);
        if (!ignoredInDump.contains(CsvDump.OTHER_KEY)) {
            row.set(row.has(CsvDump.KEY) ? CsvDump.OTHER_KEY : CsvDump.KEY, line.get(CsvDump.KEY));
        }
        return row.remove(ignoredInDump);
    }

    private static boolean isOfDump(ObjectNode line) {
        return line.size() == 2 && line.has(CsvDump.KEY) && line.path(ROW).isObject();
    }

    @Override
    public String rejected(Row row, String reason, boolean isFirst) {
        ObjectNode rejected = JSON.createObjectNode().put("#line", row.line()).put("#reason", reason);
        for (var member : members(row).properties()) {
            Column column = columns.get(RequestEncoder.field(type, member.getKey()));
            if (column != null && member.getValue().isTextual() && column.isText()) {
                rejected.put(
                        member.getKey(), column.standalone(member.getValue().textValue()));
            } else {
                rejected.set(member.getKey(), member.getValue());
            }
        }
        return rejected + "\n";
    }

    private static ObjectNode parse(Row row) {
        if (JsonTree.parse(row.cells().get(0)) instanceof ObjectNode object) {
            return object.remove(NOTES);
        }
        throw new IllegalArgumentException("the line is not a JSON object");
    }

    /** Like {@link #parse}, but returns an invalid line under {@link #TEXT}. */
    private static ObjectNode members(Row row) {
        try {
            return parse(row);
        } catch (IllegalArgumentException e) {
            return JSON.createObjectNode().put(TEXT, row.cells().get(0));
        }
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
