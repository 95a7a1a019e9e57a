package io.dsfm.export.mirror;

import io.dsfm.export.SinkException;
import io.dsfm.export.SinkException.Kind;
import io.dsfm.export.mirror.GroupViews.View;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The row of {@code dsfm_mirror} that names the state in the tables. Every transaction locks it, and continues from what
 * it reads there. Neither a second writer nor a database that has lost its last commits can therefore cause a gap. A
 * mirror of all shards has a row for each, named {@code MIRROR/SHARD}.
 */
final class MirrorRow {

    static final String RESET = "stop the mirror, drop its tables, and delete its rows in dsfm_mirror";

    private static final String TABLE = "dsfm_mirror";

    /** Selects the rows of all shards of a mirror. */
    private static final String OF_MIRROR = " WHERE split_part(name, '/', 1) = ?";

    private final Database database;
    private final Source source;
    private final Selection selection;
    private final String mirror;
    private final String name;
    private final String owner;

    /** The stored state. Its layout is null if the tables need a new copy. */
    record Position(
            String name,
            long sequence,
            String groupId,
            long stateDigest,
            @Nullable Long layout,
            Origin origin,
            String aliases) {

        boolean isOfAnotherGroup(String id) {
            return !groupId.isEmpty() && !groupId.equals(id);
        }
    }

    /** Takes the mirror's name, and this exporter's id in the lease. */
    MirrorRow(Database database, Source source, Selection selection, String mirror, String owner) {
        this.database = database;
        this.source = source;
        this.selection = selection;
        this.mirror = mirror;
        this.name = source.positionName(mirror);
        this.owner = owner;
    }

    /** Returns the position without a lock, and passes the aliases of all shards to the selection. */
    Position read() throws SinkException {
        List<Position> all = select(OF_MIRROR, mirror);
        Origin origin = Origin.UNKNOWN;
        for (Position position : all) {
            boolean isShared = !position.name().equals(mirror);
            if (isShared != source.sharesTables()) {
                throw new SinkException(
                        Kind.PERMANENT,
                        (isShared
                                        ? "the mirror holds all shards, so it requires --shards without --shard"
                                        : "the mirror holds one group, so its tables cannot take all shards")
                                + ": name=" + mirror + "; use another schema, or " + RESET);
            }
            selection.addAliases(position.aliases());
            origin = new Origin(source.shard(), position.origin().deployment());
        }
        return all.stream()
                .filter(position -> position.name().equals(name))
                .findFirst()
                .orElse(new Position(name, 0, "", 0, null, origin, ""));
    }

    /** Reads through JSON the columns that a table of version 1.0 lacks. */
    private List<Position> select(String condition, String parameter) throws SinkException {
        if (!database.exists(TABLE)) {
            return List.of();
        }
        String sql = "SELECT name, coalesce(sequence, 0), group_id, coalesce(state_digest, 0), layout,"
                + " to_jsonb(m) ->> 'shard', to_jsonb(m) ->> 'deployment', to_jsonb(m) ->> 'aliases' FROM " + table()
                + " m" + condition;
        return database.query(sql, parameter).stream().map(MirrorRow::decode).toList();
    }

    private static Position decode(List<String> row) {
        Long layout = row.get(4).isEmpty() ? null : Long.valueOf(row.get(4));
        return new Position(
                row.get(0),
                Long.parseLong(row.get(1)),
                row.get(2),
                Long.parseLong(row.get(3)),
                layout,
                new Origin(row.get(5), row.get(6)),
                row.get(7));
    }

    /**
     * If this exporter has the lease, creates the table and the rows that are missing. It also ends the session of any
     * exporter that is frozen or cut off within a transaction.
     */
    void prepare(Origin origin) throws SinkException {
        requireLease();
        if (!database.exists(TABLE)) {
            database.lockSchema();
            database.execute("CREATE TABLE IF NOT EXISTS " + table() + " (name text PRIMARY KEY, sequence bigint,"
                    + " tables text[], updated_at timestamptz, group_id text, state_digest bigint, layout bigint,"
                    + " shard text, deployment text, aliases text)");
        }
        database.terminateLockHolder(table(), name);
        migrate();
        // A shard that is down gets its row too, so that readers see that it is missing.
        for (String shard : source.allShards()) {
            String rowName = Source.positionName(mirror, shard);
            database.execute(
                    "INSERT INTO " + table() + " (name, shard, deployment) SELECT ?, nullif(?, ''), nullif(?, '')"
                            + " WHERE NOT EXISTS (SELECT FROM " + table() + " WHERE name = ?) ON CONFLICT DO NOTHING",
                    rowName,
                    shard,
                    source.sharesTables() ? origin.deployment() : "",
                    rowName);
        }
    }

    /** Adds the columns that a table of version 1.0 lacks. */
    private void migrate() throws SinkException {
        String sql = "SELECT FROM pg_attribute WHERE attrelid = to_regclass(?) AND attname = 'aliases'";
        if (database.query(sql, table()).isEmpty()) {
            database.commit(); // the locks so far would block the same step of another shard
            database.begin();
            database.addColumns(table(), List.of("shard text", "deployment text", "aliases text"));
        }
    }

    /** Locks the row until the end of the transaction. */
    Position lock() throws SinkException {
        List<Position> rows = select(" WHERE name = ? FOR UPDATE", name);
        if (rows.isEmpty()) {
            throw new SinkException(Kind.TRANSIENT, "the position was deleted: table=" + TABLE + ", name=" + name);
        }
        requireLease();
        return rows.get(0);
    }

    /** A former holder may have other options, such as fewer excluded fields, so it must not write once more. */
    private void requireLease() throws SinkException {
        String sql = "SELECT FROM " + LeaseKeeper.TABLE + " WHERE name = ? AND owner = ?";
        if (!hasLeaseTable() || database.query(sql, mirror, owner).isEmpty()) {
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

    /** Shows readers that a new table lacks the shards' rows. A shard whose row is locked is about to copy them. */
    void clearSequences() throws SinkException {
        database.execute(
                "UPDATE " + table() + " SET sequence = NULL, layout = NULL WHERE name IN (SELECT name FROM " + table()
                        + OF_MIRROR + " FOR UPDATE SKIP LOCKED)",
                mirror);
    }

    /** Whether the stored position says all that {@link #update} would. */
    boolean isCurrent(Position stored, View view) {
        return stored.sequence() == view.tables().sequence()
                && stored.stateDigest() == view.description().getStateDigest()
                && stored.origin().equals(view.origin())
                && stored.aliases().equals(selection.aliases());
    }

    void update(View view, long layout) throws SinkException {
        database.execute(
                "UPDATE " + table() + " SET sequence = ?, tables = ?, updated_at = clock_timestamp(), group_id = ?,"
                        + " state_digest = ?, layout = ?, shard = nullif(?, ''), deployment = ?, aliases = ? WHERE name = ?",
                view.tables().sequence(),
                view.layout().tables().stream().map(TableMapping::sqlName).toArray(String[]::new),
                view.tables().groupId(),
                view.description().getStateDigest(),
                layout,
                view.origin().shard(),
                view.origin().deployment(),
                selection.aliases(),
                name);
    }

    private String table() {
        return database.qualify(TABLE);
    }
}
