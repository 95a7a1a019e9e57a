package io.dsfm.ratis.api.transport;

import static io.dsfm.ratis.api.transport.EchoPort.DEFAULTS;
import static io.dsfm.ratis.api.transport.EchoPort.await;
import static io.dsfm.ratis.api.transport.EchoPort.note;
import static io.dsfm.ratis.api.transport.RawHttp1.JSON;
import static io.dsfm.ratis.api.transport.RawHttp1.POST;
import static io.dsfm.ratis.api.transport.RawHttp1.say;
import static io.dsfm.ratis.api.transport.RawHttp2.GRPC;
import static io.dsfm.ratis.api.transport.RawHttp2.framed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import io.netty.handler.codec.http2.Http2Error;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What too many, too slow and inattentive clients can take from the port. */
@Timeout(120)
final class LimitsTest {

    private static final Duration SHORT = Duration.ofMillis(200);
    private static final Duration LONG = Duration.ofHours(1);

    private static EchoPort port(int connections, long bytes, Duration request, Duration idle) throws IOException {
        return new EchoPort(
                new Limits(connections, DEFAULTS.message(), DEFAULTS.json(), bytes, 1 << 20, request, idle), 2, null);
    }

    @Test
    void aBusyConnectionIsToldOfAShutdownBeforeItIsClosed() throws Exception {
        try (EchoPort port = port(10, 1 << 20, LONG, LONG);
                RawHttp1 silent = new RawHttp1(port.port());
                RawHttp1 client = new RawHttp1(port.port())) {
            client.send(RawHttp1.say("before")).read().assertEchoes("before");

            port.listener.shutdown();
            assertThat(silent.isEnded()).isTrue(); // the shutdown has reached the connections

            Reply reply;
            do {
                reply = client.send(RawHttp1.say("during")).read();
                reply.assertEchoes("during");
            } while (!"close".equals(reply.headers().get("connection")));
            assertThat(client.isEnded()).isTrue();
        }
    }

    @Test
    void callsBeyondTheLimitAreRefusedRatherThanQueued() throws Exception {
        try (EchoPort port = port(10, 1 << 20, LONG, LONG);
                RawHttp2 client = new RawHttp2(port.port());
                RawHttp1 other = new RawHttp1(port.port())) {
            byte[] hold = "{\"text\": \"hold\"}".getBytes(UTF_8);
            int first = client.send(client.open(RawHttp2.JSON), hold, true);
            client.send(client.open(RawHttp2.JSON), hold, true);

            client.read(client.send(client.open(RawHttp2.JSON), hold, true))
                    .assertRefused(429, "resource_exhausted", "api.max-calls=2");
            other.send(say("a")).read().assertRefused(429, "resource_exhausted", "api.max-calls=2");
            port.nextCall().echo();
            client.read(first).assertEchoes("hold");
            other.send(say("b")).read().assertEchoes("b");
        }
    }

    @Test
    void aConnectionBeyondTheLimitIsToldSo() throws Exception {
        try (EchoPort port = port(1, 1 << 20, LONG, LONG)) {
            RawHttp2 first = new RawHttp2(port.port());
            try (RawHttp1 http1 = new RawHttp1(port.port());
                    RawHttp2 http2 = new RawHttp2(port.port());
                    RawHttp2 patient = new RawHttp2(port.port())) {
                http1.send(say("a")).read().assertRefused(429, "resource_exhausted", "api.max-connections=1");
                assertThat(http1.isEnded()).isTrue();
                http2.read(http2.open(GRPC)).assertGrpcRefused(Status.Code.RESOURCE_EXHAUSTED, "api.max-connections");
                http2.readGoAway();

                first.send(first.open(GRPC), new byte[1], false);
                await(() -> port.listener.incomingBytes() > 0);
                first.close();
                await(() -> port.listener.incomingBytes() == 0);

                assertThat(patient.read(patient.send(patient.open(GRPC), framed(note("a")), true))
                                .headers())
                        .containsEntry("grpc-status", "0");
            }
        }
    }

    @Test
    void aRequestThatFitsTheBudgetIsServedAndALargerOneIsNotOverload() throws Exception {
        try (EchoPort port = port(10, 50_000, LONG, LONG);
                RawHttp2 client = new RawHttp2(port.port())) {
            assertThat(sendInPieces(client, 49_000).headers()).containsEntry("grpc-status", "0");
            sendInPieces(client, 60_000).assertGrpcRefused(Status.Code.RESOURCE_EXHAUSTED, "too large");
        }
    }

    private static Reply sendInPieces(RawHttp2 client, int size) throws Exception {
        byte[] message = framed(note("x".repeat(size)));
        int stream = client.open(GRPC);
        for (int start = 0; start < message.length; start += 4_000) {
            int end = Math.min(start + 4_000, message.length);
            client.send(stream, Arrays.copyOfRange(message, start, end), end == message.length);
        }
        return client.read(stream);
    }

