package io.dsfm.demo.check;

import io.dsfm.demo.check.ResultCodec.Header;
import io.dsfm.demo.check.ResultCodec.OutputBytes;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.StateMachine;
import java.nio.ByteBuffer;

/**
 * A fresh engine outside the group, which computes the expected outputs of each input.
 *
 * <p>Threading: one thread.
 */
final class Model {

    private final StateMachine machine;
    private final OutputBytes outputs = new OutputBytes();

    Model(StateMachine machine) {
        this.machine = machine;
    }

    /** Executes the next input, and returns its outputs in the encoding of {@link ResultCodec}. */
    byte[] execute(long clientId, Header header, byte[] input) {
        machine.execute(
                new Context(header.index(), header.sequence(), header.timestampNanos(), clientId),
                ByteBuffer.wrap(input).asReadOnlyBuffer(),
                outputs);
        return outputs.take();
    }

    private record Context(long index, long sequence, long timestampNanos, long clientId) implements InputContext {}
}
