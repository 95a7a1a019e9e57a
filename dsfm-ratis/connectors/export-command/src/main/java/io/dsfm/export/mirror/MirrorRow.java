package io.dsfm.export.mirror;

import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import io.dsfm.ratis.proto.TablePage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The row of {@code dsfm_mirror} that names the state in the tables. Every transaction locks it, and continues from what
 * it reads there. Neither a second writer nor a database that has lost its last commits can therefore cause a gap.
 */
final class MirrorRow {

    private static final String TABLE = "dsfm_mirror";

    private final Database database;
    private final String name;
    private final String owner;

    /** The stored state. Its layout is null if the tables need a new copy. */
    record Position(
            long sequence,
            String groupId,
            long stateDigest,
            @Nullable Long layout) {}

    /** Takes the mirror's name, and this exporter's id in the lease. */
    MirrorRow(Database database, String name, String owner) {
        this.database = database;
        this.name = name;
        this.owner = owner;
    }

    /** Returns the sequence without a lock, or 0 before the first copy. */
    long sequence() throws SinkException {
        if (!database.exists(TABLE)) {
            return 0;
        }
        List<List<String>> rows =
                database.query("SELECT coalesce(sequence, 0) FROM " + table() + " WHERE name = ?", name);
        return rows.isEmpty() ? 0 : Long.parseLong(rows.get(0).get(0));
    }

    /**
     * Creates the table and the row if they are missing. Then, if this exporter has the lease, it ends the session of any
     * exporter that is frozen or cut off within a transaction. A row's {@code xmax} is the transaction that has locked it.
     */
    void prepare() throws SinkException {
        if (!database.exists(TABLE)) {
            database.execute("CREATE TABLE IF NOT EXISTS " + table() + " (name text PRIMARY KEY, sequence bigint,"
                    + " tables text[], updated_at timestamptz, group_id text, state_digest bigint, layout bigint)");
        }
        database.execute(
                "INSERT INTO " + table() + " (name) SELECT ? WHERE NOT EXISTS (SELECT FROM " + table()
                        + " WHERE name = ?) ON CONFLICT DO NOTHING",
                name,
                name);
        requireLease();
        database.execute(
                "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = session_user"
                        + " AND application_name = current_setting('application_name') AND pid <> pg_backend_pid()"
                        + " AND backend_xid = (SELECT xmax FROM " + table() + " WHERE name = ?)",
                name);
    }

    /** Locks the row until the end of the transaction. */
    Position lock() throws SinkException {
        List<List<String>> rows = !database.exists(TABLE)
                ? List.of()
                : database.query(
                        "SELECT coalesce(sequence, 0), group_id, coalesce(state_digest, 0), layout FROM " + table()
                                + " WHERE name = ? FOR UPDATE",
                        name);
        if (rows.isEmpty()) {
            throw new SinkException(Kind.TRANSIENT, "the position was deleted: table=" + TABLE + ", name=" + name);
        }
        requireLease();
        List<String> row = rows.get(0);
        Long layout = row.get(3).isEmpty() ? null : Long.valueOf(row.get(3));
        return new Position(Long.parseLong(row.get(0)), row.get(1), Long.parseLong(row.get(2)), layout);
    }

    /** A former holder may have other options, such as fewer excluded fields, so it must not write once more. */
    private void requireLease() throws SinkException {
        String sql = "SELECT FROM " + LeaseKeeper.TABLE + " WHERE name = ? AND owner = ?";
        if (!hasLeaseTable() || database.query(sql, name, owner).isEmpty()) {
            throw new SinkException(Kind.FENCED, "another exporter has the lease");
        }
    }

    /**
     * Returns whether the lease's table exists. Unlike the other tables, it is found through the whole search path. Throws
     * if that leads to another schema, whose mirror would become this one's standby, and so stop.
     */
    boolean hasLeaseTable() throws SinkException {
        List<List<String>> found = database.query(
                "SELECT nspname, current_schema() FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace"
                        + " WHERE pg_class.oid = to_regclass(?)",
                LeaseKeeper.TABLE);
        if (found.isEmpty()) {
            return false;
        }
        String leaseSchema = found.get(0).get(0);
        String ownSchema = found.get(0).get(1);
        if (!leaseSchema.equals(ownSchema)) {
            throw new SinkException(
                    Kind.PERMANENT,
                    "the search path leads to the lease of a mirror in another schema: schema=" + leaseSchema
                            + "; name only this mirror's schema in the URL, with currentSchema=" + ownSchema);
        }
        return true;
    }

    /** Makes the next transaction copy all rows. */
    void requireCopy() throws SinkException {
        database.execute("UPDATE " + table() + " SET layout = NULL WHERE name = ?", name);
    }

    void update(TablePage view, Layout layout) throws SinkException {
        database.execute(
                "UPDATE " + table() + " SET sequence = ?, tables = ?, updated_at = clock_timestamp(), group_id = ?,"
                        + " state_digest = ?, layout = ? WHERE name = ?",
                view.getSequence(),
                layout.tables().stream().map(TableMapping::sqlName).toArray(String[]::new),
                view.getGroupIdentity(),
                view.getStateDigest(),
                layout.fingerprint(),
                name);
    }

    private String table() {
        return database.qualify(TABLE);
    }
}
