package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeListener;
import io.dsfm.ratis.core.base.outcome.ResultRun;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.fault.dispute.StateVote;
import io.dsfm.ratis.core.fault.recovery.InstanceLife;
import io.dsfm.ratis.core.fault.recovery.InstanceLife.State;
import io.dsfm.ratis.core.fault.recovery.InstanceView;
import io.dsfm.ratis.core.fault.recovery.RequiredState;
import io.dsfm.ratis.core.race.QuarantineReason;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One instance with the queue before it and the one behind it: a thread's worth of delay. */
final class SimInstance implements OutcomeListener {

    /** To be done between two batches: return to an index. */
    record Revert(long toIndex, long truncation) {}

    /** It was done. */
    record Reverted(long truncation) {}

    /** The instance asks to be trusted again. */
    record Rebuilt(long truncation, long position, long chainDigest) {}

    record Contradicted(CheckpointAt result, boolean wasRebuilding) {}

    final InstanceLife life = new InstanceLife();
    final int ordinal;
    final ArrayDeque<Object> work = new ArrayDeque<>();
    /** Outcomes, and what else the release thread is to know in their order. */
    final ArrayDeque<Object> out = new ArrayDeque<>();

    private final SimHost host;
    private final SimNode node;
    SimMachine machine;
    Replica replica;
    final SimLimits limits;

    /** The digest after each entry since the last restore. A node takes only those that a snapshot has asked for. */
    private final Map<EntryId, Long> digests = new HashMap<>();

    /** Whether it may have executed a skipped call while the arbiter did not see its outcomes. */
    boolean isRebuildWrong;

    /** The sequence at which the current machine has thrown, or 0. */
    private long threwAt;

    SimInstance(int ordinal, SimNode node, SimHost host) {
        this.ordinal = ordinal;
        this.node = node;
        this.host = host;
        this.machine = newMachine();
        this.replica = node.scenario.rules.replica(machine, node.id);
        this.limits = new SimLimits(node, this);
    }

    /** Returns a machine of this instance's variant, including its bug. */
    SimMachine newMachine() {
        return node.scenario.machine(node.id, ordinal, node.disk.starts);
    }

    /** Does the next piece of work; gives whether there was one. */
    boolean step() {
        if (host.isLoading()) {
            return false;
        }
        if (limits.stuck() != null) {
            return tryResume();
        }
        return switch (life.betweenEntries(replica.lastIndex())) {
            case TRUSTED, OFFERED -> tryWork();
            case STOPPED -> tryRebuild();
            case LAGGING -> tryEndLag();
            case REBUILDING -> {
                catchUp();
                yield true;
            }
            case QUARANTINED, RESTORING -> throw new AssertionError("not a state between entries: " + life.state());
        };
    }

    private boolean tryRebuild() {
        if (!life.canRebuild()) {
            return false;
        }
        life.onRebuildTried();
        restore(host.recovery.newestState());
        life.onRebuilding();
        return true;
    }

    private boolean tryEndLag() {
        boolean isInLog = node.disk.log.termAt(replica.lastIndex()) == replica.lastTerm();
        boolean isCommitted = host.committedIndex() >= replica.lastIndex();
        boolean mayWait = host.isFit() || !node.scenario.rules.endsLagOfUnfitNode();
        if (isInLog && !isCommitted && mayWait) {
            return false;
        }
        life.onLagEnded(isInLog && isCommitted);
        return true;
    }

    private void catchUp() {
        List<InputBatch> committed = host.inputsBetween(replica.lastIndex(), host.committedIndex());
        if (replica.lastIndex() < host.snapshot().last().index()) {
            fail(QuarantineReason.OVERTAKEN, RequiredState.including(0));
        } else if (committed.isEmpty() || host.isNeeded(this) || host.isBlocked()) {
            long truncation = host.restartReader(this);
            if (life.tryOffer()) {
                out.add(new Rebuilt(truncation, replica.position(), replica.chainDigest()));
            }
        } else {
            begin(committed.get(0));
        }
    }

    private void fail(QuarantineReason reason, RequiredState required) {
        if (life.stop(required)) {
            out.add(reason);
        }
    }

