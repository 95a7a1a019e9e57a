package io.dsfm.sample.matching.orderentry;

import java.nio.ByteBuffer;

/** The reply to an {@link EntryInput}, which says what the value means. */
public record Outcome(Status status, long value) {

    /** The position of a constant is its code. */
    public enum Status {
        DONE,
        MALFORMED,
        /** The sender is anonymous, or a bar does not come from an operator. */
        NOT_PERMITTED,
        /** Another process holds the lease, or another gateway serves the trader, and is alive. */
        HELD,
        /** Another process has taken over. */
        FENCED,
        /** An earlier step of this trader is missing, so this one was not executed. */
        OUT_OF_ORDER,
        /** The trader's open orders in the books are not those that order entry knows. */
        UNKNOWN_ORDERS,
        /** An earlier import of this trader has finished. */
        IMPORTED,
        /** The trader cannot be imported, because it has already traded through order entry. */
        IN_USE,
        /** A bar was set or lifted, but its caller has never had an order, so the name may be wrong. */
        DONE_BUT_UNKNOWN,
        /** The input may have been executed. Only a client concludes this. */
        UNKNOWN
    }

    public static Outcome of(Status status) {
        return new Outcome(status, 0);
    }

    public boolean isDone() {
        return status == Status.DONE;
    }

    @SuppressWarnings("EnumOrdinal")
    byte[] encode() {
        return Encoder.message(status.ordinal()).number(value).toBytes();
    }

    /**
     * Decodes the buffer's remaining bytes without changing its position.
     *
     * @throws IllegalArgumentException if the bytes are not an outcome
     */
    public static Outcome decode(ByteBuffer bytes) {
        Decoder in = new Decoder(bytes);
        return in.end(new Outcome(in.oneOf(Status.values()), in.number()));
    }
}
