package io.dsfm.export.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.dsfm.export.SinkException;
import io.dsfm.export.mirror.GroupViews.View;
import io.dsfm.export.mirror.MirrorRow.Position;
import io.dsfm.export.mirror.TableMapping.Column;
import io.dsfm.ratis.proto.TablePage;
import io.dsfm.ratis.proto.TableRequest;
import io.dsfm.ratis.proto.TableRow;
import io.dsfm.statemachine.Digest64;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the SQL tables from the state in {@link MirrorRow} to that of a new view, in one transaction. It applies the rows
 * that have changed or, if the leader cannot name them, replaces all rows. It holds one page in memory.
 *
 * <p>Invariants: a view is opened while the row is locked, so the state never goes back within one history.
 *
 * <p>Threading: one thread.
 */
final class MirrorWriter {

    private static final Logger LOG = LoggerFactory.getLogger(Mirror.class);

    /** How long a copy reads from one view. The leader must remember the writes of that time, not of the whole copy. */
    private static final long SLICE_MILLIS = 1_000;

    /** Bounds the keys that are remembered in order not to write a busy row once per page. */
    private static final long SEEN_BYTES_MAX = 8 << 20;

    private static final int SEEN_OVERHEAD_BYTES = 100;

    private final Database database;
    private final MirrorRow row;
    private final GroupViews views;
    private final MirrorProgress progress;
    private final String name;
    private final BooleanSupplier isActive;
    private final Source source;

    private interface RowWriter {
        void write(List<TableRow> rows) throws SinkException;
    }

    MirrorWriter(
            Database database,
            MirrorRow row,
            GroupViews views,
            MirrorProgress progress,
            String name,
            BooleanSupplier isActive) {
        this.database = database;
        this.row = row;
        this.views = views;
        this.source = views.source;
        this.progress = progress;
        this.name = name;
        this.isActive = isActive;
    }

    /** Commits a newer state, or a step towards one. */
    void advance() throws SinkException {
        database.begin();
        Position stored = row.lock();
        progress.onPosition(stored.sequence());
        View view = views.next();
        views.identity.requireSuccessor(stored, view);
        String owner = source.sharesTables() ? name + "/" + view.origin().deployment() : name;
        List<SqlTable> tables = view.layout().tables().stream()
                .map(mapping -> new SqlTable(database, mapping, owner))
                .toList();
        List<SqlTable> absent = new ArrayList<>();
        Map<SqlTable, List<Column>> missingColumns = new LinkedHashMap<>();
        for (SqlTable table : tables) {
            List<Column> missing = table.missingColumns();
            if (missing == null) {
                absent.add(table);
            } else {
                missingColumns.put(table, missing);
            }
        }
        for (Map.Entry<SqlTable, List<Column>> existing : missingColumns.entrySet()) {
            SqlTable table = existing.getKey();
            if (!table.marks.missing().isEmpty()) {
                markColumns(table, Objects.equals(stored.layout(), fingerprint(view, tables)));
                return;
            }
            if (!existing.getValue().isEmpty()) {
                addColumns(table, existing.getValue());
                return;
            }
            check(table);
        }
        if (source.sharesTables() && !absent.isEmpty()) {
            createShared(absent);
            return;
        }
        String reason = reasonToCopy(stored, view, tables, absent);
        if (reason == null && !tryRefill(view, tables)) {
            reason = "an UNLOGGED table is empty, as after a crash of PostgreSQL";
        }
        if (reason != null) {
            LOG.info(
                    "{}copying all rows, because {}: sequence={}",
                    source.label(),
                    reason,
                    view.tables().sequence());
            copy(stored, view, tables, absent);
        } else if (!update(stored, view, tables)) {
            LOG.warn(
                    "{}the leader does not remember all writes since the mirror's state: sequence={}",
                    source.label(),
                    stored.sequence());
            row.requireCopy();
            database.commit();
        }
    }

    /** Checks what a user may have changed about a table. */
    private void check(SqlTable table) throws SinkException {
        if (source.sharesTables()) {
            for (String index : table.indexesAcrossShards()) {
                progress.warnOnce(
                        "a unique index spans the shards, which commit separately, so values that move between shards can stall the mirror: index="
                                + index + "; add the column shard to it");
            }
        }
    }

