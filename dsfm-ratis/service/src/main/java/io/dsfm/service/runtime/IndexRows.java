package io.dsfm.service.runtime;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.ToIntBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one index, and the steps that build them. Progress is a row, so rollbacks and snapshots cover it.
 *
 * <pre>
 * CLEARING --no entries left--> FILLING --last row--> FILLED --new version--> CHECKING --all match--> FILLED
 * CHECKING --mismatch--> CLEARING
 * any      --new version, unless the previous one kept the index complete--> CLEARING
 * </pre>
 *
 * <p>Determinism: only rows and bytes bound a step. Pages differ between engines.
 */
final class IndexRows {

    static final String STATUS_PREFIX = "$index:";
    static final int STEP_ROWS = 256;

    private static final int STEP_BYTES = 1 << 20;
    private static final int FAILURE_COST_ROWS = 16;
    private static final byte[] STATUS_KEY = {1}; // the format
    private static final int STATUS_VERSION_OFFSET = 1; // after the phase
    private static final byte[] EMPTY = {};

    private static final byte CLEARING = 0;
    private static final byte FILLING = 1;
    private static final byte CHECKING = 2;
    private static final byte FILLED = 3;

    /** {@code version} maintains the index. The rows below {@code nextKey} are done, and have {@code checked} entries. */
    private record Status(byte phase, int version, long checked, byte[] nextKey) {}

    /** What a check has found so far. */
    private static final class Check {
        long entryCount;
        boolean isWrong;

        Check(long entryCount) {
            this.entryCount = entryCount;
        }
    }

    private final Rows rows;
    private final int version;
    private final TableSlot entries;
    private final TableSlot statusTable;

    /** The keys of the rows for which the function fails. */
    final TableSlot unindexed;

    private @Nullable Status cached;
    private long cachedWriteCount;

    IndexRows(Rows rows, String name, int version) {
        this.rows = rows;
        this.version = version;
        this.entries = rows.table(name);
        this.statusTable = rows.table(STATUS_PREFIX + name);
        this.unindexed = rows.table("$unindexed:" + name);
    }

    /** Returns a copy of a status row, in which another version maintains the index. */
    static byte[] withVersion(byte[] status, int version) {
        return ByteBuffer.wrap(status.clone())
                .putInt(STATUS_VERSION_OFFSET, version)
                .array();
    }

    boolean isFilled() {
        return status().phase == FILLED;
    }

    /** A library without indexes leaves the status alone, so the version in it tells whether writes were missed. */
    boolean isCompleteIn(int activeVersion) {
        Status status = status();
        boolean hasBeenFilled = status.phase == CHECKING || status.phase == FILLED;
        return hasBeenFilled && status.version == activeVersion && unindexed.rowCount() == 0;
    }

    /** This version takes over from another one, or starts with no rows. */
    void onActivated(int fromVersion, TableSlot source) {
        boolean isEmpty = source.rowCount() + entries.rowCount() + unindexed.rowCount() == 0;
        if (isEmpty) {
            enter(FILLED);
        } else if (isCompleteIn(fromVersion)) {
            enter(CHECKING);
        } else {
            enter(CLEARING);
        }
    }

    /** Follows a write to a row, given its old and new entries. */
    void onWrite(byte[] key, byte @Nullable [] before, byte @Nullable [] after) {
        Status status = status();
        boolean isDone = Arrays.compareUnsigned(key, status.nextKey) < 0;
        if (status.phase == CLEARING || (status.phase == FILLING && !isDone)) {
            return;
        }
        if (unindexed.rowCount() > 0) {
            rows.put(unindexed, key, null);
        }
        if (!Arrays.equals(before, after)) {
            int added = write(after, EMPTY) - write(before, null);
            if (status.phase == CHECKING && isDone && added != 0) {
                store(CHECKING, status.checked + added, status.nextKey);
            }
        }
    }

    void step(StoredIndex<?, ?, ?> index, int rowsMax) {
        switch (status().phase) {
            case CLEARING -> {
                boolean isCleared = clear();
                enter(isCleared ? FILLING : CLEARING);
            }
            case FILLING -> fill(index, rowsMax);
            case CHECKING -> check(index, rowsMax);
            default -> {}
        }
    }

