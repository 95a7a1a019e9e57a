package io.dsfm.demo.check;

import io.dsfm.ratis.client.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.IntStream;
import org.agrona.collections.LongArrayList;

/**
 * One client's inputs and results, stored in two files. Only 24 bytes per order stay in memory, so long runs need
 * little heap.
 *
 * <p>Threading: one thread calls {@link #onSubmitted}, and the same or another thread calls {@link #onResult}. After
 * {@link #seal}, one thread reads.
 */
public final class Journal implements AutoCloseable {

    private final long clientId;
    private final RecordFile inputs;
    private final RecordFile results;
    private final LongArrayList sequences = new LongArrayList();

    /**
     * Creates {@code client-ID.inputs} and {@code client-ID.results} in {@code directory}. The files must not exist
     * yet.
     */
    public Journal(Path directory, long clientId) throws IOException {
        this.clientId = clientId;
        inputs = new RecordFile(directory.resolve("client-" + clientId + ".inputs"));
        try {
            results = new RecordFile(directory.resolve("client-" + clientId + ".results"));
        } catch (IOException e) {
            inputs.close();
            throw e;
        }
    }

    /** Records the client's next input. Request numbers are consecutive, starting at 1. */
    public void onSubmitted(byte[] input) throws IOException {
        inputs.append(input);
    }

    /** Records any result that the client received. The {@link Verifier} decides later whether it was valid. */
    public void onResult(Result result) throws IOException {
        results.append(ResultCodec.encode(result));
        sequences.addLong(result.sequence());
    }

    /** Flushes both files, so that they can be read. */
    public void seal() throws IOException {
        inputs.flush();
        results.flush();
    }

    public long clientId() {
        return clientId;
    }

    public int submitted() {
        return inputs.size();
    }

    public int answered() {
        return results.size();
    }

    byte[] input(long requestNumber) throws IOException {
        return inputs.read(Math.toIntExact(requestNumber - 1));
    }

    byte[] result(int arrival) throws IOException {
        return results.read(arrival);
    }

    long sequence(int arrival) {
        return sequences.getLong(arrival);
    }

    /** The zero-based arrival numbers of the results, sorted by sequence. */
    IntStream inSequence() {
        IntStream arrivals = IntStream.range(0, results.size());
        boolean sorted = arrivals.skip(1).allMatch(i -> sequences.getLong(i - 1) <= sequences.getLong(i));
        IntStream again = IntStream.range(0, results.size());
        return sorted
                ? again
                : again.boxed()
                        .sorted(Comparator.comparingLong(sequences::getLong))
                        .mapToInt(Integer::intValue);
    }

    @Override
    public void close() throws IOException {
        try (inputs) {
            results.close();
        }
    }
}
