package io.dsfm.statemachine.internal;

import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * What a node asks of a service, beyond the methods that an application implements. Get it with {@link #of}.
 *
 * <p>A class in an application's jar must not implement this interface, because a 1.0 node could not load that class. It
 * overrides the deprecated methods of {@link StateMachine} instead, which also supply the defaults.
 */
public interface MachineInternals {

    /** Returns the internal methods of any machine, whichever version of DSFM it was built with. */
    static MachineInternals of(StateMachine machine) {
        return machine instanceof MachineInternals own ? own : new DeprecatedInternals(machine);
    }

    /**
     * Like {@link StateMachine#query(String, ByteBuffer)}, but a service gives up on a query that turns out to be long, and
     * returns null. The node then runs that query on a frozen view.
     */
    byte[] tryQuery(String caller, ByteBuffer query);

    /** Lets a node read the tables of a service. Any other state machine returns no bytes. */
    byte[] readTables(ByteBuffer request);

    /**
     * Returns this machine's implementation of an interface in this package. The
     * signature names no such interface, so that a machine with this method also loads on a node that lacks them.
     */
    <T> Optional<T> internalCapability(Class<T> type);

    /**
     * Takes the place of {@link StateMachine#execute} for an input that the group has decided to fail, because it exceeded a
     * {@linkplain StateMachineProvider#callTimeLimit limit}. It must run none of the application's code.
     */
    void failInput(InputContext context, ByteBuffer input, Outputs outputs);

    /** Like {@link #failInput}, in place of {@link StateMachine#onTimer}. */
    void failTimer(InputContext context, long timerId, Outputs outputs);

    /**
     * Aborts the call in progress if it keeps too much memory. Another thread calls this every few milliseconds
     * while a call lasts.
     *
     * @return whether the call is being aborted
     */
    boolean watchCall();

    /**
     * Asks the call in progress, if there is one, to end soon. Another thread calls this, and does not wait. An
     * input or a timer is then undone and {@linkplain Outputs#markAborted has no output}, and a query answers with an error.
     */
    void abortCall();
}
