package io.dsfm.ratis.api.grpc;

import static io.grpc.Metadata.ASCII_STRING_MARSHALLER;

import io.dsfm.ratis.api.call.Answer;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Writes an {@link Answer} as gRPC's headers, message and trailers. */
final class Replies {

    /** Creating a key validates its name. There are only a few. */
    private static final Map<String, Metadata.Key<String>> KEYS = new ConcurrentHashMap<>();

    /** Stock clients discard trailers of more than 8 KiB, and the outcome with them. */
    private static final int DESCRIPTION_BYTES_MAX = 7_000;

    private Replies() {}

    /**
     * Ends a unary call. A success has its outcome in the headers too, which a client sees even if it then rejects the
     * response as too large. A failure has only trailers, because a client's retry policy stops at the first headers.
     */
    static void send(ServerCall<byte[], byte[]> call, Answer answer) {
        if (answer.isOk()) {
            call.sendHeaders(metadata(answer));
            call.sendMessage(answer.response());
            call.close(Status.OK, metadata(answer));
        } else {
            fail(call, answer);
        }
    }

    /** Ends a call of any kind with an error. */
    static void fail(ServerCall<?, ?> call, Answer answer) {
        call.close(status(answer.code(), answer.message()), metadata(answer));
    }

    /** Returns a status whose description fits into the trailers once it is percent-encoded. */
    static Status status(Status.Code code, String message) {
        int bytes = 0;
        for (int i = 0; i < message.length(); i = message.offsetByCodePoints(i, 1)) {
            bytes += encodedBytes(message.codePointAt(i));
            if (bytes > DESCRIPTION_BYTES_MAX) {
                return code.toStatus().withDescription(message.substring(0, i) + "...");
            }
        }
        return code.toStatus().withDescription(message);
    }

    private static int encodedBytes(int codePoint) {
        if (codePoint >= ' ' && codePoint < '~' && codePoint != '%') {
            return 1;
        }
        return 3 * (codePoint < 0x80 ? 1 : codePoint < 0x800 ? 2 : codePoint < 0x10000 ? 3 : 4);
    }

    private static Metadata metadata(Answer answer) {
        Metadata metadata = new Metadata();
        answer.forEachHeader((name, value) ->
                metadata.put(KEYS.computeIfAbsent(name, key -> Metadata.Key.of(key, ASCII_STRING_MARSHALLER)), value));
        return metadata;
    }
}
