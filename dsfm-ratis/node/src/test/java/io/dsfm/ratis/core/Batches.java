package io.dsfm.ratis.core;

import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Makes the batch of one log entry, input by input. */
final class Batches {

    private final List<Input> inputs = new ArrayList<>();
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    static InputBatch of(long index, long timestampNanos, Input... inputs) {
        return InputBatch.of(1, index, timestampNanos, List.of(inputs), new byte[0]);
    }

    Batches submit(long clientId, long sessionId, long number, long acknowledgedThrough, byte[] input) {
        return submit(clientId, sessionId, number, acknowledgedThrough, input, Owner.NONE);
    }

    Batches submit(long clientId, long sessionId, long number, long acknowledgedThrough, byte[] input, Owner owner) {
        return submit(clientId, sessionId, number, acknowledgedThrough, input, owner, null);
    }

    Batches submit(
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

    Batches skip(long clientId, long sessionId, long number) {
        return skip(clientId, sessionId, number, Owner.NONE);
    }

    Batches skip(long clientId, long sessionId, long number, Owner owner) {
        return add(new Input.Submit(
                clientId, sessionId, number, 0, true, bytes.size(), 0, ReleaseLevel.LOCAL, owner, null, ""));
    }

    Batches add(Input input) {
        inputs.add(input);
        return this;
    }

    InputBatch build(long index, long timestampNanos) {
        return build(1, index, timestampNanos);
    }

    InputBatch build(long term, long index, long timestampNanos) {
        return InputBatch.of(term, index, timestampNanos, List.copyOf(inputs), bytes.toByteArray());
    }
}
