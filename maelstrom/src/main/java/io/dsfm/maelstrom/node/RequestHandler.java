package io.dsfm.maelstrom.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dsfm.maelstrom.protocol.ErrorCode;
import io.dsfm.maelstrom.protocol.Message;
import io.dsfm.maelstrom.workload.RequestException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Translates the requests of Maelstrom's clients into inputs and queries of the group, and sends the replies.
 *
 * <p>Threading: requests arrive on the reader thread. Any thread may send a reply.
 *
 * <p>Invariants: a request gets at most one reply, and none later than {@link #MARGIN_NANOS} after its deadline,
 * measured from when it was read. The client may have closed by then, and Maelstrom stops reading from a node that
 * writes to a closed client. Duplicates of the last {@link #REMEMBERED} requests are ignored.
 */
final class RequestHandler {

    private static final Logger LOG = LoggerFactory.getLogger(RequestHandler.class);
    private static final int REMEMBERED = 65_536;
    /** The maximum size of an input or query. */
    static final int INPUT_BYTES = 1 << 20;
    /**
     * The time that the DSFM client gets to report an expired deadline. Maelstrom's clients wait longer than the
     * deadline plus this margin.
     */
    private static final long MARGIN_NANOS = 150_000_000;
    /** How long to wait for the group when the request has a fallback reply. */
    private static final Duration FALLBACK_TIMEOUT = Duration.ofSeconds(1);

    private final String self;
    private final Group group;
    private final Translator translator;
    private final NodeOptions options;
    private final Outbox out;
    private final LongSupplier nanoClock;
    private final Set<RequestId> seen = new LinkedHashSet<>();
    private volatile boolean isClosed;

    private record RequestId(String client, long id) {}

    private record Call(RequestId requestId, long readNanos, Duration deadline) {}

    interface Group {
        CompletableFuture<byte[]> submit(byte[] input, Duration deadline);

        /** Runs a linearizable query and returns its result. */
        CompletableFuture<byte[]> query(byte[] query, Duration deadline);
    }

    /** {@code nanoClock} must be the monotonic clock that {@code out} uses. */
    RequestHandler(String self, Group group, NodeOptions options, Outbox out, LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        this.self = self;
        this.group = group;
        this.translator = options.application().newTranslator();
        this.options = options;
        this.out = out;
    }

    void onMessage(Message message) {
        long readNanos = nanoClock.getAsLong();
        ObjectNode body = message.body();
        JsonNode id = body.path("msg_id");
        if (body.has("in_reply_to")) {
            return; // a reply, but this node never calls clients
        }
        if (!id.canConvertToLong() || !id.isIntegralNumber()) {
            LOG.warn("ignoring a request without msg_id: src={}, type={}", message.source(), message.type());
            return;
        }
        RequestId requestId = new RequestId(message.source(), id.longValue());
        if (!seen.add(requestId)) {
            return;
        }
        if (seen.size() > REMEMBERED) {
            seen.remove(seen.iterator().next());
        }
        try {
            Translator.Work work = translator.translate(message.type(), body);
            serve(call(requestId, readNanos), work);
        } catch (RequestException e) {
            error(call(requestId, readNanos), e.code(), e.getMessage());
        }
    }

    private Call call(RequestId requestId, long readNanos) {
        return new Call(requestId, readNanos, options.deadline(translator.workload()));
    }

    private void serve(Call call, Translator.Work work) throws RequestException {
        if (work instanceof Translator.Local local) {
            reply(call, local.reply());
        } else if (work instanceof Translator.Update update) {
            group.submit(bounded(update.input()), call.deadline())
                    .whenComplete((reply, failure) -> onDone(call, update.answer(), true, reply, failure));
        } else if (work instanceof Translator.Attempt attempt) {
            Duration timeout = call.deadline().compareTo(FALLBACK_TIMEOUT) < 0 ? call.deadline() : FALLBACK_TIMEOUT;
            group.submit(bounded(attempt.input()), timeout)
                    .whenComplete((reply, failure) -> reply(call, resultOrFallback(attempt, reply, failure)));
        } else if (work instanceof Translator.Read read) {
            group.query(bounded(read.query()), call.deadline())
                    .whenComplete((reply, failure) -> onDone(call, read.answer(), false, reply, failure));
        }
    }

    private static ObjectNode resultOrFallback(Translator.Attempt attempt, byte[] reply, @Nullable Throwable failure) {
        if (failure == null) {
            try {
                return attempt.answer().reply(reply);
            } catch (RequestException e) {
                LOG.warn("the group returned an error, sending the fallback reply: {}", e.getMessage());
            }
        }
        return attempt.fallback();
    }

    private static byte[] bounded(byte[] input) throws RequestException {
        if (input.length > INPUT_BYTES) {
            throw new RequestException(
                    ErrorCode.MALFORMED_REQUEST,
                    "request too long: sizeBytes=" + input.length + ", accepted: up to " + INPUT_BYTES);
        }
        return input;
    }

    private void onDone(
            Call call, Translator.Answer answer, boolean isUpdate, byte[] reply, @Nullable Throwable failure) {
        if (failure != null) {
            if (!isUpdate && ErrorMapping.isFailureOfQuery(failure)) {
                translator.onQueryFailed(
                        String.valueOf(ErrorMapping.cause(failure).getMessage()));
            }
            // A failed read is always definite, because reads have no effect.
            ErrorCode code = isUpdate ? ErrorMapping.ofUpdate(failure) : ErrorCode.TEMPORARILY_UNAVAILABLE;
            error(call, code, ErrorMapping.cause(failure).getMessage());
            return;
        }
        try {
            reply(call, answer.reply(reply));
        } catch (RequestException e) {
            error(call, e.code(), e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("cannot decode result: {}", call.requestId(), e);
            error(call, ErrorCode.CRASH, "cannot decode the result");
        }
    }

    private void error(Call call, ErrorCode code, @Nullable String text) {
        reply(call, Message.error(code, String.valueOf(text)));
    }

    private void reply(Call call, ObjectNode body) {
        if (isClosed) {
            return;
        }
        RequestId requestId = call.requestId();
        long nowNanos = nanoClock.getAsLong();
        long expiryNanos = call.readNanos() + call.deadline().toNanos() + MARGIN_NANOS;
        if (nowNanos - expiryNanos > 0) {
            LOG.warn("dropping a reply after its deadline: {}, tookNanos={}", requestId, nowNanos - call.readNanos());
            return;
        }
        // The reply may queue behind traffic to other nodes, so the writer checks the expiry again.
        out.acceptUntil(new Message(self, requestId.client(), body.put("in_reply_to", requestId.id())), expiryNanos);
    }

    /** Suppresses all further replies. */
    void close() {
        isClosed = true;
    }
}
