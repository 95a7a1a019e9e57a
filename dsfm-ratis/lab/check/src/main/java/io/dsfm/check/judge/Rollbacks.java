package io.dsfm.check.judge;

import io.dsfm.check.project.ApplicationFrames;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.statemachine.Revertible;

/** Executes each entry and rolls it back before the replay executes it, as a node does whose leader was deposed. */
final class Rollbacks implements Probe {

    @Override
    public void beforeEntry(Replica replica, InputBatch entry) {
        if (!(replica.machine() instanceof Revertible)) {
            return; // a node would restore a snapshot instead
        }
        long index = replica.lastIndex();
        try {
            replica.mark();
            replica.forgetBefore(index);
            replica.execute(entry, outcome -> {});
            replica.revertTo(index);
        } catch (ExecutionException e) {
            throw e; // the entry's own failure, which the other replays have too
        } catch (RuntimeException | AssertionError e) {
            throw new Found(ApplicationFrames.describe(e), e);
        }
    }
}
