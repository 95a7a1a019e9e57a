package io.dsfm.export.jdbc;

import io.dsfm.export.Checkpoint;
import io.dsfm.export.EventFormat;
import io.dsfm.export.Position;
import io.dsfm.export.Sink;
import io.dsfm.export.SinkException;
import io.dsfm.export.jdbc.PositionTable.Row;
import io.dsfm.ratis.stream.StreamResult;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A sink that stores its position in a SQL database, in the same transaction as a table of events or the user's own
 * statements. It creates its tables if they are missing.
 *
 * <p>Threading: the exporter's thread. It waits while the connector, the writer and the format run on the connection's
 * thread, until the timeout. A call that has timed out may still be running during the next one.
 */
public final class JdbcSink implements Sink {

    static final String POSITION_SUFFIX = "_position";

    /** Includes those whose abandoned call has not returned. */
    private static final int CONNECTIONS_MAX = 256;

    private final Connector connector;
    private final Supplier<Contents> contents;
    private final String table;
    private final String name;
    private final Supplier<String> password;
    private final Duration timeout;
    private final Semaphore permits = new Semaphore(CONNECTIONS_MAX);
    private @Nullable TimedConnection connection;
    private @Nullable Tables tables;
    private long lastEvent;
    private boolean hasPosition;
    /** Whether there has been a position at any time, even if a crash of the database has lost it since. */
    private boolean hadPosition;

    /** Opens connections, as {@code dataSource::getConnection} does. */
    @FunctionalInterface
    public interface Connector {

        /** Returns a connection that the sink keeps until an error. */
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

    /** All state that a call uses. It belongs to one connection, so an abandoned call cannot touch the next. */
    private record Tables(Session session, PositionTable position, Contents contents) {}

    private interface Call<T> {
        T run(Session session, PositionTable position, Contents contents) throws SQLException, SinkException;
    }

    private JdbcSink(Builder builder, String table, Supplier<Contents> contents) {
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
        return call((session, position, rows) -> position.find().checkpoint());
    }

    @Override
    public Checkpoint fence() throws SinkException {
        Row row = call((session, position, rows) -> {
            rows.prepare(session, position.find().lastEvent());
            position.create();
            Row fenced = position.fence(rows);
            if (rows.mayBeSeeded() && fenced.checkpoint().position() == null) {
                position.onAwaitingFirstBatch();
            }
            return fenced;
        });
        lastEvent = row.lastEvent();
        hasPosition = row.checkpoint().position() != null;
        hadPosition |= hasPosition;
        return row.checkpoint();
    }

    @Override
    public void write(List<StreamResult> results, Checkpoint checkpoint) throws SinkException {
        long newestEvent = results.stream()
                .filter(result -> !result.events().isEmpty())
                .mapToLong(StreamResult::sequence)
                .max()
                .orElse(lastEvent);
        long previousEvent = lastEvent;
        Position first = hasPosition ? null : checkpoint.position();
        boolean isResumed = hasPosition;
        boolean hasLostPosition = hadPosition && !hasPosition;
        lastEvent = call((session, position, rows) -> session.transact(() -> {
            if (first != null && !rows.acceptsSeveralGroups()) {
                position.requireNoOtherGroup(first.groupId());
            }
            position.update(new Row(checkpoint, newestEvent));
            if (rows.mayBeSeeded() && isResumed) {
                position.onResumed();
            } else if (rows.mayBeSeeded() && !results.isEmpty()) {
                position.onFirstBatch(results.get(0).sequence(), hasLostPosition);
            }
            if (!results.isEmpty()) {
                rows.write(session.connection, results, previousEvent);
                // If the writer has swallowed an error, PostgreSQL would roll back and still report a commit.
                position.read();
            }
            return newestEvent;
        }));
        hasPosition = checkpoint.position() != null;
        hadPosition |= hasPosition;
    }

    @Override
    public void disconnect() {
        TimedConnection open = connection;
        connection = null;
        tables = null;
        if (open != null) {
            open.close();
        }
    }

    private <T> T call(Call<T> call) throws SinkException {
        TimedConnection timed = connection == null ? new TimedConnection(connector, timeout, permits) : connection;
        connection = timed;
        try {
            Tables used = tables == null ? timed.call(this::tablesOn) : tables;
            tables = used;
            return timed.call(
                    open -> call.run(used.session(), used.position(), used.contents()), used.session()::committing);
        } catch (SQLException e) {
            throw SqlErrors.convert(e, password.get());
        } finally {
            if (timed.isAbandoned()) {
                disconnect();
            }
        }
    }

    private Tables tablesOn(Connection open) throws SQLException {
        Session session = new Session(open, timeout);
        PositionTable position =
                new PositionTable(new Table(session, table + POSITION_SUFFIX), name, new Table(session, table));
        return new Tables(session, position, contents.get());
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
        private Supplier<String> password = () -> "";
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
            return redactCurrent(() -> secret);
        }

        /** Like {@link #redact}, for a password that changes: the supplier returns that of the latest connection. */
        public Builder redactCurrent(Supplier<String> secret) {
            password = secret;
            return this;
        }

        /**
         * Sets how long a login or a transaction may take: up to 1 hour, 15 seconds by default. A commit may take longer
         * while PostgreSQL confirms, on a second connection, that it is still executing it.
         */
        public Builder timeout(Duration duration) {
            if (duration.compareTo(Duration.ofMillis(1)) < 0 || duration.compareTo(Duration.ofHours(1)) > 0) {
                throw new IllegalArgumentException("invalid timeout: timeout=" + duration + ", accepted: 1ms to 1h");
            }
            timeout = duration;
            return this;
        }

        /** Builds a sink that inserts a row per event into {@code table}, with its position in {@code table_position}. */
        public JdbcSink events(String table, EventFormat format) {
            return new JdbcSink(this, table, () -> new EventTable(table, format));
        }

        /**
         * Builds a sink that calls the writer for each batch, with its position in {@code model_position}.
         *
         * @param model the name of the read model, such as that of its main table. The position may be
         *     {@code UNLOGGED} only if a table of this name is too. The export stops at a batch that writes
         *     both logged and unlogged tables, counting the position, unless it leaves the unlogged ones empty. It also
         *     stops once a crash has emptied an unlogged model, unless it starts at sequence 1
         */
        public JdbcSink readModel(String model, Writer writer) {
            return new JdbcSink(this, model, () -> new ReadModel(writer));
        }
    }
}
