package io.dsfm.export.jdbc;

import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLNonTransientException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientException;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/** Internal: tells outages from errors that need an operator. An error of an unknown kind counts as an outage. */
public final class SqlErrors {

    /** Unsupported feature, bad data, constraint, login, no such database or schema, syntax or privilege, limit. */
    private static final Set<String> PERMANENT_CLASSES = Set.of("0A", "22", "23", "28", "3D", "3F", "42", "54");
    /** In PostgreSQL, in MySQL and H2, in H2 without any table, and in SQL Server. */
    private static final Set<String> MISSING_TABLE = Set.of("42P01", "42S02", "42S03", "42S04", "S0002");
    /** SQLite's busy, locked, I/O error and disk full. */
    private static final Set<Integer> SQLITE_TRANSIENT = Set.of(5, 6, 10, 13);

    /** A prepared statement already exists, or does not exist. */
    private static final Set<String> PREPARED_STATEMENT_MIX_UP = Set.of("42P05", "26000");

    private static final String CONSTRAINT_CLASS = "23";
    private static final String CONNECTION_CLASS = "08";
    private static final String CONNECTION_REJECTED = "08004";
    private static final String INVALID_AUTHORIZATION_CLASS = "28";
    private static final String INSUFFICIENT_PRIVILEGE = "42501";

    private static final Pattern POOL_DENIAL = Pattern.compile("authentication failed|no such (user|database)");

    private static final String REFUSED = "the database refused the export: ";
    private static final String EVENT_PRIVILEGES =
            "the user needs SELECT and INSERT on the events, SELECT, INSERT and UPDATE on the position, and CREATE for a missing table";
    private static final int MESSAGE_CHARS_MAX = 500;

    private SqlErrors() {}

    /** Returns the refusal of an unlogged table whose rows must match those of another table. */
    static SinkException unlogged(String table, String other) {
        return new SinkException(
                Kind.PERMANENT,
                "the table is UNLOGGED, so a crash or a failover of PostgreSQL would empty it, but not " + other
                        + ": table=" + table + "; run ALTER TABLE " + table + " SET LOGGED");
    }

    /** Whether this SQLSTATE reports a violated constraint or unique index. */
    public static boolean isViolation(String state) {
        return state.startsWith(CONSTRAINT_CLASS);
    }

    static boolean isMissingTable(SQLException failure) {
        return MISSING_TABLE.contains(state(failure))
                || String.valueOf(failure.getMessage()).contains("no such table");
    }

    static SinkException convert(SQLException thrown, String password) {
        return convert(thrown, password, EVENT_PRIVILEGES);
    }

    /**
     * Converts an exception. The result has no cause, whose message could contain the password.
     *
     * @param privileges the advice if a privilege is missing
     */
    public static SinkException convert(SQLException thrown, String password, String privileges) {
        // A batch's own message repeats the statement, with all of its values.
        SQLException failure = thrown instanceof BatchUpdateException && thrown.getNextException() != null
                ? thrown.getNextException()
                : thrown;
        String message = String.valueOf(failure.getMessage());
        if (failure.getCause() instanceof IOException cause) {
            message += " (" + cause + ")";
        }
        message = (password.isEmpty() ? message : message.replace(password, "***")).replaceAll("[\\s\\p{Cntrl}]+", " ");
        if (message.length() > MESSAGE_CHARS_MAX) {
            message = message.substring(0, MESSAGE_CHARS_MAX) + "...";
        }
        String state = state(failure);
        message += state.isEmpty() ? "" : " (SQLSTATE " + state + ")";
        if (isLoginDenied(failure)) {
            return SinkException.denied(
                    REFUSED + message + "; check the user, the password and the server's access rules", null);
        }
        if (!isPermanent(failure)) {
            return new SinkException(Kind.TRANSIENT, message + advice(state));
        }
        return state.equals(INSUFFICIENT_PRIVILEGE)
                ? SinkException.denied(REFUSED + message + "; " + privileges, null)
                : new SinkException(Kind.PERMANENT, REFUSED + message + advice(state));
    }

    private static boolean isLoginDenied(SQLException failure) {
        for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof CertificateException) {
                return true;
            }
        }
        String state = state(failure);
        if (isPostgresConnectionFailure(failure)) {
            // The driver reports a missing password as a failed connection, and PgBouncer has one state for all errors.
            return state.equals(CONNECTION_REJECTED)
                    || POOL_DENIAL.matcher(String.valueOf(failure.getMessage())).find();
        }
        return state.startsWith(INVALID_AUTHORIZATION_CLASS) && isPermanent(failure);
    }

    private static boolean isPostgresConnectionFailure(SQLException failure) {
        return failure.getClass().getName().startsWith("org.postgresql.")
                && state(failure).startsWith(CONNECTION_CLASS);
    }

    private static String advice(String state) {
        if (isViolation(state)) {
            return "; drop or relax that constraint or index, and the export can continue from its position";
        }
        return PREPARED_STATEMENT_MIX_UP.contains(state)
                ? "; behind a pool in transaction mode, add prepareThreshold=0 to the URL"
                : "";
    }

    private static boolean isPermanent(SQLException failure) {
        String state = state(failure);
        if (failure instanceof SQLTransientException || failure instanceof SQLRecoverableException) {
            return false;
        }
        if (failure.getClass().getName().startsWith("org.sqlite.")) {
            return !SQLITE_TRANSIENT.contains(failure.getErrorCode());
        }
        if (isPostgresConnectionFailure(failure)) {
            // The driver reports a bad setting in the URL as a failed connection.
            return String.valueOf(failure.getMessage()).startsWith("Invalid ");
        }
        return (state.length() == 5 && PERMANENT_CLASSES.contains(state.substring(0, 2)))
                || (failure instanceof SQLNonTransientException
                        && !(failure instanceof SQLNonTransientConnectionException));
    }

    private static String state(SQLException failure) {
        return Objects.requireNonNullElse(failure.getSQLState(), "");
    }
}
