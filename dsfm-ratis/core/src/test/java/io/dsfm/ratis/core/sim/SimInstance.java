package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeListener;
import io.dsfm.ratis.core.base.outcome.ResultRun;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.race.QuarantineReason;
import java.util.ArrayDeque;
import java.util.List;

/** One instance with the queue before it and the one behind it: a thread's worth of delay. */
final class SimInstance implements OutcomeListener {

    /** To be done between two batches: return to an index. */
    record Revert(long toIndex, long truncation) {}

    /** It was done. */
    record Reverted(long truncation) {}

    final int ordinal;
    final ArrayDeque<Object> work = new ArrayDeque<>();
    /** Outcomes, and what else the release thread is to know in their order. */
    final ArrayDeque<Object> out = new ArrayDeque<>();

    private final SimHost host;
    private final Checker checker;
    SimMachine machine;
    Replica replica;
    boolean isDead;
    final SimLimits limits;

    SimInstance(int ordinal, SimHost host, Checker checker, SimMachine machine, Replica replica) {
        this.ordinal = ordinal;
        this.host = host;
        this.checker = checker;
        this.machine = machine;
        this.replica = replica;
        this.limits = host.calls.limitsOf(this);
    }

    /** Does the next piece of work; gives whether there was one. */
    boolean step() {
        if (!isDead && !host.isLoading() && limits.stuck() != null) {
            return tryResume();
        }
        Object next = isDead || host.isLoading() ? null : work.poll();
        if (next instanceof InputBatch batch) {
            execute(limits.read(host.checkpoints.decisions().apply(batch)));
        } else if (next instanceof Revert revert) {
            revert(replica.canRevertTo(revert.toIndex) ? revert : withThoseAfter(revert));
        }
        return next != null;
    }

    private boolean tryResume() {
        if (limits.tryGiveUp()) {
            isDead = true;
            out.add(QuarantineReason.SKIPPED);
            return true;
        }
        InputBatch resumed = limits.tryResume();
        if (resumed != null) {
            execute(resumed);
        }
        return resumed != null;
    }

    @Override
    public void onResult(ResultRun start, long position) {
        if (limits.isRepeated(position)) {
            return;
        }
        long from = position > start.firstPosition()
                        && !limits.isRepeated(position - 1)
                        && out.pollLast() instanceof ResultRun before
                ? before.firstPosition()
                : position;
        out.add(start.slice(from, position));
    }

    @Override
    public void onOutcome(Outcome outcome) {
        if (!limits.isRepeated(outcome.position())) {
            out.add(outcome);
        }
    }

    /** Takes the next item of {@link #out}, and splits a run that has more than {@code atMost} outcomes. */
    Object poll(int atMost) {
        Object next = out.remove();
        if (next instanceof ResultRun run && run.size() > atMost) {
            out.addFirst(run.slice(run.firstPosition() + atMost, run.lastPosition()));
            return run.slice(run.firstPosition(), run.firstPosition() + atMost - 1);
        }
        return next;
    }

    private void execute(InputBatch batch) {
        if (batch.index() > host.committedIndex()) {
            replica.mark();
        }
        host.onExecuted(new EntryId(batch.term(), batch.index())); // even in part: earlier inputs have outcomes
        try {
            CheckpointMismatch mismatch = limits.execute(batch);
            if (mismatch != null) {
                isDead = true;
                out.add(new CheckpointAt(
                        new EntryId(batch.term(), batch.index()), mismatch.sequence(), mismatch.leaderChainDigest()));
            }
        } catch (ExecutionException e) {
            isDead = true;
            out.add(QuarantineReason.THREW);
            return;
        }
        if (machine.isHonest()) {
            checker.onExecuted(new EntryId(batch.term(), batch.index()), replica.digest());
        }
    }

    /**
     * All truncations that wait, as one, and those that are not detected yet: a snapshot is followed by the log as it
     * is now, and what was to be executed between two truncations may not fit on that.
     */
    private Revert withThoseAfter(Revert first) {
        host.verify();
        Revert last = first;
        long lowest = first.toIndex;
        while (isToRevert()) {
            if (work.poll() instanceof Revert next) {
                last = next;
                lowest = Math.min(lowest, next.toIndex);
            }
        }
        List<InputBatch> stay = host.inputsBetween(lowest, last.toIndex);
        for (int i = stay.size() - 1; i >= 0; i--) {
            work.addFirst(stay.get(i));
        }
        return new Revert(lowest, last.truncation);
    }

    /** Undoes, or restores the newest snapshot and executes the log from there once more. */
    private void revert(Revert revert) {
        if (replica.canRevertTo(revert.toIndex)) {
            replica.revertTo(revert.toIndex);
        } else if (host.snapshot().last().index() > revert.toIndex) {
            // Others were faster, and the log before their snapshot is gone: this one restarts from that snapshot.
            isDead = true;
            out.add(QuarantineReason.OVERTAKEN);
            return;
        } else {
            host.snapshot().restore(replica);
            host.replay(replica, revert.toIndex);
        }
        out.add(new Reverted(revert.truncation));
    }

    void forgetBefore(long index) {
        replica.forgetBefore(index);
    }

    /** Starts from a state, with another machine; whatever was queued is dropped. */
    void rebuild(SimMachine newMachine, Replica newReplica, SimSnapshot from) {
        machine = newMachine;
        replica = newReplica;
        from.restore(replica);
        work.clear();
        limits.clear();
        out.clear();
        isDead = false;
    }

    /** Up to which index it has executed what stays: what is to be undone does not count. */
    long appliedIndex() {
        long applied = replica.lastIndex();
        for (Object item : work) {
            if (item instanceof Revert revert) {
                applied = Math.min(applied, revert.toIndex);
            }
        }
        return applied;
    }

    boolean isToRevert() {
        for (Object item : work) {
            if (item instanceof Revert) {
                return true;
            }
        }
        return false;
    }
}
