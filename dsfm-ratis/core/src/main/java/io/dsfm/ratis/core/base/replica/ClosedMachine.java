package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** Stands in for the machine of a closed replica, so that a late query cannot reach freed native memory. */
final class ClosedMachine implements StateMachine {

    private static MachineLostException closed() {
        return new MachineLostException("the state machine is closed");
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        throw closed();
    }

    @Override
    public void onTimer(InputContext context, long timerId, Outputs outputs) {
        throw closed();
    }

    @Override
    public byte[] query(ByteBuffer query) {
        throw closed();
    }

    @Override
    public void writeSnapshot(OutputStream out) {
        throw closed();
    }

    @Override
    public void restoreSnapshot(InputStream in) {
        throw closed();
    }

    @Override
    public long digest() {
        throw closed();
    }
}
