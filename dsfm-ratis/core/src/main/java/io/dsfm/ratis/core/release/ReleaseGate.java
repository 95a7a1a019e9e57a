package io.dsfm.ratis.core.release;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.outcome.OutcomeRun;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Holds each outcome until its {@link ReleaseLevel} is reached, and later confirms or revokes outcomes that were
 * released before commit.
 *
 * <p>An outcome is committed, or covered, once both its entry and a matching checkpoint are. An outcome without a new
 * result needs the checkpoint of the results before it.
 *
 * <p>Followers run the same gate but release only committed outcomes, because only the leader knows the covered index
 * and holds a lease.
 *
 * <p>Threading: one thread.
 *
 * <p>Invariants: {@code unsettled} (released) followed by {@code waiting} (not released) holds, in position order and
 * without gaps, all outcomes that are not both released and
 * committed. No outcome is released ahead of a waiting one. {@code commitIndex} and {@code watermark} never decrease.
 *
 * <p>Failure: out-of-order calls and truncation below the commit index throw, and the node must stop.
 */
public class ReleaseGate {

    static final class Held {
        private final OutcomeRun run;
        private final ReleaseLevel level;
        /** The last new result in this run or before it. */
        private final long sequence;

        private boolean isProvisional;
        private boolean isCommitReported;

        Held(OutcomeRun run, ReleaseLevel level, long sequence) {
            this.sequence = sequence;
            this.run = run;
            this.level = level;
        }

        boolean isToBeSettled() {
            return isProvisional && run.executedIndex() == run.logIndex();
        }
    }

    private final ReleaseEffects effects;
    private final ArrayDeque<Held> unsettled = new ArrayDeque<>();
    private final ArrayDeque<Held> waiting = new ArrayDeque<>();
    private final ResultCheck check = new ResultCheck();
    /** The uncommitted checkpoints that this node has appended in its current term as leader. */
    private final ArrayDeque<CheckpointAt> appended = new ArrayDeque<>();
    /** Those of them that are not covered. */
    private final ArrayDeque<CheckpointAt> uncovered = new ArrayDeque<>();

    /** The last result whose checkpoint is covered in this node's current term as leader. */
    private long coveredSequence;
    /** The last result that is both released and committed. */
    private long settledSequence;
    /** Results of entries up to this term need no checkpoint. */
    private long waivedTerm;

    private long commitIndex;
    /** The covered index in this node's current term as leader; 0 on a follower. */
    private long coveredIndex;

    private boolean isLeader;
    private boolean hasLease;
    /** During a change of voters, only Raft's commit can establish a quorum. */
    private boolean areVotersChanging;
    /** The current leader's term. */
    private long term;

    private long offeredPosition;
    /** The last outcome released at any level and not revoked. */
    private long releasedPosition;

    private long releasedIndex;
    private long releasedSequence;
    /** The index of the last outcome that is both released and committed. */
    private long settledIndex;

    private Watermark watermark = Watermark.NONE;

    public ReleaseGate(ReleaseEffects effects) {
        this.effects = effects;
    }

    /** Resets the gate after a committed state was restored. Outcomes up to that state are not released again. */
    public void restart(EntryId entry, long sequence, long position, long chainDigest) {
        while (!unsettled.isEmpty()) {
            Held held = unsettled.poll();
            if (held.isToBeSettled()) {
                for (long each = held.run.firstPosition(); each <= held.run.lastPosition(); each++) {
                    effects.abandon(held.run.at(each));
                }
            }
        }
        waiting.clear();
        check.restart(new CheckpointAt(entry, sequence, chainDigest));
        uncovered.clear();
        coveredSequence = 0;
        settledSequence = sequence;
        commitIndex = Math.max(commitIndex, entry.index());
        offeredPosition = position;
        releasedPosition = position;
        releasedIndex = entry.index();
        settledIndex = entry.index();
        releasedSequence = sequence;
        raise(new Watermark(entry.term(), entry.index(), sequence));
    }

    /**
     * Accepts the next results from the arbiter.
     *
     * @param level the stricter of the group's level and the request's
     */
    public void offer(OutcomeRun run, ReleaseLevel level) {
        if (run.firstPosition() != offeredPosition + 1) {
            throw new IllegalStateException("an outcome is offered out of order: position=" + run.firstPosition()
                    + ", expected=" + (offeredPosition + 1));
        }
        offeredPosition = run.lastPosition();
        check.onDecided(run);
        waiting.add(new Held(run, level, check.decided().sequence()));
        advance();
    }

    public void onCommitted(long index) {
        if (index <= commitIndex) {
            return;
        }
        commitIndex = index;
        advance();
    }

    /** This node, as the leader, has appended a checkpoint of results that it has offered. */
    public void onCheckpointAppended(CheckpointAt checkpoint) {
        if (isLeader && checkpoint.entry().term() == term) {
            appended.add(checkpoint);
            uncovered.add(checkpoint);
            advance();
        }
    }

    /** Any leader's checkpoint is committed. Call it in log order, and after the truncations that preceded the commit. */
    public void onCheckpointCommitted(CheckpointAt checkpoint) {
        check.onCommitted(checkpoint);
        advance();
    }

