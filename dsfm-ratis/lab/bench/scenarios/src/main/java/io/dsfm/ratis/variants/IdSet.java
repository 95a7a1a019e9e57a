package io.dsfm.ratis.variants;

import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import org.agrona.collections.LongHashSet;

/**
 * A state that pauses without any garbage collection: a growing set of ids in a primitive hash table, which doubles and
 * rehashes within one input. The setting {@value #LOAD_FACTOR} decides at which sizes.
 */
public final class IdSet implements StateMachine {

    static final String APPLICATION = "id-set";
    static final String VARIANT = "hash";
    static final String LOAD_FACTOR = "load-factor";
    /** The most ids that one input adds. */
    private static final int COUNT_MAX = 4_096;

    private static final int INPUT_BYTES = Long.BYTES + Integer.BYTES;
    private static final String DEFAULT_LOAD_FACTOR = "0.75";

    private final LongHashSet ids;
    private long digest;

    private IdSet(float loadFactor) {
        ids = new LongHashSet(LongHashSet.DEFAULT_INITIAL_CAPACITY, loadFactor);
    }

    /** The input that adds {@code count} consecutive ids. */
    static byte[] input(long firstId, int count) {
        return ByteBuffer.allocate(INPUT_BYTES).putLong(firstId).putInt(count).array();
    }

    /** Replies with the size of the set. */
    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        if (input.remaining() == INPUT_BYTES) {
            long firstId = input.getLong();
            int count = Math.min(input.getInt(), COUNT_MAX);
            for (int i = 0; i < count; i++) {
                add(firstId + i);
            }
        }
        outputs.reply(ByteBuffer.allocate(Integer.BYTES).putInt(ids.size()).array());
    }

    private void add(long id) {
        if (ids.add(id)) {
            digest += Digest64.mix(id);
        }
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return new byte[0];
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeInt(ids.size());
        for (long id : ids.stream().mapToLong(Long::longValue).sorted().toArray()) {
            data.writeLong(id);
        }
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        ids.clear();
        digest = 0;
        for (int left = data.readInt(); left > 0; left--) {
            add(data.readLong());
        }
    }

    @Override
    public long digest() {
        return digest;
    }

    public static final class Provider implements StateMachineProvider {

        @Override
        public String application() {
            return APPLICATION;
        }

        @Override
        public String variant() {
            return VARIANT;
        }

        @Override
        public int specificationVersion() {
            return 1;
        }

        @Override
        public StateMachine create() {
            return create(Map.of());
        }

        @Override
        public StateMachine create(Map<String, String> settings) {
            return new IdSet(Float.parseFloat(settings.getOrDefault(LOAD_FACTOR, DEFAULT_LOAD_FACTOR)));
        }
    }
}
