package io.dsfm.ratis.network.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

/** What whoever connects to the HTTP port gets, whether they speak HTTP well or not. */
final class HttpPortTest {

    private static final String OTHER_NODE = "http://127.0.0.1:9102";
    private static final String BROKEN = "broken";

    private final BlockingQueue<Consumer<byte[]>> listeners = new LinkedBlockingQueue<>();
    private final BlockingQueue<Consumer<byte[]>> gone = new LinkedBlockingQueue<>();
    private final HttpSite site = new HttpSite(
            Map.of(
                    "/well", accept -> CompletableFuture.completedFuture(HttpReply.text(200, "it is")),
                    "/later", accept -> CompletableFuture.supplyAsync(() -> HttpReply.text(200, "later")),
                    "/broken", accept -> CompletableFuture.failedFuture(new IllegalStateException("injected"))),
            Map.of("/events", new EventFeed() {
                @Override
                public void subscribe(Consumer<byte[]> sink) {
                    listeners.add(sink);
                }

                @Override
                public void unsubscribe(Consumer<byte[]> sink) {
                    gone.add(sink);
                }
            }),
            host -> host.startsWith("127.0.0.1"),
            origin -> {
                if (origin.equals(BROKEN)) {
                    throw new IllegalStateException("injected");
                }
                return origin.equals(OTHER_NODE);
            });
    private final HttpPort port = new HttpPort(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), site, null);

    @AfterEach
    void close() {
        port.close();
    }

    @Test
    void answersInWordsWhateverIsAsked() throws IOException {
        assertThat(ask("GET /well HTTP/1.1\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 200 OK")
                .endsWith("\r\n\r\nit is\n");
        assertThat(ask("GET /well?a=b HTTP/1.0\r\n\r\n"))
                .startsWith("HTTP/1.1 200 OK")
                .endsWith("it is\n");
        assertThat(ask("GET http://n1:9001/well HTTP/1.0\r\n\r\n")).endsWith("it is\n");
        assertThat(ask("HEAD /well HTTP/1.0\r\n\r\n"))
                .startsWith("HTTP/1.1 200 OK")
                .contains("content-length: 6")
                .endsWith("\r\n\r\n");
        assertThat(ask("GET /no%zz HTTP/1.0\r\n\r\n"))
                .startsWith("HTTP/1.1 404")
                .endsWith("not found: /no%zz; available: /broken /events /later /well\n");
        assertThat(ask("POST /well HTTP/1.0\r\n\r\n"))
                .startsWith("HTTP/1.1 405")
                .contains("Allow: GET, HEAD")
                .endsWith("found POST, accepted: GET and HEAD\n");
        assertThat(ask("GET /broken HTTP/1.0\r\n\r\n"))
                .startsWith("HTTP/1.1 500")
                .doesNotContain("injected");
    }

    @Test
    void turnsAwayWhatIsNotHttpOrTooLong() throws IOException {
        assertThat(ask("\u0016\u0003\u0001 hello\r\n\r\n")).startsWith("HTTP/1.1 400");
        assertThat(ask("GET /" + "x".repeat(5_000) + " HTTP/1.1\r\n\r\n")).startsWith("HTTP/1.1 414");
        assertThat(ask("GET /well HTTP/1.1\r\nCookie: " + "x".repeat(40_000) + "\r\n\r\n"))
                .startsWith("HTTP/1.1 431");
        assertThat(ask("POST /well HTTP/1.1\r\nContent-Length: 9000\r\n\r\n" + "x".repeat(9_000)))
                .startsWith("HTTP/1.1 413");
    }

    @Test
    void answersRequestsOfOneConnectionInOrder() throws IOException {
        String all = ask(
                "GET /later HTTP/1.1\r\n\r\nGET /well HTTP/1.1\r\n\r\nGET /later HTTP/1.1\r\nConnection: close\r\n\r\n");

        assertThat(all.replaceAll("(?m)^(HTTP|[A-Za-z-]+:).*\r\n|^\r\n", "")).isEqualTo("later\nit is\nlater\n");
    }

    @Test
    void whoeverOnlyConnectsKeepsNobodyOut() throws IOException {
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < HttpConnections.MAX + 10; i++) {
                idle.add(new Socket(port.address().getAddress(), port.address().getPort()));
            }

            assertThat(ask("GET /well HTTP/1.0\r\n\r\n")).endsWith("it is\n");
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void sendsEventsToThoseWhoListenAndLetsOtherNodesPagesListen() throws Exception {
        try (Socket socket =
                new Socket(port.address().getAddress(), port.address().getPort())) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream()
                    .write(("GET /events HTTP/1.1\r\nOrigin: " + OTHER_NODE + "\r\n\r\n").getBytes(US_ASCII));
            Consumer<byte[]> sink = listeners.poll(10, TimeUnit.SECONDS);
            assertThat(sink).isNotNull();
            sink.accept("data: 1\n\n".getBytes(US_ASCII));

            assertThat(readUntil(socket.getInputStream(), "data: 1\n\n"))
                    .contains("content-type: text/event-stream", "access-control-allow-origin: " + OTHER_NODE);
        }
        assertThat(gone.poll(10, TimeUnit.SECONDS)).isNotNull();
        assertThat(ask("HEAD /events HTTP/1.0\r\nOrigin: http://elsewhere\r\n\r\n"))
                .doesNotContain("allow-origin");
    }

    @Test
    void tellsNothingToPagesThatMakeTheirOwnNameLeadHere() throws IOException {
        assertThat(ask("GET /events HTTP/1.0\r\nHost: elsewhere:9101\r\n\r\n"))
                .startsWith("HTTP/1.1 421")
                .contains("found Host elsewhere:9101");
        assertThat(listeners).isEmpty();
    }

    @Test
    void whoCannotListenTakesNobodysPlace() throws Exception {
        for (int i = 0; i < HttpConnections.LISTENERS_MAX; i++) {
            assertThat(ask("GET /events HTTP/1.0\r\nOrigin: " + BROKEN + "\r\n\r\n"))
                    .isEmpty();
        }
        try (Socket socket =
                new Socket(port.address().getAddress(), port.address().getPort())) {
            socket.getOutputStream().write("GET /events HTTP/1.0\r\n\r\n".getBytes(US_ASCII));

            assertThat(listeners.poll(10, TimeUnit.SECONDS)).isNotNull();
        }
    }

    @Test
    void saysWhichAddressIsTaken() {
        assertThatThrownBy(() -> new HttpPort(port.address(), site, null))
                .isInstanceOf(UncheckedIOException.class)
                .hasMessageContaining("address=" + port.address());
    }

    @Test
    void listensOnIpv6Too() throws IOException {
        InetAddress loopback = InetAddress.getByAddress(new byte[] {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1});
        try (HttpPort other = new HttpPort(new InetSocketAddress(loopback, 0), site, null)) {
            assertThat(ask(other.address(), "GET /well HTTP/1.0\r\n\r\n")).endsWith("it is\n");
        } catch (UncheckedIOException e) {
            Assumptions.abort("no IPv6 on this machine: " + e.getMessage());
        }
    }

    private String ask(String request) throws IOException {
        return ask(port.address(), request);
    }

    private static String ask(InetSocketAddress address, String request) throws IOException {
        try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write(request.getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }

    private static String readUntil(InputStream in, String end) throws IOException {
        StringBuilder text = new StringBuilder();
        while (text.indexOf(end) < 0) {
            int next = in.read();
            assertThat(next).as("the end came early: %s", text).isNotNegative();
            text.append((char) next);
        }
        return text.toString();
    }
}
