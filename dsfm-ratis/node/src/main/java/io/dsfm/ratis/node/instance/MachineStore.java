package io.dsfm.ratis.node.instance;

import io.dsfm.statemachine.StateMachine;

/** A {@link ReplicaStore} for a single build, which also exposes that build's state machines. */
public interface MachineStore extends ReplicaStore {

    /** Returns a state machine in its initial state. In a host process, this invalidates the previous one. */
    StateMachine machine();
}
