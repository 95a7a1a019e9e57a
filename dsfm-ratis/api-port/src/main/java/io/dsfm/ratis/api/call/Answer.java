package io.dsfm.ratis.api.call;

import io.grpc.Status;
import java.util.function.BiConsumer;

/**
 * How a unary call ended.
 * @param message what went wrong; empty if the code is OK
 * @param response the encoded response message; empty unless the code is OK
 * @param sequence the sequence of the call's input, or {@link #NO_SEQUENCE}
 * @param index the index of the log entry that executed a service's command, or {@link #NO_INDEX}
 * @param isTooLarge whether the request exceeds a size limit; overload has the same code, but is temporary
 * @param shard the shard that the call was for; empty if the group is not sharded, or the call was not routed
 */
public record Answer(
        Status.Code code,
        String message,
        byte[] response,
        Fate fate,
        long sequence,
        long index,
        boolean isTooLarge,
        String shard) {

    /** The sequence of a query, and of a call that is not known to have been executed. */
    public static final long NO_SEQUENCE = 0;

    /** The index of a call that no log entry is known to have executed. */
    public static final long NO_INDEX = 0;

    /** The response header or trailer that carries the sequence, if there is one. */
    private static final String SEQUENCE_HEADER = "dsfm-sequence";

    private static final byte[] NO_RESPONSE = new byte[0];

    public static Answer ok(byte[] response, long sequence) {
        return new Answer(Status.Code.OK, "", response, Fate.EXECUTED, sequence, NO_INDEX, false, "");
    }

    /** Returns the answer to a call that was executed and failed, for example because its handler rejected it. */
    public static Answer rejected(Status.Code code, String message, long sequence) {
        return new Answer(code, message, NO_RESPONSE, Fate.EXECUTED, sequence, NO_INDEX, false, "");
    }

    /** Returns the answer to a call that was not executed and never will be. */
    public static Answer notExecuted(Status.Code code, String message) {
        return new Answer(code, message, NO_RESPONSE, Fate.NOT_EXECUTED, NO_SEQUENCE, NO_INDEX, false, "");
    }

    /** Returns the answer to a request that no retry can get past a size limit. */
    public static Answer tooLarge(String message) {
        return new Answer(
                Status.Code.RESOURCE_EXHAUSTED,
                message,
                NO_RESPONSE,
                Fate.NOT_EXECUTED,
                NO_SEQUENCE,
                NO_INDEX,
                true,
                "");
    }

    /** Returns the answer to a call that may have been executed. */
    public static Answer unknown(Status.Code code, String message) {
        return new Answer(code, message, NO_RESPONSE, Fate.UNKNOWN, NO_SEQUENCE, NO_INDEX, false, "");
    }

    public Answer withIndex(long value) {
        return new Answer(code, message, response, fate, sequence, value, isTooLarge, shard);
    }

    public Answer withShard(String name) {
        return new Answer(code, message, response, fate, sequence, index, isTooLarge, name);
    }

    public boolean isOk() {
        return code == Status.Code.OK;
    }

    /** Passes the name and value of each response header or trailer that describes the answer. */
    public void forEachHeader(BiConsumer<String, String> header) {
        header.accept(Fate.HEADER, fate.text());
        if (sequence != NO_SEQUENCE) {
            header.accept(SEQUENCE_HEADER, Long.toString(sequence));
        }
        if (!shard.isEmpty()) {
            header.accept(CallOptions.SHARD_HEADER, shard);
        }
        if (isTooLarge) {
            header.accept("dsfm-retry", "never");
            header.accept("grpc-retry-pushback-ms", "-1"); // stops the retry policy of a gRPC library
        }
    }
}
