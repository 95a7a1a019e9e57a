package io.dsfm.export.jdbc;

import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Internal: a connection with a thread of its own, so that the caller can abandon a call that takes too long. A driver's timeouts
 * miss a login or a write that blocks, and its {@code abort} may block too, or do nothing. An abandoned transaction may
 * still commit, like any other whose outcome is unknown.
 *
 * <p>Threading: one caller at a time.
 */
public final class TimedConnection {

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
        if (!await(result)) {
            result.cancel(false);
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
