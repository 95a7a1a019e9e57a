package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.base.replica.CheckpointMismatch;
import io.dsfm.ratis.core.base.replica.Replica;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes an instance hang in some calls. The simulation has no thread to block, so the instance returns to the start of the entry,
 * and later executes it again without repeating its outcomes.
 */
final class SimLimits implements MachineCall.Listener {

    private static final class Hang extends RuntimeException {
        private static final long serialVersionUID = 1;

        Hang() {
            super(null, null, false, false);
        }
    }

    private static final int SLOW_CALL_TICKS = 40;

    private final SimNode node;
    private final SimInstance instance;

    /** The positions in the current entry at which a decision has ended the wait. */
    private final Set<Long> failed = new HashSet<>();

    private @Nullable InputBatch entry;
    private @Nullable MachineCall stuck;
    private long stuckSince;

    /** The last call of the current entry in which the instance has hung. */
    private long resumedPosition;

    SimLimits(SimNode node, SimInstance instance) {
        this.node = node;
        this.instance = instance;
    }

    void clear() {
        stuck = null;
        resumedPosition = 0;
        failed.clear();
    }

    /** Begins an entry, and returns it with the skips that the node knows now. */
    InputBatch read(InputBatch batch) {
        clear();
        entry = node.disk.skips.apply(batch);
        return entry;
    }

    @Nullable
    CheckpointMismatch execute(InputBatch batch) {
        Replica replica = instance.replica;
        if (!node.scenario.hasStuckCalls() && !node.scenario.isSlow(instance.ordinal)) {
            return replica.executePacked(batch, instance);
        }
        SimSnapshot before = SimSnapshot.of(replica, EntryId.NONE);
        replica.calls(this);
        try {
            return replica.executePacked(batch, instance);
        } catch (Hang e) {
            before.restore(replica);
            return null;
        } finally {
            replica.calls(NONE);
        }
    }

    @Override
    public boolean isFailed(@Nullable Throwable aborted) {
        MachineCall call = instance.replica.call(MachineCall.Kind.INPUT);
        if (call.position() <= resumedPosition) {
            return failed.contains(call.position());
        }
        if (skipOf(call) == null && node.scenario.hangs(node.id, instance.ordinal, call)) {
            stuck = call;
            stuckSince = node.clock;
            throw new Hang();
        }
        return false;
    }

    boolean isRepeated(long position) {
        return position < resumedPosition;
    }

    @Nullable
    MachineCall stuck() {
        return stuck;
    }

    boolean hasWaited() {
        return stuck != null && node.clock - stuckSince > 2;
    }

    /** Returns whether the instance must be rebuilt. Some failed calls can be aborted instead. */
    boolean tryGiveUp() {
        SkipKind skip = skipOf(stuck);
        boolean isAborted = skip == SkipKind.FAIL && node.simulation.random.nextBoolean();
        if (skip != null && !isAborted || node.disk.log.termAt(stuck.index()) != stuck.term()) {
            stuck = null;
        }
        return stuck == null;
    }

    /**
     * Returns the entry if the call ends now. During the faults that can happen at any time, and afterwards only with a decision or
     * a checkpoint. The latter stands for the rebuild from another node. A slow variant finishes only if its node keeps waiting for it.
     */
    @Nullable
    InputBatch tryResume() {
        boolean hasCheckpoint =
                Math.max(node.disk.log.lastCheckpoint().sequence(), node.disk.snapshot.sequence()) >= stuck.sequence();
        boolean hasBeenAwaited = instance.life.isTrusted() && node.clock - stuckSince > SLOW_CALL_TICKS;
        boolean isDue = node.scenario.isSlow(instance.ordinal) ? hasBeenAwaited : hasCheckpoint;
        if (skipOf(stuck) != null) {
            failed.add(stuck.position());
        } else if (!(isDue ? node.simulation.isSoon() : node.simulation.isFault(12))) {
            return null;
        }
        resumedPosition = stuck.position();
        stuck = null;
        return entry;
    }

    private @Nullable SkipKind skipOf(MachineCall call) {
        return node.disk.skips.kindOf(call.term(), call.index(), call.position());
    }
}