    /** An operator's choice is committed. Unless the state is from after it, {@link #restart} must come next. */
    public void onChosen(CheckpointAt chosen) {
        appended.removeIf(own -> own.entry().index() < chosen.entry().index());
        check.onChosen(chosen);
    }

    /**
     * The group has failed or skipped a call whose result was offered. No checkpoint confirms a result until {@link #restart},
     * since the digests may match even so. Call it before any checkpoint that follows the decision.
     */
    public void onOverruled() {
        check.onOverruled();
    }

    /**
     * Releases results without a checkpoint, as a leader of version 1.0 does, which may never write one.
     *
     * @param throughTerm that leader's term, or 0 to require checkpoints again
     */
    public void waiveCheckpoints(long throughTerm) {
        waivedTerm = throughTerm;
        advance();
    }

    public long waivedTerm() {
        return waivedTerm;
    }

    /** Advances the covered index, as computed by {@link CoverTracker}. */
    public void onCovered(long index) {
        if (isLeader && index > coveredIndex) {
            coveredIndex = index;
            advance();
        }
    }

    /**
     * Starts or ends a change of voters. During the change nothing is released at {@code local}, because the nodes that
     * granted the lease may no longer be a majority.
     */
    public void onVotersChange(boolean isInProgress) {
        areVotersChanging = isInProgress;
        advance();
    }

    public void onLease(boolean isHeld) {
        hasLease = isLeader && isHeld;
        advance();
    }

    public void onLeader(long newTerm, boolean leads) {
        term = newTerm;
        isLeader = leads;
        coveredIndex = 0;
        coveredSequence = 0;
        appended.clear();
        uncovered.clear();
        if (!leads) {
            hasLease = false;
        }
    }

    /**
     * Discards or revokes the outcomes of entries above {@code toIndex} after a log truncation.
     *
     * @return the position after which outcomes resume
     */
    public long onTruncated(long toIndex) {
        if (settledIndex > toIndex || isAnyCommittedAbove(toIndex)) {
            throw new IllegalStateException("the log was truncated below the commit index: toIndex=" + toIndex
                    + ", commitIndex=" + commitIndex);
        }
        check.onTruncated(toIndex);
        appended.removeIf(own -> own.entry().index() > toIndex);
        uncovered.removeIf(own -> own.entry().index() > toIndex);
        while (!waiting.isEmpty() && waiting.peekLast().run.logIndex() > toIndex) {
            offeredPosition = waiting.pollLast().run.firstPosition() - 1;
        }
        while (!unsettled.isEmpty() && unsettled.peekLast().run.logIndex() > toIndex) {
            revoke(unsettled.pollLast());
        }
        return offeredPosition;
    }

    private boolean isAnyCommittedAbove(long toIndex) {
        for (Held held : waiting) {
            long index = held.run.logIndex();
            if (index > toIndex) {
                return index <= commitIndex;
            }
        }
        return false;
    }

    private void revoke(Held held) {
        OutcomeRun run = held.run;
        offeredPosition = run.firstPosition() - 1;
        releasedPosition = offeredPosition;
        if (run.isNewResult()) {
            releasedSequence = run.sequenceAt(run.firstPosition()) - 1;
        }
        releasedIndex =
                unsettled.isEmpty() ? settledIndex : unsettled.peekLast().run.logIndex();
        if (run.executedIndex() == run.logIndex()) {
            for (long position = run.lastPosition(); position >= run.firstPosition(); position--) {
                effects.revoke(run.at(position), held.isProvisional);
            }
        }
    }

    void settle(Held held) {
        settledIndex = held.run.logIndex();
        settledSequence = held.sequence;
        raise(held.run);
        if (held.isToBeSettled()) {
            effects.confirm(held.run);
        }
        reportIfCommitted(held);
    }

    private void reportIfCommitted(Held held) {
        if (!held.isCommitReported
                && isCommitted(held.run)
                && hasCheckpoint(held.run, held.sequence, ReleaseLevel.COMMITTED)) {
            held.isCommitReported = true;
            effects.committed(held.run);
        }
    }

    boolean isCommitted(OutcomeRun run) {
        return run.logIndex() <= commitIndex;
    }

    private void takeOwnCheckpoints() {
        while (!appended.isEmpty() && appended.element().entry().index() <= commitIndex) {
            check.onCommitted(appended.remove());
        }
        while (!uncovered.isEmpty() && uncovered.element().entry().index() <= Math.max(commitIndex, coveredIndex)) {
            coveredSequence = uncovered.remove().sequence();
        }
    }

    private void advance() {
        takeOwnCheckpoints();
        while (!unsettled.isEmpty() && isFinal(unsettled.element(), ReleaseLevel.COMMITTED)) {
            settle(unsettled.remove());
        }
        for (Held next = next(waiting); next != null && mayRelease(next); next = next(waiting)) {
            waiting.remove(next);
            release(next);
        }
    }

    @Nullable
    Held next(ArrayDeque<Held> inOrder) {
        return inOrder.peek();
    }

