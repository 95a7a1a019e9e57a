package io.dsfm.statemachine.testkit;

import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * What a {@link MaelstromMapping} makes of a request: an input, a query, or an immediate reply.
 *
 * <p>A reply is the body of a message, or an {@link #error}. The node adds {@code in_reply_to}. Unless the body has a {@code
 * type}, the node also adds that of the request, followed by {@code _ok}.
 *
 * <p>Threading: immutable.
 */
public final class MaelstromCall {

    /** Maelstrom's error for a request that the application rejected for a reason without a code of its own. */
    public static final int ABORT = 14;
    /** Maelstrom's error for a read or a compare-and-set of a missing key. */
    public static final int KEY_DOES_NOT_EXIST = 20;
    /** Maelstrom's error for a compare-and-set that found another value. */
    public static final int PRECONDITION_FAILED = 22;
    /** Maelstrom's error for a transaction that was aborted because of another one. */
    public static final int TXN_CONFLICT = 30;

    /** How a call is executed. */
    public enum Kind {
        /** Through the log, exactly once. */
        INPUT,
        /** As a linearizable query. */
        QUERY,
        /** Without the group. */
        IMMEDIATE
    }

    private final Kind kind;
    private final byte[] bytes;
    private final Function<byte[], Map<String, ?>> toReply;

    private MaelstromCall(Kind kind, byte[] bytes, Function<byte[], Map<String, ?>> toReply) {
        this.kind = kind;
        this.bytes = Objects.requireNonNull(bytes, "the input or query is null").clone();
        this.toReply = Objects.requireNonNull(toReply, "toReply is null");
    }

    /** Submits an input. {@code toReply} gets the state machine's reply. */
    public static MaelstromCall input(byte[] input, Function<byte[], Map<String, ?>> toReply) {
        return new MaelstromCall(Kind.INPUT, input, toReply);
    }

    /** Runs a linearizable query. {@code toReply} gets the state machine's answer. */
    public static MaelstromCall query(byte[] query, Function<byte[], Map<String, ?>> toReply) {
        return new MaelstromCall(Kind.QUERY, query, toReply);
    }

    /** Replies without the application, as to the request {@code topology}. */
    public static MaelstromCall immediate(Map<String, ?> reply) {
        return new MaelstromCall(Kind.IMMEDIATE, new byte[0], unused -> reply);
    }

    /** Returns an error reply. The constants of this class are definite errors: they promise that the request changed nothing. */
    public static Map<String, ?> error(int code, String text) {
        return Map.of("type", "error", "code", code, "text", text);
    }

    /** Returns how the call is executed. */
    public Kind kind() {
        return kind;
    }

    /** Returns the input or the query. It is empty for an immediate reply. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /** Returns the reply for the state machine's reply or answer. */
    public Map<String, ?> reply(byte[] result) {
        return toReply.apply(result);
    }
}
