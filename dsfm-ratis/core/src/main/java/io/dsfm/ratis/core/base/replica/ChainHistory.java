package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.statemachine.Digest64;
import org.jspecify.annotations.Nullable;

/**
 * The chain digest (a running digest of all outputs) and its recent values, for comparison with checkpoints.
 *
 * <p>Invariants: {@code digests} holds the values for sequences in ({@code firstSequence}, {@code sequence}], up to its
 * capacity, each at its sequence modulo the capacity.
 */
final class ChainHistory {

    private static final int CAPACITY = 1 << 14;

    private final long[] digests = new long[CAPACITY];
    private long firstSequence;
    private long sequence;
    private long last = Digest64.EMPTY;
    /** The last sequence that matched a checkpoint, or was restored. */
    private long matched;

    void restart(long sequence, long digest) {
        firstSequence = sequence;
        matched = sequence;
        this.sequence = sequence;
        last = digest;
    }

    /**
     * Rolls back to an earlier sequence. Older digests that were overwritten by the undone ones are lost, so
     * checkpoints at those sequences are no longer compared.
     */
    void revertTo(long earlier, long digest) {
        firstSequence = Math.max(firstSequence, sequence - CAPACITY);
        sequence = earlier;
        matched = Math.min(matched, earlier);
        last = digest;
    }

    /** Appends the first {@code length} bytes as an output, and returns the digest of that output alone. */
    long append(long sequence, byte[] output, int length) {
        long digest = Digest64.append(Digest64.EMPTY, output, 0, length);
        last = Digest64.append(last, digest);
        this.sequence = sequence;
        digests[(int) (sequence & CAPACITY - 1)] = last;
        return digest;
    }

    /** The state at this sequence was wrong, so the outputs from there on confirm nothing. */
    void unmatch(long from) {
        matched = Math.min(matched, from - 1);
    }

    long matched() {
        return matched;
    }

    long last() {
        return last;
    }

    /** Returns {@code found} if not null; otherwise a mismatch if the checkpoint is in range and differs. */
    @Nullable
    CheckpointMismatch compare(Input.Checkpoint checkpoint, @Nullable CheckpointMismatch found) {
        long at = checkpoint.sequence();
        boolean isKept = at > firstSequence && at <= sequence && at > sequence - CAPACITY;
        boolean isLast = at == sequence && at > 0; // known even in a restored state
        if (found != null || !(isKept || isLast)) {
            return found;
        }
        long ours = isLast ? last : digests[(int) (at & CAPACITY - 1)];
        if (ours != checkpoint.chainDigest()) {
            return new CheckpointMismatch(at, ours, checkpoint.chainDigest());
        }
        matched = Math.max(matched, at);
        return null;
    }
}
