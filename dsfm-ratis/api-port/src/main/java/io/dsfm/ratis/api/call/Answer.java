package io.dsfm.ratis.api.call;

import io.grpc.Status;

/**
 * How a unary call ended.
 *
 * @param code the status code
 * @param message what went wrong; empty if the code is OK
 * @param response the encoded response message; empty unless the code is OK
 * @param fate whether the call was executed
 * @param sequence the sequence of the call's input, or {@link #NO_SEQUENCE}
 */
public record Answer(Status.Code code, String message, byte[] response, Fate fate, long sequence) {

    /** The sequence of a query, and of a call that is not known to have been executed. */
    public static final long NO_SEQUENCE = 0;

    /** The response header or trailer that carries the sequence, if there is one. */
    public static final String SEQUENCE_HEADER = "dsfm-sequence";

    private static final byte[] NO_RESPONSE = new byte[0];

    /** Returns the answer to a call that succeeded. */
    public static Answer ok(byte[] response, long sequence) {
        return new Answer(Status.Code.OK, "", response, Fate.EXECUTED, sequence);
    }

    /** Returns the answer to a call that was executed and failed, for example because its handler rejected it. */
    public static Answer rejected(Status.Code code, String message, long sequence) {
        return new Answer(code, message, NO_RESPONSE, Fate.EXECUTED, sequence);
    }

    /** Returns the answer to a call that was not executed and never will be. */
    public static Answer notExecuted(Status.Code code, String message) {
        return new Answer(code, message, NO_RESPONSE, Fate.NOT_EXECUTED, NO_SEQUENCE);
    }

    /** Returns the answer to a call that may have been executed. */
    public static Answer unknown(Status.Code code, String message) {
        return new Answer(code, message, NO_RESPONSE, Fate.UNKNOWN, NO_SEQUENCE);
    }

    /** Whether the call succeeded. */
    public boolean isOk() {
        return code == Status.Code.OK;
    }

    /** Whether the answer has a sequence. */
    public boolean hasSequence() {
        return sequence != NO_SEQUENCE;
    }
}
