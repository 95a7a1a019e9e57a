package io.dsfm.ratis.stored.impact;

import io.dsfm.ratis.core.base.replica.SideExecutor;
import io.dsfm.ratis.stored.replay.ReplayEngine;
import io.dsfm.ratis.stored.tables.BorrowedRows;
import io.dsfm.ratis.stored.tables.LiveRows;
import io.dsfm.ratis.stored.tables.RowKey;
import io.dsfm.ratis.stored.tables.StoreTap;
import io.dsfm.ratis.stored.tables.StoreTap.Change;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tells a service's direct differences from their consequences. An input that differs in the {@link Fork} is executed once
 * more, by the fixed build on the group's state. It is direct if it differs there too, and so are the rows that it then
 * writes differently.
 *
 * <p>Threading: the replay's thread.
 */
final class Causes implements AutoCloseable {

    /**
     * Why a row differs.
     *
     * @param sequence the input since which the row has differed; 0 for a migration
     */
    record Cause(boolean isDirect, long sequence) {}

    private static final Cause MIGRATION = new Cause(true, 0);

    /** The rows that differ now, except for those that a migration made differ. */
    private final Map<RowKey, Cause> rows = new HashMap<>();

    /** The probe's calls are always rolled back, so it has no timers. */
    private final SideExecutor probeExecutor = new SideExecutor(ReplayEngine.OUTPUT_BYTES_MAX);

    private @Nullable FixedMachine probe;
    private @Nullable StateMachineProvider probeBuild;

    /** Returns the cause of a row that differs. */
    Cause of(RowKey row) {
        return rows.getOrDefault(row, MIGRATION);
    }

    /**
     * Executes the group's last input with the fixed build, on the state that the group had before it.
     *
     * @param undone all that the group's build changed, including indexes and counters
     * @return null if the build cannot run on that state
     */
    @Nullable
    Execution onSameState(
            FixedMachine.Call call,
            StateMachineProvider build,
            LiveRows actual,
            Map<RowKey, Change> undone,
            LiveRows fixed) {
        if (!build.equals(probeBuild)) {
            close();
            probe = new FixedMachine(build, build.specificationVersion(), probeExecutor);
            probeBuild = build;
        }
        try (BorrowedRows borrowed = new BorrowedRows(actual, undone)) {
            StoreTap tap = borrowed.lendTo(probe.machine, build.specificationVersion());
            Execution execution =
                    probe.execute(call, tap, fixed, new UnusedIds()).execution();
            probe.undo();
            return execution;
        } catch (IOException e) {
            return null;
        }
    }

    /** Follows an input that both sides have completed. It changed the rows in {@code direct} directly. */
    void onInput(long sequence, Side actual, Side fixed, Set<RowKey> direct) {
        for (Side side : new Side[] {actual, fixed}) {
            for (RowKey row : side.execution.changes().keySet()) {
                Change one = actual.change(row);
                Change other = fixed.change(row);
                if (Arrays.equals(one.after(), other.after())) {
                    rows.remove(row); // equal again, or still
                } else if (Arrays.equals(one.before(), other.before())) {
                    rows.put(row, new Cause(direct.contains(row), sequence)); // differs from this input on
                } else if (direct.contains(row) && !of(row).isDirect()) {
                    rows.put(row, new Cause(true, of(row).sequence())); // differed before, and now directly too
                }
            }
        }
    }

    /** One side's execution of an input, and its rows after that. */
    record Side(Execution execution, LiveRows rows) {
        Change change(RowKey row) {
            Change change = execution.changes().get(row);
            if (change != null) {
                return change;
            }
            byte[] unchanged = rows.get(row.table(), row.bytes());
            return new Change(unchanged, unchanged);
        }
    }

    @Override
    public void close() {
        if (probe != null) {
            probe.close();
        }
    }
}
