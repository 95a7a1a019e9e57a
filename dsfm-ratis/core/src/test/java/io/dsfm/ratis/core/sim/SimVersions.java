package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.replica.Versions;
import io.dsfm.statemachine.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;

/** The versions that a node has: the second one counts each input twice, and the groups change from one to the other and back. */
record SimVersions(Rules rules, int node, boolean isReverting) implements Versions {

    static final int FIRST = 1;
    private static final int SECOND = 2;
    /** A client asks for a change with every so many requests. */
    private static final int REQUESTS_BETWEEN = 10;

    @Override
    public StateMachine create(int version) {
        SimMachine machine = isReverting ? new SimMachine.Reverting() : new SimMachine(SimMachine.Wrong.NOTHING, 0);
        machine.factor = version;
        return machine;
    }

    @Override
    public StateMachine convert(StateMachine present, int from, int to) throws IOException {
        SimMachine next = (SimMachine) create(to);
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        present.writeSnapshot(state);
        next.restoreSnapshot(new ByteArrayInputStream(rules.takenOver(state.toByteArray(), node)));
        next.late = rules.inputsByOldRules(node);
        return next;
    }

    /**
     * Asks a node for a change, if it is time.
     *
     * @param request the client's next one
     * @return whether it is in the log
     */
    static boolean tryChange(SimNode node, int request) {
        boolean isTime = node.scenario.rules.faults() == Rules.FaultProfile.UPGRADE && request % REQUESTS_BETWEEN == 0;
        boolean isLevel = node.host.appliedIndex() >= node.disk.log.last().index();
        if (!isTime || !isLevel || node.host.isLoading()) {
            return false;
        }
        int version = node.host.instances[0].replica.version();
        int other = version == FIRST ? SECOND : FIRST;
        return node.submit(List.of(new Input.Activate(version, other)), new byte[0]);
    }
}
