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

    /** Keeps each statement short. */
    private static final long DELETE_BLOCKS = 1_024;

    final TableMapping mapping;
    final ColumnMarks marks;
    private final Database database;
    private final String table;
    private final String mark;

    private String primaryKey = "";
    private String incarnation = "";
    private boolean isUnlogged;

    /** Of the rows that a copy has deleted. */
    private Aside cleared = Aside.NONE;

    /** Of the rows that are deleted to move a unique value. That may happen during a copy. */
    private Aside moved = Aside.NONE;

    /**
     * A temporary table that keeps a user's own values while their rows are deleted.
     *
     * @param columns the quoted names of the columns that it has besides the key
     */
    private record Aside(String table, String columns) {

        /** The user has no columns. */
        static final Aside NONE = new Aside("", "");
    }

    /** The owner is the mirror's name and, if shards share the table, their deployment. */
    SqlTable(Database database, TableMapping mapping, String owner) {
        this.database = database;
        this.mapping = mapping;
        this.table = database.qualify(mapping.sqlName());
        this.mark = "dsfm_mirror_" + SqlText.hash(owner) + "_";
        this.marks = new ColumnMarks(database, mapping, table);
    }

    /** Returns the columns that the table lacks, or null if it does not exist. Throws if the mirror cannot use it. */
    @Nullable
    List<Column> missingColumns() throws SinkException {
        // The cache of to_regclass could miss a table that another shard has just created.
        List<List<String>> found = database.query(
                "SELECT attname, format_type(atttypid, atttypmod), conname, attnum = ANY (conkey), attnum, relpersistence"
                        + " FROM pg_class c LEFT JOIN pg_attribute ON attrelid = c.oid AND attnum > 0 AND NOT attisdropped"
                        + " LEFT JOIN pg_constraint ON conrelid = c.oid AND contype = 'p'"
                        + " JOIN pg_namespace n ON n.oid = relnamespace WHERE nspname = current_schema() AND relname = ?::name"
                        + " ORDER BY attnum",
                mapping.sqlName());
        if (found.isEmpty()) {
            return null;
        }
        primaryKey = found.get(0).get(2);
        isUnlogged = found.get(0).get(5).equals("u");
        if (!primaryKey.startsWith(mark)) {
            throw refusal(
                    "the table exists, but this mirror did not create it",
                    "drop or rename it, or use another schema; shards share tables only in one mirror, with --shards and without --shard");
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
        List<String> names = mapping.fields.stream().map(Column::name).toList();
        incarnation = primaryKey
                + found.stream()
                        .filter(column -> names.contains(column.get(0)))
                        .map(column -> column.get(4))
                        .toList();
        return missing;
    }

    /** Returns a text that changes if the table or a mirrored column is created again. Call {@link #missingColumns} first. */
    String incarnation() {
        return incarnation;
    }

    /** Whether a crash or a failover of PostgreSQL empties the table. Call {@link #missingColumns} first. */
    boolean isUnlogged() {
        return isUnlogged;
    }

    /** Whether the table has no row of the group. The order lets the query use the primary key. */
    boolean isEmpty() throws SinkException {
        String sql = "SELECT FROM " + table + " WHERE " + ofShard() + " ORDER BY " + keyNames() + " LIMIT 1";
        return database.query(sql, mapping.shard).isEmpty();
    }

    /** Returns the condition for the group's rows. Its parameter is the shard. */
    private String ofShard() {
        return (mapping.shard.isEmpty() ? "''" : TableMapping.SHARD) + " = ?";
    }

    /** Returns the unique indexes and exclusion constraints that compare the rows of different shards. */
    List<String> indexesAcrossShards() throws SinkException {
        String sql =
                "SELECT indexrelid::regclass FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attname = ?::name"
                        + " WHERE indrelid = to_regclass(?) AND (indisunique OR indisexclusion) AND attnum <> ALL (indkey)";
        return database.query(sql, TableMapping.SHARD, table).stream()
                .map(row -> row.get(0))
                .toList();
    }

    void create() throws SinkException {
        // An index's name must be unique in the schema, even after the table is renamed.
        primaryKey = mark + SqlText.hash(UUID.randomUUID().toString());
        database.execute("CREATE TABLE " + table + " (" + list(mapping.columns(), SqlTable::definition)
                + ", CONSTRAINT " + primaryKey + " PRIMARY KEY (" + keyNames() + "))");
        marks.mark();
    }

    void add(List<Column> columns) throws SinkException {
        database.addColumns(table, columns.stream().map(SqlTable::definition).toList());
        marks.mark();
    }

    /** Throws if deleting rows, in order to insert them again, would change a user's table. */
    private void requireNoCascade(String purpose) throws SinkException {
        database.execute("LOCK TABLE " + table + " IN ROW EXCLUSIVE MODE");
        List<List<String>> cascades = database.query(
                "SELECT conname FROM pg_constraint WHERE confrelid = to_regclass(?) AND confdeltype IN ('c', 'n', 'd')",
                table);
        if (!cascades.isEmpty()) {
            throw refusal(
                    purpose + " would change other tables through the foreign keys "
                            + cascades.stream().map(row -> row.get(0)).toList(),
                    "make them NO ACTION and DEFERRABLE INITIALLY DEFERRED, or drop them");
        }
    }

    /**
     * Deletes all rows of the group. {@link #insert} puts a user's own values back. {@code TRUNCATE} would block readers, and
     * show an empty table to an older snapshot.
     */
    void clear() throws SinkException {
        cleared = createAside("dsfm_cleared_" + SqlText.hash(mapping.name));
        requireNoCascade("a new copy");
        marks.requireNoClash();
        String size = "SELECT pg_relation_size(to_regclass(?)) / current_setting('block_size')::int";
        long blocks = Long.parseLong(database.query(size, table).get(0).get(0));
        String deletion = "DELETE FROM " + table + " WHERE ctid >= ?::tid AND ctid < ?::tid AND " + ofShard();
        for (long from = 0; from < blocks; from += DELETE_BLOCKS) {
            database.execute(
                    keeping(cleared, deletion),
                    "(" + from + ",0)",
                    "(" + (from + DELETE_BLOCKS) + ",0)",
                    mapping.shard);
        }
    }

    /** Inserts rows that the table does not have. */
    void insert(List<TableRow> rows) throws SinkException {
        List<List<@Nullable String>> values = rows.stream().map(mapping::values).toList();
        if (cleared.equals(Aside.NONE)) {
            run(insertion(), values);
        } else {
            run(reinsertion(cleared), values);
            run(insertion() + onConflict("NOTHING"), values);
        }
    }

    /** Prepares {@link #setAside} and {@link #putBack}, which keep a user's own values. */
    void beginReinsertion() throws SinkException {
        moved = createAside("dsfm_moved");
        requireNoCascade("moving a value of a unique index between rows");
    }

    /** Deletes rows, which frees their values in unique indexes. */
    void setAside(List<TableRow> rows) throws SinkException {
        run(keeping(moved, deletion()), rows.stream().map(mapping::keyValues).toList());
    }

    /** Like {@link #apply}, for rows that were set aside. */
    void putBack(List<TableRow> rows) throws SinkException {
        if (!moved.equals(Aside.NONE)) {
            run(reinsertion(moved), valuesOfRemaining(rows));
        }
        apply(rows);
    }

    /**
     * Makes room for the user's own values, if there are any, and keeps other writers out until the commit. An {@code UPDATE}
     * that waited for a deleted row instead would miss the reinserted row, and change nothing.
     */
    private Aside createAside(String name) throws SinkException {
        database.execute("LOCK TABLE " + table + " IN ACCESS SHARE MODE"); // keeps the columns as they are
        String columns = marks.usersColumns().stream().map(SqlText::quote).collect(joining(", "));
        if (columns.isEmpty()) {
            return Aside.NONE;
        }
        String aside = "pg_temp." + name;
        database.execute("LOCK TABLE " + table + " IN SHARE ROW EXCLUSIVE MODE");
        database.execute("DROP TABLE IF EXISTS " + aside);
        database.execute("CREATE TEMPORARY TABLE " + aside + " ON COMMIT DROP AS SELECT " + keyNames() + ", " + columns
                + " FROM " + table + " WITH NO DATA");
        database.execute("CREATE UNIQUE INDEX ON " + aside + " (" + keyNames() + ")");
        return new Aside(aside, columns);
    }

    /** Extends a {@code DELETE} statement so that it keeps the user's own values. */
    private String keeping(Aside aside, String deletion) {
        return aside.equals(Aside.NONE)
                ? deletion
                : "WITH deleted AS (" + deletion + " RETURNING " + keyNames() + ", " + aside.columns()
                        + ") INSERT INTO " + aside.table() + " TABLE deleted";
    }

    /** Returns a statement that inserts only the rows that were set aside, with the user's own values. */
    private String reinsertion(Aside aside) {
        String mirrored = list(mapping.columns(), SqlTable::name);
        String all = mirrored + ", " + aside.columns();
        return "INSERT INTO " + table + " (" + all + ") OVERRIDING SYSTEM VALUE SELECT " + all
                + " FROM (" + select(mapping.columns()) + ") AS changed (" + mirrored + ") JOIN " + aside.table()
                + " USING (" + keyNames() + ")" + onConflict("NOTHING");
    }

    /** Deletes, inserts or updates rows with different keys. */
    void apply(List<TableRow> rows) throws SinkException {
        run(
                deletion(),
                rows.stream()
                        .filter(TableRow::getDeleted)
                        .map(mapping::keyValues)
                        .toList());
        String update = mapping.fields.isEmpty()
                ? "NOTHING"
                : "UPDATE SET " + list(mapping.fields, column -> name(column) + " = excluded." + name(column));
        run(insertion() + onConflict(update), valuesOfRemaining(rows));
    }

    private List<List<@Nullable String>> valuesOfRemaining(List<TableRow> rows) {
        return rows.stream()
                .filter(row -> !row.getDeleted())
                .map(mapping::values)
                .toList();
    }

    private String onConflict(String action) {
        return " ON CONFLICT ON CONSTRAINT " + SqlText.quote(primaryKey) + " DO " + action;
    }

    private String deletion() {
        return "DELETE FROM " + table + " WHERE (" + keyNames() + ") IN (" + select(mapping.keys) + ")";
    }

    private String keyNames() {
        return list(mapping.keys, SqlTable::name);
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
