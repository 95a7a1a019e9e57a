package io.dsfm.ratis.api;

import static io.grpc.Metadata.ASCII_STRING_MARSHALLER;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.dsfm.ratis.config.HostPort;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A grpc-java client of one API port. */
final class Stub implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    private final ManagedChannel channel;

    Stub(HostPort address) {
        this(address, InsecureChannelCredentials.create());
    }

    Stub(HostPort address, ChannelCredentials credentials) {
        channel = NettyChannelBuilder.forAddress(address.host(), address.port(), credentials)
                .flowControlWindow(64 << 10)
                .directExecutor()
                .build();
    }

    static void eventually(String what, BooleanSupplier condition) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNanos > 0) {
                throw new AssertionError("timed out: " + what);
            }
            Thread.sleep(10);
        }
    }

    /** Sends one request; {@code headers} alternate between names and values. */
    Call call(String method, Message request, String... headers) {
        return call(method, request.toByteArray(), TIMEOUT, headers);
    }

    Call call(String method, byte[] request, Duration timeout, String... headers) {
        Call call = open(method, timeout, headers);
        call.grpc.sendMessage(request);
        call.grpc.halfClose();
        return call;
    }

    /** Starts a call. It reads one response ahead of {@link Call#next}. */
    Call open(String method, Duration timeout, String... headers) {
        Metadata metadata = new Metadata();
        for (int i = 0; i < headers.length; i += 2) {
            metadata.put(Metadata.Key.of(headers[i], ASCII_STRING_MARSHALLER), headers[i + 1]);
        }
        Call call = new Call(channel.newCall(
                MethodDescriptor.newBuilder(BYTES, BYTES)
                        .setFullMethodName(method)
                        .setType(MethodDescriptor.MethodType.UNKNOWN)
                        .build(),
                CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS)));
        call.grpc.start(call, metadata);
        call.grpc.request(1);
        return call;
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    /** A call, and what it has received. */
    static final class Call extends ClientCall.Listener<byte[]> {

        final ClientCall<byte[], byte[]> grpc;
        private final BlockingQueue<Object> received = new LinkedBlockingQueue<>();
        private final CompletableFuture<Status> status = new CompletableFuture<>();
        private volatile Metadata headers = new Metadata();
        private volatile Metadata trailers = new Metadata();

        Call(ClientCall<byte[], byte[]> grpc) {
            this.grpc = grpc;
        }

        @Override
        public void onHeaders(Metadata metadata) {
            headers = metadata;
        }

        @Override
        public void onMessage(byte[] message) {
            received.add(message);
        }

        @Override
        public void onClose(Status end, Metadata metadata) {
            trailers = metadata;
            status.complete(end);
            received.add(end);
        }

        /** Returns the next response, or null if the call has ended. Its deadline bounds the wait. */
        <M> @Nullable M poll(Parser<M> parser) throws InterruptedException, InvalidProtocolBufferException {
            if (received.take() instanceof byte[] message) {
                grpc.request(1);
                return parser.parseFrom(message);
            }
            return null;
        }

        <M> M next(Parser<M> parser) throws InterruptedException, InvalidProtocolBufferException {
            return Objects.requireNonNull(poll(parser), () -> "the call has ended: " + status.join());
        }

        Status status() {
            grpc.request(Integer.MAX_VALUE / 1_024);
            return status.join();
        }

        /** Returns the code and the outcome, such as "OK executed", and any advice about retries. */
        String end() {
            String end = status().getCode() + " " + trailer("dsfm-outcome");
            return trailer("dsfm-retry") == null ? end : end + ", retry " + trailer("dsfm-retry");
        }

        @Nullable
        String trailer(String name) {
            status.join();
            return trailers.get(Metadata.Key.of(name, ASCII_STRING_MARSHALLER));
        }

        @Nullable
        String header(String name) {
            return headers.get(Metadata.Key.of(name, ASCII_STRING_MARSHALLER));
        }

        long sequence() {
            return Long.parseLong(Objects.requireNonNull(trailer("dsfm-sequence")));
        }
    }
}
