package io.dsfm.ratis.core.race;

import java.util.ArrayDeque;
import java.util.Arrays;

/**
 * The log truncations that some instance has not rolled back yet. Used only by {@link Arbiter}.
 *
 * <p>Invariants: {@code pending} is ordered by number. It holds every truncation above the lowest {@code
 * rolledBackThrough} of the instances that were counted at the last {@link #add}.
 */
final class Truncations {

    private record Truncation(long number, long toIndex) {}

    private final ArrayDeque<Truncation> pending = new ArrayDeque<>();
    /** By instance: the number of the last truncation that it has rolled back. */
    private final long[] rolledBackThrough;

    private long newest;
    /** Truncations up to this number have been discarded. */
    private long forgotten;

    Truncations(int instances) {
        rolledBackThrough = new long[instances];
    }

    /** Resets after all instances were restored to a state that reflects every truncation up to {@code number}. */
    void clear(long number) {
        pending.clear();
        newest = Math.max(newest, number);
        forgotten = newest;
        Arrays.fill(rolledBackThrough, newest);
    }

    void add(long number, long toIndex, InstanceTracker tracker) {
        if (number <= newest) {
            throw new IllegalStateException(
                    "truncation reported out of order: number=" + number + ", newest=" + newest);
        }
        long rolledBackByAll = newest;
        for (int i = 0; i < rolledBackThrough.length; i++) {
            if (tracker.isCounted(i)) {
                rolledBackByAll = Math.min(rolledBackByAll, rolledBackThrough[i]);
            }
        }
        while (!pending.isEmpty() && pending.peekFirst().number <= rolledBackByAll) {
            forgotten = pending.pollFirst().number;
        }
        newest = number;
        pending.addLast(new Truncation(number, toIndex));
    }

    /** Returns the index above which the instance's outcomes are stale, or {@link Long#MAX_VALUE} if none are. */
    long limitOf(int instance) {
        if (rolledBackThrough[instance] >= newest) {
            return Long.MAX_VALUE;
        }
        long limit = Long.MAX_VALUE;
        for (Truncation truncation : pending) {
            if (truncation.number > rolledBackThrough[instance]) {
                limit = Math.min(limit, truncation.toIndex);
            }
        }
        return limit;
    }

    void onReverted(int instance, long number) {
        if (number > newest) {
            throw new IllegalStateException("an instance rolled back for an unknown truncation: instance=" + instance
                    + ", number=" + number + ", newest=" + newest);
        }
        rolledBackThrough[instance] = Math.max(rolledBackThrough[instance], number);
    }

    boolean tryAdmit(int instance, long number) {
        if (number < forgotten) {
            return false;
        }
        onReverted(instance, number);
        return true;
    }
}
