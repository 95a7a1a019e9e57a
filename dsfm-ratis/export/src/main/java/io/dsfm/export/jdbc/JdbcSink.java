package io.dsfm.export.jdbc;

import static java.util.Objects.requireNonNull;

import io.dsfm.export.Checkpoint;
import io.dsfm.export.EventFormat;
import io.dsfm.export.Sink;
import io.dsfm.export.SinkException;
import io.dsfm.export.jdbc.PositionTable.Row;
import io.dsfm.ratis.stream.StreamResult;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A sink that stores its position in a SQL database, in the same transaction as a table of events or the user's own
 * statements. It creates its tables if they are missing.
 *
 * <p>Threading: the exporter's thread.
 */
public final class JdbcSink implements Sink {

    static final String POSITION_SUFFIX = "_position";

    /** Closes a connection whose call takes too long. A driver's own timeout misses a write that blocks. */
    private static final ScheduledThreadPoolExecutor WATCHDOG = new ScheduledThreadPoolExecutor(1, task -> {
        Thread thread = new Thread(task, "dsfm-export-watchdog");
        thread.setDaemon(true);
        return thread;
    });

    static {
        WATCHDOG.setRemoveOnCancelPolicy(true);
        WATCHDOG.setKeepAliveTime(1, TimeUnit.MINUTES);
        WATCHDOG.allowCoreThreadTimeOut(true);
    }

    private final Connector connector;
    private final Contents contents;
    private final String table;
    private final String name;
    private final String password;
    private final Duration timeout;
    private @Nullable Connection connection;
    private @Nullable PositionTable positions;
    private long lastEvent;

    /** Opens connections, as {@code dataSource::getConnection} does. */
    @FunctionalInterface
    public interface Connector {

        /** Returns a connection that the sink keeps until an error. This call should have a timeout. */
        Connection connect() throws SQLException;
    }

    /** The user's statements for a batch of results. */
    @FunctionalInterface
    public interface Writer {

        /**
         * Applies at least one result, without committing. If the transaction fails, the same results are passed again,
         * so this must have no effect outside the connection.
         */
        void write(Connection connection, List<StreamResult> results) throws SQLException;
    }

    private interface Call<T> {
        T run(Connection open, PositionTable position) throws SQLException, SinkException;
    }

    private JdbcSink(Builder builder, String table, Contents contents) {
        this.connector = builder.connector;
        this.name = builder.name;
        this.password = builder.password;
        this.timeout = builder.timeout;
        this.table = Table.requireName(table, Table.NAME_CHARS_MAX - POSITION_SUFFIX.length());
        this.contents = contents;
    }

    /** Returns a builder. */
    public static Builder builder(Connector connector) {
        return new Builder(connector);
    }

    @Override
    public Checkpoint read() throws SinkException {
        return call((open, position) -> {
            open.setAutoCommit(true);
            return position.read().checkpoint();
        });
    }

    @Override
    public Checkpoint fence() throws SinkException {
        return call((open, position) -> {
            open.setAutoCommit(true);
            contents.prepare(open, position.read().lastEvent());
            position.create();
            open.setAutoCommit(false);
            Row row = position.fence();
            contents.verify(row.lastEvent());
            open.commit();
            lastEvent = row.lastEvent();
            return row.checkpoint();
        });
    }

    @Override
    public void write(List<StreamResult> results, Checkpoint checkpoint) throws SinkException {
        long newestEvent = results.stream()
                .filter(result -> !result.events().isEmpty())
                .mapToLong(StreamResult::sequence)
                .max()
                .orElse(lastEvent);
        lastEvent = call((open, position) -> {
            open.setAutoCommit(false);
            position.update(new Row(checkpoint, newestEvent));
            if (!results.isEmpty()) {
                contents.write(open, results, lastEvent);
                // If the writer has swallowed an error, PostgreSQL would roll back and still report a commit.
                position.read();
            }
            open.commit();
            return newestEvent;
        });
    }

