package io.dsfm.export.jdbc;

import io.dsfm.export.SinkException;
import java.sql.Connection;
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
            if (dialect == Dialect.POSTGRESQL) {
                // The server also gives up on what this sink has abandoned, and so releases its locks.
                execute("SET LOCAL statement_timeout = " + timeout.toMillis()
                        + "; SET LOCAL idle_in_transaction_session_timeout = " + timeout.toMillis());
            }
            T result = work.run();
            connection.commit();
            return result;
        } catch (SQLException | SinkException e) {
            try {
                connection.rollback();
            } catch (SQLException broken) {
                e.addSuppressed(broken);
            }
            throw e;
        }
    }

    boolean execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return statement.execute(sql);
        }
    }
}
