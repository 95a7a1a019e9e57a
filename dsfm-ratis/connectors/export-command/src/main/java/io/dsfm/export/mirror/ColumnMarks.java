package io.dsfm.export.mirror;

import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import io.dsfm.export.mirror.TableMapping.Column;
import java.util.Collection;
import java.util.List;

/**
 * Tells a user's own columns, whose values a copy must keep, from those of former or excluded fields, which it must empty.
 *
 * <p>The mirror marks its columns in their comments. The names of the fields would not do, because a restored group does not know
 * the fields of later versions. They decide only in a table without marks, as versions 1.0 and 1.1 created it.
 */
final class ColumnMarks {

    private static final String MARK = "[dsfm_mirror]";

    private final Database database;
    private final TableMapping mapping;
    private final String table;

    private record Stored(String name, boolean isMarked, boolean isGenerated, boolean mayBeCommented) {}

    /** Takes the table's qualified name. */
    ColumnMarks(Database database, TableMapping mapping, String table) {
        this.database = database;
        this.mapping = mapping;
        this.table = table;
    }

    /** Returns the user's own columns, except those that PostgreSQL computes. */
    List<String> usersColumns() throws SinkException {
        return read().stream()
                .filter(column -> !column.isMarked() && !column.isGenerated())
                .map(Stored::name)
                .filter(name -> !mapping.possibleColumns.contains(name))
                .toList();
    }

    /** Returns the columns that {@link #mark} would change. */
    List<String> missing() throws SinkException {
        List<Stored> all = read();
        Collection<String> mirrored = all.stream().anyMatch(Stored::isMarked)
                ? mapping.columns().stream().map(Column::name).toList()
                : mapping.possibleColumns;
        return all.stream()
                .filter(column -> !column.isMarked() && column.mayBeCommented())
                .map(Stored::name)
                .filter(mirrored::contains)
                .toList();
    }

    /** Marks the mirror's columns, after any comment that a user has given them. */
    void mark() throws SinkException {
        List<List<String>> statements = database.query(
                "SELECT format('COMMENT ON COLUMN %s.%I IS %L', ?::text, attname,"
                        + " concat_ws(' ', col_description(attrelid, attnum), ?::text))"
                        + " FROM pg_attribute WHERE attrelid = to_regclass(?) AND attname::text = ANY (?::text[])",
                table, MARK, table, missing().toArray(String[]::new));
        for (List<String> statement : statements) {
            database.execute(statement.get(0));
        }
    }

    /** Throws if a column has values and a field's name, but no mark. A copy would overwrite what may be a user's values. */
    void requireNoClash() throws SinkException {
        List<Stored> all = read();
        if (all.stream().noneMatch(Stored::isMarked)) {
            return;
        }
        for (Stored column : all) {
            boolean isKey = mapping.keys.stream().anyMatch(key -> key.name().equals(column.name()));
            if (!column.isMarked() && !isKey && mapping.possibleColumns.contains(column.name()) && hasValues(column)) {
                throw new SinkException(
                        Kind.PERMANENT,
                        "a column has the name of a field, but its comment lacks " + MARK
                                + ", so a copy may overwrite your values: table=" + table + ", column=" + column.name()
                                + "; rename the column if it is your own, and otherwise drop it");
            }
        }
    }

    private boolean hasValues(Stored column) throws SinkException {
        String sql = "SELECT FROM " + table + " WHERE " + SqlText.quote(column.name()) + " IS NOT NULL LIMIT 1";
        return !database.query(sql).isEmpty();
    }

    private List<Stored> read() throws SinkException {
        String sql = "SELECT attname, col_description(attrelid, attnum), attgenerated, pg_has_role(relowner, 'USAGE')"
                + " FROM pg_attribute JOIN pg_class c ON c.oid = attrelid"
                + " WHERE attrelid = to_regclass(?) AND attnum > 0 AND NOT attisdropped ORDER BY attnum";
        return database.query(sql, table).stream()
                .map(row -> new Stored(
                        row.get(0),
                        row.get(1).contains(MARK),
                        !row.get(2).isEmpty(),
                        row.get(3).equals("t")))
                .toList();
    }
}
