package io.dsfm.export.system;

import io.dsfm.export.jdbc.Postgres;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The default table of a PostgreSQL server. */
class PostgresTarget extends Target {

    private static final String UNDEFINED_TABLE = "42P01";

    private final Postgres postgres = Postgres.create();
    private @Nullable Connection connection;

    PostgresTarget(Path directory) throws IOException, InterruptedException {
        super(directory);
    }

    @Override
    List<String> options() {
        return List.of(
                "--jdbc=" + postgres.url(), "--user=" + Postgres.USER, "--password-file=" + postgres.passwordFile());
    }

    private Statement statement() throws SQLException {
        if (connection == null) {
            connection = postgres.connect();
        }
        return connection.createStatement();
    }

    @Override
    long exported() throws SQLException {
        return number("SELECT max(sequence) FROM dsfm_events");
    }

    /** Returns the query's value, or 0 if it has none or its table is missing. */
    final long number(String query) throws SQLException {
        try (Statement statement = statement();
                ResultSet row = statement.executeQuery(query)) {
            return row.next() ? row.getLong(1) : 0;
        } catch (SQLException e) {
            if (UNDEFINED_TABLE.equals(e.getSQLState())) {
                return 0;
            }
            throw e;
        }
    }

    @Override
    void killAndRestart() throws IOException, InterruptedException, SQLException {
        disconnect();
        postgres.kill();
        postgres.start();
    }

    /** Orders by the id of the inserting transaction first, so that a row that was added late shows. */
    @Override
    List<Row> rows() throws SQLException, IOException {
        List<Row> rows = new ArrayList<>();
        try (Statement statement = statement();
                ResultSet row = statement.executeQuery("SELECT sequence, ordinal, time, type, event FROM dsfm_events"
                        + " ORDER BY xmin::text::bigint, sequence, ordinal")) {
            while (row.next()) {
                rows.add(new Row(
                        row.getLong(1),
                        row.getInt(2),
                        row.getObject(3, OffsetDateTime.class).toInstant(),
                        row.getString(4),
                        JSON.readTree(row.getString(5))));
            }
        }
        return rows;
    }

    private void disconnect() throws SQLException {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    @Override
    void stop() throws IOException {
        try (postgres) {
            disconnect();
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }

    @Override
    public String toString() {
        return "PostgreSQL";
    }
}