    @Test
    void incompleteRequestsShareABudgetAndDoNotKeepSmallCallsOut() throws Exception {
        try (EchoPort port = port(10, 50_000, LONG, LONG);
                RawHttp2 slow = new RawHttp2(port.port());
                RawHttp2 quick = new RawHttp2(port.port())) {
            byte[] part = Arrays.copyOf(framed(note("x".repeat(60_000))), 16_000);
            int last = 0;
            for (int i = 0; i < 4; i++) {
                last = slow.send(slow.open(GRPC), part, false);
            }
            slow.read(last).assertGrpcRefused(Status.Code.RESOURCE_EXHAUSTED, "limitBytes=50000");
            for (int i = 0; i < 200; i++) {
                last = slow.open(GRPC);
            }

            slow.read(last).assertGrpcRefused(Status.Code.RESOURCE_EXHAUSTED, "limitBytes=50000");
            assertThat(slow.readReset(last)).isEqualTo(Http2Error.NO_ERROR.code());
            assertThat(port.listener.incomingBytes()).isLessThanOrEqualTo(50_000);
            assertThat(quick.read(quick.send(quick.open(GRPC), framed(note("x".repeat(5_000))), true))
                            .headers())
                    .containsEntry("grpc-status", "0");
        }
    }

    @Test
    void aSlowRequestTimesOut() throws Exception {
        // On a busy machine, loading the classes could take the timeout's whole time.
        try (EchoPort port = new EchoPort();
                RawHttp1 http1 = new RawHttp1(port.port());
                RawHttp2 http2 = new RawHttp2(port.port())) {
            http1.send(say("a")).read().assertEchoes("a");
            http2.read(http2.send(http2.open(GRPC), framed(note("a")), true)).assertEchoes("a");
        }
        Duration request = Duration.ofSeconds(2);
        try (EchoPort port = port(10, 1 << 20, request, LONG);
                RawHttp1 silent = new RawHttp1(port.port());
                RawHttp1 head = new RawHttp1(port.port()).send(POST);
                RawHttp1 body = new RawHttp1(port.port()).send(POST + JSON + "Content-Length: 9\r\n\r\n{");
                RawHttp1 running = new RawHttp1(port.port()).send(say("hold"));
                RawHttp2 http2 = new RawHttp2(port.port())) {
            int empty = http2.open(GRPC);
            int unended = http2.send(http2.open(GRPC), framed(note("a")), false);
            int json = http2.open(RawHttp2.JSON);

            assertThat(silent.isEnded()).isTrue();
            assertThat(head.isEnded()).isTrue();
            body.read().assertRefused(504, "deadline_exceeded", "in time");
            http2.read(empty).assertGrpcRefused(Status.Code.DEADLINE_EXCEEDED, "in time");
            http2.read(unended).assertGrpcRefused(Status.Code.DEADLINE_EXCEEDED, "in time");
            http2.read(json).assertRefused(504, "deadline_exceeded", "in time");
            assertThat(port.listener.incomingBytes()).isZero();
            port.nextCall().echo();
            running.read().assertEchoes("hold");
            assertThat(port.calls).isEmpty();
        }
    }

    @Test
    void anIdleConnectionIsClosedButABusyOneIsNot() throws Exception {
        try (EchoPort port = port(10, 1 << 20, LONG, SHORT);
                RawHttp1 busy = new RawHttp1(port.port()).send(say("hold"))) {
            EchoPort.Call held = port.nextCall();
            try (RawHttp1 idle = new RawHttp1(port.port())) {
                idle.send(say("a")).read().assertEchoes("a");

                assertThat(idle.isEnded()).isTrue();
            }
            held.echo();
            busy.read().assertEchoes("hold");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {GRPC, "application/proto"})
    void aClientThatLetsResponsesPileUpIsDisconnected(String type) throws Exception {
        byte[] request =
                type.equals(GRPC) ? framed(note("large")) : note("large").toByteArray();
        try (EchoPort port = port(10, 1 << 20, LONG, LONG);
                RawHttp2 hoarder = new RawHttp2(port.port());
                RawHttp1 other = new RawHttp1(port.port())) {
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 100; i++) {
                            hoarder.send(hoarder.open(type), request, true);
                            hoarder.ping();
                        }
                    })
                    .isInstanceOf(IOException.class);

            other.send(say("large")).read().assertEchoes("xxx");
        }
    }

    @Test
    void theConnectionThatIsFurthestBehindIsClosed() {
        UnsentBytes<String> unsent = new UnsentBytes<>(100);
        unsent.open("slow");
        unsent.open("quick");

        assertThat(unsent.add("slow", 90)).isNull();
        assertThat(unsent.add("quick", 20)).isEqualTo("slow");
        assertThat(unsent.add("slow", -90)).isNull();
        assertThat(unsent.add("quick", 80)).isNull();
        assertThat(unsent.add("quick", 1)).isEqualTo("quick");
    }
}
