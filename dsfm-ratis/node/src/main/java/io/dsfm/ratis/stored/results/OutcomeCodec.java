package io.dsfm.ratis.stored.results;

import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.base.outcome.ResultRun;
import io.dsfm.ratis.core.base.replica.OutputReader;
import io.dsfm.ratis.stream.ResultCodec;
import io.dsfm.statemachine.Digest64;
import java.util.Arrays;

/**
 * Encodes an instance's outcome as a result record.
 *
 * <p>Threading: stateless.
 */
public final class OutcomeCodec {

    /** Exceeds the size of the record for any result in a {@link ResultRun}, since a record omits the timer count. */
    public static final int RUN_RECORD_BYTES_MAX = ResultCodec.HEADER_BYTES + ResultRun.OUTPUT_BYTES_MAX;

    private OutcomeCodec() {}

    /** Encodes one result of a run at the start of {@code record}, and returns its size. */
    public static int encode(ResultRun run, long position, byte[] record) {
        int offset = run.outputOffsetAt(position);
        int resultBytes = OutputReader.resultBytes(run.outputs(), offset);
        System.arraycopy(run.outputs(), offset, record, ResultCodec.HEADER_BYTES, resultBytes);
        int sizeBytes = ResultCodec.HEADER_BYTES + resultBytes;
        ResultCodec.writeHeader(
                record,
                sizeBytes,
                run.sequenceAt(position),
                run.logIndex(),
                run.timestampNanos(),
                run.clientIdAt(position),
                run.numberAt(position),
                run.chainDigestAt(position));
        return sizeBytes;
    }

    /** Whether a record proves that this chain digest preceded it. It cannot if its input scheduled or canceled a timer. */
    public static boolean follows(byte[] record, long previousChainDigest) {
        // The padding is the omitted timer count.
        byte[] output = Arrays.copyOfRange(record, ResultCodec.HEADER_BYTES, record.length + Integer.BYTES);
        long outputDigest = Digest64.append(Digest64.EMPTY, output, 0, output.length);
        return Digest64.append(previousChainDigest, outputDigest) == ResultCodec.chainDigest(record);
    }

    /** Encodes an outcome, which must be a new result. */
    public static byte[] encode(Outcome outcome) {
        Response response = outcome.response();
        if (!outcome.isNewResult() || response == null) {
            throw new IllegalArgumentException("not a new result: outcome=" + outcome);
        }
        int resultBytes = OutputReader.resultBytes(response.output());
        byte[] record = new byte[ResultCodec.HEADER_BYTES + resultBytes];
        System.arraycopy(response.output(), 0, record, ResultCodec.HEADER_BYTES, resultBytes);
        ResultCodec.writeHeader(
                record,
                record.length,
                response.sequence(),
                response.index(),
                response.timestampNanos(),
                outcome.clientId(),
                outcome.number(),
                outcome.chainDigest());
        return record;
    }
}
