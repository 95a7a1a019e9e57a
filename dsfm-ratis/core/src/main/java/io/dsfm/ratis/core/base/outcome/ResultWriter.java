package io.dsfm.ratis.core.base.outcome;

import io.dsfm.ratis.core.base.log.InputReader;
import org.jspecify.annotations.Nullable;

/**
 * Packs a replica's ordinary results into {@link ResultRun}s. Consecutive runs share blocks, so that a result creates no
 * object. Blocks are not reused: the garbage collector frees one when no run refers to it.
 *
 * <p>Threading: the replica's thread.
 */
public final class ResultWriter {

    /** Describes the result that is being appended. */
    public interface Cursor {
        long term();

        long index();

        long timestampNanos();

        long position();

        long sequence();

        long chainDigest();
    }

    // Blocks double up to these sizes, so that a short-lived replica stays cheap.
    private static final int FIELDS_MAX = 512 * ResultRun.FIELDS;
    private static final int BYTES_MAX = 32 * ResultRun.OUTPUT_BYTES_MAX;

    private final Cursor cursor;
    private long[] fields = new long[8 * ResultRun.FIELDS];
    private int fieldsEnd;
    private byte[] outputs = new byte[ResultRun.OUTPUT_BYTES_MAX];
    private int outputsEnd;
    /** The start of the run that the next result may extend, or null. */
    private @Nullable ResultRun start;

    public ResultWriter(Cursor cursor) {
        this.cursor = cursor;
    }

    /** Makes the next result start a new run. Required before each entry, and around any other kind of outcome. */
    public void endRun() {
        start = null;
    }

    /**
     * Appends the result at the cursor's position.
     *
     * @param output holds the encoded output in its first {@code length} bytes
     * @return the start of the result's run
     */
    public ResultRun append(InputReader request, long inputDigest, long outputDigest, byte[] output, int length) {
        reserve(length);
        ResultRun run = start;
        if (run == null || run.level() != request.level() || !run.owner().equals(request.owner())) {
            run = begin(request);
            start = run;
        }
        int at = fieldsEnd;
        fields[at + ResultRun.CLIENT_ID] = request.clientId();
        fields[at + ResultRun.SESSION_ID] = request.sessionId();
        fields[at + ResultRun.NUMBER] = request.requestNumber();
        fields[at + ResultRun.INPUT_DIGEST] = inputDigest;
        fields[at + ResultRun.OUTPUT_DIGEST] = outputDigest;
        fields[at + ResultRun.CHAIN_DIGEST] = cursor.chainDigest();
        fields[at + ResultRun.OUTPUT] = (long) outputsEnd << Integer.SIZE | length;
        System.arraycopy(output, 0, outputs, outputsEnd, length);
        fieldsEnd += ResultRun.FIELDS;
        outputsEnd += length;
        return run;
    }

    private void reserve(int length) {
        if (fieldsEnd == fields.length) {
            fields = new long[Math.min(2 * fields.length, FIELDS_MAX)];
            fieldsEnd = 0;
            endRun();
        }
        if (length > outputs.length - outputsEnd) {
            outputs = new byte[Math.min(2 * outputs.length, BYTES_MAX)];
            outputsEnd = 0;
            endRun();
        }
    }

    private ResultRun begin(InputReader request) {
        ResultRun.Header header = new ResultRun.Header(
                cursor.term(),
                cursor.index(),
                cursor.timestampNanos(),
                request.level(),
                request.owner(),
                cursor.position(),
                cursor.sequence(),
                fields,
                fieldsEnd,
                outputs);
        return new ResultRun(header, cursor.position(), cursor.position());
    }
}
