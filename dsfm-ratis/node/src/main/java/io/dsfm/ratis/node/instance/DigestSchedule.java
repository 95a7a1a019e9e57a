package io.dsfm.ratis.node.instance;

import io.dsfm.ratis.core.base.replica.StateDigests;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Spaces a node's periodic state digests by their measured cost, so that they take at most 1% of each instance's time.
 *
 * <p>Digests can be compared only at the same sequence. The first instance to reach a sequence therefore decides for
 * all, and skips it unless every instance can afford it. Results wait for a leader's only instance, so its slow digests get a
 * smaller share.
 *
 * <p>Threading: any thread.
 */
public final class DigestSchedule {

    /** A digest is slow if it takes this long twice in a row. Once may be a GC pause. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    /** An unexpectedly long digest is repeated at once, because the next periodic one may be far off. */
    private static final long REPEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** A digest that takes this long is slow even the first time. */
    private static final long VERY_SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int LEADER_COST_FACTOR = 8;
    private static final int CHANGES_MAX = 4_096;

    private final List<Cost> costs = new ArrayList<>();
    private final LongSupplier nanoClock;
    private final Listener listener;
    /** The sequences from which on digests are taken or skipped. Before the first one, they are taken. */
    private final TreeMap<Long, Boolean> changes = new TreeMap<>();

    private volatile BooleanSupplier isLeader = () -> false;
    private long decidedThrough;
    private long skipped;

    /** The digests that the budget has refused since the last one was taken. */
    private long refused;

    /** Receives each slow digest, on the instance's thread. */
    @FunctionalInterface
    public interface Listener {
        void onSlow(int ordinal, long costNanos);
    }

    private static final class Cost {
        private final DigestBudget budget;
        private long lastNanos;
        private boolean isSlow;

        Cost(long nowNanos) {
            budget = new DigestBudget(nowNanos);
        }
    }

    public DigestSchedule(int instances, LongSupplier nanoClock, Listener listener) {
        this.nanoClock = nanoClock;
        this.listener = listener;
        IntStream.range(0, instances).forEach(ordinal -> costs.add(new Cost(nanoClock.getAsLong())));
    }

    public void leadsWhile(BooleanSupplier condition) {
        isLeader = condition;
    }

    /** Returns the schedule as one instance's replicas see it. */
    public StateDigests of(int ordinal) {
        return new StateDigests() {
            @Override
            public boolean isDue(long sequence) {
                return decide(sequence);
            }

            @Override
            public boolean areSlow() {
                return isSlow(ordinal);
            }

            @Override
            public long measure(LongSupplier digest) {
                long startNanos = nanoClock.getAsLong();
                long value = digest.getAsLong();
                long endNanos = nanoClock.getAsLong();
                if (record(costs.get(ordinal), endNanos - startNanos, endNanos)) {
                    listener.onSlow(ordinal, endNanos - startNanos);
                } else if (endNanos - startNanos >= REPEAT_NANOS) {
                    return measure(digest); // at most once: the second one is either quick or counts as slow
                }
                return value;
            }
        };
    }

    private synchronized boolean decide(long sequence) {
        Map.Entry<Long, Boolean> change = changes.floorEntry(sequence);
        boolean wasDue = change == null || change.getValue();
        if (sequence <= decidedThrough) {
            return wasDue;
        }
        boolean isDue = tryTake(sequence / (sequence - decidedThrough));
        decidedThrough = sequence;
        if (isDue != wasDue) {
            changes.put(sequence, isDue);
        }
        if (changes.size() > CHANGES_MAX) {
            changes.pollFirstEntry(); // an instance this far behind is being rebuilt, and is not compared
        }
        skipped += isDue ? 0 : 1;
        return isDue;
    }

    /** After skipping, waits for a round multiple of the interval, so that nodes with different costs have digests in common. */
    private boolean tryTake(long multiple) {

        if (!isAffordable()) {
            refused++;
            return false;
        }
        if (Long.lowestOneBit(multiple) > refused) {
            refused = 0;
        }
        return refused == 0;
    }

    private boolean isAffordable() {
        long nowNanos = nanoClock.getAsLong();
        for (Cost cost : costs) {
            if (!cost.budget.allows(nowNanos)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the digest counts as slow. */
    private synchronized boolean record(Cost cost, long costNanos, long nowNanos) {
        cost.isSlow = costNanos >= VERY_SLOW_NANOS || costNanos >= SLOW_NANOS && cost.lastNanos >= SLOW_NANOS;
        cost.lastNanos = costNanos;
        boolean delaysResults = cost.isSlow && costs.size() == 1 && isLeader.getAsBoolean();
        cost.budget.charge(delaysResults ? LEADER_COST_FACTOR * costNanos : costNanos, nowNanos);
        return cost.isSlow;
    }

    /** Whether an instance's digests are slow enough to delay results. */
    public synchronized boolean isSlow(int ordinal) {
        return costs.get(ordinal).isSlow;
    }

    /** Returns the duration of an instance's latest digest, or 0. */
    public synchronized long lastNanos(int ordinal) {
        return costs.get(ordinal).lastNanos;
    }

    public synchronized long skipped() {
        return skipped;
    }
}
