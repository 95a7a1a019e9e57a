package io.dsfm.ratis.variants;

import io.dsfm.bench.variants.DocumentTable;
import io.dsfm.bench.variants.proto.PutRequest;
import io.dsfm.service.wire.Envelope;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** An application, the inputs that create its state, and the requests that are measured. */
sealed interface Workload {

    Workload OBJECTS = new Documents(DocumentMap.APPLICATION, DocumentMap::input, false);
    Workload TABLE = new Documents(DocumentTable.APPLICATION, Workload::putRequest, false);
    Workload EMPTY_TABLE = new Documents(DocumentTable.APPLICATION, Workload::putRequest, true);
    Workload IDS = new Ids();

    String application();

    List<byte[]> initialInputs();

    byte[] request(RandomGenerator random, Conditions conditions);

    private static byte[] putRequest(int firstKey, int count, long seed) {
        PutRequest request = PutRequest.newBuilder()
                .setFirstKey(firstKey)
                .setCount(count)
                .setSeed(seed)
                .build();
        return new Envelope("Put", request.toByteArray()).encode();
    }

    /** Encodes the input that writes the documents with consecutive keys. */
    @FunctionalInterface
    interface PutEncoder {
        byte[] encode(int firstKey, int count, long seed);
    }

    /** 1 GiB of documents. Each request replaces a random one. */
    record Documents(String application, PutEncoder put, boolean startsEmpty) implements Workload {

        private static final int DOCUMENTS = 1 << 18;
        private static final int PER_INITIAL_INPUT = DocumentMap.COUNT_MAX;

        @Override
        public List<byte[]> initialInputs() {
            return IntStream.range(0, startsEmpty ? 0 : DOCUMENTS / PER_INITIAL_INPUT)
                    .mapToObj(i -> put.encode(i * PER_INITIAL_INPUT, PER_INITIAL_INPUT, i))
                    .toList();
        }

        @Override
        public byte[] request(RandomGenerator random, Conditions conditions) {
            return put.encode(random.nextInt(DOCUMENTS), 1, random.nextLong());
        }
    }

    /** A set that starts empty. Longer or faster runs add fewer ids per request, so that it still fits the heap. */
    record Ids() implements Workload {

        private static final long FINAL_SIZE = 16_000_000;

        @Override
        public String application() {
            return IdSet.APPLICATION;
        }

        @Override
        public List<byte[]> initialInputs() {
            return List.of();
        }

        @Override
        public byte[] request(RandomGenerator random, Conditions conditions) {
            return IdSet.input(random.nextLong(), (int) Math.max(1, FINAL_SIZE / conditions.requests()));
        }
    }
}
