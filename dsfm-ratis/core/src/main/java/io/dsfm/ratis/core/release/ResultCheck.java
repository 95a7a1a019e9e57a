package io.dsfm.ratis.core.release;

import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import io.dsfm.ratis.core.race.Arbiter;
import java.util.ArrayDeque;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Compares the results that this node's {@link Arbiter} has decided with the committed checkpoints. Either may come first.
 *
 * <p>Threading: one thread. Only the {@link ReleaseGate} changes it.
 *
 * <p>Invariants: {@code unchecked} holds the results after {@code checked}, through {@code decided}. After a contradiction,
 * nothing more is checked until the state is restored.
 */
public final class ResultCheck {

    /** A checkpoint covers all earlier results, so a node that is further behind can do without some. */
    private static final int PENDING_MAX = 1 << 16;

    private final ArrayDeque<OutcomeRun> unchecked = new ArrayDeque<>();
    /** The committed checkpoints that the results have not reached. */
    private final ArrayDeque<CheckpointAt> pending = new ArrayDeque<>();

    private CheckpointAt decided = CheckpointAt.NONE;
    private CheckpointAt checked = CheckpointAt.NONE;
    private CheckpointAt lastCommitted = CheckpointAt.NONE;
    private @Nullable CheckpointAt contradicted;
    private long restoredIndex;

    /** Whether the decided results include a call that the group has since failed or skipped. */
    private boolean isOverruled;

    ResultCheck() {}

    /** Continues from a snapshot, which may be older than the results so far. */
    void restart(CheckpointAt restored) {
        unchecked.clear();
        decided = restored;
        checked = restored;
        contradicted = null;
        isOverruled = false;
        restoredIndex = restored.entry().index();
        pending.removeIf(this::isInSnapshot);
        if (isInSnapshot(lastCommitted)) {
            lastCommitted = CheckpointAt.NONE;
        } else if (pending.isEmpty()) {
            pending.add(lastCommitted);
        }
        compare();
    }

    /** Such a checkpoint is not compared, because the snapshot may also contain a decision that revoked it. */
    private boolean isInSnapshot(CheckpointAt checkpoint) {
        return checkpoint.entry().index() <= restoredIndex;
    }

    void onDecided(OutcomeRun run) {
        if (run.isNewResult()) {
            unchecked.add(run);
            decided = CheckpointAt.of(run, run.lastPosition());
            compare();
        }
    }

    void onCommitted(CheckpointAt checkpoint) {
        if (checkpoint.sequence() > lastCommitted.sequence() && !isInSnapshot(checkpoint)) {
            lastCommitted = checkpoint;
            if (pending.size() == PENDING_MAX) {
                thinOutPending();
            }
            pending.add(checkpoint);
            compare();
        }
    }

    /** Keeps about half, evenly spaced, because a replay holds all outputs between two of them. */
    private void thinOutPending() {
        long spacing = (pending.getLast().sequence() - pending.getFirst().sequence()) / (PENDING_MAX / 2) + 1;
        long nextSequence = 0;
        for (int left = pending.size(); left > 0; left--) {
            CheckpointAt checkpoint = pending.remove();
            if (checkpoint.sequence() >= nextSequence) {
                pending.add(checkpoint);
                nextSequence = checkpoint.sequence() + spacing;
            }
        }
    }

    /** Replaces the checkpoints so far with an operator's choice. */
    void onChosen(CheckpointAt chosen) {
        pending.clear();
        lastCommitted = chosen;
    }

    void onOverruled() {
        isOverruled = true;
    }

    void onTruncated(long toIndex) {
        while (!unchecked.isEmpty() && unchecked.getLast().logIndex() > toIndex) {
            unchecked.removeLast();
        }
        OutcomeRun last = unchecked.peekLast();
        decided = last == null ? checked : CheckpointAt.of(last, last.lastPosition());
    }

    private void compare() {
        while (isSound() && !pending.isEmpty() && pending.element().sequence() <= decided.sequence()) {
            CheckpointAt next = pending.remove();
            CheckpointAt own = resultAt(next.sequence());
            if (own != null && own.chainDigest() != next.chainDigest()) {
                contradicted = next;
            } else if (own != null) {
                onChecked(own);
            }
        }
    }

    private void onChecked(CheckpointAt result) {
        checked = result;
        while (!unchecked.isEmpty() && lastSequence(unchecked.element()) <= result.sequence()) {
            unchecked.remove();
        }
    }

    private static long lastSequence(OutcomeRun run) {
        return run.sequenceAt(run.lastPosition());
    }

    /** Returns this node's result, or null if the sequence is before {@link #checked} or after {@link #decided}. */
    public @Nullable CheckpointAt resultAt(long sequence) {
        if (sequence >= decided.sequence()) {
            return sequence == decided.sequence() ? decided : null;
        }
        if (sequence <= checked.sequence()) {
            return sequence == checked.sequence() ? checked : null;
        }
        for (OutcomeRun run : unchecked) {
            if (lastSequence(run) >= sequence) {
                return CheckpointAt.of(run, run.lastPosition() - (lastSequence(run) - sequence));
            }
        }
        return null;
    }

    /** Returns the decided results that no committed checkpoint has confirmed. */
    public Stream<Outcome> unchecked() {
        return unchecked.stream()
                .flatMap(run -> LongStream.rangeClosed(run.firstPosition(), run.lastPosition())
                        .mapToObj(run::at))
                .filter(result -> lastSequence(result) > checked.sequence());
    }

    /**
     * Whether an unconfirmed call can have this position and this sequence, given the outcomes through {@code decidedPosition}.
     * A stuck instance may not know that the skip of an earlier call has lowered its call's sequence.
     */
    public boolean fits(Skips.Skip call, long decidedPosition) {
        if (call.position() > decidedPosition) {
            return call.sequence() - decided.sequence() <= call.position() - decidedPosition;
        }
        return unchecked()
                .anyMatch(result -> result.position() == call.position() && lastSequence(result) == call.sequence());
    }

    /** Returns the last decided result. */
    public CheckpointAt decided() {
        return decided;
    }

    /** Returns the last result that matches a committed checkpoint, or is in a restored snapshot. */
    public CheckpointAt checked() {
        return checked;
    }

    /** Returns the last committed checkpoint after the restored snapshot. */
    public CheckpointAt lastCommitted() {
        return lastCommitted;
    }

    /** Returns the first committed checkpoint after the decided results, or null. */
    public @Nullable CheckpointAt next() {
        return isSound() ? pending.peek() : null;
    }

    /** Returns the committed checkpoint that the decided results contradict, or null. */
    public @Nullable CheckpointAt contradicted() {
        return contradicted;
    }

    /** Whether this node has computed the results of all committed checkpoints. Only then may a leader add one. */
    public boolean hasComputedAll() {
        return isSound() && pending.isEmpty();
    }

    private boolean isSound() {
        return contradicted == null && !isOverruled;
    }

    /** Whether the state must be restored, because it reflects a call that the group has failed or skipped. */
    public boolean isOverruled() {
        return isOverruled;
    }
}
