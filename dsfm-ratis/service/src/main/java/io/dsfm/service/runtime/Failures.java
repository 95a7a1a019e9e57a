package io.dsfm.service.runtime;

import io.dsfm.service.Code;
import io.dsfm.service.Rejection;
import io.dsfm.service.wire.CallMessages.EncodedOutcome;
import io.dsfm.service.wire.CallMessages.Item;
import io.dsfm.service.wire.Reply;
import java.io.IOError;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/**
 * Decides the outcome of a call that throws.
 *
 * <p>Determinism: a reply never contains an exception's text, which may differ between JVMs.
 */
final class Failures {

    private static final int CAUSES_MAX = 64;
    private static final int MESSAGE_BYTES_MAX = 4096;
    private static final int UNKNOWN_NAME_BYTES_MAX = 100;
    /** The tags, the lengths and the code of a reply. */
    private static final int REPLY_OVERHEAD_BYTES = 16;
    /** Everything in the reply to {@code $Call} but the response or the rejection's message. */
    static final int RECEIPT_OVERHEAD_BYTES = 96 + UNKNOWN_NAME_BYTES_MAX;

    private static final String ELLIPSIS = "...";

    private final Logger log;
    private final int outputBytesMax;
    /** Long queries fail on other threads. */
    private final Map<String, Long> counts = new ConcurrentHashMap<>();

    Failures(Logger log, int outputBytesMax) {
        this.log = log;
        this.outputBytesMax = outputBytesMax;
    }

    /** Rethrows a nondeterministic error, even if a handler has wrapped it. */
    static void throwIfFatal(Throwable thrown) {
        Throwable cause = thrown;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++) {
            if (cause instanceof VirtualMachineError || cause instanceof LinkageError || cause instanceof IOError) {
                throw (Error) cause;
            }
            cause = cause.getCause();
        }
    }

    /** Returns the reply to a rejected call, which always fits into an output. */
    byte[] rejected(String method, Rejection rejection) {
        int bytesMax = Math.min(MESSAGE_BYTES_MAX, outputBytesMax - method.length() - REPLY_OVERHEAD_BYTES);
        String message = shorten(String.valueOf(rejection.getMessage()), bytesMax);
        return Reply.rejected(method, new Rejection(rejection.code(), message)).encode();
    }

    byte[] unknownMethod(String name) {
        return rejected(shownName(name), unimplemented(name));
    }

    /** Shortens the name of a method, which may be any text. */
    static String shownName(String name) {
        return shorten(name, UNKNOWN_NAME_BYTES_MAX);
    }

    static Rejection unimplemented(String name) {
        return new Rejection(
                Code.UNIMPLEMENTED, "the active version of the service has no such method: method=" + shownName(name));
    }

    /** Returns the message of a rejection, such that a receipt with it fits into an output. */
    String messageForReceipt(Rejection rejection) {
        int bytesMax = Math.min(MESSAGE_BYTES_MAX, outputBytesMax - RECEIPT_OVERHEAD_BYTES);
        return shorten(String.valueOf(rejection.getMessage()), bytesMax);
    }

    byte[] failedInput(String method, long sequence) {
        return rejected(method, internal(method, sequence));
    }

    static Rejection internal(String method, long sequence) {
        return internal(
                "the handler failed, and the call was rolled back: method=" + method + ", sequence=" + sequence);
    }

    byte[] failedQuery(String method) {
        return rejected(method, internal("the handler failed: method=" + method));
    }

    private static Rejection internal(String what) {
        return new Rejection(Code.INTERNAL, what + "; see the node's log for the exception");
    }

    void logFailedQuery(String method, Throwable cause) {
        long count = counts.merge(method + " " + cause.getClass().getName(), 1L, Long::sum);
        if (isLogged(count)) {
            log.warn("a query handler failed: method={}, count={}", method, count, cause);
        }
    }

    /** No client sees the rejection of a timer. */
    void logRejectedTimer(String type, long sequence, Rejection rejection) {
        long count = counts.merge(type + " " + rejection.code(), 1L, Long::sum);
        if (isLogged(count)) {
            log.info(
                    "a timer was rejected, and will not fire again: timer={}, sequence={}, count={}, code={}, message={}",
                    type,
                    sequence,
                    count,
                    rejection.code(),
                    shorten(String.valueOf(rejection.getMessage()), MESSAGE_BYTES_MAX));
        }
    }

    /** No handler sees the rejection of this call. */
    void logDroppedRejection(String peer, String method, EncodedOutcome outcome) {
        long count = counts.merge("call " + peer + " " + outcome.code(), 1L, Long::sum);
        if (isLogged(count)) {
            log.warn(
                    "a call was rejected, and has no @OnReply handler: peer={}, method={}, count={}, code={}, message={}",
                    peer,
                    method,
                    count,
                    outcome.code(),
                    outcome.message());
        }
    }

    void logUnresolved(String peer, Item call, String reason) {
        long count = counts.merge("unresolved " + peer, 1L, Long::sum);
        if (isLogged(count)) {
            log.warn(
                    "a call is unresolved: peer={}, method={}, number={}, count={}, reason={}; see 'dsfm calls'",
                    peer,
                    call.method(),
                    call.number(),
                    count,
                    shorten(reason, MESSAGE_BYTES_MAX));
        }
    }

    /** Limits the rate by count, since a state machine must not read the clock. */
    static boolean isLogged(long count) {
        return Long.bitCount(count) == 1;
    }

    static String shorten(String text, int bytesMax) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        if (bytes.length <= bytesMax) {
            return text;
        }
        int end = bytesMax - ELLIPSIS.length();
        while ((bytes[end] & 0xc0) == 0x80) {
            end--;
        }
        return new String(bytes, 0, end, StandardCharsets.UTF_8) + ELLIPSIS;
    }
}
