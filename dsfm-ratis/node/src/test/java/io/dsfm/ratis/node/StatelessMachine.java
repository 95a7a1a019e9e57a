package io.dsfm.ratis.node;

import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** Has no state, and gives empty replies and answers. A test overrides what it needs. */
public class StatelessMachine implements StateMachine {

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        outputs.reply(new byte[0]);
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return new byte[0];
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
