package io.dsfm.export.jdbc;

import io.dsfm.export.Checkpoint;
import io.dsfm.export.Position;
import io.dsfm.export.SinkException;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * The row that holds an export's checkpoint. Its {@code epoch} is the fence: every transaction starts by updating the row
 * under that epoch, so it either fails or holds the row's lock throughout. Epochs are random, so that none is used again
 * after the row is deleted or the database fails over to an older copy.
 */
final class PositionTable {

    private static final List<String> COLUMNS =
            List.of("name", "epoch", "owner", "revision", "group_id", "sequence", "chain_digest", "last_event");
    private static final String LOCK_TIMEOUT = "55P03";
    private static final String INSERT =
            "INSERT INTO {table} ({name}, {epoch}, {revision}, {sequence}, {last_event}) VALUES (?, 0, 0, 0, 0)";

    private final Table table;
    private final Session session;
    private final String name;
    /** The table of events, or the main table of a read model, which need not exist. */
    private final Table target;

    /** Whether a crash of the database would lose the position, but not the effects of the results before it. */
    private boolean isLessDurable;

    /** Null unless a crash would lose both, and once this connection has written the record. */
    private @Nullable StartRecord start;

    private boolean exists;
    private long epoch;

    /**
     * The stored values.
     *
     * @param lastEvent the sequence of the last exported result with events; 0 for none
     */
    record Row(Checkpoint checkpoint, long lastEvent) {

        static final Row NONE = new Row(Checkpoint.NONE, 0);
    }

    PositionTable(Table table, String name, Table target) {
        this.target = target;
        this.table = table;
        this.session = table.session;
        this.name = name;
    }

    /** Reads the row in a transaction of its own. The table may be missing. */
    Row find() throws SQLException, SinkException {
        if (!exists) {
            Map<String, String> columns = table.columns();
            if (columns == null) {
                return Row.NONE;
            }
            table.requireColumns(columns, COLUMNS);
            exists = true;
        }
        return session.transact(this::read);
    }

    /** Reads the row in the current transaction. */
    Row read() throws SQLException, SinkException {
        String sql =
                "SELECT {owner}, {revision}, {group_id}, {sequence}, {chain_digest}, {last_event} FROM {table} WHERE {name} = ?";
        try (PreparedStatement select = table.prepare(sql, name);
                ResultSet row = select.executeQuery()) {
            return row.next() ? decode(row) : Row.NONE;
        } catch (SQLException e) {
            throw unlessDropped(e);
        }
    }

    private Row decode(ResultSet row) throws SQLException, SinkException {
        String groupId = text(row, 3);
        String digest = text(row, 5);
        long sequence = row.getLong(4);
        if (sequence < 0 || (sequence > 0 && !(groupId + "/" + digest).matches("(\\p{XDigit}{16})?/\\p{XDigit}{16}"))) {
            throw new SinkException(
                    SinkException.Kind.PERMANENT,
                    "the stored position is invalid: table=" + table.name + ", name=" + name
                            + "; delete its row, and start the export at the first missing sequence");
        }
        Position position =
                sequence == 0 ? null : new Position(groupId, sequence, HexFormat.fromHexDigitsToLong(digest));
        return new Row(new Checkpoint(position, text(row, 1), row.getLong(2)), row.getLong(6));
    }

    private static String text(ResultSet row, int column) throws SQLException {
        String value = row.getString(column);
        return value == null ? "" : value;
    }

    /** Creates the table and the row if they are missing, in transactions of their own. */
    void create() throws SQLException, SinkException {
        table.require(
                "{name} VARCHAR(100) NOT NULL PRIMARY KEY, {epoch} BIGINT NOT NULL, {owner} VARCHAR(100),"
                        + " {revision} BIGINT NOT NULL, {group_id} VARCHAR(16), {sequence} BIGINT NOT NULL,"
                        + " {chain_digest} VARCHAR(16), {last_event} BIGINT NOT NULL",
                COLUMNS);
        boolean isUnlogged = !table.unloggedParts().isEmpty();
        isLessDurable = isUnlogged && !target.isUnlogged();
        start = isUnlogged && !isLessDurable ? new StartRecord(table, name, target) : null;
        if (!session.transact(this::hasRow)) {
            try {
                session.transact(() -> table.run(INSERT, name));
            } catch (SQLException e) {
                if (!session.transact(this::hasRow)) { // otherwise another exporter was faster
                    throw e;
                }
            }
        }
    }

    private boolean hasRow() throws SQLException {
        try (PreparedStatement select = table.prepare("SELECT {epoch} FROM {table} WHERE {name} = ?", name);
                ResultSet row = select.executeQuery()) {
            return row.next();
        }
    }

