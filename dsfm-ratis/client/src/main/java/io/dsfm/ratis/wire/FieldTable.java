package io.dsfm.ratis.wire;

import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * The decoded messages of a batch, with a row per message and a column per field number. A frame is checked before any of it
 * takes effect, and this table saves parsing it again. Internal: it may change in any version.
 *
 * <p>A cell holds a number or a range of the encoded bytes, and is zero if the field is absent. Setters apply to the last
 * row, and getters to the row that {@link #next} moved to.
 *
 * <p>Threading: single-threaded. The cells are borrowed from the thread until {@link #clear}, so an idle connection holds
 * none.
 */
public final class FieldTable {

    /** The column for the range of the whole message. No field has this number. */
    public static final int MESSAGE = 0;

    /** Enough for a request or an outcome. A reader keeps a field with a higher number in an unused column. */
    public static final int COLUMNS = 13;

    /** The largest batch that DSFM sends. Readers decode a larger one in parts. */
    private static final int FULL_ROWS = 1_024;

    /** An event loop needs one table for the current frame, and one for the accepted requests. */
    private static final int SPARES_MAX = 2;

    private static final long[] NO_CELLS = {};
    private static final ThreadLocal<ArrayDeque<long[]>> SPARES = ThreadLocal.withInitial(ArrayDeque::new);

    /** Zero after the last row. */
    private long[] cells = NO_CELLS;

    // The indexes at which the two rows start.
    private int last = -COLUMNS;
    private int current = -COLUMNS;

    /** Adds a row whose fields are all absent. */
    public void addRow() {
        if (last + COLUMNS == cells.length) {
            grow();
        }
        last += COLUMNS;
    }

    /** Adds a copy of another table's current row. */
    public void addRow(FieldTable source) {
        addRow();
        System.arraycopy(source.cells, source.current, cells, last, COLUMNS);
    }

    private void grow() {
        long[] spare = cells.length == 0 ? SPARES.get().poll() : null;
        cells = spare != null ? spare : Arrays.copyOf(cells, Math.max(COLUMNS, 2 * cells.length));
    }

    public boolean isFull() {
        return last >= (FULL_ROWS - 1) * COLUMNS;
    }

    public void setNumber(int field, long value) {
        cells[last + field] = value;
    }

    public void setRange(int field, int offset, int length) {
        setNumber(field, (long) offset << Integer.SIZE | length);
    }

    /** Moves to before the first row. */
    public void rewind() {
        current = -COLUMNS;
    }

    /** Moves to the next row, or returns false if there is none. */
    public boolean next() {
        if (current == last) {
            return false;
        }
        current += COLUMNS;
        return true;
    }

    public long number(int field) {
        return cells[current + field];
    }

    public int offset(int field) {
        return (int) (number(field) >>> Integer.SIZE);
    }

    public int length(int field) {
        return (int) number(field);
    }

    /** Removes all rows, and returns the cells to the thread. */
    public void clear() {
        if (cells.length == 0) {
            return;
        }
        ArrayDeque<long[]> spares = SPARES.get();
        if (spares.size() < SPARES_MAX) {
            Arrays.fill(cells, 0, last + COLUMNS, 0);
            spares.push(cells);
        }
        cells = NO_CELLS;
        last = -COLUMNS;
        rewind();
    }
}
