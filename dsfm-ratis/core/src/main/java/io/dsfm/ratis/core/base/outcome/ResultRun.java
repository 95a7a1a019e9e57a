package io.dsfm.ratis.core.base.outcome;

import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import java.util.Arrays;

/**
 * Ordinary results with consecutive sequences, packed into the blocks of a {@link ResultWriter}. A result is ordinary
 * if a client's input without an idempotency key was executed, and it has a small output, no state digest and no
 * fallback.
 *
 * <p>Threading: immutable. The writer appends to the blocks, but never overwrites a result.
 */
public final class ResultRun implements OutcomeRun {
    /** The size limit of an encoded output. A larger one gets an array of its own, in an {@link Outcome}. */
    public static final int OUTPUT_BYTES_MAX = 1_024;

    // The fields of one result.
    static final int CLIENT_ID = 0;
    static final int SESSION_ID = 1;
    static final int NUMBER = 2;
    static final int INPUT_DIGEST = 3;
    static final int OUTPUT_DIGEST = 4;
    static final int CHAIN_DIGEST = 5;
    /** The output's offset in the upper half, and its length in the lower half. */
    static final int OUTPUT = 6;

    static final int FIELDS = 7;

    /**
     * What the results share.
     *
     * @param position the position of the result whose fields start at {@code fieldsOffset}
     * @param sequence the sequence of that result
     */
    record Header(
            long term,
            long logIndex,
            long timestampNanos,
            ReleaseLevel level,
            Owner owner,
            long position,
            long sequence,
            long[] fields,
            int fieldsOffset,
            byte[] outputs) {}

    private final Header header;
    private final long firstPosition;
    private final long lastPosition;

    ResultRun(Header header, long firstPosition, long lastPosition) {
        if (firstPosition < header.position || lastPosition < firstPosition) {
            throw new IllegalArgumentException("invalid range of results: from=" + firstPosition + ", through="
                    + lastPosition + ", accepted: from " + header.position);
        }
        this.header = header;
        this.firstPosition = firstPosition;
        this.lastPosition = lastPosition;
    }

    private long field(long position, int field) {
        return header.fields[header.fieldsOffset + (int) (position - header.position) * FIELDS + field];
    }

    @Override
    public long firstPosition() {
        return firstPosition;
    }

    @Override
    public long lastPosition() {
        return lastPosition;
    }

    @Override
    public OutcomeKind kind() {
        return OutcomeKind.EXECUTED;
    }

    @Override
    public long term() {
        return header.term;
    }

    @Override
    public long logIndex() {
        return header.logIndex;
    }

    @Override
    public long executedIndex() {
        return header.logIndex;
    }

    public long timestampNanos() {
        return header.timestampNanos;
    }

    @Override
    public ReleaseLevel level() {
        return header.level;
    }

    @Override
    public Owner owner() {
        return header.owner;
    }

    @Override
    public boolean isFallback() {
        return false;
    }

    @Override
    public long sequenceAt(long position) {
        return header.sequence + position - header.position;
    }

    public long clientIdAt(long position) {
        return field(position, CLIENT_ID);
    }

    public long sessionIdAt(long position) {
        return field(position, SESSION_ID);
    }

    public long numberAt(long position) {
        return field(position, NUMBER);
    }

    public long outputDigestAt(long position) {
        return field(position, OUTPUT_DIGEST);
    }

    @Override
    public long chainDigestAt(long position) {
        return field(position, CHAIN_DIGEST);
    }

    /** Returns the block that holds the outputs, as encoded by {@code Output}. It must not be modified. */
    public byte[] outputs() {
        return header.outputs;
    }

    /** Returns where an output starts in {@link #outputs}. */
    public int outputOffsetAt(long position) {
        return (int) (field(position, OUTPUT) >>> Integer.SIZE);
    }

    @Override
    public int outputBytesAt(long position) {
        return (int) field(position, OUTPUT);
    }

    @Override
    public int outputBytes() {
        return outputOffsetAt(lastPosition) + outputBytesAt(lastPosition) - outputOffsetAt(firstPosition);
    }

    @Override
    public Outcome at(long position) {
        int offset = outputOffsetAt(position);
        Response response = new Response(
                numberAt(position),
                header.logIndex,
                sequenceAt(position),
                header.timestampNanos,
                field(position, INPUT_DIGEST),
                outputDigestAt(position),
                Arrays.copyOfRange(header.outputs, offset, offset + outputBytesAt(position)));
        return new Outcome(
                OutcomeKind.EXECUTED,
                position,
                header.term,
                header.logIndex,
                clientIdAt(position),
                sessionIdAt(position),
                numberAt(position),
                0,
                0,
                response,
                chainDigestAt(position),
                0,
                header.level,
                header.owner,
                false);
    }

    /** Returns a range, which may extend to any position that {@link OutcomeListener#onResult} has reported. */
    @Override
    public ResultRun slice(long from, long through) {
        return from == firstPosition && through == lastPosition ? this : new ResultRun(header, from, through);
    }

    /** Compares the same fields as {@link Outcome#agreesWith}. */
    boolean agreesWith(ResultRun other, long position) {
        return term() == other.term()
                && logIndex() == other.logIndex()
                && timestampNanos() == other.timestampNanos()
                && sequenceAt(position) == other.sequenceAt(position)
                && outputDigestAt(position) == other.outputDigestAt(position)
                && clientIdAt(position) == other.clientIdAt(position)
                && sessionIdAt(position) == other.sessionIdAt(position)
                && numberAt(position) == other.numberAt(position);
    }

    @Override
    public String toString() {
        return "ResultRun[logIndex=" + logIndex() + ", positions=" + firstPosition + " to " + lastPosition + "]";
    }
}
