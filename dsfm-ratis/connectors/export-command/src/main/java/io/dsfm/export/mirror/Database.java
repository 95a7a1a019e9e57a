package io.dsfm.export.mirror;

import static java.util.stream.Collectors.joining;

import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import io.dsfm.export.jdbc.JdbcSink;
import io.dsfm.export.jdbc.SqlErrors;
import io.dsfm.export.jdbc.TimedConnection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The connection on which a mirror writes. A statement or a commit may take as long as PostgreSQL is working on it. It
 * sets nothing that outlives a transaction, so it works through PgBouncer.
 *
 * <p>Threading: one thread at a time.
 *
 * <p>Failure: after any exception, call {@link #disconnect}, which rolls back.
 */
final class Database {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int CONNECTIONS_MAX = 256;

    /**
     * The isolation level overrides the role's default. The wait for a lock exceeds {@code deadlock_timeout}, after which
     * autovacuum gives way. The idle time covers a request to the group.
     */
    private static final String SETTINGS = "SET TRANSACTION ISOLATION LEVEL READ COMMITTED;"
            + " SET CONSTRAINTS ALL DEFERRED; SET LOCAL statement_timeout = 0; SET LOCAL lock_timeout = '2s';"
            + " SET LOCAL idle_in_transaction_session_timeout = '60s'";

    /** {@link TimedConnection#TRANSACTION_ID} for a row of {@code pg_stat_activity}. */
    private static final String ACTIVITY_TRANSACTION_ID = "pid || '/' || extract(epoch FROM xact_start)";

    private static final String LOCK_TIMEOUT = "55P03";

    /** A unique index or an exclusion constraint is violated. */
    private static final Set<String> DUPLICATE = Set.of("23505", "23P01");

    /** A table, a column or a primary key does not exist. */
    private static final Set<String> DROPPED = Set.of("42P01", "42703", "42704");

    private static final String PRIVILEGES =
            "the user needs CREATE on the schema, and must own the mirrored tables and dsfm_mirror;"
                    + " columns of your own require TEMPORARY on the database";

    private final JdbcSink.Connector connector;
    private final Supplier<String> password;
    private final Semaphore permits = new Semaphore(CONNECTIONS_MAX);
    private @Nullable TimedConnection connection;
    private String schema = "";
    private String transaction = "";

    /** The SQLSTATE with which the last call failed, or an empty string. */
    private String failedState = "";

    /** Whether other shards write the same tables, and so may resolve a violated constraint. */
    private final boolean isShared;

    /** The latest transaction of each open connection of this exporter. All its threads share the set. */
    private final Set<String> ownTransactions;

    Database(JdbcSink.Connector connector, Supplier<String> password, boolean isShared, Set<String> ownTransactions) {
        this.ownTransactions = ownTransactions;
        this.isShared = isShared;
        this.connector = connector;
        this.password = password;
    }

    /** Starts a transaction, and connects if necessary. */
    void begin() throws SinkException {
        ownTransactions.remove(transaction);
        transaction = "";
        boolean isNew = connection == null;
        if (isNew) {
            connection = new TimedConnection(connector, TIMEOUT, permits);
        }
        call(open -> {
            open.setAutoCommit(false);
            return true;
        });
        execute(SETTINGS);
        transaction = query("SELECT " + TimedConnection.TRANSACTION_ID).get(0).get(0);
        ownTransactions.add(transaction);
        if (isNew) {
            inspect();
        }
    }

    private void inspect() throws SinkException {
        List<String> row = query("SELECT current_schema(), current_setting('server_encoding')")
                .get(0);
        if (row.get(0).isEmpty()) {
            throw new SinkException(
                    Kind.PERMANENT,
                    "the search path has no schema that the user may use; create it, and grant USAGE and CREATE");
        }
        if (!row.get(1).equals("UTF8")) {
            throw new SinkException(
                    Kind.PERMANENT,
                    "the database cannot store every text: encoding=" + row.get(1) + ", accepted: UTF8");
        }
        schema = row.get(0);
    }

    /** Returns a table's quoted name in the first schema of the search path, so that no other schema's table is meant. */
    String qualify(String table) {
        return SqlText.quote(schema) + "." + SqlText.quote(table);
    }

    boolean exists(String table) throws SinkException {
        return !query("SELECT to_regclass(?)", qualify(table)).get(0).get(0).isEmpty();
    }

    /** Lets one transaction at a time create or change the tables that shards share. */
    void lockSchema() throws SinkException {
        execute("SELECT pg_advisory_xact_lock(hashtext('dsfm_mirror'), hashtext(current_schema()))");
    }

    /**
     * Ends the session of an exporter that has locked the row with this name. Spares this exporter's open connections,
     * because a shard sometimes locks the rows of all shards. A row's {@code xmax} is the transaction that has locked it.
     */
    void terminateLockHolder(String qualified, String name) throws SinkException {
        List<List<String>> holders = query(
                "SELECT " + ACTIVITY_TRANSACTION_ID + " FROM pg_stat_activity WHERE usename = session_user"
                        + " AND application_name = current_setting('application_name')"
                        + " AND backend_xid = (SELECT xmax FROM " + qualified + " WHERE name = ?)",
                name);
        for (List<String> holder : holders) {
            if (!ownTransactions.contains(holder.get(0))) {
                execute("SELECT pg_stat_clear_snapshot()"); // the session may have begun its next transaction
                execute(
                        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE " + ACTIVITY_TRANSACTION_ID
                                + " = ?",
                        holder.get(0));
            }
        }
    }

    /** New readers queue behind the exclusive lock that this needs, so it gives up quickly. */
    void addColumns(String qualified, List<String> definitions) throws SinkException {
        // This weaker lock waits for autovacuum to give way, and blocks no reader.
        execute("LOCK TABLE " + qualified + " IN SHARE UPDATE EXCLUSIVE MODE; SET LOCAL lock_timeout = '100ms'");
        execute("ALTER TABLE " + qualified
                + definitions.stream()
                        .map(column -> " ADD COLUMN IF NOT EXISTS " + column)
                        .collect(joining(",")));
    }

    /** Whether the last call failed because of a duplicate value. A rollback to a savepoint may then follow. */
    boolean hasFoundDuplicate() {
        return DUPLICATE.contains(failedState);
    }

    void execute(String sql, Object... parameters) throws SinkException {
        query(sql, parameters);
    }

    /** Returns the rows as text, with NULL as the empty string. A parameter may be an array of strings. */
    List<List<String>> query(String sql, Object... parameters) throws SinkException {
        return call(open -> {
            try (PreparedStatement statement = open.prepareStatement(sql)) {
                for (int i = 0; i < parameters.length; i++) {
                    Object value = parameters[i];
                    statement.setObject(
                            i + 1, value instanceof String[] texts ? open.createArrayOf("text", texts) : value);
                }
                return statement.execute() ? rows(statement.getResultSet()) : List.of();
            }
        });
    }

    private static List<List<String>> rows(ResultSet result) throws SQLException {
        List<List<String>> rows = new ArrayList<>();
        while (result.next()) {
            List<String> row = new ArrayList<>();
            for (int column = 1; column <= result.getMetaData().getColumnCount(); column++) {
                String value = result.getString(column);
                row.add(value == null ? "" : value);
            }
            rows.add(row);
        }
        return rows;
    }

    void commit() throws SinkException {
        call(open -> {
            open.commit();
            return true;
        });
    }

    void rollback() throws SinkException {
        call(open -> {
            open.rollback();
            return true;
        });
    }

    void disconnect() {
        ownTransactions.remove(transaction);
        TimedConnection open = connection;
        connection = null;
        if (open != null) {
            open.close();
        }
    }

    private <T> T call(TimedConnection.Call<T> call) throws SinkException {
        if (connection == null) {
            throw new IllegalStateException("no transaction has begun");
        }
        failedState = "";
        try {
            return connection.call(call, () -> transaction);
        } catch (SQLException e) {
            failedState = String.valueOf(e.getSQLState());
            if (LOCK_TIMEOUT.equals(failedState)) {
                throw new SinkException(
                        Kind.TRANSIENT,
                        "another session holds a lock on a mirrored table, such as a long report before a new column; see pg_locks");
            }
            SinkException failure = SqlErrors.convert(e, password.get(), PRIVILEGES);
            // It was dropped after this transaction's check, so the next transaction creates it.
            boolean isDropped = DROPPED.contains(failedState);
            boolean mayPass = isDropped || (isShared && SqlErrors.isViolation(failedState));
            throw mayPass ? new SinkException(Kind.TRANSIENT, String.valueOf(failure.getMessage())) : failure;
        }
    }
}
