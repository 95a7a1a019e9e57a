package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.state.UndoLog;
import io.dsfm.ratis.core.sim.InjectedBugs;
import io.dsfm.ratis.core.sim.Rules;
import io.dsfm.statemachine.StateMachine;
import java.util.Map;

/** A broken rollback. See {@link InjectedBugs}. */
public final class ReplicaBugs {

    private ReplicaBugs() {}

    public static void addTo(Map<String, Rules> all) {
        all.put("the way back forgets a session", new Rules() {
            @Override
            public Replica replica(StateMachine machine) {
                UndoLog undo = new UndoLog();
                return new Replica(machine, 1 << 10, undo, new SessionTable(undo) {
                    @Override
                    void recordTouched(Session session) {}
                });
            }
        });
    }
}
