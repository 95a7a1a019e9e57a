package io.dsfm.export.mirror;

import static java.util.stream.Collectors.joining;

import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import io.dsfm.export.mirror.TableMapping.Column;
import io.dsfm.ratis.proto.TableRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The statements for one mirrored table. They run in the caller's transaction.
 *
 * <p>The name of the primary key marks a table as this mirror's. Unlike an entry elsewhere, the mark survives a dump and
 * disappears with the table, so the mirror never empties a table that it did not create.
 */
final class SqlTable {

    /** Keeps a statement well within its timeout. */
    private static final long DELETE_BLOCKS = 1_024;

    final TableMapping mapping;
    private final Database database;
    private final String table;
    private final String mark;

    SqlTable(Database database, TableMapping mapping, String mirrorName) {
        this.database = database;
        this.mapping = mapping;
        this.table = database.qualify(mapping.sqlName());
        this.mark = "dsfm_mirror_" + SqlText.hash(mirrorName) + "_";
    }

    /** Returns the columns that the table lacks, or null if it does not exist. Throws if the mirror cannot use it. */
    @Nullable
    List<Column> missingColumns() throws SinkException {
        List<List<String>> found = database.query(
                "SELECT attname, format_type(atttypid, atttypmod), conname, attnum = ANY (conkey)"
                        + " FROM pg_class c LEFT JOIN pg_attribute ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped"
                        + " LEFT JOIN pg_constraint ON conrelid = c.oid AND contype = 'p'"
                        + " WHERE c.oid = to_regclass(?) ORDER BY attnum",
                table);
        if (found.isEmpty()) {
            return null;
        }
        if (!found.get(0).get(2).startsWith(mark)) {
            throw refusal(
                    "the table exists, but this mirror did not create it", "drop or rename it, or use another schema");
        }
        List<String> key = found.stream()
                .filter(column -> column.get(3).equals("t"))
                .map(column -> column.get(0) + " " + column.get(1))
                .toList();
        if (!key.equals(mapping.keys.stream()
                .map(part -> part.name() + " " + part.type().sql)
                .toList())) {
            throw refusal("the service's table has another key than " + key, "drop the table");
        }
        Map<String, String> types = new HashMap<>();
        found.forEach(column -> types.put(column.get(0), column.get(1)));
        List<Column> missing = new ArrayList<>();
        for (Column column : mapping.fields) {
            String type = types.get(column.name());
            if (type == null) {
                missing.add(column);
            } else if (!type.equals(column.type().sql)) {
                throw refusal(
                        "the column " + column.name() + " is " + type + ", but its field needs " + column.type().sql,
                        "drop or rename the column");
            }
        }
        return missing;
    }

    void create() throws SinkException {
        // An index's name must be unique in the schema, even after the table is renamed.
        String primaryKey = mark + SqlText.hash(UUID.randomUUID().toString());
        database.execute("CREATE TABLE " + table + " (" + list(mapping.columns(), SqlTable::definition)
                + ", CONSTRAINT " + primaryKey + " PRIMARY KEY (" + list(mapping.keys, SqlTable::name) + "))");
    }

    /** New readers queue behind the exclusive lock that this needs, so it gives up quickly. */
    void add(List<Column> columns) throws SinkException {
        // This weaker lock waits for autovacuum to give way, and blocks no reader.
        database.execute("LOCK TABLE " + table + " IN SHARE UPDATE EXCLUSIVE MODE; SET LOCAL lock_timeout = '100ms'");
        database.execute("ALTER TABLE " + table + " " + list(columns, column -> "ADD COLUMN " + definition(column)));
    }

    /** Deletes all rows. {@code TRUNCATE} would block readers, and show an empty table to an older snapshot. */
    void clear() throws SinkException {
        database.execute("LOCK TABLE " + table + " IN ROW EXCLUSIVE MODE");
        List<List<String>> cascades = database.query(
                "SELECT conname FROM pg_constraint WHERE confrelid = to_regclass(?) AND confdeltype IN ('c', 'n', 'd')",
                table);
        if (!cascades.isEmpty()) {
            throw refusal(
                    "a new copy would change other tables through the foreign keys "
                            + cascades.stream().map(row -> row.get(0)).toList(),
                    "make them NO ACTION and DEFERRABLE INITIALLY DEFERRED, or drop them");
        }
        String size = "SELECT pg_relation_size(to_regclass(?)) / current_setting('block_size')::int";
        long blocks = Long.parseLong(database.query(size, table).get(0).get(0));
        for (long from = 0; from < blocks; from += DELETE_BLOCKS) {
            database.execute(
                    "DELETE FROM " + table + " WHERE ctid >= ?::tid AND ctid < ?::tid",
                    "(" + from + ",0)",
                    "(" + (from + DELETE_BLOCKS) + ",0)");
        }
    }

    /** Inserts rows that the table does not have. */
    void insert(List<TableRow> rows) throws SinkException {
        run(insertion(), rows.stream().map(mapping::values).toList());
    }

    /** Deletes, inserts or updates rows with different keys. */
    void apply(List<TableRow> rows) throws SinkException {
        String key = list(mapping.keys, SqlTable::name);
        run(
                "DELETE FROM " + table + " WHERE (" + key + ") IN (" + select(mapping.keys) + ")",
                rows.stream()
                        .filter(TableRow::getDeleted)
                        .map(mapping::keyValues)
                        .toList());
        String update = mapping.fields.isEmpty()
                ? "NOTHING"
                : "UPDATE SET " + list(mapping.fields, column -> name(column) + " = excluded." + name(column));
        run(
                insertion() + " ON CONFLICT (" + key + ") DO " + update,
                rows.stream()
                        .filter(row -> !row.getDeleted())
                        .map(mapping::values)
                        .toList());
    }

    /** The alias keeps a table with the name {@code excluded} apart from the rows that conflict. */
    private String insertion() {
        List<Column> columns = mapping.columns();
        return "INSERT INTO " + table + " AS mirrored (" + list(columns, SqlTable::name) + ") " + select(columns);
    }

    /** Returns a query for rows that come as one array of texts per column. */
    private static String select(List<Column> columns) {
        return "SELECT " + list(columns, column -> "sent." + name(column) + "::" + column.type().sql)
                + " FROM ROWS FROM (" + list(columns, column -> "unnest(?::text[])") + ") AS sent ("
                + list(columns, SqlTable::name) + ")";
    }

    private void run(String sql, List<List<@Nullable String>> rows) throws SinkException {
        if (rows.isEmpty()) {
            return;
        }
        Object[] columns = new Object[rows.get(0).size()];
        for (int i = 0; i < columns.length; i++) {
            int column = i;
            columns[i] = rows.stream().map(row -> row.get(column)).toArray(String[]::new);
        }
        database.execute(sql, columns);
    }

    private SinkException refusal(String problem, String advice) {
        return new SinkException(Kind.PERMANENT, problem + ": table=" + table + "; " + advice);
    }

    private static String list(List<Column> columns, Function<Column, String> text) {
        return columns.stream().map(text).collect(joining(", "));
    }

    private static String name(Column column) {
        return SqlText.quote(column.name());
    }

    private static String definition(Column column) {
        return name(column) + " " + column.type().sql;
    }
}
