package io.dsfm.ratis.embedded;

import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** Replies with the number of inputs so far. It is not registered on the class path. */
record Tally(String variant, Runnable onInput) implements StateMachineProvider {

    Tally(String variant) {
        this(variant, () -> {});
    }

    @Override
    public String application() {
        return "tally";
    }

    @Override
    public int specificationVersion() {
        return 1;
    }

    @Override
    public StateMachine create() {
        return new StateMachine() {
            private byte count;

            @Override
            public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
                onInput.run();
                outputs.reply(new byte[] {++count});
            }

            @Override
            public byte[] query(ByteBuffer query) {
                return new byte[] {count};
            }

            @Override
            public void writeSnapshot(OutputStream out) throws IOException {
                out.write(count);
            }

            @Override
            public void restoreSnapshot(InputStream in) throws IOException {
                count = (byte) in.read();
            }

            @Override
            public long digest() {
                return count;
            }
        };
    }
}
