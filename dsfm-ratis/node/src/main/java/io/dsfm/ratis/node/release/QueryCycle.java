package io.dsfm.ratis.node.release;

import io.dsfm.ratis.core.race.Divergence;
import io.dsfm.ratis.core.race.QuarantineReason;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.query.PendingQueries;
import io.dsfm.ratis.node.query.ReleaseCycle;

/** Lets queries run in a {@link ReleaseAgent}'s duty cycle. */
record QueryCycle(ReleaseAgent agent, Arbitration arbitration, DivergenceAlarm alarm, PendingQueries pending)
        implements ReleaseCycle {

    @Override
    public void submit(Runnable task) {
        agent.command(task);
    }

    @Override
    public void runInline(Runnable task) {
        agent.atNextTurn(task);
    }

    @Override
    public boolean isLeader() {
        return agent.isLeader();
    }

    @Override
    public long readIndex() {
        return agent.readIndex();
    }

    @Override
    public long offeredPosition(Instance instance) {
        return arbitration.offeredBy(instance);
    }

    @Override
    public void onDivergence(Divergence divergence) {
        alarm.raise(divergence);
    }

    @Override
    public void onOutvoted(Instance instance) {
        arbitration.distrust(instance.ordinal(), QuarantineReason.DISAGREED);
        arbitration.dissents.onOutvoted();
    }
}