    /** Takes a step for an index that this version does not declare. */
    void stepToRemove() {
        enter(CLEARING);
        boolean isCleared = clear();
        if (isCleared) {
            rows.put(statusTable, STATUS_KEY, null);
        }
    }

    /** Deletes one step's rows, and returns whether none are left. */
    private boolean clear() {
        TableSlot table = entries.rowCount() > 0 ? entries : unindexed;
        visit(table, Rows.FIRST_KEY, STEP_ROWS, (key, value) -> {
            rows.put(table, key, null);
            return 1;
        });
        return entries.rowCount() + unindexed.rowCount() == 0;
    }

    private void fill(StoredIndex<?, ?, ?> index, int rowsMax) {
        byte[] next = visit(index.source(), status().nextKey, rowsMax, (key, value) -> {
            try {
                write(index.entry(key, value), EMPTY);
                return 1;
            } catch (RuntimeException e) {
                rows.put(unindexed, key, EMPTY);
                index.logUnindexed(key, e);
                return FAILURE_COST_ROWS;
            }
        });
        if (next == null) {
            enter(FILLED);
        } else {
            store(FILLING, 0, next);
        }
    }

    /** The index is right if it has the entry of every row, and no more entries than that. */
    private void check(StoredIndex<?, ?, ?> index, int rowsMax) {
        Check check = new Check(status().checked);
        byte[] next = visit(index.source(), status().nextKey, rowsMax, (key, value) -> {
            try {
                byte[] entry = index.entry(key, value);
                check.entryCount += entry == null ? 0 : 1;
                check.isWrong = entry != null && rows.get(entries, entry) == null;
            } catch (RuntimeException e) {
                check.isWrong = true;
            }
            return check.isWrong ? rowsMax : 1; // the full cost ends the step
        });
        if (check.isWrong) {
            enter(CLEARING);
        } else if (next != null) {
            store(CHECKING, check.entryCount, next);
        } else {
            enter(check.entryCount == entries.rowCount() ? FILLED : CLEARING);
        }
    }

    /** Passes one step's rows to an action, which returns its cost in rows. Returns the next key, or null at the end. */
    private byte @Nullable [] visit(TableSlot table, byte[] from, int rowsMax, ToIntBiFunction<byte[], byte[]> action) {
        byte[] next = from;
        List<byte[]> page = List.of();
        for (int i = 0, cost = 0, bytes = 0; cost < rowsMax && bytes < STEP_BYTES; i += 2) {
            if (i == page.size()) {
                page = rows.scan(table, next, null, false, rowsMax - cost);
                i = 0;
            }
            if (page.isEmpty()) {
                return null;
            }
            cost += action.applyAsInt(page.get(i), page.get(i + 1));
            bytes += page.get(i).length + page.get(i + 1).length;
            next = RowCursor.successor(page.get(i));
        }
        return next;
    }

    /** Returns the number of entries written. */
    private int write(byte @Nullable [] entry, byte @Nullable [] value) {
        if (entry == null) {
            return 0;
        }
        rows.put(entries, entry, value);
        return 1;
    }

    private Status status() {
        if (cached == null || cachedWriteCount != statusTable.writeCount()) {
            byte[] row = rows.get(statusTable, STATUS_KEY);
            ByteBuffer in = ByteBuffer.wrap(row == null ? encode(CLEARING, 0, Rows.FIRST_KEY) : row);
            cached = new Status(in.get(), in.getInt(), in.getLong(), new byte[in.remaining()]);
            in.get(cached.nextKey);
            cachedWriteCount = statusTable.writeCount();
        }
        return cached;
    }

    /** Begins a phase at the first row. */
    private void enter(byte phase) {
        store(phase, 0, Rows.FIRST_KEY);
    }

    private void store(byte phase, long checked, byte[] nextKey) {
        rows.put(statusTable, STATUS_KEY, encode(phase, checked, nextKey));
    }

    private byte[] encode(byte phase, long checked, byte[] nextKey) {
        ByteBuffer out = ByteBuffer.allocate(1 + Integer.BYTES + Long.BYTES + nextKey.length);
        return out.put(phase).putInt(version).putLong(checked).put(nextKey).array();
    }
}
