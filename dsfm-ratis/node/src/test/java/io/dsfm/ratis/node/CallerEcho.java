package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;

import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** A state machine without state, which answers each input and query with its caller. It is its own provider. */
final class CallerEcho implements StateMachine, StateMachineProvider {

    @Override
    public String application() {
        return LedgerMachine.APPLICATION;
    }

    @Override
    public String variant() {
        return "echo";
    }

    @Override
    public int specificationVersion() {
        return 1;
    }

    @Override
    public StateMachine create() {
        return new CallerEcho();
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        outputs.reply(input(context.caller()));
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return query("", query);
    }

    @Override
    public byte[] query(String caller, ByteBuffer query) {
        return input(caller);
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restoreSnapshot(InputStream in) {}

    @Override
    public long digest() {
        return 0;
    }
}
