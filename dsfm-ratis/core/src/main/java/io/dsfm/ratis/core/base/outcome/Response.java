package io.dsfm.ratis.core.base.outcome;

import io.dsfm.statemachine.Digest64;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The output of one request. Sessions cache it so that a retry gets the same response.
 *
 * @param requestNumber the client's request number, or a timer's id
 * @param index the index of the entry that consumed the request number, which decides when the response is final
 * @param sequence the input's sequence, or 0 if the request was skipped
 * @param inputDigest detects a request number that is reused for a different input
 * @param outputDigest 0 if the request was skipped
 * @param output encoded by {@code Output}; empty if the request was skipped
 * @param resultIndex the index of the entry that executed the input. It is below {@code index} if an earlier request
 *     with the same idempotency key did
 * @param refusal why the request was skipped because of its idempotency key, or null
 */
public record Response(
        long requestNumber,
        long index,
        long sequence,
        long timestampNanos,
        long inputDigest,
        long outputDigest,
        byte[] output,
        long resultIndex,
        @Nullable OutcomeKind refusal) {

    /** The order is persisted and must not change. */
    private static final List<OutcomeKind> REFUSALS = List.of(OutcomeKind.KEY_REUSED, OutcomeKind.KEY_TABLE_FULL);

    /** Creates the response to a request that the entry at {@code index} executed, or that its client abandoned. */
    public Response(
            long requestNumber,
            long index,
            long sequence,
            long timestampNanos,
            long inputDigest,
            long outputDigest,
            byte[] output) {
        this(requestNumber, index, sequence, timestampNanos, inputDigest, outputDigest, output, index, null);
    }

    /** Returns the same result as the response to a later request. */
    public Response repeatedAs(long number, long entryIndex) {
        return new Response(
                number, entryIndex, sequence, timestampNanos, inputDigest, outputDigest, output, resultIndex, null);
    }

    /** Whether the request consumed its number without a result, because it was abandoned or refused. */
    public boolean isSkipped() {
        return sequence == 0;
    }

    public long digest() {
        long digest = digest(requestNumber, index, sequence, timestampNanos, inputDigest, outputDigest);
        // Without idempotency keys, the digest must equal that of versions that predate them.
        return resultIndex == index && refusal == null
                ? digest
                : Digest64.append(Digest64.append(digest, resultIndex), refusalCode());
    }

    /** Returns the digest of a response that is unaffected by idempotency keys. */
    public static long digest(
            long number, long index, long sequence, long timestampNanos, long inputDigest, long outputDigest) {
        long digest = Digest64.append(Digest64.mix(number), index);
        digest = Digest64.append(Digest64.append(digest, sequence), timestampNanos);
        return Digest64.append(Digest64.append(digest, inputDigest), outputDigest);
    }

    /** Returns the code of {@link #refusal} in snapshots. */
    public int refusalCode() {
        return refusal == null ? 0 : REFUSALS.indexOf(refusal) + 1;
    }

    public static @Nullable OutcomeKind refusalOf(int code) throws IOException {
        if (code < 0 || code > REFUSALS.size()) {
            throw new IOException(
                    "unknown refusal in a cached response: code=" + code + ", accepted: 0 to " + REFUSALS.size());
        }
        return code == 0 ? null : REFUSALS.get(code - 1);
    }

    /** Compares the content of the output, since a cached response is rebuilt each time that it is read. */
    @Override
    public boolean equals(Object object) {
        return object instanceof Response other
                && agreesWith(other)
                && inputDigest == other.inputDigest
                && refusal == other.refusal
                && Arrays.equals(output, other.output);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(digest());
    }

    /** Whether the client would see the same response, judged by digest. */
    boolean agreesWith(Response other) {
        return requestNumber == other.requestNumber
                && index == other.index
                && resultIndex == other.resultIndex
                && sequence == other.sequence
                && timestampNanos == other.timestampNanos
                && outputDigest == other.outputDigest;
    }
}
