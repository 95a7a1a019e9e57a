package io.dsfm.ratis.core.base.replica;

import io.dsfm.statemachine.StateMachine;

/**
 * Lets monitoring follow a {@link Replica}. It returns nothing, so it cannot affect execution.
 *
 * <p>Threading: the replica's thread.
 */
public interface ReplicaObserver {

    ReplicaObserver NONE = new ReplicaObserver() {};

    /** Precedes the calls to a machine, and may be repeated. Keeping the machine would keep the classes of its jar. */
    default void onMachine(StateMachine machine) {}

    /** Reports by how much log time a timer fires after it became due. Replayed timers are left out. */
    default void onTimer(long latenessNanos) {}
}
