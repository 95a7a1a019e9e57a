package io.dsfm.export.jdbc;

import io.dsfm.export.SinkException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/**
 * A connection, on which every statement runs in a transaction. It sets nothing that outlives a transaction, because a
 * pool such as PgBouncer then passes the server's connection to another client.
 */
final class Session {

    final Connection connection;
    final Dialect dialect;
    private final Duration timeout;
    private volatile String committing = "";

    interface Work<T> {
        T run() throws SQLException, SinkException;
    }

    Session(Connection connection, Duration timeout) throws SQLException {
        this.connection = connection;
        this.dialect = Dialect.of(connection);
        this.timeout = timeout;
        connection.setAutoCommit(false);
    }

    /** Commits the work, or rolls it back. Transactions do not nest. */
    <T> T transact(Work<T> work) throws SQLException, SinkException {
        try {
            String id = dialect == Dialect.POSTGRESQL ? begin() : "";
            T result = work.run();
            committing = id;
            connection.commit();
            return result;
        } catch (SQLException | SinkException e) {
            try {
                connection.rollback();
            } catch (SQLException broken) {
                e.addSuppressed(broken);
            }
            throw e;
        } finally {
            committing = "";
        }
    }

    /** Returns the transaction's id. The server also gives up on what this sink has abandoned, and so releases its locks. */
    private String begin() throws SQLException {
        String millis = "'" + timeout.toMillis() + "'";
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT " + TimedConnection.TRANSACTION_ID
                        + ", set_config('statement_timeout', " + millis + ", true)"
                        + ", set_config('idle_in_transaction_session_timeout', " + millis + ", true)")) {
            return row.next() ? row.getString(1) : "";
        }
    }

    /** Returns the id of the PostgreSQL transaction whose commit is running, or an empty string. Any thread may ask. */
    String committing() {
        return committing;
    }

    boolean execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.execute(sql);
        }
    }
}
