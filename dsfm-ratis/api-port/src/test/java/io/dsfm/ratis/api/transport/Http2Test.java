package io.dsfm.ratis.api.transport;

import static io.dsfm.ratis.api.transport.EchoPort.await;
import static io.dsfm.ratis.api.transport.EchoPort.note;
import static io.dsfm.ratis.api.transport.RawHttp2.GRPC;
import static io.dsfm.ratis.api.transport.RawHttp2.JSON;
import static io.dsfm.ratis.api.transport.RawHttp2.framed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.api.transport.echo.Note;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.handler.codec.http2.Http2Error;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** gRPC and JSON on HTTP/2. */
@Timeout(120)
final class Http2Test {

    private EchoPort port;
    private RawHttp2 client;

    @BeforeEach
    void start() throws IOException {
        port = new EchoPort();
        client = new RawHttp2(port.port());
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        port.close();
    }

    private Reply grpc(byte[] body, String... headers) throws IOException {
        return client.read(client.send(client.open(GRPC, headers), body, true));
    }

    @Test
    void aStockClientCallsWithAndWithoutCompression() throws Exception {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port.port())
                .usePlaintext()
                .build();
        try {
            Note note = note("x".repeat(60_000));
            for (CallOptions options : List.of(CallOptions.DEFAULT, CallOptions.DEFAULT.withCompression("gzip"))) {
                for (int i = 0; i < 20; i++) { // more than one flow-control window
                    assertThat(ClientCalls.blockingUnaryCall(channel, EchoPort.SAY, options, note))
                            .isEqualTo(note);
                }
                assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(
                                channel, EchoPort.SAY, options, note("x".repeat(3 << 20))))
                        .hasMessageStartingWith("RESOURCE_EXHAUSTED: request too large");
            }
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void grpcAndJsonStreamsInterleaveOnOneConnection() throws Exception {
        byte[] message = framed(note("binary"));
        int json = client.send(client.open(JSON), "{\"text\": ".getBytes(UTF_8), false);
        int grpc = client.send(client.open(GRPC), Arrays.copyOf(message, 3), false);
        int refused = client.open("text/plain");
        client.send(json, "\"text\"}".getBytes(UTF_8), true);
        client.send(grpc, Arrays.copyOfRange(message, 3, message.length), false);
        client.send(refused, new byte[10], true);
        client.send(grpc, new byte[0], true);

        client.read(json).assertEchoes("\"text\": \"text\"");
        client.read(refused).assertRefused(415, "invalid_argument", "text/plain");
        assertThat(client.read(grpc).body()).isEqualTo(message);
        assertThat(client.read(grpc).headers()).containsEntry("grpc-status", "0");
        assertThat(port.listener.incomingBytes()).isZero();
    }

    @Test
    void aBadGrpcRequestIsKnownNotToBeExecuted() throws Exception {
        byte[] message = framed(note("a"));
        byte[] twice = Arrays.copyOf(message, 2 * message.length);

        grpc(new byte[0]).assertGrpcRefused(Status.Code.INTERNAL, "exactly one");
        grpc(twice).assertGrpcRefused(Status.Code.INTERNAL, "exactly one");
        grpc(Arrays.copyOf(message, 6)).assertGrpcRefused(Status.Code.INTERNAL, "exactly one");
        grpc(framed(1, new byte[1])).assertGrpcRefused(Status.Code.INTERNAL, "compressed");
        grpc(framed(1, new byte[1]), "grpc-encoding", "gzip").assertGrpcRefused(Status.Code.INVALID_ARGUMENT, "gzip");
        grpc(message, "grpc-encoding", "100%").assertGrpcRefused(Status.Code.UNIMPLEMENTED, "100%25");
        grpc(message, "grpc-timeout", "5").assertGrpcRefused(Status.Code.INVALID_ARGUMENT, "grpc-timeout");
        grpc(message, "grpc-timeout", "0n").assertGrpcRefused(Status.Code.DEADLINE_EXCEEDED, "deadline");
        grpc(message, "origin", "https://a.example").assertGrpcRefused(Status.Code.PERMISSION_DENIED, "web pages");
        assertThat(port.calls).isEmpty();
        assertThat(port.counted).hasSize(9);
    }

    @Test
    void aLargeRequestIsRefusedByItsDeclaredLength() throws Exception {
        client.read(client.send(client.open(GRPC), new byte[] {0, -1, -1, -1, -1}, false))
                .assertGrpcRefused(Status.Code.RESOURCE_EXHAUSTED, "at least 4294967295 bytes");
        client.read(client.open(JSON, "content-length", "2000000"))
                .assertRefused(413, "resource_exhausted", "too large");
    }

    @Test
    void theTimeToReceiveARequestCountsAgainstItsDeadline() throws Exception {
        int id = client.open(GRPC, "grpc-timeout", "600S");
        client.ping();
        long openedNanos = System.nanoTime();
        await(() -> System.nanoTime() - openedNanos > Duration.ofMillis(100).toNanos());

        client.send(id, framed(note("late")), true);

        assertThat(port.nextCall().options().timeout()).isBetween(Duration.ofMinutes(8), Duration.ofMillis(599_900));
    }

    @Test
    void cancellingReturnsTheMemoryButKeepsThePermitOfACallInFlight() throws Exception {
        int arriving = client.send(client.open(JSON), new byte[1_000], false);
        int running = client.send(client.open(JSON), "{\"text\": \"hold\"}".getBytes(UTF_8), true);
        EchoPort.Call held = port.nextCall();
        assertThat(port.listener.incomingBytes()).isEqualTo(1_000);

        client.cancel(arriving);
        client.cancel(running);
        client.ping();

        assertThat(port.listener.incomingBytes()).isZero();
        assertThat(port.admission.calls()).isOne();
        held.echo();
        await(() -> port.admission.calls() == 0);
        assertThat(grpc(framed(note("still open"))).headers()).containsEntry("grpc-status", "0");
    }

    @Test
    void frequentPingsAreAllowed() throws Exception {
        for (int i = 0; i < 10; i++) {
            client.ping();
        }

        assertThat(grpc(framed(note("a"))).headers()).containsEntry("grpc-status", "0");
    }

    @Test
    void aReflectionStreamIsLimitedInSize() throws Exception {
        int id = client.open(GRPC, ":path", "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo");
        for (int i = 0; i < 5; i++) {
            client.send(id, framed(note("x".repeat(60_000))), false);
        }

        assertThat(client.readReset(id)).isEqualTo(Http2Error.ENHANCE_YOUR_CALM.code());
        assertThat(port.listener.incomingBytes()).isZero();
    }

    @Test
    void aGracefulShutdownFinishesTheCallsOfBothProtocols() throws Exception {
        int json = client.send(client.open(JSON), "{\"text\": \"hold\"}".getBytes(UTF_8), true);
        int grpc = client.open(GRPC);
        EchoPort.Call held = port.nextCall();

        port.listener.shutdown();
        client.readGoAway();
        client.ping();
        client.send(grpc, framed(note("a")), true);

        assertThat(client.read(grpc).headers()).containsEntry("grpc-status", "0");
        held.echo();
        client.read(json).assertEchoes("hold");
        client.close();
        assertThat(port.listener.awaitTermination(Duration.ofSeconds(60))).isTrue();
    }
}
