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
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A state that keeps a garbage collector busy: a map of documents, each of which is 4 KiB in 32 small objects. Every
 * write creates a document that survives, and turns an old one into garbage.
 */
public final class DocumentMap implements StateMachine {

    static final String APPLICATION = "document-map";
    static final String VARIANT = "objects";
    /** The most documents that one input writes. */
    static final int COUNT_MAX = 128;

    private static final int INPUT_BYTES = 2 * Integer.BYTES + Long.BYTES;
    private static final int FIELDS = 32;
    /** With its header, a field takes 128 bytes. */
    private static final int FIELD_BYTES = 112;

    /** The fields follow from the seed, so digests and snapshots can leave them out. */
    private record Document(long seed, List<byte[]> fields) {

        static Document of(long seed) {
            byte[][] fields = new byte[FIELDS][];
            for (int i = 0; i < FIELDS; i++) {
                fields[i] = new byte[FIELD_BYTES];
                Arrays.fill(fields[i], (byte) (seed + i));
            }
            return new Document(seed, Arrays.asList(fields));
        }
    }

    private final TreeMap<Integer, Document> documents = new TreeMap<>();
    private long digest;

    /** The input that replaces the documents with {@code count} consecutive keys. */
    static byte[] input(int firstKey, int count, long seed) {
        return ByteBuffer.allocate(INPUT_BYTES)
                .putInt(firstKey)
                .putInt(count)
                .putLong(seed)
                .array();
    }

    /** Replies with the digest, so that the node compares the instances' states after every input. */
    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        if (input.remaining() == INPUT_BYTES) {
            int firstKey = input.getInt();
            int count = Math.min(input.getInt(), COUNT_MAX);
            long seed = input.getLong();
            for (int i = 0; i < count; i++) {
                put(firstKey + i, seed + i);
            }
        }
        outputs.reply(ByteBuffer.allocate(Long.BYTES).putLong(digest).array());
    }

    private void put(int key, long seed) {
        Document replaced = documents.put(key, Document.of(seed));
        digest += Digest64.append(key, seed);
        if (replaced != null) {
            digest -= Digest64.append(key, replaced.seed());
        }
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return new byte[0];
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeInt(documents.size());
        for (Map.Entry<Integer, Document> entry : documents.entrySet()) {
            data.writeInt(entry.getKey());
            data.writeLong(entry.getValue().seed());
        }
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        documents.clear();
        digest = 0;
        for (int left = data.readInt(); left > 0; left--) {
            put(data.readInt(), data.readLong());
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
            return new DocumentMap();
        }
    }
}
