package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/**
 * Tests rollback on the instances of one variant. It executes speculative entries and rolls them back, as a node does
 * after a truncation, and it re-executes logged entries. If the variant is not revertible, a restored copy executes the
 * speculative entries and is then discarded. Either way, the run sees states that differ by a single entry, which
 * exposes incomplete digests and snapshots.
 *
 * <p>Invariants: {@code tried} holds points only while {@code isTrying}. The newest point in {@code kept} then marks
 * the end of the log.
 */
final class UndoTrack {

    /** A rollback point, with the state expected there and the number of log entries before it. */
    private record Point(
            long number, long entriesBefore, Position position, TimerTable timers, long digest, byte[] snapshot) {}

    /** A logged entry, and the digest of its outputs. */
    private record Kept(Step.Logged step, long outputs) {}

    private static final byte[] NOT_WRITTEN = {};
    private static final int MAX_ENTRIES = 256;

    /**
     * Increments between point numbers. Points are log indexes, so they have gaps. The large gaps make the low 32 bits
     * repeat or decrease, which catches code that truncates points to {@code int}.
     */
    private static final long[] GAPS = {1, 1L << 32, 3, (1L << 32) - 2, 1, 5L << 32, 40};

    private static final int COPY_OFFSET = 40;

    /** The instance that executes the whole log. */
    private final TestInstance original;

    private final LogRunner log;
    private final StateIndex states = new StateIndex();
    private final SnapshotBudget budget;
    private final List<TestInstance> instances = new ArrayList<>();
    private final LogRunner trial;
    /** Points in the log, oldest first. */
    private final List<Point> kept = new ArrayList<>();
    /** Points among speculative entries, oldest first. */
    private final List<Point> tried = new ArrayList<>();
    /** The entries logged since the oldest point in {@code kept}. */
    private final Deque<Kept> entries = new ArrayDeque<>();

    private boolean isTrying;
    /** Executes speculative entries for a variant that is not revertible; null otherwise. */
    private TestInstance copy;

    private long lastNumber = 1L << 33;
    private int marks;
    private int forgets;
    /** The number of log entries executed. */
    private long executed;

    private long reverts;

    UndoTrack(TestInstance original, LogRunner log, Predicate<byte[]> isRejection, SnapshotBudget budget) {
        this.original = original;
        this.log = log;
        this.budget = budget;
        this.trial = new LogRunner(isRejection);
    }

    /** The position of the speculative or re-executed entries; later steps mutate it. */
    Position triedPosition() {
        return trial.position();
    }

    long reverts() {
        return reverts;
    }

    boolean isOf(String variant) {
        return original.variant().name().equals(variant);
    }

    /** Drops all marks, and continues with this variant's revertible instances. */
    void restart(List<TestInstance> all) {
        settle();
        forgetAll();
        instances.clear();
        instances.addAll(all);
        instances.removeIf(instance -> !instance.variant().equals(original.variant()) || !instance.isRevertible());
    }

    void mark() {
        if (instances.isEmpty()) {
            return;
        }
        LogRunner at = isTrying ? trial : log;
        lastNumber += GAPS[marks++ % GAPS.length];
        long number = lastNumber;
        TestInstance first = instances.get(0);
        byte[] snapshot = budget.hasRemaining() ? budget.snapshot(first) : NOT_WRITTEN;
        Point point =
                new Point(number, executed, at.position().copy(), at.timers().copy(), first.digest(), snapshot);
        for (TestInstance instance : instances) {
            instance.mark(number);
            if (instance.readDigest() != point.digest()) {
                throw reverted(instance, "a mark changed the state of", point);
            }
        }
        (isTrying ? tried : kept).add(point);
    }

    /** Executes an entry speculatively, and returns a digest of the outputs. */
    long attempt(Step.Logged step) {
        if (instances.isEmpty()) {
            return attemptOnCopy(step);
        }
        if (!isTrying) {
            if (kept.isEmpty() || newest(kept).entriesBefore() != executed) {
                mark();
            }
            trial.moveTo(log.position(), log.timers());
            isTrying = true;
        }
        long outputs = trial.run(step, instances);
        states.sample(instances.get(0), budget);
        return outputs;
    }

    private long attemptOnCopy(Step.Logged step) {
        if (copy == null) {
            if (!budget.hasRemaining()) {
                return 0;
            }
            byte[] snapshot = original.snapshot();
            budget.spend(3L * snapshot.length);
            copy = TestInstance.toRestore(
                    original.variant(), original.label() + ", restored to try inputs", COPY_OFFSET);
            copy.restore(snapshot);
            SnapshotExchange.requireSame(original, snapshot, copy);
            trial.moveTo(log.position(), log.timers());
        }
        long outputs = trial.run(step, List.of(copy));
        states.sample(copy, budget);
        return outputs;
    }

