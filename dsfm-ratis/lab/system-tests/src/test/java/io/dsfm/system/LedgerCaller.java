package io.dsfm.system;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.dsfm.service.wire.Envelope;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls the sample ledger's {@code Transfer} on an API port, with a stock client library. Thread-safe. */
interface LedgerCaller extends AutoCloseable {

    String SERVICE = LedgerProject.PACKAGE + ".Ledger/";
    String METHOD_NAME = SERVICE + "Transfer";
    String KEY = "idempotency-key";
    String OUTCOME = "dsfm-outcome";
    String SEQUENCE = "dsfm-sequence";

    record Transfer(long from, long to, long cents) {}

    record Receipt(long sequence, long remainingCents) {}

    /**
     * Makes one attempt.
     *
     * @throws IOException if the connection fails, or the node reports a temporary error
     */
    Receipt call(Transfer transfer, @Nullable String key) throws IOException, InterruptedException;

    @Override
    void close();

    /** Returns the value of a numeric field of a message. */
    static long field(byte[] message, int number) {
        try {
            List<Long> values =
                    UnknownFieldSet.parseFrom(message).getField(number).getVarintList();
            return values.isEmpty() ? 0 : values.get(0);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    /** The JDK's HTTP/1.1 client, which opens a connection for each concurrent call. */
    final class OverJson implements LedgerCaller {
        private static final Set<String> TEMPORARY =
                Set.of("resource_exhausted", "unavailable", "deadline_exceeded", "unknown");

        private final HttpClient client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .executor(Runnable::run)
                .build();
        private final int port;

        OverJson(int port) {
            this.port = port;
        }

        @Override
        public Receipt call(Transfer transfer, @Nullable String key) throws IOException, InterruptedException {
            HttpResponse<String> response = post(
                    METHOD_NAME,
                    "{\"from\": " + transfer.from + ", \"to\": " + transfer.to + ", \"cents\": " + transfer.cents + "}",
                    key);
            return new Receipt(
                    response.headers().firstValueAsLong(SEQUENCE).orElseThrow(),
                    body(response).get("remaining_cents").getAsLong());
        }

        /** Makes one attempt to query a balance, and fails like {@link #call}. */
        long balance(long account) throws IOException, InterruptedException {
            return body(post(SERVICE + "GetAccount", "{\"id\": " + account + "}", null))
                    .get("cents")
                    .getAsLong();
        }

        private HttpResponse<String> post(String method, String json, @Nullable String key)
                throws IOException, InterruptedException {
            HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/" + method))
                    .header("Content-Type", "application/json")
                    .header("Connect-Timeout-Ms", Long.toString(LedgerProject.TIMEOUT.toMillis()))
                    .POST(HttpRequest.BodyPublishers.ofString(json));
            if (key != null) {
                request.header(KEY, key);
            }
            HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                if (TEMPORARY.contains(body(response).get("code").getAsString())) {
                    throw new IOException(response.body());
                }
                throw new AssertionError(method + " " + json + ": " + response.body());
            }
            return response;
        }

        private static JsonObject body(HttpResponse<String> response) {
            return JsonParser.parseString(response.body()).getAsJsonObject();
        }

        @Override
        public void close() {
            // Before JDK 21, an HttpClient ends only when it is garbage collected.
        }
    }

    /** grpc-java, which uses its connections in turn. */
    final class OverGrpc implements LedgerCaller {
        private static final Set<Status.Code> TEMPORARY = Set.of(
                Status.Code.RESOURCE_EXHAUSTED,
                Status.Code.UNAVAILABLE,
                Status.Code.DEADLINE_EXCEEDED,
                Status.Code.UNKNOWN);
        private static final MethodDescriptor<byte[], byte[]> METHOD = MethodDescriptor.newBuilder(
                        new Bytes(), new Bytes())
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(METHOD_NAME)
                .build();

        private final List<ManagedChannel> channels;
        private final AtomicInteger turn = new AtomicInteger();

        OverGrpc(int port, int connections) {
            channels = Stream.<ManagedChannel>generate(() -> Grpc.newChannelBuilderForAddress(
                                    "127.0.0.1", port, InsecureChannelCredentials.create())
                            .disableRetry()
                            .build())
                    .limit(connections)
                    .toList();
        }

        @Override
        public Receipt call(Transfer transfer, @Nullable String key) throws IOException {
            Metadata headers = new Metadata();
            if (key != null) {
                headers.put(name(KEY), key);
            }
            AtomicReference<Metadata> trailers = new AtomicReference<>();
            Channel channel = ClientInterceptors.intercept(
                    channels.get(turn.getAndIncrement() % channels.size()),
                    MetadataUtils.newAttachHeadersInterceptor(headers),
                    MetadataUtils.newCaptureMetadataInterceptor(new AtomicReference<>(), trailers));
            byte[] input = LedgerLoad.request("Transfer", transfer.from, transfer.to, transfer.cents);
            try {
                byte[] reply = ClientCalls.blockingUnaryCall(
                        channel,
                        METHOD,
                        CallOptions.DEFAULT.withDeadlineAfter(LedgerProject.TIMEOUT.toSeconds(), TimeUnit.SECONDS),
                        Envelope.decode(ByteBuffer.wrap(input)).body());
                return new Receipt(Long.parseLong(trailers.get().get(name(SEQUENCE))), field(reply, 1));
            } catch (StatusRuntimeException e) {
                boolean isFromNode = e.getTrailers() != null && e.getTrailers().containsKey(name(OUTCOME));
                if (isFromNode && !TEMPORARY.contains(e.getStatus().getCode())) {
                    throw new AssertionError(transfer.toString(), e);
                }
                throw new IOException(e);
            }
        }

        private static Metadata.Key<String> name(String header) {
            return Metadata.Key.of(header, Metadata.ASCII_STRING_MARSHALLER);
        }

        @Override
        public void close() {
            channels.forEach(ManagedChannel::shutdownNow);
        }

        private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
            @Override
            public InputStream stream(byte[] message) {
                return new ByteArrayInputStream(message);
            }

            @Override
            public byte[] parse(InputStream message) {
                try {
                    return message.readAllBytes();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }
}
