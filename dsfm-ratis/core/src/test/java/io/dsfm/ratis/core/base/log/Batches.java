package io.dsfm.ratis.core.base.log;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes the batch of one log entry, input by input. */
public final class Batches {

    private final List<Input> inputs = new ArrayList<>();
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    public static InputBatch of(long index, long timestampNanos, Input... inputs) {
        return InputBatch.of(1, index, timestampNanos, List.of(inputs), new byte[0]);
    }

    public Batches submit(long clientId, long sessionId, long number, long acknowledgedThrough, byte[] input) {
        return submit(clientId, sessionId, number, acknowledgedThrough, input, Owner.NONE);
    }

    public Batches submit(
            long clientId, long sessionId, long number, long acknowledgedThrough, byte[] input, Owner owner) {
        return submit(clientId, sessionId, number, acknowledgedThrough, input, owner, null);
    }

    public Batches submit(
            long clientId,
            long sessionId,
            long number,
            long acknowledgedThrough,
            byte[] input,
            Owner owner,
            @Nullable RequestKey key) {
        int offset = bytes.size();
        bytes.writeBytes(input);
        return add(new Input.Submit(
                clientId,
                sessionId,
                number,
                acknowledgedThrough,
                false,
                offset,
                input.length,
                ReleaseLevel.LOCAL,
                owner,
                key,
                ""));
    }

    public Batches skip(long clientId, long sessionId, long number) {
        return skip(clientId, sessionId, number, Owner.NONE);
    }

    public Batches skip(long clientId, long sessionId, long number, Owner owner) {
        return add(new Input.Submit(
                clientId, sessionId, number, 0, true, bytes.size(), 0, ReleaseLevel.LOCAL, owner, null, ""));
    }

    public Batches add(Input input) {
        inputs.add(input);
        return this;
    }

    public InputBatch build(long index, long timestampNanos) {
        return build(1, index, timestampNanos);
    }

    public InputBatch build(long term, long index, long timestampNanos) {
        return InputBatch.of(term, index, timestampNanos, List.copyOf(inputs), bytes.toByteArray());
    }
}
