package io.dsfm.service.runtime;

import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.dsfm.service.Code;
import io.dsfm.service.Keys;
import io.dsfm.service.Rejection;
import io.dsfm.service.schema.IndexEntry;
import io.dsfm.statemachine.StateMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The indexes of one service object, and those that other versions have left in its rows. */
final class Indexes {

    /** The next piece of background work on an index. */
    record Step(String index, Runnable work) {}

    private static final Message ENTRY = DynamicMessage.getDefaultInstance(IndexEntry.newType());

    /** Checked during an activation, which finds most changed functions before any handler runs. */
    private static final int SAMPLE_ROWS = 64;

    final Rows rows;
    final Access access;
    final int version;
    final Declarations tables;

    private final SortedMap<String, StoredIndex<?, ?, ?>> declared = new TreeMap<>();
    private @Nullable Rejection lastIncomplete;

    Indexes(Rows rows, Access access, int version) {
        this.rows = rows;
        this.access = access;
        this.version = version;
        this.tables = new Declarations(rows, access, this);
    }

    <I, K, V extends Message> StoredIndex<I, K, V> declare(
            StoredTable<K, V> table, String name, Keys<I> keys, Function<V, @Nullable I> function) {
        // An older node would take no steps, and diverge from the others.
        if (Arrays.stream(StateMachine.class.getMethods())
                .noneMatch(m -> m.getName().equals("hasBackgroundWork"))) {
            throw new IllegalStateException("this version of dsfm has no indexes; upgrade the node: index=" + name);
        }
        var entries = tables.table(name, Keys.tuple(keys, table.keys), ENTRY);
        var index = new StoredIndex<>(this, new IndexRows(rows, name, version), table, entries, keys, function);
        declared.put(name, index);
        return index;
    }

    boolean isEmpty() {
        return declared.isEmpty();
    }

    void onActivated(int fromVersion) {
        for (StoredIndex<?, ?, ?> index : declared.values()) {
            index.stored().onActivated(fromVersion, index.source());
            index.stored().step(index, SAMPLE_ROWS);
        }
    }

    /** Returns the next step of each index that needs one. */
    List<Step> steps() {
        List<Step> steps = new ArrayList<>();
        for (StoredIndex<?, ?, ?> index : declared.values()) {
            if (!index.stored().isFilled()) {
                steps.add(new Step(index.name(), () -> index.stored().step(index, IndexRows.STEP_ROWS)));
            }
        }
        for (String table : rows.rowCounts().keySet()) {
            String name = table.substring(table.indexOf(':') + 1);
            if (table.startsWith(IndexRows.STATUS_PREFIX) && !tables.byName.containsKey(name)) {
                steps.add(new Step(name, new IndexRows(rows, name, version)::stepToRemove));
            }
        }
        return steps;
    }

    Rejection incomplete(String name, long unindexedRows) {
        String advice = unindexedRows == 0
                ? "; retry when it has been filled"
                : ", unindexedRows=" + unindexedRows + "; its function fails for these rows, see the node's log";
        lastIncomplete = new Rejection(Code.FAILED_PRECONDITION, "the index is incomplete: index=" + name + advice);
        return lastIncomplete;
    }

    boolean hasThrown(Rejection rejection) {
        return rejection.equals(lastIncomplete);
    }
}
