package io.dsfm.ratis.api.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.protobuf.InvalidProtocolBufferException;
import io.dsfm.ratis.api.call.Admission;
import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.CallOptions;
import io.dsfm.ratis.api.call.CallReporter;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.api.call.UnaryMethod;
import io.dsfm.ratis.api.http.RequestSize;
import io.dsfm.ratis.api.token.TokenAuthenticator.Verdict;
import io.grpc.Status;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One call of the JSON API, from its accepted head to its response.
 *
 * <p>Threading: one step runs at a time, on the connection's event loop or, for a large message, on the worker.
 */
public final class JsonCall {

    /** Converting a message of this size takes well under a millisecond. */
    private static final int INLINE_BYTES_MAX = 8 << 10;

    /** Real JSON has more bytes per value. The densest would need a hundred times its size as objects. */
    private static final int BYTES_PER_VALUE = 8;

    private final JsonApi api;
    private final Object connection;
    private final String name;
    /** Null if the active version lacks the method. The call then has a key, which another version may have executed. */
    private final @Nullable UnaryMethod method;

    private final ContentType type;
    private final boolean isGzip;

    /** Replaces the caller in {@link #options} before the call runs; null if the port takes no tokens. */
    private final @Nullable CompletableFuture<Verdict> verdict;

    private final CallReporter reporter;
    private CallOptions options;
    private final long startNanos = System.nanoTime();
    /** The method of the latest attempt. */
    private @Nullable UnaryMethod called;

    JsonCall(
            JsonApi api,
            Object connection,
            String name,
            @Nullable UnaryMethod method,
            ContentType type,
            boolean isGzip,
            CallOptions options,
            @Nullable CompletableFuture<Verdict> verdict,
            CallReporter reporter) {
        this.verdict = verdict;
        this.reporter = reporter;
        this.api = api;
        this.connection = connection;
        this.name = name;
        this.method = method;
        this.type = type;
        this.isGzip = isGzip;
        this.options = options;
    }

    public RequestSize size() {
        return type.isJson() ? api.jsonSize() : api.protoSize();
    }

    /** Returns the time until the caller's deadline, or null if there is none. Refuses the call if it has passed. */
    public @Nullable Duration requireTimeLeft() throws Refusal {
        Duration timeout = options.timeout();
        if (timeout == null) {
            return null;
        }
        Duration left = timeout.minusNanos(System.nanoTime() - startNanos);
        if (left.isNegative() || left.isZero()) {
            throw new Refusal(
                    Status.Code.DEADLINE_EXCEEDED,
                    "the deadline passed before the call was forwarded: connect-timeout-ms=" + timeout.toMillis());
        }
        return left;
    }

    /**
     * Runs the call. Never blocks.
     *
     * @param eventLoop the thread that calls this method, and that calls {@code respond} exactly once
     */
    public void run(byte[] body, Executor eventLoop, Consumer<Response> respond) {
        // A health check is answered immediately. Under overload it must still be, or a probe would remove the node.
        boolean isProbe = name.startsWith("grpc.health.v1.Health/") && isInline(body);
        // A probe therefore gets an admission of its own, which has room for exactly this call.
        Admission admission = isProbe ? new Admission(1, Integer.MAX_VALUE) : api.admission();
        try {
            Admission.Permit permit = admission.admit(connection, body.length);
            options = options.admittedBy(permit);
            new Admitted(permit, eventLoop, respond).authenticate(body);
        } catch (Refusal e) {
            respond.accept(api.refuse(e, reporter));
        }
    }

    /** A response, and the answer that it tells the caller. */
    private record Encoded(Answer answer, Response response) {}

    /** The steps that run under a permit. The permit is kept until the answer, even if the caller has gone. */
    private final class Admitted {

        private final Admission.Permit permit;
        private final Executor eventLoop;
        private final Consumer<Response> respond;

        Admitted(Admission.Permit permit, Executor eventLoop, Consumer<Response> respond) {
            this.permit = permit;
            this.eventLoop = eventLoop;
            this.respond = respond;
        }

        void authenticate(byte[] body) {
            if (verdict == null) {
                start(body);
            } else if (!verdict.isDone()) {
                verdict.thenRun(() -> onEventLoop(() -> authenticate(body)));
            } else if (verdict.join().refusal() != null) {
                onAnswer(verdict.join().refusal().answer());
            } else {
                options = options.withCaller(verdict.join().caller());
                start(body);
            }
        }