    InstanceView view() {
        return new InstanceView(
                ordinal, life.status(), replica.sequence(), faultSequence() > 0, faultSequence(), false);
    }

    boolean isStopped() {
        return life.state() == State.STOPPED;
    }

    /** Returns the sequence of the call in which it has thrown or hangs, or 0. */
    long faultSequence() {
        MachineCall stuck = limits.stuck();
        return stuck == null ? threwAt : stuck.sequence();
    }

    private boolean tryWork() {
        Object next = work.poll();
        if (next instanceof InputBatch batch) {
            begin(batch);
        } else if (next instanceof Revert revert) {
            revert(replica.canRevertTo(revert.toIndex) ? revert : withThoseAfter(revert));
        }
        return next != null;
    }

    private boolean tryResume() {
        if (life.isCallGivenUp() || limits.tryGiveUp()) {
            limits.clear();
            fail(QuarantineReason.ABANDONED, RequiredState.ANY);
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
        if (life.isCatchingUp() || limits.isRepeated(position)) {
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
        if (!life.isCatchingUp() && !limits.isRepeated(outcome.position())) {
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

    private void begin(InputBatch batch) {
        execute(limits.read(host.checkpoints.decisions().apply(batch)));
    }

    private void execute(InputBatch batch) {
        if (batch.index() > host.committedIndex()) {
            replica.mark();
        }
        EntryId entry = new EntryId(batch.term(), batch.index());
        host.onExecuted(entry); // even in part: earlier inputs have outcomes
        try {
            CheckpointMismatch mismatch = limits.execute(batch);
            if (mismatch != null && life.state() != State.QUARANTINED) {
                CheckpointAt result = new CheckpointAt(entry, mismatch.sequence(), mismatch.leaderChainDigest());
                out.add(new Contradicted(result, life.isCatchingUp()));
                life.stop(RequiredState.UNDECIDED);
            }
        } catch (ExecutionException e) {
            threwAt = replica.sequence();
            fail(QuarantineReason.THREW, RequiredState.including(batch.index()));
            return;
        }
        if (limits.stuck() == null) {
            long digest = replica.digest();
            digests.put(entry, digest);
            if (machine.isHonest() && !machine.hasDrifted()) {
                node.checker.onExecuted(entry, digest);
            }
        }
    }

    /** Says what its state was after a committed entry. */
    StateVote vote(EntryId entry) {
        if (host.isLoading()) {
            return StateVote.MISSING;
        }
        if (!life.isTrusted()) {
            boolean hasNodeLost = host.gate.check().contradicted() != null && !host.checkpoints.needsReplay();
            List<InstanceLife> lives =
                    Arrays.stream(host.instances).map(each -> each.life).toList();
            boolean isNeeded = host.isNeeded(this) || InstanceLife.areMostBehind(lives);
            return life.untrustedVote(isNeeded, host.checkpoints.dissents(ordinal), hasNodeLost);
        }
        Long digest = digests.get(entry);
        if (digest != null) {
            return StateVote.of(digest);
        }
        return appliedIndex() < entry.index() ? StateVote.PENDING : StateVote.MISSING;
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
            fail(QuarantineReason.OVERTAKEN, RequiredState.including(0));
            return;
        } else {
            host.recovery.newestState().restore(replica);
            host.replay(replica, revert.toIndex);
        }
        out.add(new Reverted(revert.truncation));
    }

    void forgetBefore(long index) {
        replica.forgetBefore(index);
    }

    /** Restores a state together with the node's other instances. */
    void reload(SimSnapshot from) {
        life.onReloading();
        restore(from);
        out.clear();
        isRebuildWrong = false;
        life.onStateRead();
        life.onRestored();
    }

    private void restore(SimSnapshot from) {
        machine = newMachine();
        replica = node.scenario.rules.replica(machine, node.id);
        from.restore(replica);
        digests.clear();
        if (!replica.isSuspended()) {
            digests.put(from.executed(), replica.digest());
        }
        work.clear();
        limits.clear();
        threwAt = 0;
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

    @Override
    public String toString() {
        return life.state() + " sequence=" + replica.sequence() + " required="
                + life.status().required();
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
