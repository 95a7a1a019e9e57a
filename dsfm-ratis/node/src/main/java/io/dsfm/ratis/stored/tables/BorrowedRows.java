package io.dsfm.ratis.stored.tables;

import io.dsfm.ratis.application.jar.JarMachine;
import io.dsfm.ratis.stored.tables.StoreTap.Change;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.internal.RowStore;
import io.dsfm.statemachine.internal.TableLayout;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A service's rows as they were before its last call, lent to another build without a copy. The call is undone in the store,
 * which its owner does not notice. The borrower must undo its own writes before {@link #close} redoes the call.
 *
 * <p>Threading: the thread of both machines.
 */
public final class BorrowedRows implements AutoCloseable {
    private final LiveRows owner;
    private final Map<RowKey, Change> lastCall;

    /** Undoes the changes of the owner's last call. */
    public BorrowedRows(LiveRows owner, Map<RowKey, Change> lastCall) {
        this.owner = owner;
        this.lastCall = lastCall;
        lastCall.forEach((row, change) -> put(row, change.before()));
    }

    /**
     * Makes a service continue on these rows, without a migration.
     *
     * @param version the borrower's version
     * @throws IOException if the borrower has no handler for a pending timer
     */
    public StoreTap lendTo(StateMachine borrower, int version) throws IOException {
        SortedMap<String, Long> rowCounts = new TreeMap<>(owner.rowCounts());
        lastCall.forEach((row, change) ->
                rowCounts.merge(row.table(), count(change.before()) - count(change.after()), Long::sum));
        rowCounts.values().removeIf(count -> count == 0);
        StoreTap tap = new StoreTap(new Loan(owner.tap().untapped(), owner.layout(), version), owner.layout());
        Objects.requireNonNull(JarMachine.tables(borrower), "the borrower is not a service")
                .borrow(version, tap, rowCounts);
        return tap;
    }

    private static long count(byte @Nullable [] row) {
        return row == null ? 0 : 1;
    }

    private void put(RowKey row, byte @Nullable [] value) {
        owner.tap().untapped().put(row.table(), row.bytes(), value);
    }

    @Override
    public void close() {
        lastCall.forEach((row, change) -> put(row, change.after()));
    }

    /** The owner's store as the borrower sees it. The borrower may use the owner's indexes, whatever its version. */
    private record Loan(RowStore store, TableLayout layout, int version) implements RowStore {

        @Override
        public byte @Nullable [] get(String table, byte[] key) {
            byte[] row = store.get(table, key);
            return row == null ? null : layout.asWrittenBy(version, table, row);
        }

        @Override
        public byte @Nullable [] put(String table, byte[] key, byte @Nullable [] value) {
            return store.put(table, key, value);
        }

        @Override
        public List<Row> scan(String table, byte[] from, byte @Nullable [] end, boolean isDescending, int rowsMax) {
            return store.scan(table, from, end, isDescending, rowsMax);
        }

        @Override
        public RowStore freeze() {
            return store.freeze();
        }

        @Override
        public void close() {
            // The owner still uses the store.
        }
    }
}
