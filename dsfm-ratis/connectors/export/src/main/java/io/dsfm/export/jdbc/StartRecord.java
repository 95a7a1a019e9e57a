package io.dsfm.export.jdbc;

import io.dsfm.export.SinkException;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records where a read model with an {@code UNLOGGED} position has started. A crash of PostgreSQL empties the model and its
 * position, so the export looks new, but the rows that it was seeded with are gone. The record is a part of the position table's
 * comment, such as {@code [dsfm_export default from 91]}. That survives a crash, and goes away with the table.
 *
 * <p>Threading: the connection's thread. All methods run in the position's transaction.
 */
final class StartRecord {

    /** The start of an export that had a position before it had a record, or that has a dump but no batch yet. */
    static final long UNKNOWN = 0;

    private final Table position;
    private final String name;
    private final Table model;
    private final Pattern record;

    private record Comment(String text, boolean isWritable) {}

    StartRecord(Table position, String name, Table model) {
        this.position = position;
        this.name = name;
        this.model = model;
        record = Pattern.compile("\\[dsfm_export " + Pattern.quote(name) + " from (\\d{1,18})]");
    }

    /**
     * Refuses a first batch that would leave the model without its earlier results. Call it before the batch is written.
     *
     * @param hadPosition whether this process has seen the position that is now missing
     */
    void requireComplete(long firstSequence, boolean hadPosition) throws SQLException, SinkException {
        if (firstSequence == 1) {
            return;
        }
        Comment comment = comment();
        Matcher earlier = record.matcher(comment.text());
        boolean hasStarted = earlier.find();
        // Rows alone do not show a new dump, because the program or another shard's export may have written some since
        // the crash.
        boolean isSameStart = hadPosition || (hasStarted && Long.parseLong(earlier.group(1)) == firstSequence);
        if (isSameStart || (hasStarted && isModelEmpty())) {
            throw refusal(
                    "the UNLOGGED read model has lost its position, as in a crash or a failover of PostgreSQL",
                    firstSequence,
                    "if the tables are right for this start, run COMMENT ON TABLE " + position.name + " IS NULL");
        }
        if (!comment.isWritable() && isModelEmpty()) {
            throw refusal(
                    "the UNLOGGED read model is empty, and may have lost its rows in a crash of PostgreSQL",
                    firstSequence,
                    "to start with an empty model, make the exporter's user the owner of " + position.name);
        }
    }

    private SinkException refusal(String what, long firstSequence, String otherwise) {
        return new SinkException(
                SinkException.Kind.PERMANENT,
                what + ", and the export cannot rebuild what precedes its start: table=" + model.name + ", name=" + name
                        + ", from=" + firstSequence + "; load a new dump and start after it, or empty the model and"
                        + " start at sequence 1; " + otherwise);
    }

    /** Records the start, if the user owns the table. {@link #UNKNOWN} replaces no record. */
    void write(long firstSequence) throws SQLException {
        Comment before = comment();
        if (!before.isWritable()
                || (firstSequence == UNKNOWN && record.matcher(before.text()).find())) {
            return;
        }
        position.run("LOCK TABLE {table} IN SHARE UPDATE EXCLUSIVE MODE"); // other names share the comment
        String others = record.matcher(comment().text()).replaceAll("").strip();
        String text = (others + " [dsfm_export " + name + " from " + firstSequence + "]").strip();
        // COMMENT takes no parameters, so the server quotes the text.
        String format = "SELECT format('COMMENT ON TABLE %s IS %L', ?::text, ?::text)";
        try (PreparedStatement select = position.prepare(format, position.quotedName(), text);
                ResultSet row = select.executeQuery()) {
            row.next();
            position.session.execute(row.getString(1));
        }
    }

    void writeIfSeeded() throws SQLException {
        if (!isModelEmpty()) {
            write(UNKNOWN);
        }
    }

    private Comment comment() throws SQLException {
        String sql = "SELECT coalesce(obj_description(oid, 'pg_class'), ''), pg_has_role(relowner, 'USAGE')"
                + " FROM pg_class WHERE oid = to_regclass(?)";
        try (PreparedStatement select = position.prepare(sql, position.quotedName());
                ResultSet row = select.executeQuery()) {
            row.next();
            return new Comment(row.getString(1), row.getBoolean(2));
        }
    }

    /** A table that the user may only write counts as empty. */
    private boolean isModelEmpty() throws SQLException {
        return !holds("SELECT has_any_column_privilege(?::text, 'SELECT')", model.quotedName())
                || holds("SELECT NOT EXISTS (SELECT FROM {table})");
    }

    private boolean holds(String query, Object... parameters) throws SQLException {
        try (PreparedStatement select = model.prepare(query, parameters);
                ResultSet row = select.executeQuery()) {
            return row.next() && row.getBoolean(1);
        }
    }
}