    /** Commits now, because the other shards could not write a new table until this shard's copy ends. */
    private void createShared(List<SqlTable> absent) throws SinkException {
        database.lockSchema();
        for (SqlTable table : absent) {
            if (table.missingColumns() == null) {
                table.create();
                row.clearSequences();
            }
        }
        database.commit();
    }

    /**
     * Includes a shared table's incarnation, because only the shard that creates a table or column sees that it was missing.
     * Also includes which tables are unlogged, because one may lose its rows, and be logged again before the mirror notices.
     */
    private long fingerprint(View view, List<SqlTable> tables) {
        long layout = view.layout().fingerprint();
        for (int i = 0; i < tables.size(); i++) {
            if (tables.get(i).isUnlogged()) {
                layout = Digest64.append(layout, i);
            }
        }
        if (!source.sharesTables()) {
            return layout;
        }
        String text = layout + " " + tables.stream().map(SqlTable::incarnation).toList();
        return Digest64.of(text.getBytes(UTF_8));
    }

    /**
     * Commits now, because the lock would hold up the other shards and autovacuum during a copy.
     *
     * @param isSameLayout whether the stored rows have the same fields, so that the mirror has written these columns
     */
    private void markColumns(SqlTable table, boolean isSameLayout) throws SinkException {
        if (!isSameLayout) {
            table.marks.requireNoClash();
        }
        table.marks.mark();
        database.commit();
    }

    /** Commits now, because the table is locked against readers until then. */
    private void addColumns(SqlTable table, List<Column> columns) throws SinkException {
        table.add(columns);
        row.requireCopy();
        database.commit();
        LOG.info(
                "added columns: table={}, columns={}",
                table.mapping.name,
                columns.stream().map(Column::name).toList());
    }

    private @Nullable String reasonToCopy(Position stored, View view, List<SqlTable> tables, List<SqlTable> absent) {
        if (!absent.isEmpty()) {
            return "the table " + absent.get(0).mapping.sqlName() + " does not exist";
        }
        if (stored.layout() == null) {
            return "the mirror has no position to continue from";
        }
        if (!stored.groupId().equals(view.tables().groupId())) {
            return "the group has another id, as after a restore";
        }
        return stored.layout() == fingerprint(view, tables) ? null : "the tables or their fields have changed";
    }

    /**
     * Fills the empty unlogged tables, which may have lost their rows. That spares a table that is often empty, such as a queue,
     * a copy of all tables. Returns false if the rows exceed a page.
     */
    private boolean tryRefill(View view, List<SqlTable> tables) throws SinkException {
        for (SqlTable table : tables) {
            if (table.isUnlogged() && table.isEmpty()) {
                TablePage page = read(view, TableRequest.newBuilder().setTable(table.mapping.name));
                if (!page.getNext().isEmpty()) {
                    return false;
                }
                table.insert(page.getRowsList());
                progress.onRows(page.getRowsCount());
            }
        }
        return true;
    }

    /** Returns false if the changes are lost. The row is then locked in a new transaction. */
    private boolean update(Position stored, View view, List<SqlTable> tables) throws SinkException {
        boolean hasChanges = stored.stateDigest() != view.description().getStateDigest();
        for (int i = 0; hasChanges && i < tables.size(); i++) {
            if (!applyChanges(view, stored.stateDigest(), tables.get(i), key -> true)) {
                database.rollback();
                database.begin();
                row.lock();
                return false;
            }
        }
        if (!row.isCurrent(stored, view)) {
            row.update(view, fingerprint(view, tables));
        }
        commit(stored, view);
        return true;
    }

    /** Replaces the rows in place, so that users' views, indexes, grants and columns stay, and no reader waits. */
    private void copy(Position stored, View first, List<SqlTable> tables, List<SqlTable> absent) throws SinkException {
        views.release(); // deleting may take long
        for (SqlTable table : tables) {
            if (absent.contains(table)) {
                table.create();
            } else {
                table.clear();
            }
        }
        View view = nextView(first);
        long openedMillis = MirrorProgress.nowMillis();
        for (int current = 0; current < tables.size(); current++) {
            SqlTable table = tables.get(current);
            ByteString next = ByteString.EMPTY;
            do {
                if (MirrorProgress.nowMillis() - openedMillis >= SLICE_MILLIS) {
                    view = catchUp(view, tables.subList(0, current), table, next);
                    openedMillis = MirrorProgress.nowMillis();
                }
                TablePage page = read(
                        view,
                        TableRequest.newBuilder().setTable(table.mapping.name).setFrom(next));
                table.insert(page.getRowsList());
                progress.onRows(page.getRowsCount());
                next = page.getNext();
            } while (!next.isEmpty());
        }
        row.update(view, fingerprint(view, tables));
        commit(stored, view);
        LOG.info("{}copied all rows: sequence={}", source.label(), view.tables().sequence());
    }

