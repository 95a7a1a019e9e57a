package io.dsfm.ratis.bench;

import io.dsfm.ratis.client.Result;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.StateMachine;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Verifies a system's results by replaying the inputs on a local reference instance, in sequence order. Sequences must
 * have no gaps or duplicates, and replies and events must match byte for byte. Verification runs between rounds, so it
 * does not affect the measurements.
 *
 * <p>Threading: results arrive on any thread; one thread calls {@link #verify} while no request is in flight.
 *
 * <p>Failure: a failed request may or may not have been executed, so verification stops at the first failure.
 */
final class ResultCheck {

    private final String name;
    private final StateMachine reference;
    private final Queue<Answered> answered = new ConcurrentLinkedQueue<>();
    private final AtomicReference<@Nullable String> firstFailure = new AtomicReference<>();
    private final PlainResult expected = new PlainResult();
    private long verified;

    private record Answered(long clientId, byte[] input, Result result) {}

    /** Creates a check for the named system; {@code reference} must be in its initial state. */
    ResultCheck(String name, StateMachine reference) {
        this.name = name;
        this.reference = reference;
    }

    void onResult(long clientId, byte[] input, Result result) {
        answered.add(new Answered(clientId, input, result));
    }

    void onFailed(Throwable failure) {
        firstFailure.compareAndSet(null, failure.toString());
    }

    void onUnanswered(long count) {
        if (count > 0) {
            firstFailure.compareAndSet(null, count + " requests timed out after " + Workload.REQUEST_TIMEOUT);
        }
    }

    /**
     * Verifies the results that arrived since the last call.
     *
     * @throws BenchException if a result is wrong, which invalidates the whole run
     */
    void verify() {
        List<Answered> batch = new ArrayList<>();
        for (Answered next = answered.poll(); next != null; next = answered.poll()) {
            batch.add(next);
        }
        if (firstFailure.get() != null) {
            return;
        }
        batch.sort(Comparator.comparingLong(one -> one.result.sequence()));
        batch.forEach(this::verify);
    }

    private void verify(Answered one) {
        Result result = one.result;
        if (result.sequence() != verified + 1) {
            throw new BenchException("missing or duplicate result: system=" + name + ", expectedSequence="
                    + (verified + 1) + ", found=" + result.sequence());
        }
        Context context = new Context(result.index(), result.sequence(), result.timestampNanos(), one.clientId);
        expected.begin(context);
        reference.execute(context, ByteBuffer.wrap(one.input).asReadOnlyBuffer(), expected);
        Result wanted = expected.result(result.index(), result.sequence(), result.timestampNanos());
        if (!Arrays.equals(wanted.reply(), result.reply()) || !events(wanted).equals(events(result))) {
            throw new BenchException("wrong result: system=" + name + ", sequence=" + result.sequence()
                    + ", input=" + Arrays.toString(one.input) + ", reply=" + Arrays.toString(result.reply())
                    + ", expected=" + Arrays.toString(wanted.reply()));
        }
        verified++;
    }

    private static List<Map.Entry<Integer, ByteBuffer>> events(Result result) {
        return result.events().stream()
                .map(event -> Map.entry(event.type(), ByteBuffer.wrap(event.payload())))
                .toList();
    }

    long verified() {
        return verified;
    }

    /** The first request failure, or null if there was none. */
    @Nullable
    String firstFailure() {
        return firstFailure.get();
    }

    record Context(long index, long sequence, long timestampNanos, long clientId) implements InputContext {}
}
