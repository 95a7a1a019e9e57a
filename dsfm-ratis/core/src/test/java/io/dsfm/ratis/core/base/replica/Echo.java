package io.dsfm.ratis.core.base.replica;

import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** Replies with the input, except at one sequence. */
public record Echo(long wrongSequence) implements StateMachine {
    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        byte[] reply = new byte[input.remaining() + (context.sequence() == wrongSequence ? 1 : 0)];
        input.get(reply, 0, input.remaining());
        outputs.reply(reply);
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
        return 1;
    }
}
