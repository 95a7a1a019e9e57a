package io.dsfm.ratis.api.transport;

import static io.dsfm.ratis.api.transport.EchoPort.note;
import static io.dsfm.ratis.api.transport.RawHttp1.JSON;
import static io.dsfm.ratis.api.transport.RawHttp1.POST;
import static io.dsfm.ratis.api.transport.RawHttp1.say;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.api.call.Answer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** HTTP/1.1 as clients and proxies speak it. */
@Timeout(120)
final class Http1Test {

    private EchoPort port;
    private RawHttp1 client;

    @BeforeEach
    void start() throws IOException {
        port = new EchoPort();
        client = new RawHttp1(port.port());
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        port.close();
    }

    @Test
    void pipelinedRequestsRunInOrderAlsoAfterAHalfClose() throws Exception {
        client.send(say("hold") + "GET / HTTP/1.1\r\n\r\n" + say("second") + "\r\n" + say("large"));
        EchoPort.Call held = port.nextCall();
        client.send(say("last")).socket.shutdownOutput();
        try (RawHttp1 other = new RawHttp1(port.port())) {
            other.send(say("other")).read().assertEchoes("other");
        }
        assertThat(port.calls).hasSize(1);

        held.echo();

        client.read().assertEchoes("hold");
        assertThat(client.read().status()).isEqualTo(405);
        client.read().assertEchoes("second");
        assertThat(client.read().body()).hasSizeGreaterThan(EchoPort.LARGE_BYTES);
        client.read().assertEchoes("last");
        assertThat(client.isEnded()).isTrue();
    }

    @Test
    void responsesThatExceedTheSocketsBuffersFollowAHalfClose() throws Exception {
        for (int i = 0; i < 2; i++) {
            client.send(POST + "Content-Type: application/proto\r\nContent-Length: 6\r\n\r\n")
                    .send(note("hold").toByteArray());
        }
        client.socket.shutdownOutput();
        EchoPort.Call held = port.nextCall();
        try (RawHttp1 other = new RawHttp1(port.port())) {
            other.send(say("other")).read().assertEchoes("other"); // by now the port has seen the half-close
            port.nextCall();
        }

        held.answer().complete(Answer.ok(new byte[16 << 20], 1));

        assertThat(client.read().body().length).isEqualTo(16 << 20);
        port.nextCall().answer().complete(Answer.ok(new byte[16 << 20], 2));
        assertThat(client.read().body().length).isEqualTo(16 << 20);
        assertThat(client.isEnded()).isTrue();
    }

    @Test
    void aRequestMayArriveByteByByteAndInChunks() throws Exception {
        String request =
                POST + JSON + "Transfer-Encoding: chunked\r\n\r\n5\r\n{\"tex\r\n9\r\nt\": \"ab\"}\r\n0\r\n\r\n";
        for (byte each : request.getBytes(UTF_8)) {
            client.send(new byte[] {each});
        }

        client.read().assertEchoes("\"ab\"");
    }

    @Test
    void continueIsSentOnlyForAnAcceptableRequest() throws Exception {
        String expect = POST + JSON + "Expect: 100-continue\r\nContent-Length: ";

        assertThat(client.send(expect + "2\r\n\r\n").read().status()).isEqualTo(100);
        client.send("{}").read().assertEchoes("text");
        client.send(expect + "99999999999\r\n\r\n").read().assertRefused(413, "resource_exhausted", "up to 1048576");
        assertThat(client.isEnded()).isTrue();
    }

    @Test
    void http10KeepsAConnectionOnlyOnRequest() throws Exception {
        String head = "POST http://localhost/echo.Echo/Say HTTP/1.0\r\n" + JSON;

        assertThat(client.send(head + "Connection: keep-alive\r\n\r\n").read().headers())
                .containsEntry("connection", "keep-alive");
        client.send(head + "\r\n").read().assertEchoes("text");
        assertThat(client.isEnded()).isTrue();
    }

