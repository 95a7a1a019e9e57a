package io.dsfm.statemachine.testkit;

import io.dsfm.statemachine.internal.MachineDirectories;
import io.dsfm.statemachine.testkit.TestKitFailure.Check;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;

/**
 * Checks a {@link io.dsfm.statemachine.Checkpointable} instance. It reopens each checkpoint twice: immediately, and once the original
 * and the first copy have executed more inputs, neither of which may change the checkpoint.
 */
final class CheckpointTrack implements AutoCloseable {
    private final TestInstance original;

    private Kept kept;
    private TestInstance reopened;

    /** A checkpoint, and the state that it must have. */
    private record Kept(MachineDirectories.Directory owner, byte[] description, long digest, byte[] snapshot) {}

    CheckpointTrack(TestInstance original) {
        this.original = original;
    }

    /** Checks the last checkpoint, takes another, and returns an instance that has reopened it. */
    TestInstance next(long sequence, SnapshotBudget budget) {
        closeReopened();
        if (kept != null) {
            reopen(original.label() + ", reopened from an earlier checkpoint after more inputs");
            close();
        }
        byte[] snapshot = original.snapshot();
        budget.spend(3L * snapshot.length);
        MachineDirectories.Directory owner = newDirectory();
        kept = new Kept(owner, new byte[0], 0, snapshot); // so that a failure deletes the directory
        kept = new Kept(owner, original.checkpoint(owner.path()), original.digest(), snapshot);
        reopen(original.label() + ", reopened from a checkpoint at sequence " + sequence);
        return reopened;
    }

    private static MachineDirectories.Directory newDirectory() {
        try {
            return MachineDirectories.current().create();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void reopen(String label) {
        reopened = TestInstance.toRestore(original.variant(), label, 0);
        reopened.reopen(kept.owner().path(), kept.description());
        if (reopened.digest() != kept.digest()) {
            throw new Mismatch(
                    Check.SNAPSHOT,
                    label,
                    "a checkpoint does not reproduce the digest: '" + label + "'",
                    "at the checkpoint: " + TestInstance.hex(kept.digest()),
                    "reopened:          " + TestInstance.hex(reopened.digest()));
        }
        byte[] snapshot = reopened.snapshot();
        if (!Arrays.equals(kept.snapshot(), snapshot)) {
            throw new Mismatch(
                    Check.SNAPSHOT,
                    List.of(label),
                    "a checkpoint does not reproduce the snapshot: '" + label + "'",
                    StateIndex.difference("at the checkpoint", kept.snapshot(), "reopened", snapshot));
        }
    }

    private void closeReopened() {
        TestInstance last = reopened;
        reopened = null;
        if (last != null) {
            last.close();
        }
    }

    @Override
    public void close() {
        closeReopened();
        Kept last = kept;
        kept = null;
        try {
            if (last != null) {
                last.owner().close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
