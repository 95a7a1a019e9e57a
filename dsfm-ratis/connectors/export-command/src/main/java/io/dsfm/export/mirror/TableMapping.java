package io.dsfm.export.mirror;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.dsfm.ratis.network.api.TableFormat;
import io.dsfm.ratis.proto.TableInfo;
import io.dsfm.ratis.proto.TableRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The columns of one table in one version of a service, and the values of a row. A field that is left out has no column
 * here, so no statement can carry it.
 *
 * <p>Threading: one thread.
 */
final class TableMapping {

    private static final Pattern KEY_PART = Pattern.compile("\\w+");
    private static final Set<String> SYSTEM_COLUMNS = Set.of("tableoid", "xmin", "cmin", "xmax", "cmax", "ctid");

    /** The only field of a row that has a well-known type, such as a Timestamp. */
    private static final String WHOLE_ROW = "value";

    /** The last column of the key in a mirror of all shards, since two shards may use the same key. */
    static final String SHARD = "shard";

    /** The value of that column; empty if there is none. */
    final String shard;

    /** The table's name in the service. */
    final String name;

    final List<Column> keys = new ArrayList<>();
    final List<Column> fields = new ArrayList<>();

    /** The names of the {@link #columns}, and of those that the excluded fields and the group's former fields would have. */
    final Set<String> possibleColumns = new HashSet<>();

    private final TableInfo info;
    private final TableFormat format;

    /** A column. Its field is null for a part of the key, and for a whole row. */
    record Column(String name, SqlType type, @Nullable FieldDescriptor field) {}

    /** Throws {@link IllegalArgumentException} if the table cannot be mirrored. */
    TableMapping(TableInfo info, TableFormat format, Selection selection, String shard) {
        this.shard = shard;
        this.name = info.getName();
        this.info = info;
        this.format = format;
        if (info.getIndex()) {
            throw new IllegalArgumentException(
                    "--tables: " + name + " is an index; mirror its table, and create an index in SQL");
        }
        List<String> parts = KEY_PART.matcher(info.getKeyType())
                .results()
                .map(part -> part.group())
                .toList();
        for (String part : parts) {
            keys.add(new Column(parts.size() == 1 ? "key" : "key" + (keys.size() + 1), SqlType.ofKeyPart(part), null));
        }
        if (!shard.isEmpty()) {
            keys.add(new Column(SHARD, SqlType.STRING, null));
        }
        addFields(format.type(info.getRowType()), selection);
        Set<String> names = new HashSet<>();
        for (Column column : columns()) {
            if (!names.add(column.name())) {
                throw new IllegalArgumentException("two fields need the same column: table=" + name + ", column="
                        + column.name() + "; leave one out with --exclude");
            }
        }
        possibleColumns.addAll(names);
    }

    private void addFields(Descriptor row, Selection selection) {
        if (row.getFullName().startsWith("google.protobuf.") && !row.getFields().isEmpty()) {
            possibleColumns.add(WHOLE_ROW);
            selection
                    .keep(name, List.of(WHOLE_ROW), List.of(), field -> false)
                    .forEach(kept -> fields.add(new Column(kept, SqlType.of(row), null)));
            return;
        }
        List<String> declared =
                row.getFields().stream().map(FieldDescriptor::getName).toList();
        List<List<String>> history = format.fieldNames(row.getFullName());
        for (String kept : selection.keep(name, declared, history, row::isReservedName)) {
            FieldDescriptor field = row.findFieldByName(kept);
            fields.add(new Column(columnName(kept), SqlType.of(field), field));
        }
        Stream.concat(declared.stream(), history.stream().flatMap(List::stream))
                .forEach(field -> possibleColumns.add(columnName(field)));
    }

    private String columnName(String field) {
        boolean isTaken = SYSTEM_COLUMNS.contains(field)
                || keys.stream().anyMatch(key -> key.name().equals(field));
        return SqlText.shorten(isTaken ? field + "_" : field);
    }

    String sqlName() {
        return SqlText.shorten(name);
    }

    /** Returns the key's columns, and then the fields'. */
    List<Column> columns() {
        return Stream.concat(keys.stream(), fields.stream()).toList();
    }

    /** Returns the text of each of the {@link #keys}. */
    List<@Nullable String> keyValues(TableRow row) {
        List<Object> parts = format.keyParts(info.getKeyType(), row.getKey().toByteArray());
        List<@Nullable String> values = new ArrayList<>(keys.size() + fields.size());
        for (int i = 0; i < parts.size(); i++) {
            values.add(keys.get(i).type().print(parts.get(i)));
        }
        if (!shard.isEmpty()) {
            values.add(shard);
        }
        return values;
    }

    /** Returns the text of each of the {@link #columns}. */
    List<@Nullable String> values(TableRow row) {
        List<@Nullable String> values = keyValues(row);
        Message message = format.parse(info.getRowType(), row.getValue().toByteArray());
        for (Column column : fields) {
            Object value = value(message, column);
            values.add(value == null ? null : column.type().print(value));
        }
        return values;
    }

    private @Nullable Object value(Message row, Column column) {
        FieldDescriptor field = column.field();
        boolean isJson = column.type() == SqlType.JSON;
        if (field == null) {
            return isJson ? format.row(info.getRowType(), row.toByteArray()) : row;
        }
        if (field.hasPresence() && !row.hasField(field)) {
            return null;
        }
        return isJson ? format.field(row, field) : row.getField(field);
    }

    /**
     * Describes everything that decides the values of a stored row. If two versions differ in this, even the rows that
     * nobody has written may differ in SQL, as after an enum value was renamed.
     *
     * @param schemaHash stands for the types that an {@code Any} may hold
     */
    String describe(long schemaHash) {
        StringBuilder out = new StringBuilder(name + " " + info.getKeyType() + " " + info.getRowType());
        Set<String> seen = new HashSet<>();
        for (Column column : fields) {
            out.append("\ncolumn ").append(column.name());
            if (column.field() == null) {
                describe(format.type(info.getRowType()), seen, out);
            } else {
                describe(column.field(), seen, out);
            }
        }
        return seen.contains("google.protobuf.Any") ? out + "\nany " + schemaHash : out.toString();
    }

    private static void describe(Descriptor message, Set<String> seen, StringBuilder out) {
        out.append(" {").append(message.getFullName());
        if (seen.add(message.getFullName())) {
            message.getFields().forEach(field -> describe(field, seen, out));
        }
        out.append('}');
    }

    private static void describe(FieldDescriptor field, Set<String> seen, StringBuilder out) {
        out.append(Arrays.asList(
                field.getNumber(),
                field.getName(),
                field.getType(),
                field.isRepeated(),
                field.hasPresence(),
                field.getRealContainingOneof() != null));
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            describe(field.getMessageType(), seen, out);
        } else if (field.getJavaType() == FieldDescriptor.JavaType.ENUM) {
            field.getEnumType().getValues().forEach(value -> out.append(List.of(value.getNumber(), value.getName())));
        }
    }
}