    @Test
    void theJdkClientsUpgradeIsIgnoredAndItReadsAnEarlyRefusal() throws Exception {
        HttpClient http = HttpClient.newHttpClient();
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + port.port() + "/" + EchoPort.NAME))
                .header("Content-Type", "application/json");

        HttpResponse<String> small = http.send(
                request.POST(HttpRequest.BodyPublishers.ofString("{}")).build(), HttpResponse.BodyHandlers.ofString());
        HttpResponse<String> large = http.send(
                request.POST(HttpRequest.BodyPublishers.ofByteArray(new byte[8 << 20]))
                        .build(),
                HttpResponse.BodyHandlers.ofString());

        assertThat(small.statusCode()).isEqualTo(200);
        assertThat(small.version()).isEqualTo(HttpClient.Version.HTTP_1_1);
        assertThat(large.body()).contains("request too large");
    }

    @Test
    void aClientThatSendsEverythingBeforeItReadsGetsTheRefusal() throws Exception {
        client.post(JSON, new byte[16 << 20]).assertRefused(413, "resource_exhausted", "too large");
    }

    @Test
    void aChunkedBodyIsRefusedOnceItIsTooLarge() throws Exception {
        client.send(POST + JSON + "Transfer-Encoding: chunked\r\n\r\n7000000\r\n")
                .send(new byte[(1 << 20) + 1]);

        client.read().assertRefused(413, "resource_exhausted", "too large");
        assertThat(port.listener.incomingBytes()).isZero();
    }

    @Test
    void aTruncatedRequestIsNotExecuted() throws Exception {
        client.send(POST + JSON + "Content-Length: 3\r\n\r\n{}").socket.shutdownOutput();

        client.read().assertRefused(400, "invalid_argument", "ended before");
        assertThat(port.calls).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Content-Length: -1\r\n\r\n",
                "Content-Length: 2\r\nContent-Length: 3\r\n\r\n{}",
                "Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
                "Transfer-Encoding: gzip\r\n\r\n{}",
                "Transfer-Encoding: chunked\r\n\r\nzz\r\n"
            })
    void ambiguousFramingEndsTheConnection(String rest) throws Exception {
        client.send(POST + JSON + rest + say("smuggled")).read().assertRefused(400, "invalid_argument", "malformed");

        assertThat(client.isEnded()).isTrue();
        assertThat(port.calls).isEmpty();
    }

    @Test
    void largeHeadersAreRefused() throws Exception {
        client.post("Cookie: " + "x".repeat(Limits.HEADER_BYTES) + "\r\n", new byte[0])
                .assertRefused(431, "resource_exhausted", "16 KiB");
    }

    @Test
    void aTlsHandshakeFailsAtOnce() throws Exception {
        client.send(new byte[] {22, 3, 1}).read().assertRefused(400, "invalid_argument", "does not use TLS");
    }

    @Test
    void aGracefulShutdownAnswersTheCallInFlightAndClosesIdleConnections() throws Exception {
        try (RawHttp1 idle = new RawHttp1(port.port())) {
            idle.send(say("once")).read().assertEchoes("once");
            port.nextCall();
            client.send(say("hold"));
            EchoPort.Call held = port.nextCall();

            port.listener.shutdown();

            assertThat(idle.isEnded()).isTrue();
            port.listener.eventLoop().submit(held::echo).sync();
        }
        Reply reply = client.read();
        reply.assertEchoes("hold");
        assertThat(client.isEnded()).isTrue();
        client.close();
        assertThat(port.listener.awaitTermination(Duration.ofSeconds(60))).isTrue();
    }

    @Test
    void closeEndsTheCallsInFlight() throws Exception {
        client.send(say("hold"));
        port.nextCall();

        port.close();

        assertThat(client.isEnded()).isTrue();
        assertThat(port.listener.awaitTermination(Duration.ofSeconds(60))).isTrue();
    }
}
