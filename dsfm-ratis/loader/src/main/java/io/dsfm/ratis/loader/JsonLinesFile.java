package io.dsfm.ratis.loader;

import static io.dsfm.ratis.loader.RowFile.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A file with one request per line, in Protobuf's JSON mapping or with the spellings that CSV cells may have. */
final class JsonLinesFile implements RowFile {
    private static final String ROW = "row";
    /** The member that holds a line which is not a JSON object. */
    private static final String TEXT = "#text";

    /** Signs of {@code COPY}: a line without spaces, as from {@code row_to_json}, or a path with four backslashes in a row. */
    private static final Pattern LIKE_COPY = Pattern.compile("^\\{\"[^\"]*\":\\S|[\\w:]\\\\{4}");

    /** Whether the {@code row} of a table dump's line is the whole request, or the request's field of that name. */
    private enum RowMember {
        REQUEST,
        FIELD
    }

    private final Descriptor type;
    private final InputFile options;
    private final List<String> ignoredInDump;
    private final Notations notations = new Notations();
    private final Values values;
    private final Values dumpValues;

    /** Whether a line with a column's name comes first, as from psql. */
    private final boolean hasTitle;

    private final Dialect dialect;

    private final Lines lines;
    private long total;

    JsonLinesFile(InputFile options, boolean hasTitle, Descriptor type, Consumer<String> notices) throws IOException {
        this.hasTitle = hasTitle;
        this.type = type;
        this.options = options;
        ignoredInDump = options.ignored(type, true);
        values = new Values(options, Origin.JSON, notations);
        dumpValues = new Values(options, Origin.DUMP, notations);
        dialect = Objects.requireNonNullElse(options.dialect, Dialect.PLAIN);
        try (Lines all = open()) {
            for (Row row = next(all); row != null; row = next(all), total++) {
                if (total == 0) {
                    checkFirst(columns(members(row), row));
                }
                if (options.dialect == null) {
                    checkBackslashes(row);
                }
                requireOneReading(row);
            }
        }
        notations.requireSettled(notices);
        lines = open();
    }

    private Lines open() throws IOException {
        Lines opened = new Lines(options.open(), hasTitle && dialect != Dialect.COPY ? Dialect.PSQL : dialect);
        if (hasTitle) {
            opened.next();
        }
        return opened;
    }

    /** PostgreSQL's {@code COPY} doubles every backslash, and the result may still be JSON. */
    private void checkBackslashes(Row row) {
        String line = row.cells().get(0);
        if (!line.contains("\\") || isDumped(row) || line.startsWith("{\"#line\":")) {
            return;
        }
        Cell cell = new Cell(row.line(), "", line.substring(Math.max(0, line.indexOf('\\') - Cell.CONTEXT_CHARS)));
        Supplier<Cell.Refusal> readings = () -> cell.ambiguity(
                "plain JSON (--dialect plain)",
                "JSON whose backslashes PostgreSQL's COPY has doubled (--dialect copy)");
        boolean fitsCopy = line.startsWith("{")
                && !line.replace("\\\\", "").contains("\\")
                && JsonTree.tryParse(line.replace("\\\\", "\\")) != null;
        Evidence isPlain = notations.of(Dialect.PLAIN);
        if (JsonTree.tryParse(line) == null) {
            if (fitsCopy) {
                throw readings.get();
            }
        } else if (!fitsCopy) {
            isPlain.confirm();
        } else if (LIKE_COPY.matcher(line).find()) {
            isPlain.doubt(readings);
        } else {
            isPlain.warnUnlessConfirmed(readings);
        }
    }

    private static boolean isDumped(Row row) {
        String line = row.cells().get(0);
        return line.startsWith("{\"key\": ") && line.contains(", \"row\": ");
    }

    /** If the request has a message field {@code row}, the members of a dump's row tell which type it is of. */
    private boolean isWholeRequest(JsonNode members, Row row) {
        FieldDescriptor field = type.findFieldByName(ROW);
        if (field == null || field.getJavaType() != JavaType.MESSAGE) {
            return true;
        }
        boolean fitsField = !Fields.wellKnown(field).isEmpty() || fits(members, field.getMessageType());
        boolean isWhole = fits(members, type) && (!fitsField || ignoredInDump.contains(CsvDump.OTHER_KEY));
        if (isWhole || fitsField) {
            Cell cell = new Cell(row.line(), ROW, members.toString());
            notations.useOnly(
                    isWhole ? RowMember.REQUEST : RowMember.FIELD,
                    cell,
                    () -> cell.refusal("this may be the request or its field 'row'; load a CSV dump instead"));
        }
        return isWhole;
    }

    private boolean fits(JsonNode object, Descriptor message) {
        return object.propertyStream()
                .map(Map.Entry::getKey)
                .allMatch(name -> isKnown(message, name) || options.ignored.contains(name));
    }

    private static boolean isKnown(Descriptor message, String name) {
        return name.equals(CsvDump.UNKNOWN) || RequestEncoder.field(message, name) != null;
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
    public boolean hasLooseRows() {
        return notations.hasLooseRows();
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
        ObjectNode members = columns(parse(row), row);
        Values reader = isDumped(row) ? dumpValues : values;
        ObjectNode request = members.objectNode();
        for (var member : members.properties()) {
            FieldDescriptor field = RequestEncoder.field(type, member.getKey());
            Cell place = new Cell(row.line(), member.getKey(), "");
            JsonNode value = field == null ? member.getValue() : reader.member(field, member.getValue(), place);
            if (value != null) {
                request.set(member.getKey(), value);
            }
        }
        return request;
    }

    /** Gives a line of a table dump the columns that the dump has as CSV, and drops the ignored ones. */
    private ObjectNode columns(ObjectNode line, Row source) {
        if (!isOfDump(line) || !isWholeRequest(line.get(ROW), source)) {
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
        return rejected.setAll(members(row)) + "\n";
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
