package io.dsfm.export.jdbc;

import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Internal: a connection with a thread of its own, so that the caller can abandon a call that takes too long. A driver's timeouts
 * miss a login or a write that blocks, and its {@code abort} may block too, or do nothing. An abandoned transaction may
 * still commit, like any other whose outcome is unknown.
 *
 * <p>Threading: one caller at a time.
 */
public final class TimedConnection {

    /** A PostgreSQL expression that identifies the current transaction. Behind a pool, a process id alone would not. */
    public static final String TRANSACTION_ID = "pg_backend_pid() || '/' || extract(epoch FROM now())";

    /** The condition on {@code pg_stat_activity} that a session executes a statement, and does not wait for its client. */
    static final String IS_WORKING = "state = 'active' AND wait_event_type IS DISTINCT FROM 'Client'";

    private static final Logger LOG = LoggerFactory.getLogger(JdbcSink.class);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);

    private final JdbcSink.Connector connector;
    private final Duration timeout;
    private final Semaphore permits;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(TimedConnection::daemon);
    private volatile @Nullable Connection connection;
    private boolean isAbandoned;

    /** Runs on the connection's thread. */
    public interface Call<T> {
        T run(Connection open) throws SQLException, SinkException;
    }

    /** Takes a permit until the connection's thread has ended, which bounds the threads that hang. */
    public TimedConnection(JdbcSink.Connector connector, Duration timeout, Semaphore permits) throws SinkException {
        if (!permits.tryAcquire()) {
            throw new SinkException(Kind.TRANSIENT, "too many earlier connections hang; set the driver's timeouts");
        }
        this.connector = connector;
        this.timeout = timeout;
        this.permits = permits;
    }

    /** Connects if necessary, and makes the call. After a timeout, only {@link #close} may follow. */
    public <T> T call(Call<T> call) throws SQLException, SinkException {
        return call(call, () -> "");
    }

    /**
     * Like {@link #call(Call)}, but keeps waiting while PostgreSQL confirms that it is working. A retry would only repeat that work.
     *
     * @param transaction returns the {@link #TRANSACTION_ID} to ask about at each timeout, or an empty string to give up
     */
    public <T> T call(Call<T> call, Supplier<String> transaction) throws SQLException, SinkException {
        CompletableFuture<T> result = new CompletableFuture<>();
        thread.execute(() -> {
            try {
                Connection open = connection == null ? connector.connect() : connection;
                connection = open;
                if (!result.isDone()) {
                    result.complete(call.run(open));
                }
            } catch (Throwable e) { // rethrown on the caller's thread
                result.completeExceptionally(e);
            }
        });
        while (!await(result) && isWorking(transaction.get())) {
            LOG.warn(
                    "waiting for a slow statement or commit, which PostgreSQL is still executing; see pg_stat_activity,"
                            + " and check for triggers, foreign keys without an index, and synchronous replicas");
        }
        if (result.completeExceptionally(new TimeoutException())) {
            abandon();
            throw new SinkException(Kind.TRANSIENT, "no answer: timeoutMillis=" + timeout.toMillis());
        }
        Throwable failure = result.handle((value, thrown) -> thrown).join();
        if (failure instanceof SQLException e) {
            throw e;
        } else if (failure instanceof SinkException e) {
            throw e;
        } else if (failure instanceof RuntimeException e) {
            throw e;
        } else if (failure instanceof Error e) {
            throw e;
        }
        return result.join();
    }

    /** Asks on another connection. */
    private boolean isWorking(String transaction) {
        if (transaction.isEmpty()) {
            return false;
        }
        try {
            TimedConnection probe = new TimedConnection(connector, PROBE_TIMEOUT, permits);
            try {
                return probe.call(open -> findsWorking(open, transaction));
            } finally {
                probe.close();
            }
        } catch (SQLException | SinkException e) {
            return false; // the caller reports the timeout
        }
    }

    private static boolean findsWorking(Connection open, String transaction) throws SQLException {
        try (PreparedStatement select = open.prepareStatement(
                "SELECT pid FROM pg_stat_activity WHERE pid || '/' || extract(epoch FROM xact_start) = ? AND "
                        + IS_WORKING)) {
            select.setString(1, transaction);
            return select.executeQuery().next();
        }
    }

    boolean isAbandoned() {
        return isAbandoned;
    }

    /** Rolls back and closes the connection, as soon as its last call has returned. */
    public void close() {
        CompletableFuture<Void> closed = CompletableFuture.runAsync(this::closeNow, thread);
        thread.shutdown();
        if (!isAbandoned && !await(closed)) {
            abandon();
        }
    }

    private void closeNow() {
        try (Connection open = connection) {
            if (open != null && !open.getAutoCommit()) {
                open.rollback(); // some drivers commit on close
            }
        } catch (SQLException e) {
            // the connection is already broken
        } finally {
            permits.release();
        }
    }

    /** Returns whether the future completed in time. An interrupt stays pending, so that a transaction can finish. */
    private boolean await(CompletableFuture<?> future) {
        return future.handle((value, thrown) -> true)
                .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private void abandon() {
        isAbandoned = true;
        Connection open = connection;
        if (open != null) {
            daemon(() -> abort(open)).start();
        }
    }

    private static void abort(Connection open) {
        try {
            open.abort(Runnable::run);
        } catch (SQLException e) {
            // it is closed when the call returns
        }
    }

    private static Thread daemon(Runnable task) {
        Thread thread = new Thread(task, "dsfm-export-jdbc");
        thread.setDaemon(true);
        return thread;
    }
}
