package io.dsfm.ratis.stored.tables;

import io.dsfm.ratis.application.jar.JarMachine;
import io.dsfm.ratis.stored.tables.StoreTap.Change;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A service's rows as they were before its last call, lent to another build without a copy. The call is undone in the store,
 * which its owner does not notice. The borrower must undo its own writes before {@link #close} redoes the call.
 *
 * <p>Threading: the thread of both machines.
 */
public final class BorrowedRows implements AutoCloseable {
    private static final String INDEX_STATUS_PREFIX = "$index:";
    private static final int INDEX_VERSION_OFFSET = 1;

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
        StoreTap tap = new StoreTap(storeFor(version));
        List<Object> state = new ArrayList<>(LiveRows.state(borrower).subList(0, LiveRows.STORE + 1));
        state.set(LiveRows.ROW_COUNTS, rowCounts);
        state.set(LiveRows.STORE, (Supplier<?>) () -> tap);
        JarMachine.transferable(borrower).takeOver(version, state);
        return tap;
    }

    /** The borrower cannot close the store. It also gets the owner's indexes, which name the version that may use them. */
    private Function<Object[], Object> storeFor(int version) {
        return call -> {
            Object result = call[0].equals("close") ? null : owner.tap().store.apply(call);
            if (call[0].equals("get")
                    && ((String) call[1]).startsWith(INDEX_STATUS_PREFIX)
                    && result instanceof byte[] status) {
                return ByteBuffer.wrap(status.clone())
                        .putInt(INDEX_VERSION_OFFSET, version)
                        .array();
            }
            return result;
        };
    }

    private static long count(byte @Nullable [] row) {
        return row == null ? 0 : 1;
    }

    private void put(RowKey row, byte @Nullable [] value) {
        Object unused = owner.tap().store.apply(new Object[] {"put", row.table(), row.bytes(), value});
    }

    @Override
    public void close() {
        lastCall.forEach((row, change) -> put(row, change.after()));
    }
}
