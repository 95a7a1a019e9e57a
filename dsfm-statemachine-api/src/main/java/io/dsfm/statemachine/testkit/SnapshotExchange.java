package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Checks that all variants write the same snapshot, and restores it into an instance of each variant. */
final class SnapshotExchange {

    /** Rollback points below and above all points that {@link UndoTrack} uses. */
    private static final long EARLY_POINT = 1;

    private static final long LATE_POINT = 1L << 62;

    private final List<Variant> variants;
    /** The previously restored instance of each variant, for restores into an instance that has state. */
    private final List<TestInstance> used = new ArrayList<>();

    /** The instances to close. */
    private final List<TestInstance> open = new ArrayList<>();

    private long count;

    SnapshotExchange(List<Variant> variants) {
        this.variants = variants;
    }

    /** How many snapshots were restored. */
    long count() {
        return count;
    }

    /**
     * Compares the snapshots of {@code instances}, restores them, and checks the restored instances.
     *
     * @param instances one instance of each variant
     * @param intoUsed whether to restore into instances that already have state
     * @return one restored instance of each variant
     */
    List<TestInstance> run(List<TestInstance> instances, boolean intoUsed, long sequence, SnapshotBudget budget) {
        byte[] snapshot = agreed(instances);
        budget.spend(3L * instances.size() * snapshot.length);
        List<TestInstance> restored = new ArrayList<>();
        boolean isUsed = intoUsed && used.size() == variants.size();
        if (!isUsed) {
            close();
        }
        for (int i = 0; i < variants.size(); i++) {
            Variant variant = variants.get(i);
            String writer = instances.get((i + 1) % instances.size()).label();
            String label = variant.name() + ", restored at sequence " + sequence + " from " + writer
                    + (isUsed ? ", after other use" : "");
            TestInstance instance = isUsed ? used.get(i).toRestoreAgain(label) : create(variant, label, i);
            FreezeTrack.Frozen frozen = instance.isFreezable() ? FreezeTrack.Frozen.of(instance) : null;
            if (isUsed && instance.isRevertible()) {
                restoreMarked(instance, snapshot);
            } else {
                instance.restore(snapshot);
            }
            if (frozen != null) {
                frozen.check("a restore");
            }
            requireSame(instances.get(i), snapshot, instance);
            if (!isUsed && instance.isTransferable()) {
                TestInstance taker = create(variant, label + ", then taken over", i);
                if (taker.tryTakeOver(instance)) {
                    requireSame(instances.get(i), snapshot, taker);
                    // A node continues with either: the taker after an activation, and the donor after a rollback.
                    instance = sequence % 2 == 0 ? taker : instance;
                }
            }
            restored.add(instance);
            count++;
        }
        used.clear();
        used.addAll(restored);
        return restored;
    }

    private TestInstance create(Variant variant, String label, int place) {
        TestInstance instance = TestInstance.toRestore(variant, label, 8 * (variants.size() + place));
        open.add(instance);
        return instance;
    }

    void close() {
        List<TestInstance> closing = List.copyOf(open);
        open.clear();
        closing.forEach(TestInstance::close);
    }

    /** Restores into an instance that has rollback points, and checks that the restore drops them. */
    private static void restoreMarked(TestInstance instance, byte[] snapshot) {
        instance.mark(LATE_POINT);
        instance.mark(LATE_POINT + 1);
        instance.restore(snapshot);
        long digest = instance.digest();
        try {
            instance.mark(EARLY_POINT);
            instance.revertTo(EARLY_POINT);
        } catch (Mismatch mismatch) {
            throw new Mismatch(
                    Check.REVERT,
                    instance.label(),
                    "a restore does not forget the marks made before it, " + LATE_POINT + " and above: "
                            + mismatch.getMessage(),
                    mismatch.getCause());
        }
        if (instance.digest() != digest) {
            throw new Mismatch(
                    Check.REVERT,
                    instance.label(),
                    "a restore does not forget the marks made before it: a revert to a later mark does not restore"
                            + " the digest of '" + instance.label() + "'",
                    "at the mark:  " + TestInstance.hex(digest),
                    "digest now:   " + TestInstance.hex(instance.digest()));
        }
        instance.forgetBefore(EARLY_POINT + 1);
    }

    /** Returns the snapshot, after checking that all variants write the same bytes. */
    private static byte[] agreed(List<TestInstance> instances) {
        TestInstance first = instances.get(0);
        byte[] snapshot = first.snapshot();
        requireRepeatable(first, snapshot);
        for (TestInstance instance : instances.subList(1, instances.size())) {
            byte[] other = instance.snapshot();
            if (!Arrays.equals(snapshot, other)) {
                requireRepeatable(instance, other);
                throw new Mismatch(
                        Check.SNAPSHOT,
                        Agreement.suspects(instances, instance, (a, b) -> Arrays.equals(a.snapshot(), b.snapshot())),
                        "snapshots of '" + first.label() + "' and '" + instance.label() + "' differ",
                        StateIndex.difference(first.label(), snapshot, instance.label(), other));
            }
        }
        return snapshot;
    }

    private static void requireRepeatable(TestInstance instance, byte[] snapshot) {
        String what = "two snapshots of one state of '" + instance.label() + "' differ";
        requireSnapshot(instance, snapshot, what, "first", "second");
    }

    /** Throws {@link Mismatch} unless the restored instance has the digest and snapshot of the original. */
    static void requireSame(TestInstance original, byte[] snapshot, TestInstance instance) {
        if (instance.digest() != original.digest()) {
            throw new Mismatch(
                    Check.SNAPSHOT,
                    instance.label(),
                    "a restore does not reproduce the digest: '" + instance.label() + "'",
                    "digest written:  " + TestInstance.hex(original.digest()),
                    "digest restored: " + TestInstance.hex(instance.digest()));
        }
        String what = "a restore does not reproduce the snapshot: '" + instance.label() + "'";
        requireSnapshot(instance, snapshot, what, "written", "restored");
    }

    private static void requireSnapshot(TestInstance instance, byte[] expected, String what, String was, String now) {
        byte[] actual = instance.snapshot();
        if (!Arrays.equals(expected, actual)) {
            List<String> details = StateIndex.difference(was, expected, now, actual);
            throw new Mismatch(Check.SNAPSHOT, List.of(instance.label()), what, details);
        }
    }
}
