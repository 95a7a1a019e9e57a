package io.dsfm.ratis.api.grpc;

import static io.grpc.Metadata.ASCII_STRING_MARSHALLER;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Maps;
import io.dsfm.ratis.api.call.Admission;
import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.CallOptions;
import io.dsfm.ratis.api.call.CallReporter;
import io.dsfm.ratis.api.call.Methods;
import io.dsfm.ratis.api.call.Refusal;
import io.dsfm.ratis.api.call.Tracing;
import io.dsfm.ratis.api.call.UnaryMethod;
import io.dsfm.ratis.api.token.TokenAuthenticator;
import io.dsfm.ratis.api.transport.Listener;
import io.dsfm.ratis.tls.Caller;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves the unary methods over gRPC, and refuses unknown ones. A call holds its permit from the arrival of its request
 * until the method has answered. Cancelling does not release it, because the group client still holds the request.
 *
 * <p>Threading: a call is handled on its connection's event loop, and answered on the thread that completes its future.
 */
record UnaryHandler(Methods methods, Admission admission) implements ServerCallHandler<byte[], byte[]> {

    private static final Map<String, Metadata.Key<String>> HEADERS = Maps.toMap(
            List.of(
                    TokenAuthenticator.HEADER,
                    CallOptions.KEY_HEADER,
                    CallOptions.RELEASE_HEADER,
                    CallOptions.SHARD_HEADER,
                    Tracing.PARENT_HEADER,
                    Tracing.STATE_HEADER),
            name -> Metadata.Key.of(name, ASCII_STRING_MARSHALLER));

    /** Returns the caller that the transport has authenticated. */
    static Caller caller(ServerCall<?, ?> call) {
        return Objects.requireNonNull(call.getAttributes().get(Listener.CALLER), "the connection has no caller");
    }

    static CallReporter reporter(Methods methods, ServerCall<?, ?> call, Metadata headers) {
        String name = call.getMethodDescriptor().getFullMethodName();
        return new CallReporter(methods, Tracing.Protocol.GRPC, name, header -> values(headers, header));
    }

    @Override
    public ServerCall.Listener<byte[]> startCall(ServerCall<byte[], byte[]> call, Metadata headers) {
        CallReporter reporter = reporter(methods, call, headers);
        call.request(2); // to notice a second message
        return new ServerCall.Listener<>() {
            private byte @Nullable [] request;
            private int messages;
            private boolean isComplete;

            @Override
            public void onMessage(byte[] message) {
                request = message;
                messages++;
            }

            @Override
            public void onCancel() {
                if (!isComplete) {
                    reporter.onAbandoned();
                }
            }

            @Override
            public void onHalfClose() {
                isComplete = true;
                byte[] received = request;
                request = null;
                UnaryMethod method = methods.find(call.getMethodDescriptor().getFullMethodName());
                Function<String, List<String>> values = header -> values(headers, header);
                try {
                    if (received == null || messages > 1) {
                        throw Refusal.invalid("a unary call needs exactly one request message");
                    }
                    run(call, method, values, received, reporter);
                } catch (Refusal refusal) {
                    answer(call, refusal.answer(), reporter);
                }
            }
        };
    }

    private void run(
            ServerCall<byte[], byte[]> call,
            @Nullable UnaryMethod method,
            Function<String, List<String>> headers,
            byte[] request,
            CallReporter reporter)
            throws Refusal {
        String name = call.getMethodDescriptor().getFullMethodName();
        if (method == null && headers.apply(CallOptions.KEY_HEADER).isEmpty()) {
            throw methods.unknown(name);
        }
        Deadline deadline = Context.current().getDeadline();
        CallOptions requested =
                CallOptions.parse(caller(call), headers, timeout(deadline)).withTrace(reporter.trace());
        Object connection = Objects.requireNonNullElse(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), call);
        Admission.Permit permit = admission.admit(connection, request.length);
        CallOptions options = requested.admittedBy(permit);
        CompletableFuture<Answer> attempt = method == null
                ? CompletableFuture.completedFuture(methods.unknown(name).answer())
                : method.call(request, options);
        if (options.key() != null) {
            attempt = attempt.thenCompose(answer -> methods.orFirstResult(
                    answer, name, options, earlier -> earlier.call(request, options.withTimeout(timeout(deadline)))));
        }
        attempt.thenAccept(answer -> {
            permit.close();
            answer(call, answer, reporter);
        });
    }

    private static void answer(ServerCall<byte[], byte[]> call, Answer answer, CallReporter reporter) {
        reporter.onAnswered(answer);
        if (!call.isCancelled()) {
            Replies.send(call, answer);
        }
    }

    static List<String> values(Metadata headers, String name) {
        Iterable<String> found = headers.getAll(HEADERS.get(name));
        return found == null ? List.of() : ImmutableList.copyOf(found);
    }

    private static @Nullable Duration timeout(@Nullable Deadline deadline) {
        return deadline == null ? null : Duration.ofNanos(deadline.timeRemaining(TimeUnit.NANOSECONDS));
    }
}
