package io.dsfm.system;

import static io.dsfm.system.Workspace.freePort;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The standard variables switch tracing on in an installed node. */
@Timeout(600)
final class TracingIT {

    private static final String TRACE_ID = "4bf92f3577b34da6a3ce929d0e0e4736";

    private final String api = "127.0.0.1:" + freePort();
    /** The tenants and bodies of all exports, up to that of the server span, which ends last. */
    private final CompletableFuture<String> exported = new CompletableFuture<>();

    @Test
    void anInstalledNodeExportsItsSpans(@TempDir Path directory) throws Exception {
        Installation.linkInto(directory);
        Workspace workspace = new Workspace(directory);
        workspace.write("n1.yaml", """
                group: traced
                node: n1
                data-directory: data
                application: matching-engine
                variants: [ladder]
                members: [{node: n1, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d'}]
                api: %s
                """.formatted(freePort(), freePort(), api));
        HttpServer collector = startCollector();
        Map<String, String> environment = new HashMap<>(Installation.ENVIRONMENT);
        environment.put(
                "OTEL_EXPORTER_OTLP_ENDPOINT",
                "http://127.0.0.1:" + collector.getAddress().getPort());
        environment.put("OTEL_EXPORTER_OTLP_HEADERS", "x-tenant=our-tenant");
        environment.put("OTEL_SERVICE_NAME", "our-exchange");
        environment.put("OTEL_BSP_SCHEDULE_DELAY", "100");

        try (Workspace.Program node =
                workspace.start(environment, "bash", "-c", "exec ./dsfm node --no-warm-up --config n1.yaml")) {
            node.await("this node leads", 1);
            node.await("serves clients at", 1);
            assertThat(node.output()).contains("tracing is on");
            assertThat(submit()).isEqualTo(200);

            assertThat(exported.get())
                    .contains(new String(HexFormat.of().parseHex(TRACE_ID), ISO_8859_1))
                    .contains("our-tenant", "our-exchange", "queued", "replicating", "executing");
            node.process().destroy();
            node.finish();
        } finally {
            collector.stop(0);
        }
    }

    private HttpServer startCollector() throws Exception {
        StringBuilder received = new StringBuilder();
        HttpServer collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/v1/traces", exchange -> {
            try (exchange) {
                received.append(exchange.getRequestHeaders().getFirst("x-tenant"));
                received.append(new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1));
                exchange.sendResponseHeaders(200, -1);
            }
            if (received.indexOf("dsfm.v1.Group/Submit") >= 0) {
                exported.complete(received.toString());
            }
        });
        collector.start();
        return collector;
    }

    private int submit() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + api + "/dsfm.v1.Group/Submit"))
                .headers("content-type", "application/json", "connect-timeout-ms", "120000")
                .header("traceparent", "00-" + TRACE_ID + "-00f067aa0ba902b7-01")
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
