package io.dsfm.ratis.api.transport;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors;
import com.google.protobuf.InvalidProtocolBufferException;
import io.dsfm.ratis.api.call.Admission;
import io.dsfm.ratis.api.call.Answer;
import io.dsfm.ratis.api.call.CallOptions;
import io.dsfm.ratis.api.call.Methods;
import io.dsfm.ratis.api.call.UnaryMethod;
import io.dsfm.ratis.api.transport.echo.EchoProto;
import io.dsfm.ratis.api.transport.echo.Note;
import io.dsfm.ratis.config.Api;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.tls.NodeTls;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A listener whose only method echoes its request. The text "hold" is answered when the test says so, "large" gets a
 * large response, and "reject CODE" is rejected.
 */
final class EchoPort implements Methods, AutoCloseable {

    static final String NAME = "echo.Echo/Say";
    static final int WAIT_SECONDS = 60;
    static final int LARGE_BYTES = 256 << 10;
    static final long SEQUENCE = 7;
    static final Limits DEFAULTS = Limits.of(Api.at(new HostPort("127.0.0.1", 1)), NodeConfig.Limits.DEFAULT);
    static final MethodDescriptor<Note, Note> SAY = MethodDescriptor.<Note, Note>newBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName(NAME)
            .setRequestMarshaller(ProtoUtils.marshaller(Note.getDefaultInstance()))
            .setResponseMarshaller(ProtoUtils.marshaller(Note.getDefaultInstance()))
            .build();

    /** A call that reached the method. */
    record Call(Note request, CallOptions options, CompletableFuture<Answer> answer) {

        void echo() {
            answer.complete(Answer.ok(request.toByteArray(), SEQUENCE));
        }
    }

    final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();
    final BlockingQueue<Answer> counted = new LinkedBlockingQueue<>();
    final Admission admission;
    final Listener listener;

    EchoPort() throws IOException {
        this(DEFAULTS, 100, null);
    }

    EchoPort(Limits limits, int callsMax, @Nullable NodeTls tls) throws IOException {
        admission = new Admission(callsMax, 32 << 20);
        ServerServiceDefinition service = ServerServiceDefinition.builder("echo.Echo")
                .addMethod(SAY, (call, headers) -> startGrpc(call))
                .build();
        listener = new Listener(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                tls,
                caller -> caller,
                null,
                limits,
                this,
                admission,
                server -> {
                    server.addService(service);
                    server.addService(ProtoReflectionServiceV1.newInstance());
                });
    }

    static Note note(String text) {
        return Note.newBuilder().setText(text).build();
    }

    static void await(BooleanSupplier condition) {
        long endNanos = System.nanoTime() + SECONDS.toNanos(WAIT_SECONDS);
        while (!condition.getAsBoolean()) {
            assertThat(endNanos - System.nanoTime()).as("time left to wait").isPositive();
            LockSupport.parkNanos(1_000_000);
        }
    }

    int port() {
        return listener.port();
    }

    Call nextCall() throws InterruptedException {
        return Objects.requireNonNull(calls.poll(WAIT_SECONDS, SECONDS));
    }

    @Override
    public @Nullable UnaryMethod find(String fullName) {
        Descriptors.MethodDescriptor say =
                EchoProto.getDescriptor().getServices().get(0).getMethods().get(0);
        return fullName.equals(NAME) ? new UnaryMethod(say, this::call) : null;
    }

    @Override
    public List<String> names() {
        return List.of(NAME);
    }

    @Override
    public void onAnswered(Answer answer, long elapsedNanos) {
        counted.add(answer);
    }

    private CompletableFuture<Answer> call(byte[] request, CallOptions options) {
        Call call;
        try {
            call = new Call(Note.parseFrom(request), options, new CompletableFuture<>());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException(e);
        }
        calls.add(call);
        String text = call.request().getText();
        if (text.startsWith("reject ")) {
            Status.Code code = Status.Code.valueOf(text.substring("reject ".length()));
            call.answer().complete(Answer.rejected(code, "no \"way\"\n", SEQUENCE));
        } else if (text.equals("large")) {
            call.answer().complete(Answer.ok(note("x".repeat(LARGE_BYTES)).toByteArray(), SEQUENCE));
        } else if (!text.equals("hold")) {
            call.echo();
        }
        return call.answer();
    }

    private ServerCall.Listener<Note> startGrpc(ServerCall<Note, Note> call) {
        Deadline deadline = Context.current().getDeadline();
        CallOptions options = new CallOptions(
                Objects.requireNonNull(call.getAttributes().get(Listener.CALLER)),
                null,
                null,
                deadline == null ? null : Duration.ofNanos(deadline.timeRemaining(TimeUnit.NANOSECONDS)));
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Note request) {
                call(request.toByteArray(), options).thenAccept(answer -> {
                    call.sendHeaders(new Metadata());
                    call.sendMessage(SAY.parseResponse(new ByteArrayInputStream(answer.response())));
                    call.close(Status.OK, new Metadata());
                });
            }
        };
    }

    @Override
    public void close() {
        listener.close();
    }
}
