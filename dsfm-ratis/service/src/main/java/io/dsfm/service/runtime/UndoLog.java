package io.dsfm.service.runtime;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The previous values of written rows. The current transaction and the rollback points share it.
 *
 * <p>Invariants: between transactions, the log reaches back exactly to the oldest rollback point, and is empty if there is
 * none. A position counts all changes since the log was created.
 */
final class UndoLog {

    /** A write. {@code before} is null if the row did not exist. */
    record Change(TableSlot table, byte[] key, byte @Nullable [] before) {}

    private record Mark(long point, long position) {}

    private final Deque<Change> changes = new ArrayDeque<>();
    private final Deque<Mark> marks = new ArrayDeque<>();
    private long firstPosition;

    long position() {
        return firstPosition + changes.size();
    }

    void add(Change change) {
        changes.addLast(change);
    }

    /** Removes the changes from a position on, and passes them to {@code undo}, newest first. */
    void unwind(long position, Consumer<Change> undo) {
        while (position() > position) {
            undo.accept(changes.removeLast());
        }
    }

    /** Drops the changes that no rollback point needs. Not to be called during a transaction. */
    void trim() {
        long keptPosition = marks.isEmpty() ? position() : marks.getFirst().position();
        for (; firstPosition < keptPosition; firstPosition++) {
            changes.removeFirst();
        }
    }

    void mark(long point) {
        if (!marks.isEmpty() && point <= marks.getLast().point()) {
            throw new IllegalArgumentException("rollback points must increase: point=" + point + ", last="
                    + marks.getLast().point());
        }
        marks.addLast(new Mark(point, position()));
    }

    /** Drops the points after this one, and returns its position. */
    long dropAfter(long point) {
        if (marks.stream().noneMatch(mark -> mark.point() == point)) {
            throw new IllegalArgumentException("no such rollback point: point=" + point);
        }
        while (marks.getLast().point() > point) {
            marks.removeLast();
        }
        return marks.getLast().position();
    }

    void forgetBefore(long point) {
        while (!marks.isEmpty() && marks.getFirst().point() < point) {
            marks.removeFirst();
        }
        trim();
    }
}
