package io.dsfm.service.store;

import java.util.TreeSet;

/**
 * Tells which nodes must be copied before a write. Each view ends a generation, and can reach only nodes that were
 * created up to then. Nodes that are newer than the newest open view are modified in place.
 *
 * <p>Threading: {@link #thaw} is called on any thread, the rest on the store's. The volatile field orders a view's
 * last read before the first write in place.
 */
final class Generations {

    private static final long NONE = -1;

    private final TreeSet<Long> open = new TreeSet<>();
    private volatile long newestOpen = NONE;
    private long current;

    long current() {
        return current;
    }

    boolean isFrozen(long generation) {
        return generation <= newestOpen;
    }

    /** Ends the current generation for a new view, and returns it. */
    synchronized long freeze() {
        open.add(current);
        newestOpen = current;
        return current++;
    }

    synchronized void thaw(long generation) {
        open.remove(generation);
        newestOpen = open.isEmpty() ? NONE : open.last();
    }
}
