package io.dsfm.ratis.core.release;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;

/**
 * Decides which checkpoint or decision a leader may append after those that it has appended in its term.
 *
 * <p>Threading: one thread at a time. Any thread may call the methods that change nothing.
 */
public final class AppendRule {

    /** The leader's log and release pipeline. */
    public interface View {

        /** The checkpoint that results wait for, if it may be written in this term and after the decision at this index. */
        Input.Checkpoint dueCheckpoint(long term, long decisionIndex);

        void onCheckpointAppended(CheckpointAt checkpoint);

        /** The entry of the last committed decision, or 0. */
        long decisionIndex();

        /** Whether the log lets a leader fail or skip this call. */
        default boolean admits(Skips.Skip skip) {
            return false;
        }
    }

    private final View view;
    private volatile long term;
    private volatile Input.Checkpoint written = Input.Checkpoint.NONE;
    private volatile long decisionIndex;

    public AppendRule(View view) {
        this.view = view;
    }

    public void onTerm(long current) {
        if (current != term) {
            written = Input.Checkpoint.NONE;
            decisionIndex = 0;
            term = current;
        }
    }

    public boolean isDue() {
        return next().sequence() > written.sequence();
    }

    public Input.Checkpoint next() {
        Input.Checkpoint due = view.dueCheckpoint(term, decisionIndex);
        return due.sequence() > written.sequence() ? due : written;
    }

    /** Gives the entry that is being appended its final checkpoint. */
    public void complete(EntryId id, byte[] entry) {
        write(next(), id, entry);
    }

    /** Like {@link #complete}, but goes no further than {@code limit}, which {@link #next} returned just before the append. */
    public void completeUpTo(Input.Checkpoint limit, EntryId id, byte[] entry) {
        boolean isStillDue = id.term() == term && next().sequence() >= limit.sequence();
        onTerm(id.term());
        write(isStillDue ? limit : written, id, entry);
    }

    private void write(Input.Checkpoint last, EntryId id, byte[] entry) {
        InputBatchCodec.replaceCheckpoint(entry, last);
        if (last.sequence() > written.sequence()) {
            written = last;
            view.onCheckpointAppended(new CheckpointAt(id, last));
        }
    }

    /** Whether a decision that was based on those through {@code afterIndex} may be the next entry. */
    public boolean admits(Input.Decision decision, long afterIndex) {
        Skips.Skip skip = decision.skip();
        return afterIndex >= Math.max(decisionIndex, view.decisionIndex()) && (skip == null || view.admits(skip));
    }

    /** Voids an admitted decision if this node has been deposed and elected again before its entry got a term. */
    public void requireTerm(long entryTerm, byte[] entry) {
        if (entryTerm != term) {
            InputBatchCodec.voidDecision(entry);
        }
    }

    /** No checkpoint follows a decision until the release pipeline has seen it, because it may revoke them. */
    public void onDecisionLogged(long index) {
        decisionIndex = index;
        written = Input.Checkpoint.NONE;
    }

    public long term() {
        return term;
    }

    /** The last checkpoint that this node has written in its term, since its last decision. */
    public Input.Checkpoint written() {
        return written;
    }

    /** The entry of the last decision that this node has written in its term, or 0. */
    public long decisionIndex() {
        return decisionIndex;
    }
}