    @Override
    public void disconnect() {
        Connection open = connection;
        connection = null;
        positions = null;
        if (open == null) {
            return;
        }
        Future<?> watch = watch(open, new AtomicBoolean());
        try (open) {
            if (!open.getAutoCommit()) {
                open.rollback(); // some drivers commit on close
            }
        } catch (SQLException e) {
            // the connection is already broken
        } finally {
            watch.cancel(false);
        }
    }

    private <T> T call(Call<T> call) throws SinkException {
        AtomicBoolean isTimedOut = new AtomicBoolean();
        try {
            Connection open = connection == null ? connector.connect() : connection;
            connection = open;
            Future<?> watch = watch(open, isTimedOut);
            try {
                if (positions == null) {
                    positions = configure(open);
                }
                return call.run(open, requireNonNull(positions));
            } finally {
                watch.cancel(false);
            }
        } catch (SQLException e) {
            throw isTimedOut.get()
                    ? new SinkException(SinkException.Kind.TRANSIENT, "no answer: timeoutMillis=" + timeout.toMillis())
                    : SqlErrors.convert(e, password);
        }
    }

    private PositionTable configure(Connection open) throws SQLException {
        Dialect dialect = Dialect.of(open);
        Table position = new Table(open, table + POSITION_SUFFIX);
        open.setAutoCommit(true);
        if (dialect == Dialect.POSTGRESQL) {
            // The server also gives up on what this sink has abandoned, and so releases its locks.
            position.execute("SET statement_timeout = " + timeout.toMillis());
            position.execute("SET idle_in_transaction_session_timeout = " + timeout.toMillis());
        }
        return new PositionTable(position, dialect, name);
    }

    private Future<?> watch(Connection open, AtomicBoolean isTimedOut) {
        Runnable abort = () -> {
            isTimedOut.set(true);
            try {
                // Some drivers block while they abort.
                open.abort(task -> new Thread(task, "dsfm-export-abort").start());
            } catch (SQLException e) {
                // the driver's own timeouts remain
            }
        };
        return WATCHDOG.schedule(abort, timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public String toString() {
        return table + "/" + name;
    }

    /**
     * Builds a {@link JdbcSink}. Its methods throw {@link IllegalArgumentException} for an invalid value.
     *
     * <p>Threading: not thread-safe.
     */
    public static final class Builder {

        private final Connector connector;
        private String name = "default";
        private String password = "";
        private Duration timeout = Duration.ofSeconds(15);

        private Builder(Connector connector) {
            this.connector = connector;
        }

        /** Names the position, {@code default} by default. Exporters with the same table and name fence each other. */
        public Builder name(String position) {
            if (!position.matches("[A-Za-z0-9._-]{1,100}")) {
                throw new IllegalArgumentException("invalid name: found '" + position
                        + "'; accepted: 1 to 100 ASCII letters, digits, dots, hyphens and underscores");
            }
            name = position;
            return this;
        }

        /** Sets a password to remove from the driver's messages. */
        public Builder redact(String secret) {
            password = secret;
            return this;
        }

        /** Sets how long a transaction may take before the sink reconnects: up to 1 hour, 15 seconds by default. */
        public Builder timeout(Duration duration) {
            if (duration.compareTo(Duration.ofMillis(1)) < 0 || duration.compareTo(Duration.ofHours(1)) > 0) {
                throw new IllegalArgumentException("invalid timeout: timeout=" + duration + ", accepted: 1ms to 1h");
            }
            timeout = duration;
            return this;
        }

        /** Builds a sink that inserts a row per event into {@code table}, with its position in {@code table_position}. */
        public JdbcSink events(String table, EventFormat format) {
            return new JdbcSink(this, table, new EventTable(table, format));
        }

        /**
         * Builds a sink that calls the writer for each batch, with its position in {@code model_position}.
         *
         * @param model the name of the read model, such as that of its main table
         */
        public JdbcSink readModel(String model, Writer writer) {
            return new JdbcSink(this, model, (open, results, lastEvent) -> writer.write(open, results));
        }
    }
}