    /** Takes the rows that are copied so far to a newer view: those of the finished tables, and those before a key. */
    private View catchUp(View old, List<SqlTable> finished, SqlTable current, ByteString end) throws SinkException {
        View view = nextView(old);
        long since = old.description().getStateDigest();
        Predicate<ByteString> isCopied =
                key -> ByteString.unsignedLexicographicalComparator().compare(key, end) < 0;
        boolean isComplete = applyChanges(view, since, current, isCopied);
        for (int i = 0; isComplete && i < finished.size(); i++) {
            isComplete = applyChanges(view, since, finished.get(i), key -> true);
        }
        if (!isComplete) {
            throw new SinkException(
                    SinkException.Kind.TRANSIENT,
                    "the copy starts again, because the leader does not remember all writes since its last step");
        }
        return view;
    }

    private View nextView(View old) throws SinkException {
        View view = views.next();
        if (view.layout().fingerprint() != old.layout().fingerprint()) {
            throw new SinkException(
                    SinkException.Kind.TRANSIENT, "the copy starts again, because the fields have changed");
        }
        return view;
    }

    /** Returns false if the changes are lost. Some may have been applied, so the caller must roll back. */
    private boolean applyChanges(View view, long sinceDigest, SqlTable table, Predicate<ByteString> isWanted)
            throws SinkException {
        database.execute("SAVEPOINT changes");
        boolean isComplete;
        try {
            isComplete = forChanges(view, sinceDigest, table, isWanted, table::apply);
        } catch (SinkException e) {
            if (!database.hasFoundDuplicate()) {
                throw e;
            }
            // A unique index cannot be deferred, and no order of updates swaps two values. Once all changed rows are
            // deleted, the table has only rows of the new state, so only a real duplicate fails again.
            database.execute("ROLLBACK TO changes");
            table.beginReinsertion();
            isComplete = forChanges(view, sinceDigest, table, isWanted, table::setAside)
                    && forChanges(view, sinceDigest, table, isWanted, table::putBack);
        }
        database.execute("RELEASE changes");
        return isComplete;
    }

    /** Passes each page of changed rows to the writer. Returns false if the changes are lost. */
    private boolean forChanges(
            View view, long sinceDigest, SqlTable table, Predicate<ByteString> isWanted, RowWriter writer)
            throws SinkException {
        Set<ByteString> seen = new HashSet<>();
        long seenBytes = 0;
        ByteString next = ByteString.EMPTY;
        do {
            TablePage page = read(
                    view,
                    TableRequest.newBuilder()
                            .setTable(table.mapping.name)
                            .setChangedSince(sinceDigest)
                            .setFrom(next));
            if (page.getChangesLost()) {
                return false;
            }
            if (seenBytes > SEEN_BYTES_MAX) { // only between pages, since a statement must not name a row twice
                seen.clear();
                seenBytes = 0;
            }
            List<TableRow> rows = new ArrayList<>();
            for (TableRow changed : page.getRowsList()) {
                if (isWanted.test(changed.getKey()) && seen.add(changed.getKey())) {
                    rows.add(changed);
                    seenBytes += changed.getKey().size() + SEEN_OVERHEAD_BYTES;
                }
            }
            writer.write(rows);
            progress.onRows(rows.size());
            next = page.getNext();
        } while (!next.isEmpty());
        return true;
    }

    private TablePage read(View view, TableRequest.Builder request) throws SinkException {
        if (!isActive.getAsBoolean()) {
            throw new SinkException(SinkException.Kind.FENCED, "this exporter is no longer active");
        }
        return view.tables().read(request);
    }

    private void commit(Position stored, View view) throws SinkException {
        views.release();
        database.commit();
        progress.onCommitted(stored.sequence(), view.tables().sequence());
    }
}
