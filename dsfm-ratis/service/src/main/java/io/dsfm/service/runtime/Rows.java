package io.dsfm.service.runtime;

import io.dsfm.service.guard.Attempt;
import io.dsfm.service.store.Checkpoint;
import io.dsfm.service.store.Store;
import io.dsfm.service.store.View;
import java.io.IOError;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The rows of all tables, with their digest, counts and undo log. The digest is the sum of the rows' hashes.
 *
 * <pre>
 * OWNER  --giveAway--> LENDER   reads come from a frozen view of the store that another version now writes
 * LENDER --write, freeze, giveAway--> OWNER   the view is first copied into a new store
 * any    --storage fault--> BROKEN   every later call throws, even if a handler has caught the first error
 * </pre>
 *
 * <p>Threading: one thread at a time.
 */
final class Rows implements AutoCloseable {

    static final byte[] FIRST_KEY = {};

    private final Supplier<Store> stores;
    private final SortedMap<String, TableSlot> tables = new TreeMap<>();
    private final UndoLog undoLog = new UndoLog();
    /** Null while this is a lender. */
    private @Nullable Store store;

    private View view;
    private long digest;
    private boolean isInTransaction;
    private long transactionPosition;
    private @Nullable Throwable fault;
    private boolean isClosed;

    /** Set while the application's code runs. It may stop a read or a write before that begins. */
    @Nullable
    Attempt attempt;

    /** Null while a snapshot is loaded, whose rows are no changes. */
    @Nullable
    WriteJournal journal;

    Rows(Supplier<Store> stores) {
        this(stores, stores.get(), Map.of(), 0);
    }

    /** Continues with a store that another instance gave away. */
    Rows(Supplier<Store> stores, Store store, Map<String, Long> rowCounts, long digest) {
        this.stores = stores;
        this.store = store;
        this.view = store;
        this.digest = digest;
        rowCounts.forEach((name, count) -> tables.put(name, new TableSlot(name, count)));
    }

    TableSlot table(String name) {
        return tables.computeIfAbsent(name, absent -> new TableSlot(absent, 0));
    }

    /** Returns the tables that have rows or that this version uses. */
    Iterable<TableSlot> tables() {
        return tables.values();
    }

    /** Returns the number of rows of each table that has any. */
    SortedMap<String, Long> rowCounts() {
        SortedMap<String, Long> counts = new TreeMap<>();
        for (TableSlot table : tables.values()) {
            if (table.rowCount() > 0) {
                counts.put(table.name(), table.rowCount());
            }
        }
        return counts;
    }

    long digest() {
        requireUsable();
        return digest;
    }

    byte @Nullable [] get(TableSlot table, byte[] key) {
        beginOperation();
        try {
            return view.get(table.name(), key);
        } catch (RuntimeException | IOError e) {
            throw broken(e);
        } finally {
            endOperation();
        }
    }

    /** As {@link View#scan}. */
    List<byte[]> scan(TableSlot table, byte[] from, byte @Nullable [] end, boolean isDescending, int rowsMax) {
        beginOperation();
        try {
            return view.scan(table.name(), from, end, isDescending, rowsMax);
        } catch (RuntimeException | IOError e) {
            throw broken(e);
        } finally {
            endOperation();
        }
    }

    /** As {@link Store#put}. A write outside a transaction cannot be undone. */
    byte @Nullable [] put(TableSlot table, byte[] key, byte @Nullable [] value) {
        beginOperation();
        try {
            byte[] before = ownStore().put(table.name(), key, value);
            if (before != null || value != null) {
                if (journal != null) {
                    journal.add(digest, table, key);
                }
                digest += table.onWrite(key, before, value);
                if (isInTransaction) {
                    undoLog.add(new UndoLog.Change(table, key, before));
                }
            }
            return before;
        } catch (RuntimeException | Error e) {
            throw broken(e);
        } finally {
            endOperation();
        }
    }

    /** Lets the call be stopped here, even if its classes are not transformed. */
    void poll() {
        if (attempt != null) {
            attempt.poll();
        }
    }

    /** Counts a row of a scan as an operation, although it has been read ahead. */
    void onRow() {
        beginOperation();
        endOperation();
    }

    boolean isBroken() {
        return fault != null;
    }

    void begin() {
        requireUsable();
        isInTransaction = true;
        transactionPosition = undoLog.position();
    }

    /** Undoes the transaction's writes so far. The transaction stays open. */
    void undo() {
        requireUsable();
        isInTransaction = false;
        unwind(transactionPosition);
        isInTransaction = true;
    }

    void commit() {
        requireUsable();
        isInTransaction = false;
        undoLog.trim();
    }

    void mark(long point) {
        undoLog.mark(point);
    }

    void revertTo(long point) {
        unwind(undoLog.dropAfter(point));
    }

    void forgetBefore(long point) {
        undoLog.forgetBefore(point);
    }

    /** The rows as they are now. The result is valid until the next write, and must not be closed. */
    View current() {
        requireUsable();
        return view;
    }

    /** Returns a view that the caller must close. */
    View freeze() {
        requireUsable();
        return ownStore().freeze();
    }

    /** Like {@link #freeze}, for a view whose changes can be read too. */
    ViewChanges freezeWithChanges() {
        WriteJournal writes = Objects.requireNonNull(journal);
        return new ViewChanges(freeze(), writes, writes.end(), digest);
    }

    /** As {@link WriteJournal#giveAway}. */
    Object giveAwayJournal() {
        return Objects.requireNonNull(journal).giveAway();
    }

    /** As {@link Store#checkpoint}. */
    @Nullable
    Checkpoint checkpoint() {
        requireUsable();
        return ownStore().checkpoint();
    }

    /** Passes the store to the caller, who must close it. These rows stay as they are. */
    Store giveAway() {
        requireUsable();
        Store given = ownStore();
        view = given.freeze();
        store = null;
        return given;
    }

    /** Throws if the store has failed or is closed. */
    void requireUsable() {
        if (fault != null) {
            throw new IOError(new IOException("the storage engine has failed", fault));
        }
        if (isClosed) {
            throw new IllegalStateException("the instance is closed");
        }
    }

    @Override
    public void close() {
        isClosed = true;
        view.close();
    }

    private void beginOperation() {
        requireUsable();
        if (attempt != null) {
            attempt.beginOperation();
        }
    }

    private void endOperation() {
        if (attempt != null) {
            attempt.endOperation();
        }
    }

    private void unwind(long position) {
        undoLog.unwind(position, change -> put(change.table(), change.key(), change.before()));
    }

    private Store ownStore() {
        if (store != null) {
            return store;
        }
        Store copy = stores.get();
        try {
            for (String name : rowCounts().keySet()) {
                RowCursor cursor = new RowCursor(view, name);
                while (cursor.next()) {
                    copy.put(name, cursor.key(), cursor.value());
                }
            }
        } catch (RuntimeException | Error e) {
            copy.close();
            throw e;
        }
        View lent = view;
        store = copy;
        view = copy;
        lent.close();
        return copy;
    }

    private Error broken(Throwable cause) {
        fault = cause;
        return cause instanceof Error error ? error : new IOError(cause);
    }
}
