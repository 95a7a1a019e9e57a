package io.dsfm.maelstrom.node;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Restores the order of one sender's numbered messages. An early message is held briefly for its predecessors. A
 * message that arrives after its turn is delivered late, and duplicates are dropped.
 *
 * <p>Raft is correct without ordering but slower, because a follower rejects entries that overtake their predecessors.
 *
 * <p>Threading: one thread at a time. The caller supplies the time.
 *
 * <p>Invariants: held messages have numbers above {@code next}, and there are at most {@link #HELD} of them. Messages
 * more than {@link #REMEMBERED} below {@code next} are dropped, because they might be duplicates.
 */
final class Resequencer<T> {

    /** The due time when no message is held. */
    static final long NEVER = Long.MAX_VALUE;

    static final int REMEMBERED = 4_096;
    static final int HELD = 1_024;

    /** Lower than any message number. */
    private static final long NONE = 0;

    private final long holdNanos;
    private final NavigableMap<Long, Held<T>> held = new TreeMap<>();
    private final long[] delivered = new long[REMEMBERED];
    private long next = NONE;

    private record Held<T>(T message, long untilNanos) {}

    Resequencer(long holdNanos) {
        this.holdNanos = holdNanos;
        Arrays.fill(delivered, NONE);
    }

    /** Accepts a message with a positive number, and returns the messages that are now deliverable, in order. */
    List<T> offer(long number, T message, long nowNanos) {
        if (next == NONE) {
            next = number; // treat any earlier messages as late
        }
        if (number <= next - REMEMBERED || delivered[slot(number)] == number || held.containsKey(number)) {
            return List.of();
        }
        if (number < next) {
            delivered[slot(number)] = number;
            return List.of(message);
        }
        held.put(number, new Held<>(message, nowNanos + holdNanos));
        if (held.size() > HELD) {
            next = held.firstKey();
        }
        return take();
    }

    /** Skips the gaps in front of messages whose hold time has expired, and returns the deliverable messages. */
    List<T> expire(long nowNanos) {
        List<T> taken = new ArrayList<>();
        while (dueNanos() <= nowNanos) {
            next = held.firstKey();
            taken.addAll(take());
        }
        return taken;
    }

    /** The earliest expiry of a held message, or {@link #NEVER}. */
    long dueNanos() {
        return held.values().stream().mapToLong(Held::untilNanos).min().orElse(NEVER);
    }

    private List<T> take() {
        List<T> taken = new ArrayList<>();
        for (; held.containsKey(next); next++) {
            delivered[slot(next)] = next;
            taken.add(held.remove(next).message());
        }
        return taken;
    }

    private static int slot(long number) {
        return (int) (number % REMEMBERED);
    }
}
