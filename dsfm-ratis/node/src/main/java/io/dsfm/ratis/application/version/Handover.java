package io.dsfm.ratis.application.version;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.jar.JarMachine;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.Transferable;
import io.dsfm.statemachine.Transferable.Takeover;
import java.io.IOException;
import java.util.Objects;

/**
 * Gives the state of a machine that stops running to the machine that replaces it: by reference if both are
 * {@link Transferable} and agree, and otherwise by a {@link StateTransfer}.
 *
 * <p>Threading: the caller must own both machines.
 *
 * <p>Failure: as for {@link StateTransfer#run}.
 */
public final class Handover {

    private Handover() {}

    /**
     * Returns what it would take, and changes neither machine.
     *
     * @param version the specification version of {@code from}
     * @param build the provider of {@code to}
     * @throws IOException if {@code to} refuses the state
     */
    public static Takeover plan(StateMachine from, int version, StateMachineProvider build, StateMachine to)
            throws IOException {
        Transferable source = JarMachine.transferable(from);
        Transferable target = JarMachine.transferable(to);
        if (source == null || target == null || Builds.executes(build, version)) {
            return Takeover.UNSUPPORTED; // a takeover stands for a conversion, which such a build does not make
        }
        Object state = stateOf(source);
        try {
            return Objects.requireNonNull(target.plan(version, state), "plan() returned null");
        } catch (RuntimeException | Error e) {
            throw new IOException(e.toString(), e);
        }
    }

    /**
     * Makes {@code to} continue with the state, and returns how. Any later call of {@code from} invalidates {@code to}.
     *
     * @param target the specification version of {@code to}
     */
    public static Takeover run(StateMachine from, int version, StateMachineProvider build, StateMachine to, int target)
            throws IOException {
        Takeover takeover = plan(from, version, build, to);
        if (takeover == Takeover.UNSUPPORTED) {
            StateTransfer.run(from, version, build, to, target);
            return takeover;
        }
        Object state = stateOf(Objects.requireNonNull(JarMachine.transferable(from)));
        try {
            Objects.requireNonNull(JarMachine.transferable(to)).takeOver(version, state);
        } catch (RuntimeException | Error e) {
            throw new IOException(e.toString(), e);
        }
        return takeover;
    }

    private static Object stateOf(Transferable source) throws StateTransfer.SourceException {
        try {
            return source.state();
        } catch (RuntimeException | Error e) {
            throw new StateTransfer.SourceException(e);
        }
    }
}