    private boolean mayRelease(Held held) {
        return isFinal(held, held.level)
                || held.level == ReleaseLevel.LOCAL && !areVotersChanging && mayReleaseSpeculatively();
    }

    /** Whether this node may release speculatively: it is the leader and holds the lease. */
    boolean mayReleaseSpeculatively() {
        return isLeader && hasLease && !check.isOverruled();
    }

    boolean isLeader() {
        return isLeader;
    }

    private boolean isFinal(Held held, ReleaseLevel level) {
        return isFinal(held.run.logIndex(), level) && hasCheckpoint(held.run, held.sequence, level);
    }

    /** The response to a retry is final as soon as the original is. */
    private boolean isResponseFinal(Held held) {
        OutcomeRun run = held.run;
        long original = run.executedIndex() < run.logIndex() ? run.sequenceAt(run.lastPosition()) : held.sequence;
        return isFinal(run.executedIndex(), held.level) && hasCheckpoint(run, original, held.level);
    }

    private boolean hasCheckpoint(OutcomeRun run, long sequence, ReleaseLevel level) {
        return sequence <= finalSequence(level) || run.term() <= waivedTerm && check.contradicted() == null;
    }

    /** Returns the last result whose checkpoint is safe enough for a final release at this level. */
    public long finalSequence(ReleaseLevel level) {
        long committed = Math.max(check.checked().sequence(), settledSequence);
        return level == ReleaseLevel.COMMITTED ? committed : Math.max(committed, coveredSequence);
    }

    /** Returns a committed index up to which every outcome has been offered, and has a committed checkpoint. */
    public long finalIndex() {
        Held first = unsettled.isEmpty() ? waiting.peek() : unsettled.peek();
        long unfinishedIndex = first == null ? settledIndex : first.run.logIndex();
        return Math.min(commitIndex, Math.max(0, unfinishedIndex - 1));
    }

    private boolean isFinal(long index, ReleaseLevel level) {
        return index <= commitIndex || level != ReleaseLevel.COMMITTED && index <= coveredIndex;
    }

    private void release(Held held) {
        OutcomeRun run = held.run;
        requireNext(run);
        releasedPosition = run.lastPosition();
        releasedIndex = run.logIndex();
        if (run.isNewResult()) {
            releasedSequence = run.sequenceAt(run.lastPosition());
        }
        held.isProvisional = !isResponseFinal(held);
        if (isFinal(held, held.level)) {
            raise(run);
        }
        if (isFinal(held, ReleaseLevel.COMMITTED)) {
            settledIndex = run.logIndex();
            settledSequence = held.sequence;
        } else {
            unsettled.add(held);
        }
        effects.release(run, held.isProvisional);
        reportIfCommitted(held);
    }

    private void requireNext(OutcomeRun run) {
        long sequence = run.sequenceAt(run.firstPosition());
        if (run.firstPosition() != releasedPosition + 1 || run.isNewResult() && sequence != releasedSequence + 1) {
            throw new IllegalStateException("a result would be released out of order: position=" + run.firstPosition()
                    + ", releasedPosition=" + releasedPosition + ", sequence=" + sequence + ", releasedSequence="
                    + releasedSequence);
        }
    }

    private void raise(OutcomeRun run) {
        long sequence = run.isNewResult() ? run.sequenceAt(run.lastPosition()) : watermark.sequence();
        raise(new Watermark(Math.max(term, run.term()), run.logIndex(), sequence));
    }

    private void raise(Watermark released) {
        if (released.isAbove(watermark)) {
            watermark = released;
        }
    }

    /**
     * Returns the highest index whose state is visible at a release level. A query's reply is released once this
     * reaches the index at which the query ran.
     */
    public long gateFor(ReleaseLevel level) {
        return switch (level) {
            case COMMITTED -> commitIndex;
            case COVERED -> Math.max(commitIndex, coveredIndex);
            case LOCAL ->
                !areVotersChanging && mayReleaseSpeculatively() ? Long.MAX_VALUE : Math.max(commitIndex, coveredIndex);
        };
    }

    /** Like {@link #gateFor}, for the last result that a query's state reflects. */
    public long sequenceFor(ReleaseLevel level) {
        return gateFor(level) == Long.MAX_VALUE ? check.decided().sequence() : finalSequence(level);
    }

    public ResultCheck check() {
        return check;
    }

    /** Returns the last result that was released as final. */
    public Watermark watermark() {
        return watermark;
    }

    /** Returns the sequence of the last released result, even if provisional, or 0. */
    public long releasedSequence() {
        return releasedSequence;
    }

    /** Returns the log index of the last released outcome, even if provisional, or 0. */
    public long releasedIndex() {
        return releasedIndex;
    }

    public int waiting() {
        return (int) (offeredPosition - releasedPosition);
    }

    /** Returns the number of outcomes released but not yet committed. */
    public int unsettled() {
        return unsettled.isEmpty()
                ? 0
                : (int) (releasedPosition - unsettled.peek().run.firstPosition() + 1);
    }
}
