package io.dsfm.statemachine.internal;

import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Reaches a machine's internals through the deprecated methods of {@link StateMachine}. No other class calls them. */
@SuppressWarnings("deprecation")
record DeprecatedInternals(StateMachine machine) implements MachineInternals {

    @Override
    public byte[] tryQuery(String caller, ByteBuffer query) {
        return machine.tryQuery(caller, query);
    }

    @Override
    public byte[] readTables(ByteBuffer request) {
        return machine.readTables(request);
    }

    @Override
    public <T> Optional<T> internalCapability(Class<T> type) {
        return machine.internalCapability(type);
    }

    @Override
    public void failInput(InputContext context, ByteBuffer input, Outputs outputs) {
        machine.failInput(context, input, outputs);
    }

    @Override
    public void failTimer(InputContext context, long timerId, Outputs outputs) {
        machine.failTimer(context, timerId, outputs);
    }

    @Override
    public boolean watchCall() {
        return machine.watchCall();
    }

    @Override
    public void abortCall() {
        machine.abortCall();
    }
}
