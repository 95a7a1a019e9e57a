package io.dsfm.ratis.api;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.trace.v1.ResourceSpans;
import io.opentelemetry.proto.trace.v1.Span;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** Receives spans by OTLP over HTTP, on loopback. */
final class Collector implements AutoCloseable {

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final List<ResourceSpans> received = new CopyOnWriteArrayList<>();

    Collector() throws IOException {
        server.createContext("/v1/traces", this::receive);
        server.start();
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            received.addAll(ExportTraceServiceRequest.parseFrom(exchange.getRequestBody())
                    .getResourceSpansList());
            exchange.sendResponseHeaders(200, -1);
        }
    }

    String endpoint() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    List<String> serviceNames() {
        return received.stream()
                .map(spans ->
                        attributes(spans.getResource().getAttributesList()).get("service.name"))
                .distinct()
                .toList();
    }

    List<Span> spans() {
        return received.stream()
                .flatMap(resource -> resource.getScopeSpansList().stream())
                .flatMap(scope -> scope.getSpansList().stream())
                .toList();
    }

    /** Waits for a trace's server span, which is exported after its children, and returns the spans by name. */
    Map<String, Span> await(String traceId) throws InterruptedException {
        Map<String, Span> found = new HashMap<>();
        Stub.eventually("the trace arrives", () -> {
            spans().stream()
                    .filter(span -> HexFormat.of()
                            .formatHex(span.getTraceId().toByteArray())
                            .equals(traceId))
                    .forEach(span -> found.put(span.getName(), span));
            return found.values().stream().anyMatch(span -> span.getKind() == Span.SpanKind.SPAN_KIND_SERVER);
        });
        return found;
    }

    static Map<String, String> attributes(List<KeyValue> list) {
        Map<String, String> all = new HashMap<>();
        list.forEach(each ->
                each.getValue().getAllFields().values().forEach(value -> all.put(each.getKey(), value.toString())));
        return all;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
