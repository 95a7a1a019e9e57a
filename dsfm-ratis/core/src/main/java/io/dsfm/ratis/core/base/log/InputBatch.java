package io.dsfm.ratis.core.base.log;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The inputs of one log entry, still encoded. Shared by all instances of a node and must not be modified. Create it with
 * {@link InputBatchCodec#decode} or {@link #of}, which validate the bytes.
 *
 * @param timestampNanos the leader's clock when it created the entry, in nanoseconds since the epoch. Monotonic per
 *     leader; {@code Replica} makes it monotonic across leaders
 * @param needsCommit whether any result must be committed before its release, regardless of the group's level
 * @param downtime the entry's downtime, which a replica needs before the other inputs; usually null
 * @param bytes the whole entry
 */
public record InputBatch(
        long term,
        long index,
        long timestampNanos,
        boolean needsCommit,
        Input.@Nullable Downtime downtime,
        byte[] bytes) {

    public static final int ANY_VERSION = 0;

    /** Encodes inputs. The offset of each {@link Input.Submit} points into {@code payloads}. */
    public static InputBatch of(long term, long index, long timestampNanos, List<Input> inputs, byte[] payloads) {
        ByteBuffer entry = ByteBuffer.allocate(InputBatchCodec.HEADER_BYTES
                + inputs.stream().mapToInt(InputBatchCodec::sizeBytes).sum());
        InputBatchCodec.writeHeader(entry, timestampNanos, inputs.size());
        for (Input input : inputs) {
            InputBatchCodec.write(entry, input);
            if (input instanceof Input.Submit submit) {
                entry.put(payloads, submit.offset(), submit.length());
            }
        }
        return InputBatchCodec.decode(term, index, entry.array());
    }

    /** Returns a reader that is positioned before the first input. */
    public InputReader reader() {
        return new InputReader(index, bytes);
    }

    /** Decodes all inputs into objects. The request path uses {@link #reader} instead. */
    public List<Input> inputs() {
        List<Input> inputs = new ArrayList<>();
        for (InputReader reader = reader(); reader.next(); ) {
            inputs.add(reader.input());
        }
        return inputs;
    }

    /** Returns the version that the group ran before this entry, or {@link #ANY_VERSION} if the entry does not say. */
    public int versionBefore() {
        for (Input input : inputs()) {
            if (input instanceof Input.Running running) {
                return running.version();
            } else if (input instanceof Input.Activate activate) {
                return activate.from();
            }
        }
        return ANY_VERSION;
    }
}
