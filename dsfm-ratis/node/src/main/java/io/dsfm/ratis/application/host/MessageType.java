package io.dsfm.ratis.application.host;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The messages between a node and a host process. Their encoding is in docs/reference/process-protocol.md. */
enum MessageType {
    /** To the host: the handshake, which names the variant and its settings. */
    HELLO(1),
    /** To the node: the handshake response. */
    WELCOME(2),
    /** To the host: execute an input. The response is {@link #OUTPUT}. */
    EXECUTE(3),
    /** To the host: fire a timer. The response is {@link #OUTPUT}. */
    TIMER(4),
    /** To the node: the state machine's output. */
    OUTPUT(5),
    /** To the host: run a query. The response is {@link #ANSWER}. */
    QUERY(6),
    /** To the node: a query's answer. */
    ANSWER(7),
    /** To the host: compute the state digest. The response is {@link #DIGEST_IS}. */
    DIGEST(8),
    /** To the node: the state digest. */
    DIGEST_IS(9),
    /** To the host: write a snapshot. The response is a series of {@link #PIECE} messages, then {@link #END}. */
    SNAPSHOT(10),
    /**
     * To the host: restore the snapshot that follows as {@link #PIECE} messages and {@link #END}. It may be from
     * another version. The response is {@link #DONE}.
     */
    RESTORE(11),
    /** Either direction: a chunk of a snapshot. */
    PIECE(12),
    /** Either direction: the end of a snapshot. */
    END(13),
    /** To the host: reset to the initial state. The response is {@link #DONE}. */
    RESET(14),
    /** To the node: success. */
    DONE(15),
    /** To the node, instead of the normal response: the state machine threw an exception. */
    FAILED(16),
    /** To the host: mark the current state for rollback. No response. */
    MARK(17),
    /** To the host: roll back to a mark. No response. */
    REVERT(18),
    /** To the host: discard earlier marks. No response. */
    FORGET(19),
    /** To the host: continue with the rules of another version. The response is {@link #DONE}. */
    VERSION(20),
    /** To the host: whether there is background work. The response is an {@link #ANSWER} of one byte. */
    HAS_WORK(21),
    /** To a host that accepted it in the handshake: a {@link #QUERY} that starts with its caller. */
    QUERY_AS(22),
    /** To a host that accepted it in the handshake: raise the id counters. The response is {@link #DONE}. */
    HISTORY_LOST(23),
    /** To a host that accepted it in the handshake: the output limit of the calls that follow. No response. */
    OUTPUT_LIMIT(24),
    /** To DSFM's own host: read a service's tables. The response is {@link #ANSWER}. */
    TABLES(41),
    /** To a {@link JointHost}: compare the inputs after a sequence. The response is {@link #DONE}. */
    COMPARE_AFTER(42),
    /** To a joint host: execute log entries. The responses are {@link #VERDICT} and {@link #EXECUTED}, then {@link #DONE}. */
    ENTRIES(43),
    /** From DSFM's own host, if the handshake allows it: an {@link #ANSWER} that starts with the query's measurement. */
    MEASURED_ANSWER(51),
    /** From a joint host: see {@link VerdictPublisher}. */
    VERDICT(52),
    /** From a joint host: it has executed an entry. */
    EXECUTED(53);

    /** In the flags of {@link #EXECUTE} and {@link #TIMER}: the output must include the state digest. */
    static final int DIGEST_FLAG = 1;

    /** In the same flags: the input is being replayed. Set only for a host that accepted it in the handshake. */
    static final int REPLAY_FLAG = 2;

    /** In the flags of {@link #OUTPUT}: the output is a fallback, and is followed by its cause in UTF-8. */
    static final int FALLBACK_FLAG = 4;

    /** In the flags of {@link #EXECUTE}: the caller precedes the input. Set only for a host that accepted it. */
    static final int CALLER_FLAG = 8;

    /** In the flags of {@link #EXECUTE} and {@link #TIMER}: the group has failed the call. Set only for a service. */
    static final int FAILED_FLAG = 16;

    /** In the flags of {@link #OUTPUT}, like {@link #MEASURED_ANSWER}: the call's measurement follows the digest. */
    static final int MEASURED_FLAG = 32;

    /** In the flags of an {@link #OUTPUT} that is no fallback: the description of a service's sent calls follows the output. */
    static final int SENT_CALLS_FLAG = 64;

    /** In the flags of {@link #OUTPUT_LIMIT}: the limit is from the log. */
    static final int LOGGED_FLAG = 1;
    /** In the same flags: the group has lifted the limit. */
    static final int LIFTED_FLAG = 2;

    private static final @Nullable MessageType[] BY_CODE = new @Nullable MessageType[Byte.MAX_VALUE];

    static {
        for (MessageType type : values()) {
            BY_CODE[type.code] = type;
        }
    }

    final int code;

    MessageType(int code) {
        this.code = code;
    }

    static MessageType of(int code) throws IOException {
        MessageType type = code < 0 || code >= BY_CODE.length ? null : BY_CODE[code];
        if (type == null) {
            throw new IOException("unknown message type: code=" + code + ", accepted: 1 to " + OUTPUT_LIMIT.code
                    + ", or " + TABLES.code);
        }
        return type;
    }
}
