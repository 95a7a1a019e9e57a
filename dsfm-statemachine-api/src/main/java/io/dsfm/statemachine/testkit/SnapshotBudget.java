package io.dsfm.statemachine.testkit;

/**
 * Limits the snapshot bytes that a run writes, so that a large state does not slow it down. Each step earns bytes, more
 * of them early in the run, and one snapshot may overdraw the budget. The budget does not depend on time, so runs stay
 * reproducible.
 */
final class SnapshotBudget {

    private static final int EARLY_STEPS = 20_000;
    private static final int EARLY_BYTES = 4_096;
    private static final int LATER_BYTES = 128;
    private static final long MAX_BYTES = 1 << 20;

    private final boolean isUnlimited;
    private long bytes = MAX_BYTES;
    private long steps;

    /** Creates a budget; short runs use an unlimited one. */
    SnapshotBudget(boolean isUnlimited) {
        this.isUnlimited = isUnlimited;
    }

    void earn() {
        bytes = Math.min(MAX_BYTES, bytes + (steps++ < EARLY_STEPS ? EARLY_BYTES : LATER_BYTES));
    }

    boolean hasRemaining() {
        return isUnlimited || bytes > 0;
    }

    void spend(long spent) {
        bytes -= spent;
    }

    /** Takes a snapshot, and pays for it. */
    byte[] snapshot(TestInstance instance) {
        byte[] snapshot = instance.snapshot();
        spend(snapshot.length);
        return snapshot;
    }
}
