package io.dsfm.export.jdbc;

import static java.util.Objects.requireNonNull;

import io.dsfm.export.EventFormat;
import io.dsfm.export.JsonEvent;
import io.dsfm.export.SinkException;
import io.dsfm.ratis.stream.StreamResult;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TimeZone;
import org.jspecify.annotations.Nullable;

/**
 * A table with one row per event. Old rows may be deleted, but its newest sequence must be the one that the position
 * records. Otherwise an emptied table would silently get a gap, and a lost position would repeat events.
 */
final class EventTable implements Contents {

    private static final List<String> COLUMNS = List.of("sequence", "ordinal", "time", "type", "event");
    private static final String INSERT = "INSERT INTO {table} ({sequence}, {ordinal}, {time}, {type}, {event}) ";
    /** With a fixed width, so that the text sorts by time. */
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSSSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final String name;
    private final EventFormat format;
    private final Calendar utc = new GregorianCalendar(TimeZone.getTimeZone(ZoneOffset.UTC));
    private @Nullable Table table;
    private Dialect dialect = Dialect.STANDARD;
    private boolean isJsonb;
    private boolean isUnicode;

    EventTable(String name, EventFormat format) {
        this.name = name;
        this.format = format;
    }

    @Override
    public void prepare(Session session, long lastEvent) throws SQLException, SinkException {
        Table events = new Table(session, name);
        table = events;
        dialect = session.dialect;
        if (lastEvent > 0 && events.columns() == null) {
            throw mismatch("it was dropped", lastEvent, 0);
        }
        Map<String, String> columns = events.require(
                "{sequence} BIGINT NOT NULL, {ordinal} INTEGER NOT NULL, {time} " + dialect.timeType
                        + " NOT NULL, {type} " + dialect.nameType + " NOT NULL, {event} " + dialect.jsonType
                        + " NOT NULL, PRIMARY KEY ({sequence}, {ordinal})",
                COLUMNS);
        List<String> unlogged = events.unloggedParts();
        if (!unlogged.isEmpty() && !events.isUnlogged()) { // verify() would miss a gap before the newest row
            throw SqlErrors.unlogged(unlogged.get(0), "the other partitions");
        }
        // Finds a missing privilege now, rather than at the first event.
        events.execute(INSERT + "SELECT {sequence}, {ordinal}, {time}, {type}, {event} FROM {table} WHERE 1 = 0");
        isJsonb = "jsonb".equals(columns.get("event"));
        isUnicode = dialect != Dialect.POSTGRESQL || session.transact(() -> isUtf8(session.connection));
    }

    private static boolean isUtf8(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SHOW server_encoding")) {
            return row.next() && row.getString(1).equals("UTF8");
        }
    }

    /** A row does not name its group, and the sequences of two groups overlap. */
    @Override
    public boolean acceptsSeveralGroups() {
        return false;
    }

    @Override
    public void verify(long lastEvent) throws SQLException, SinkException {
        long newest = lastEvent == 0 ? 0 : newest(lastEvent);
        if (newest != lastEvent) {
            throw mismatch(newest == 0 ? "it is empty" : "its newest event has sequence " + newest, lastEvent, newest);
        }
    }

    @Override
    public void write(Connection connection, List<StreamResult> results, long lastEvent)
            throws SQLException, SinkException {
        verify(lastEvent);
        long first = results.get(0).sequence();
        long newest = lastEvent == 0 ? newest(0) : lastEvent;
        if (newest >= first) {
            throw new SinkException(
                    SinkException.Kind.PERMANENT,
                    "the table already has events that this export did not write: table=" + name + ", newest=" + newest
                            + ", next=" + first + "; if they are this group's, continue with --from " + (newest + 1)
                            + "; otherwise delete the rows from sequence " + first + " on, or choose another --table");
        }
        try (PreparedStatement insert = requireNonNull(table).prepare(INSERT + "VALUES (?, ?, ?, ?, ?)")) {
            for (StreamResult result : results) {
                for (JsonEvent event : format.events(result)) {
                    bind(insert, event);
                    insert.addBatch();
                }
            }
            insert.executeBatch();
        }
    }

    private void bind(PreparedStatement insert, JsonEvent event) throws SQLException {
        insert.setLong(1, event.sequence());
        insert.setInt(2, event.ordinal());
        Instant time = event.time().truncatedTo(ChronoUnit.MICROS);
        if (dialect == Dialect.SQLITE) {
            insert.setString(3, TIME.format(time));
        } else {
            insert.setTimestamp(3, Timestamp.from(time), utc);
        }
        insert.setString(4, event.type());
        if (dialect == Dialect.POSTGRESQL) {
            String json = isUnicode ? event.json() : JsonEscapes.ascii(event.json());
            // Without a type, the value suits a json, jsonb or text column.
            insert.setObject(5, isJsonb ? JsonEscapes.forJsonb(json, isUnicode) : json, Types.OTHER);
        } else {
            insert.setString(5, event.json());
        }
    }

    private long newest(long lastEvent) throws SQLException, SinkException {
        try (PreparedStatement select = requireNonNull(table).prepare("SELECT MAX({sequence}) FROM {table}");
                ResultSet row = select.executeQuery()) {
            return row.next() ? row.getLong(1) : 0;
        } catch (SQLException e) {
            if (SqlErrors.isMissingTable(e)) {
                throw mismatch("it was dropped", lastEvent, 0);
            }
            throw e;
        }
    }

    private SinkException mismatch(String found, long lastEvent, long newest) {
        return new SinkException(
                SinkException.Kind.PERMANENT,
                "the table does not match the stored position: table=" + name + ", " + found
                        + ", but the last exported event has sequence " + lastEvent
                        + "; to export what it lacks, drop the table " + name + JdbcSink.POSITION_SUFFIX
                        + " and start with --from " + (newest + 1)
                        + (newest < lastEvent
                                ? "; or, to continue without those events, --from " + (lastEvent + 1)
                                : ""));
    }
}
