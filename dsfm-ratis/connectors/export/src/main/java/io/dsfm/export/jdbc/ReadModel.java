package io.dsfm.export.jdbc;

import io.dsfm.export.SinkException;
import io.dsfm.ratis.stream.StreamResult;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/**
 * The tables that a user's statements write. They must all be as durable as the position. Otherwise a crash of PostgreSQL would
 * empty only some, and the export would skip results for those, or repeat results for the others.
 */
record ReadModel(JdbcSink.Writer writer) implements Contents {

    /** Only the locks show which tables the statements and their triggers have written. They include the position's table. */
    private static final String WRITTEN_TABLES =
            "SELECT DISTINCT c.oid::regclass::text, relpersistence = 'u', has_table_privilege(c.oid, 'SELECT')"
                    + " FROM pg_locks JOIN pg_class c ON c.oid = relation"
                    + " WHERE pid = pg_backend_pid() AND mode IN ('RowExclusiveLock', 'AccessExclusiveLock')"
                    + " AND relkind = 'r' AND relpersistence <> 't' AND relnamespace <> 'pg_catalog'::regnamespace"
                    + " ORDER BY 1";

    private record Written(String name, boolean isUnlogged, boolean isReadable) {}

    @Override
    public boolean mayBeSeeded() {
        return true;
    }

    @Override
    public void write(Connection connection, List<StreamResult> results, long lastEvent)
            throws SQLException, SinkException {
        writer.write(connection, results);
        if (Dialect.of(connection) == Dialect.POSTGRESQL) {
            try (Statement statement = connection.createStatement()) {
                requireSameDurability(statement);
            }
        }
    }

    private static void requireSameDurability(Statement statement) throws SQLException, SinkException {
        List<Written> tables = new ArrayList<>();
        try (ResultSet row = statement.executeQuery(WRITTEN_TABLES)) {
            while (row.next()) {
                tables.add(new Written(row.getString(1), row.getBoolean(2), row.getBoolean(3)));
            }
        }
        List<String> logged = tables.stream()
                .filter(table -> !table.isUnlogged())
                .map(Written::name)
                .toList();
        for (Written table : tables) {
            if (table.isUnlogged() && !logged.isEmpty() && mayHaveRows(statement, table)) {
                throw SqlErrors.unlogged(table.name(), String.join(", ", logged));
            }
        }
    }

    /** A staging table that the writer leaves empty has nothing to lose. */
    private static boolean mayHaveRows(Statement statement, Written table) throws SQLException {
        if (!table.isReadable()) {
            return true;
        }
        try (ResultSet row = statement.executeQuery("SELECT FROM ONLY " + table.name() + " LIMIT 1")) {
            return row.next();
        }
    }
}