    /** Commits a new epoch if the contents match the row, and returns the row. */
    Row fence(Contents contents) throws SQLException, SinkException {
        epoch = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        Session.Work<Row> fence = () -> {
            if (session.dialect == Dialect.POSTGRESQL) {
                session.execute("SET LOCAL lock_timeout = '1s'");
            }
            table.run("UPDATE {table} SET {epoch} = ?, {revision} = {revision} + 1 WHERE {name} = ?", epoch, name);
            Row row = read();
            contents.verify(row.lastEvent());
            return row;
        };
        try {
            return session.transact(fence);
        } catch (SQLException e) {
            if (session.dialect != Dialect.POSTGRESQL || !LOCK_TIMEOUT.equals(e.getSQLState())) {
                throw unlessDropped(e);
            }
        }
        try {
            session.transact(this::terminateLockHolder);
        } catch (SQLException e) {
            // not permitted, so only the holder's timeouts can end it
        }
        return session.transact(fence);
    }

    /**
     * Ends the session of an exporter that is frozen or cut off within a transaction. PostgreSQL's own timeouts miss one
     * that stopped while sending a statement. A row's {@code xmax} is the transaction that is updating it.
     * A slow commit is spared, or two exporters would abort each other forever.
     */
    private boolean terminateLockHolder() throws SQLException {
        String sql = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = session_user"
                + " AND application_name = current_setting('application_name')"
                + " AND NOT (" + TimedConnection.IS_WORKING + ")"
                + " AND backend_xid = (SELECT xmax FROM {table} WHERE {name} = ?)";
        return table.run(sql, name);
    }

    /** Refuses a table to which another group is exported. Locks all rows, so that two new exports cannot both pass. */
    void requireNoOtherGroup(String groupId) throws SQLException, SinkException {
        try (PreparedStatement select =
                table.prepare("SELECT {name}, {group_id} FROM {table} WHERE {name} <> ?", name)) {
            table.run("UPDATE {table} SET {revision} = {revision}");
            try (ResultSet row = select.executeQuery()) {
                while (row.next()) {
                    String other = text(row, 2);
                    if (!other.isEmpty() && !other.equals(groupId)) {
                        throw new SinkException(
                                SinkException.Kind.PERMANENT,
                                "the table holds the events of another group: name=" + text(row, 1) + ", groupId="
                                        + other + ", expected: " + groupId
                                        + "; give each group or shard its own --table; if this group was restored from the other, delete that name's row in "
                                        + table.name);
                    }
                }
            }
        } catch (SQLException e) {
            throw unlessDropped(e);
        }
    }

    /** Checks and records the start of a read model, in the transaction of its first batch. See {@link StartRecord}. */
    void onFirstBatch(long firstSequence, boolean hadPosition) throws SQLException, SinkException {
        if (start != null) {
            start.requireComplete(firstSequence, hadPosition);
            start.write(firstSequence);
            start = null;
        }
    }

    /** Records that a read model has a dump, which a crash could remove before the first batch. */
    void onAwaitingFirstBatch() throws SQLException, SinkException {
        StartRecord record = start;
        if (record != null) {
            session.transact(() -> {
                record.writeIfSeeded();
                return true;
            });
        }
    }

    /** Records that a read model has started, if an earlier version did that, or its tables were still logged. */
    void onResumed() throws SQLException {
        if (start != null) {
            start.write(StartRecord.UNKNOWN);
            start = null;
        }
    }

    /** Stores the row in the current transaction, unless another exporter has started an epoch. */
    void update(Row row) throws SQLException, SinkException {
        Position position = row.checkpoint().position();
        if (position != null && isLessDurable) { // a mere lease may be lost
            throw SqlErrors.unlogged(table.name, target.name);
        }
        try (PreparedStatement update = table.prepare(
                "UPDATE {table} SET {owner} = ?, {revision} = ?, {group_id} = ?, {sequence} = ?, {chain_digest} = ?,"
                        + " {last_event} = ? WHERE {name} = ? AND {epoch} = ?")) {
            update.setString(1, row.checkpoint().owner());
            update.setLong(2, row.checkpoint().revision());
            update.setString(3, position == null ? "" : position.groupId());
            update.setLong(4, position == null ? 0 : position.sequence());
            update.setString(5, position == null ? "" : HexFormat.of().toHexDigits(position.chainDigest()));
            update.setLong(6, row.lastEvent());
            update.setString(7, name);
            update.setLong(8, epoch);
            if (update.executeUpdate() == 0) {
                throw new SinkException(SinkException.Kind.FENCED, "another exporter has started an epoch");
            }
        } catch (SQLException e) {
            throw unlessDropped(e);
        }
    }

    /** A dropped table is no reason to stop yet: the next connection finds out whether the export can start over. */
    private SQLException unlessDropped(SQLException failure) throws SinkException {
        if (SqlErrors.isMissingTable(failure)) {
            throw new SinkException(SinkException.Kind.TRANSIENT, "the position was dropped: table=" + table.name);
        }
        return failure;
    }
}