    void dropCopy() {
        TestInstance dropped = copy;
        copy = null;
        if (dropped != null) {
            dropped.close();
        }
    }

    void sampleOriginal() {
        states.sample(original, budget);
    }

    /**
     * Rolls back to the speculative mark {@code depth} below the newest, or to the end of the log if there is no such
     * mark.
     */
    void revert(int depth) {
        dropCopy();
        if (!isTrying) {
            return;
        }
        int target = tried.size() - 1 - depth;
        Point point = target >= 0 ? tried.get(target) : newest(kept);
        rollBackTo(point);
        tried.subList(Math.max(0, target + 1), tried.size()).clear();
        trial.moveTo(point.position(), point.timers());
    }

    /** Rolls back all speculative entries. */
    void settle() {
        dropCopy();
        if (isTrying) {
            revert(tried.size());
            isTrying = false;
        }
    }

    /** Records an entry that all instances have executed. */
    void executed(Step.Logged step, long outputs) {
        executed++;
        if (kept.isEmpty()) {
            return;
        }
        entries.add(new Kept(step, outputs));
        if (entries.size() > MAX_ENTRIES) {
            forgetAll();
        }
    }

    /** Rolls back to the oldest mark, and executes the later entries again. */
    void rewind() {
        settle();
        if (kept.isEmpty()) {
            return;
        }
        Point oldest = kept.get(0);
        long digest = instances.get(0).digest();
        rollBackTo(oldest);
        kept.subList(1, kept.size()).clear();
        trial.moveTo(oldest.position(), oldest.timers());
        for (Kept entry : entries) {
            if (trial.run(entry.step(), instances) != entry.outputs()) {
                throw reverted(
                        instances.get(0), "after a revert, the same inputs produce different outputs in", oldest);
            }
        }
        for (TestInstance instance : instances) {
            if (instance.digest() != digest) {
                throw reverted(instance, "after a revert, the same inputs lead to a different state in", oldest);
            }
        }
    }

    /** Drops every mark in the log except the newest. */
    void forget() {
        settle();
        if (kept.isEmpty()) {
            return;
        }
        Point newest = newest(kept);
        // Any number above the previous mark must have the same effect, so alternate between two.
        boolean isBetween = forgets++ % 2 == 0
                && (kept.size() == 1 || kept.get(kept.size() - 2).number() < newest.number() - 1);
        long floor = newest.number() - (isBetween ? 1 : 0);
        for (TestInstance instance : instances) {
            long before = instance.digest();
            instance.forgetBefore(floor);
            if (instance.readDigest() != before) {
                throw reverted(instance, "forgetting marks changed the state of", newest);
            }
        }
        kept.subList(0, kept.size() - 1).clear();
        while (entries.size() > executed - newest.entriesBefore()) {
            entries.removeFirst();
        }
    }

    private void forgetAll() {
        for (TestInstance instance : instances) {
            instance.forgetBefore(lastNumber + 1);
        }
        kept.clear();
        entries.clear();
    }

    private void rollBackTo(Point point) {
        reverts++;
        for (TestInstance instance : instances) {
            instance.revertTo(point.number());
            if (instance.digest() != point.digest()) {
                throw reverted(instance, "a revert does not reproduce the digest of", point);
            }
        }
        if (point.snapshot() != NOT_WRITTEN && budget.hasRemaining()) {
            for (TestInstance instance : instances) {
                byte[] snapshot = budget.snapshot(instance);
                if (!Arrays.equals(snapshot, point.snapshot())) {
                    throw new Mismatch(
                            Check.REVERT,
                            List.of(instance.label()),
                            "a revert does not reproduce the snapshot of '" + instance.label() + "'",
                            StateIndex.difference("at the mark", point.snapshot(), "after the revert", snapshot));
                }
            }
        }
    }

    private static Mismatch reverted(TestInstance instance, String what, Point point) {
        return new Mismatch(
                Check.REVERT,
                instance.label(),
                what + " '" + instance.label() + "'",
                "point " + point.number() + ", marked at sequence " + point.position().sequence,
                "at the mark:  " + TestInstance.hex(point.digest()),
                "digest now:   " + TestInstance.hex(instance.digest()));
    }

    private static Point newest(List<Point> points) {
        return points.get(points.size() - 1);
    }
}
