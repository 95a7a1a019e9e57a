package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.EntryId;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;

/**
 * The fallbacks of one instance that may still lose to an ordinary output. The instance's state after such a fallback
 * may be wrong, so it must not be acknowledged to the leader or shown to a query.
 *
 * <p>Threading: the instance's thread calls {@link #add}. The release thread calls the {@code on} methods, in the order
 * of the {@link OutcomeQueue}. Any thread may read.
 */
public final class UndecidedFallbacks {

    /** {@code before} is the entry that the instance executed before the fallback's entry. */
    private record Fallback(long number, long position, EntryId before) {}

    /** Fallbacks that are still in the outcome queue. */
    private final ArrayDeque<Fallback> queued = new ArrayDeque<>();
    /** Fallbacks that the arbiter has seen. */
    private final ArrayDeque<Fallback> taken = new ArrayDeque<>();

    private long added;
    /** Lets ordinary inputs skip the lock. */
    private volatile boolean isEmpty = true;

    /** Records a fallback before it is queued. */
    synchronized void add(long position, EntryId before) {
        queued.add(new Fallback(++added, position, before));
        isEmpty = false;
    }

    /** The release thread has taken the next fallback from the queue. */
    synchronized void onTaken() {
        taken.add(queued.remove());
    }

    /** The instance has rolled back to {@code position}, or has been rebuilt if that is 0. */
    synchronized void onUndone(long position) {
        taken.removeIf(fallback -> fallback.position > position);
        update();
    }

    synchronized void onCleared() {
        queued.clear();
        onUndone(0);
    }

    /** All trusted instances, of which this is one, agree with the results up to {@code position}. */
    public void onCompared(long position) {
        if (!isEmpty) {
            removeThrough(position);
        }
    }

    private synchronized void removeThrough(long position) {
        while (!taken.isEmpty() && taken.peek().position <= position) {
            taken.remove();
        }
        update();
    }

    public boolean isEmpty() {
        return isEmpty;
    }

    private void update() {
        isEmpty = queued.isEmpty() && taken.isEmpty();
    }

    /** Limits an entry that the instance has executed to the last one that no undecided fallback affects. */
    public EntryId limit(EntryId executed) {
        return isEmpty ? executed : limitToFirst(executed);
    }

    private synchronized EntryId limitToFirst(EntryId executed) {
        Fallback first = taken.isEmpty() ? queued.peek() : taken.peek();
        return first != null && first.before.index() < executed.index() ? first.before : executed;
    }

    /** Returns a condition that holds once the fallbacks so far are decided. Call it on the instance's thread. */
    public BooleanSupplier decided() {
        long last = added;
        return () -> isEmpty || isDecided(last);
    }

    private synchronized boolean isDecided(long number) {
        Fallback first = taken.isEmpty() ? queued.peek() : taken.peek();
        return first == null || first.number > number;
    }
}