        private void start(byte[] body) {
            if (isInline(body)) {
                forward(body);
            } else {
                api.worker().execute(() -> forward(body));
            }
        }

        private void forward(byte[] body) {
            CompletableFuture<Answer> attempt =
                    method == null ? completedFuture(api.methods().unknown(name).answer()) : attempt(method, body);
            if (options.key() != null) {
                Function<UnaryMethod, CompletableFuture<Answer>> repeat = earlier ->
                        completedFuture(earlier).thenComposeAsync(target -> attempt(target, body), api.worker());
                attempt = attempt.thenCompose(answer -> api.methods().orFirstResult(answer, name, options, repeat));
            }
            attempt.thenAccept(this::onAnswer);
        }

        private CompletableFuture<Answer> attempt(UnaryMethod target, byte[] body) {
            called = target;
            try {
                requireTimeLeft();
                byte[] request = decode(target, body);
                permit.reserve(Math.max(0, request.length - body.length));
                return target.call(request, options.withTimeout(requireTimeLeft()));
            } catch (Refusal e) {
                return completedFuture(e.answer());
            } catch (RuntimeException e) {
                return completedFuture(Answer.unknown(Status.Code.INTERNAL, "the API port failed: " + e));
            }
        }

        private void onAnswer(Answer answer) {
            int sizeBytes = answer.response().length;
            boolean isSlowToEncode = type.isJson() && sizeBytes > INLINE_BYTES_MAX;
            boolean isReserved = isSlowToEncode && permit.tryReserve(sizeBytes);
            if (isReserved) {
                api.worker().execute(() -> {
                    Encoded encoded = encode(answer);
                    onEventLoop(() -> finish(encoded));
                });
            } else { // an executed call cannot be refused, so one without a reservation slows down its connection
                onEventLoop(() -> finish(encode(answer)));
            }
        }

        private void onEventLoop(Runnable step) {
            try {
                eventLoop.execute(step);
            } catch (RejectedExecutionException e) {
                permit.close(); // the port has closed, and with it the connection
            }
        }

        private void finish(Encoded encoded) {
            permit.close();
            reporter.onAnswered(encoded.answer());
            respond.accept(encoded.response());
        }
    }

    private boolean isInline(byte[] body) {
        return !isGzip && (!type.isJson() || body.length <= INLINE_BYTES_MAX);
    }

    private byte[] decode(UnaryMethod target, byte[] body) throws Refusal {
        byte[] plain = isGzip && body.length > 0 ? size().gunzip(body, 0) : body;
        if (!type.isJson()) {
            return plain;
        }
        try {
            return target.json()
                    .parse(target.descriptor().getInputType(), type.text(plain), size().bytesMax() / BYTES_PER_VALUE);
        } catch (IllegalArgumentException e) {
            throw Refusal.invalid(String.valueOf(e.getMessage()));
        }
    }

    private Encoded encode(Answer answer) {
        if (!answer.isOk()) {
            return new Encoded(answer, Response.error(answer, Response.statusOfCall(answer)));
        }
        if (!type.isJson()) {
            return new Encoded(answer, Response.success(answer, ContentType.PROTO, answer.response()));
        }
        try {
            UnaryMethod source = sourceOf(answer);
            String json = source.json().format(source.descriptor().getOutputType(), answer.response());
            return new Encoded(answer, Response.success(answer, ContentType.JSON, (json + "\n").getBytes(UTF_8)));
        } catch (InvalidProtocolBufferException | RuntimeException e) {
            Answer failure = Answer.rejected(
                            Status.Code.INTERNAL,
                            "the call succeeded, but its response cannot be shown as JSON, only in binary Protobuf: "
                                    + e.getMessage(),
                            answer.sequence())
                    .withShard(answer.shard());
            return new Encoded(failure, Response.error(failure));
        }
    }

    /** A retry shows the first result with the fields of the version that produced it. */
    private UnaryMethod sourceOf(Answer answer) {
        boolean mayBeRetry = options.key() != null && answer.index() != Answer.NO_INDEX;
        UnaryMethod earlier = mayBeRetry ? api.methods().findAt(name, answer.index()) : null;
        return earlier != null ? earlier : Objects.requireNonNull(called);
    }
}
