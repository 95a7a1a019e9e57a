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
 * smaller share. A leader that can spare an instance gives each slow digest to only one, in turn, so that the others keep
 * supplying results. The other voters still compare that state with all of theirs.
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

    /** Instead of one turn in this many, all take the digest. The other voters may have skipped every sequence of an instance's turns. */
    private static final int JOINT_EVERY = 16;

    /** A sequence that is round enough to recur only after this many times a digest's budget is never skipped. */
    private static final int ROUND_BUDGETS = 2;

    // Who takes a digest, unless it is the instance with one ordinal.
    private static final int NOBODY = -1;
    private static final int EVERYBODY = -2;

    private final List<Cost> costs = new ArrayList<>();
    private final LongSupplier nanoClock;
    private final Listener listener;
    /** Who takes the digests from each of these sequences on. Before the first one, everybody does. */
    private final TreeMap<Long, Integer> changes = new TreeMap<>();

    private volatile BooleanSupplier isLeader = () -> false;
    private volatile LongSupplier turnInputsMax = () -> 0;
    private volatile long requiredSequence;
    private long turns;
    private int lastTurn;
    /** Whether the instance with the last turn has yet to finish its digest. Until then, its budget does not show the cost. */
    private boolean isTurnOpen;

    private long decidedThrough;
    private long skipped;

    // The last digest that was not skipped.
    private long takenSequence;
    private long takenNanos;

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
        takenNanos = nanoClock.getAsLong();
        IntStream.range(0, instances).forEach(ordinal -> costs.add(new Cost(nanoClock.getAsLong())));
    }

    public void leadsWhile(BooleanSupplier condition) {
        isLeader = condition;
    }

    /** Sets how many inputs one instance may fall behind during its turn; 0 while all must take each digest. */
    public void limitTurns(LongSupplier inputsMax) {
        turnInputsMax = inputsMax;
    }

    /** Has every instance take the digest at this sequence, whatever it costs. */
    public void require(long sequence) {
        requiredSequence = sequence;
    }

    /** Returns the schedule as one instance's replicas see it. */
    public StateDigests of(int ordinal) {
        return new StateDigests() {
            @Override
            public boolean isDue(long sequence) {
                int taker = decide(sequence);
                return taker == EVERYBODY || taker == ordinal || sequence == requiredSequence;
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

    /** Returns who takes the digest at this sequence. */
    private synchronized int decide(long sequence) {
        Map.Entry<Long, Integer> change = changes.floorEntry(sequence);
        int before = change == null ? EVERYBODY : change.getValue();
        if (sequence <= decidedThrough) {
            return before;
        }
        int taker = tryTake(sequence, sequence - decidedThrough) ? nextTaker(sequence) : NOBODY;
        if (taker != NOBODY) {
            takenSequence = sequence;
            takenNanos = nanoClock.getAsLong();
        }
        decidedThrough = sequence;
        if (taker != before) {
            changes.put(sequence, taker);
        }
        if (changes.size() > CHANGES_MAX) {
            changes.pollFirstEntry(); // an instance this far behind is being rebuilt, and is not compared
        }
        skipped += taker == NOBODY ? 1 : 0;
        return taker;
    }

    private int nextTaker(long sequence) {
        // One quick instance is enough to supply the results.
        boolean delaysResults = isLeader.getAsBoolean() && costs.stream().allMatch(cost -> cost.isSlow);
        if (!delaysResults || inputsDuringDigest(sequence) >= turnInputsMax.getAsLong()) {
            isTurnOpen = false;
            return EVERYBODY;
        }
        if (isTurnOpen) {
            return NOBODY;
        }
        if (++turns % JOINT_EVERY == 0) {
            return EVERYBODY;
        }
        lastTurn = (lastTurn + 1) % costs.size();
        isTurnOpen = true;
        return lastTurn;
    }

    /** Estimates how many inputs arrive during the slowest instance's digest, from the rate since the last one. */
    private double inputsDuringDigest(long sequence) {
        long costNanos = costs.stream().mapToLong(cost -> cost.lastNanos).max().orElseThrow();
        long elapsedNanos = Math.max(costNanos, nanoClock.getAsLong() - takenNanos);
        return (double) (sequence - takenSequence) * costNanos / elapsedNanos;
    }

    /** After skipping, waits for a round multiple of the interval, so that nodes with different costs have digests in common. */
    private boolean tryTake(long sequence, long interval) {
        long roundness = Long.lowestOneBit(sequence / interval);
        if (!isAffordable() && !isRare(roundness * interval, sequence)) {
            refused++;
            return false;
        }
        if (roundness > refused) {
            refused = 0;
        }
        return refused == 0;
    }

    /**
     * Whether so many inputs take much longer than a digest's budget, at the rate since the last digest. A node with dearer digests takes
     * only such sequences. If the budget alone decided, this node could fall into a rhythm that misses all of them.
     */
    private boolean isRare(long inputs, long sequence) {
        long budgetNanos = costs.stream()
                .mapToLong(cost -> cost.budget.lastChargeNanos())
                .max()
                .orElseThrow();
        double nanosPerInput = (double) (nanoClock.getAsLong() - takenNanos) / (sequence - takenSequence);
        return inputs * nanosPerInput >= ROUND_BUDGETS * (double) budgetNanos;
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
        isTurnOpen &= !cost.equals(costs.get(lastTurn));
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
