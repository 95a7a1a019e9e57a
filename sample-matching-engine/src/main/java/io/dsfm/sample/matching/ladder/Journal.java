package io.dsfm.sample.matching.ladder;

import java.util.Arrays;

/**
 * An undo log of all changes since the oldest mark. Nothing is recorded while there is no mark.
 *
 * <p>Each step takes a few words in a ring buffer, and its last word holds the kind of step and the order or symbol. A
 * removed order takes eleven words, plus nine for an extension. A symbol's terms and statistics are saved in full, once
 * per mark after which they change. The ring doubles when full and never shrinks.
 *
 * <p>Threading: one thread.
 */
final class Journal {

    private static final int ADDED = 0;
    private static final int CHANGED = 1;
    private static final int REMOVED = 2;
    private static final int SYMBOL_ADDED = 3;
    private static final int BOOK_SAVED = 4;
    private static final int MOVED = 5;

    /* The words of a mark. The counters come last. */
    private static final int POINT = 0;
    private static final int POSITION = 1;
    private static final int COUNTERS = 2;
    private static final int MARK_WORDS = COUNTERS + State.COUNTERS;

    private long[] ring = new long[1 << 10];
    /** Absolute positions of the first word and of the next word to write. */
    private long start;

    private long end;

    private long[] marks = new long[16 * MARK_WORDS];
    private int markCount;

    /** An order's record and its extension. */
    private final long[] whole = new long[2 * RecordPool.WORDS];

    private final long[] book = new long[Book.WORDS];

    /**
     * Incremented by every mark and rollback. A book saved in an earlier epoch must be saved again before it changes.
     */
    private long epoch;

    /** Whether changes are being recorded, which is true while a mark exists. */
    boolean isOn() {
        return markCount > 0;
    }

    long epoch() {
        return epoch;
    }

    void added(int order) {
        if (isOn()) {
            push(step(ADDED, order));
        }
    }

    void changed(int order, long leftLots, long shownLots, long filledLots) {
        if (isOn()) {
            push(leftLots);
            push(shownLots);
            push(filledLots);
            push(step(CHANGED, order));
        }
    }

    /** Saves an order that is about to be removed from the level with this key. Its records must still be intact. */
    void removed(int order, long key, long[] page, int offset, RecordPool extensions) {
        if (isOn()) {
            pushWhole(key, page, offset, extensions);
            push(step(REMOVED, order));
        }
    }

    /** Like {@link #removed}, for an order that is about to be requeued on the same ladder. */
    void moved(int order, long key, long[] page, int offset, RecordPool extensions) {
        if (isOn()) {
            pushWhole(key, page, offset, extensions);
            push(step(MOVED, order));
        }
    }

    private void pushWhole(long key, long[] page, int offset, RecordPool extensions) {
        if (OrderRecords.isExtended(page, offset)) {
            int extension = OrderRecords.upper(page[offset + OrderRecords.PLACE]);
            push(extensions.page(extension), RecordPool.offset(extension), RecordPool.WORDS);
        }
        push(page, offset, RecordPool.WORDS);
        push(key);
    }

    /** Pops what {@link #pushWhole} wrote into {@link #whole}, and returns the key. */
    private long popWhole() {
        long key = pop();
        pop(whole, 0, RecordPool.WORDS);
        if (OrderRecords.isExtended(whole, 0)) {
            pop(whole, RecordPool.WORDS, RecordPool.WORDS);
        }
        return key;
    }

    void symbolAdded(int symbolId) {
        if (isOn()) {
            push(step(SYMBOL_ADDED, symbolId));
        }
    }

    /** Saves a symbol's terms and statistics before they change. */
    void bookSaved(int symbolId, long[] words) {
        push(words, 0, words.length);
        push(step(BOOK_SAVED, symbolId));
    }

    void undoLast(State state) {
        long step = pop();
        int subject = (int) step;
        switch ((int) (step >>> 32)) {
            case ADDED -> state.orders.undoAddition(subject);
            case CHANGED -> {
                long filledLots = pop();
                long shownLots = pop();
                state.orders.changeLots(subject, pop(), shownLots, filledLots);
            }
            case REMOVED -> {
                long key = popWhole();
                state.orders.undoRemoval(subject, whole, key);
            }
            case MOVED -> {
                long key = popWhole();
                state.orders.undoMove(subject, whole, key);
            }
            case SYMBOL_ADDED -> state.undoSymbol(subject);
            case BOOK_SAVED -> {
                pop(book, 0, Book.WORDS);
                state.undoBook(subject, book);
            }
            default -> throw new IllegalStateException("unknown journal step: step=" + step);
        }
    }

    void mark(long point, long[] counters) {
        if (markCount > 0 && point <= get(markCount - 1, POINT)) {
            throw new IllegalArgumentException(
                    "a point must be above the last: point=" + point + ", last=" + get(markCount - 1, POINT));
        }
        if ((markCount + 1) * MARK_WORDS > marks.length) {
            marks = Arrays.copyOf(marks, marks.length * 2);
        }
        int at = markCount++ * MARK_WORDS;
        marks[at + POINT] = point;
        marks[at + POSITION] = end;
        System.arraycopy(counters, 0, marks, at + COUNTERS, State.COUNTERS);
        epoch++;
    }

    /** Returns the index of the mark for {@code point}, or throws if there is none. */
    int markOf(long point) {
        for (int mark = markCount - 1; mark >= 0; mark--) {
            if (get(mark, POINT) == point) {
                return mark;
            }
        }
        throw new IllegalArgumentException("the point is not marked: point=" + point + ", marks=" + markCount);
    }

    boolean hasStepsSince(int mark) {
        return end > get(mark, POSITION);
    }

    /** Copies a mark's counters into {@code counters}, and discards all later marks. */
    void returnTo(int mark, long[] counters) {
        System.arraycopy(marks, mark * MARK_WORDS + COUNTERS, counters, 0, State.COUNTERS);
        markCount = mark + 1;
        epoch++;
    }

    void forgetBefore(long point) {
        int forgotten = 0;
        while (forgotten < markCount && get(forgotten, POINT) < point) {
            forgotten++;
        }
        markCount -= forgotten;
        System.arraycopy(marks, forgotten * MARK_WORDS, marks, 0, markCount * MARK_WORDS);
        start = markCount == 0 ? end : get(0, POSITION);
    }

    void clear() {
        markCount = 0;
        start = end;
        epoch++;
    }

    private long get(int mark, int word) {
        return marks[mark * MARK_WORDS + word];
    }

    private static long step(int kind, int subject) {
        return (long) kind << 32 | subject;
    }

    private void push(long word) {
        if (end - start == ring.length) {
            grow();
        }
        ring[(int) end & ring.length - 1] = word;
        end++;
    }

    private void push(long[] words, int from, int count) {
        for (int i = 0; i < count; i++) {
            push(words[from + i]);
        }
    }

    private void pop(long[] words, int from, int count) {
        for (int i = count - 1; i >= 0; i--) {
            words[from + i] = pop();
        }
    }

    private long pop() {
        end--;
        return ring[(int) end & ring.length - 1];
    }

    private void grow() {
        long[] grown = new long[ring.length * 2];
        for (long i = start; i < end; i++) {
            grown[(int) i & grown.length - 1] = ring[(int) i & ring.length - 1];
        }
        ring = grown;
    }
}
