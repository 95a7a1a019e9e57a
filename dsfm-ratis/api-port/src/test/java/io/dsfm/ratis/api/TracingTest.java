package io.dsfm.ratis.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.api.Stub.Call;
import io.dsfm.ratis.api.call.Tracing;
import io.dsfm.ratis.api.tracing.TracingSetup;
import io.dsfm.ratis.api.v1.QueryRequest;
import io.dsfm.ratis.api.v1.SubmitRequest;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.embedded.EmbeddedNode;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.proto.trace.v1.Span;
import io.opentelemetry.proto.trace.v1.Status;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes report calls through OpenTelemetry's SDK and OTLP exporter to a receiver on loopback. */
@Tag("slow")
@Timeout(300)
final class TracingTest {

    private static final String SUBMIT = "dsfm.v1.Group/Submit";
    private static final String QUERY = "dsfm.v1.Group/Query";
    private static final String PARENT = "traceparent";
    private static final String CALLER_SPAN = "00f067aa0ba902b7";
    private static final String ENDPOINT = "otel.exporter.otlp.endpoint";
    private static final Duration SLOW = Duration.ofMillis(300);

    private final List<EmbeddedNode> nodes = new ArrayList<>();
    private final List<Stub> stubs = new ArrayList<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private Collector collector;
    private Path directory;
    private int traces;

    /** Takes long over the input "slow". */
    private static final class Sleeper implements StateMachineProvider, StateMachine {
        @Override
        public String application() {
            return "sleeper";
        }

        @Override
        public String variant() {
            return "plain";
        }

        @Override
        public int specificationVersion() {
            return 1;
        }

        @Override
        public StateMachine create() {
            return new Sleeper();
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            try {
                Thread.sleep(ISO_8859_1.decode(input).toString().equals("slow") ? SLOW.toMillis() : 0);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            outputs.reply(new byte[1]);
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return new byte[0];
        }

        @Override
        public void writeSnapshot(OutputStream out) {}

        @Override
        public void restoreSnapshot(InputStream in) {}

        @Override
        public long digest() {
            return 0;
        }
    }

    @BeforeEach
    void startCollector(@TempDir Path temporary) throws Exception {
        directory = temporary;
        collector = new Collector();
        System.setProperty(ENDPOINT, collector.endpoint());
        System.setProperty("otel.bsp.schedule.delay", "20");
    }

    @AfterEach
    void stop() {
        stopNodes();
        collector.close();
        System.getProperties().keySet().removeIf(name -> name.toString().startsWith("otel."));
        GlobalOpenTelemetry.resetForTest();
    }

    @Test
    void aCommandOnAnyNodeShowsItsStagesAndItsContextStaysOutOfTheLog() throws Exception {
        start(3, "committed");
        List<String> ids = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String id = newTrace();
            ids.add(id);
            Call call = stubs.get(i).call(SUBMIT, input("slow"), PARENT, sampled(id), "tracestate", "vendor=value");
            assertThat(call.end()).isEqualTo("OK executed");

            Map<String, Span> spans = collector.await(id);
            Span server = spans.get(SUBMIT);
            assertThat(hex(server.getParentSpanId())).isEqualTo(CALLER_SPAN);
            assertThat(server.getTraceState()).isEqualTo("vendor=value");
            assertThat(attributes(server))
                    .isEqualTo(Map.of(
                            "rpc.system.name", "grpc",
                            "rpc.method", SUBMIT,
                            "rpc.response.status_code", "OK",
                            "dsfm.group", "test",
                            "dsfm.node", "n" + i,
                            "dsfm.outcome", "executed",
                            "dsfm.sequence", Long.toString(call.sequence())));
            assertStages(spans);
            Span executing = spans.get("executing");
            assertThat(executing.getEndTimeUnixNano() - executing.getStartTimeUnixNano())
                    .as("a loaded machine only makes it longer")
                    .isGreaterThan(SLOW.toNanos() / 2);

            String overJson = newTrace();
            assertThat(post(i, sampled(overJson))).isEqualTo(200);
            assertStages(collector.await(overJson));
            assertThat(attributes(collector.await(overJson).get(SUBMIT)))
                    .containsEntry("rpc.system.name", "connectrpc");
        }
        assertThat(collector.serviceNames()).containsExactly("test");

        stopNodes();
        String stored = storedBytes();
        assertThat(stored.contains("slow"))
                .as("the search finds what is in the log")
                .isTrue();
        for (String id : ids) {
            String binary = new String(HexFormat.of().parseHex(id), ISO_8859_1);
            assertThat(stored.contains(id) || stored.contains(binary)).as(id).isFalse();
        }
    }

    @Test
    void retriesQueriesAndRefusalsHaveOneSpanAndOtherHeadersHaveNone() throws Exception {
        start(1, "local"); // where a confirmation follows the provisional result
        Stub stub = stubs.get(0);
        String unsampled = "00-" + newTrace() + "-" + CALLER_SPAN + "-00";
        for (String header : List.of(unsampled, "", "nonsense", sampled("0".repeat(32)), sampled("z".repeat(32)))) {
            assertThat(stub.call(SUBMIT, input("a"), PARENT, header).end()).isEqualTo("OK executed");
            assertThat(post(0, header)).isEqualTo(200);
        }
        assertThat(stub.call(SUBMIT, input("a")).end()).isEqualTo("OK executed");
        assertThat(stub.call(SUBMIT, input("a"), PARENT, sampled(newTrace()), PARENT, sampled(newTrace()))
                        .end())
                .isEqualTo("OK executed");

        String plain = newTrace();
        stub.call(SUBMIT, input("a"), PARENT, sampled(plain)).end();
        assertStages(collector.await(plain));
        assertThat(collector.spans())
                .as("spans are exported in order")
                .allMatch(span -> hex(span.getTraceId()).equals(plain));

        String first = newTrace();
        String retry = newTrace();
        long sequence = stub.call(SUBMIT, input("b"), PARENT, sampled(first), "idempotency-key", "k")
                .sequence();
        stub.call(SUBMIT, input("b"), PARENT, sampled(retry), "idempotency-key", "k")
                .end();
        assertStages(collector.await(first));
        assertThat(attributes(only(retry, SUBMIT)))
                .containsEntry("dsfm.duplicate", "true")
                .containsEntry("dsfm.sequence", Long.toString(sequence));

        String reused = newTrace();
        stub.call(SUBMIT, input("c"), PARENT, sampled(reused), "idempotency-key", "k")
                .end();
        assertThat(attributes(only(reused, SUBMIT))).containsEntry("dsfm.outcome", "not-executed");

        String query = newTrace();
        stub.call(QUERY, QueryRequest.getDefaultInstance(), PARENT, sampled(query))
                .end();
        assertThat(only(query, QUERY).getStatus().getCode()).isEqualTo(Status.StatusCode.STATUS_CODE_UNSET);

        String unknown = newTrace();
        stub.call("any.Text/AtAll", input(""), PARENT, sampled(unknown)).end();
        assertThat(only(unknown, "_OTHER").getStatus().getCode()).isEqualTo(Status.StatusCode.STATUS_CODE_ERROR);
    }

    @Test
    void aCallThatFailsBeforeItRunsHasOneSpanOverEveryProtocol() throws Exception {
        start(1, "committed");
        String json = "Content-Type: application/json\r\n";
        String post = "POST /" + SUBMIT;
        assertFailed(sendHead("POST /any.Text/AtAll", json), "_OTHER", "UNIMPLEMENTED", true);
        assertFailed(sendHead("GET /" + SUBMIT, ""), SUBMIT, "UNIMPLEMENTED", true);
        assertFailed(sendHead(post + "?a=b", json), SUBMIT, "INVALID_ARGUMENT", false);
        assertFailed(sendHead(post, json + "dsfm-release: soon\r\n"), SUBMIT, "INVALID_ARGUMENT", false);
        assertFailed(sendHead(post, json + "Origin: null\r\n"), SUBMIT, "PERMISSION_DENIED", false);
        assertFailed(sendHead(post, json + "Content-Length: 900000000\r\n"), SUBMIT, "RESOURCE_EXHAUSTED", false);
        assertFailed(
                sendHead(post, json + "Content-Length: 2\r\nconnect-timeout-ms: 1\r\n"),
                SUBMIT,
                "DEADLINE_EXCEEDED",
                true);

        Stub stub = stubs.get(0);
        String large = newTrace();
        stub.call(SUBMIT, new byte[9_000_000], Stub.TIMEOUT, PARENT, sampled(large))
                .end();
        assertFailed(large, SUBMIT, "RESOURCE_EXHAUSTED", false);

        String empty = newTrace();
        stub.open(SUBMIT, Stub.TIMEOUT, PARENT, sampled(empty)).grpc.halfClose();
        assertFailed(empty, SUBMIT, "INTERNAL", true);

        String abandoned = newTrace();
        Call open = stub.open(SUBMIT, Stub.TIMEOUT, PARENT, sampled(abandoned));
        stub.call(SUBMIT, input("a")).end(); // on the same connection, so the port has seen the open call
        open.grpc.cancel("no longer needed", null);
        assertFailed(abandoned, SUBMIT, "CANCELLED", false);

        assertThat(collector.spans()).hasSize(traces);
    }

    /** Sends an HTTP/1.1 request without its body, waits for the response, and returns the id of its trace. */
    private String sendHead(String requestLine, String headers) throws IOException {
        String id = newTrace();
        HostPort address = nodes.get(0).config().api().address();
        try (Socket socket = new Socket(address.host(), address.port())) {
            String head = requestLine + " HTTP/1.1\r\n" + headers + PARENT + ": " + sampled(id) + "\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(ISO_8859_1));
            assertThat(socket.getInputStream().read()).isPositive();
        }
        return id;
    }

    private void assertFailed(String traceId, String name, String code, boolean isServerError)
            throws InterruptedException {
        Map<String, String> attributes = attributes(only(traceId, name));
        assertThat(attributes)
                .containsEntry("rpc.response.status_code", code)
                .containsEntry("dsfm.outcome", "not-executed");
        assertThat(attributes.get("error.type")).isEqualTo(isServerError ? code : null);
    }

    @Test
    void aNodeUsesTheOpenTelemetryOfItsProgramAndLeavesItRunning() throws Exception {
        var exporter = OtlpHttpSpanExporter.builder()
                .setEndpoint(collector.endpoint() + "/v1/traces")
                .build();
        var provider = SdkTracerProvider.builder()
                .addSpanProcessor(BatchSpanProcessor.builder(exporter).build())
                .build();
        try (OpenTelemetrySdk sdk =
                OpenTelemetrySdk.builder().setTracerProvider(provider).buildAndRegisterGlobal()) {
            start(1, "committed");
            String id = newTrace();
            stubs.get(0).call(SUBMIT, input("a"), PARENT, sampled(id)).end();
            stopNodes();
            sdk.getTracer("program").spanBuilder("afterwards").startSpan().end();
            provider.forceFlush().join(1, TimeUnit.MINUTES);

            assertStages(collector.await(id));
            assertThat(collector.spans()).extracting(Span::getName).contains("afterwards");
            assertThat(collector.serviceNames()).containsExactly("unknown_service:java");
        }
    }

    @Test
    void aCollectorThatNeverAnswersHoldsUpNeitherCallsNorShutdown() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            System.setProperty(ENDPOINT, "http://127.0.0.1:" + silent.getLocalPort());
            // Beyond the test's timeout, so that any wait for the collector fails the test.
            System.setProperty("otel.exporter.otlp.timeout", "1h");
            System.setProperty("otel.bsp.export.timeout", "1h");
            System.setProperty("otel.java.exporter.otlp.retry.disabled", "true"); // the port is free after the test
            System.setProperty("otel.bsp.max.queue.size", "8");
            System.setProperty("otel.bsp.max.export.batch.size", "4");
            start(1, "committed");
            for (int i = 0; i < 20; i++) {
                assertThat(stubs.get(0)
                                .call(SUBMIT, input("a"), PARENT, sampled(newTrace()))
                                .end())
                        .isEqualTo("OK executed");
            }
            stopNodes();
        }
    }

    @Test
    void tracingIsOffWithoutAnEndpointOrWithAWrongSetting() {
        NodeConfig config = LedgerNodes.configs(directory, 1).get(0);
        Map.of(
                        "otel.sdk.disabled", "true",
                        "otel.traces.exporter", "none",
                        "otel.exporter.otlp.protocol", "grpc",
                        "otel.traces.sampler", "misspelled")
                .forEach((name, value) -> {
                    System.setProperty(name, value);
                    assertThat(TracingSetup.start(config)).as(name).isSameAs(Tracing.OFF);
                    System.clearProperty(name);
                });
        System.clearProperty(ENDPOINT);

        assertThat(TracingSetup.start(config)).isSameAs(Tracing.OFF);
        assertThat(GlobalOpenTelemetry.isSet())
                .as("the program can still set it")
                .isFalse();
    }

    /** A platform sets these for all its processes. */
    @Test
    void settingsOfWhatThePortDoesNotUseLeaveTracingOn() {
        System.setProperty("otel.propagators", "tracecontext,baggage,b3");
        System.setProperty("otel.metrics.exporter", "prometheus");
        System.setProperty("otel.logs.exporter", "console");

        try (Tracing tracing =
                TracingSetup.start(LedgerNodes.configs(directory, 1).get(0))) {
            assertThat(tracing).isNotSameAs(Tracing.OFF);
        }
    }

    private static void assertStages(Map<String, Span> spans) {
        assertThat(spans).containsKeys(SUBMIT, "queued", "replicating", "executing");
        Span server = spans.get(SUBMIT);
        for (Span stage : spans.values()) {
            if (!stage.equals(server)) {
                assertThat(stage.getParentSpanId()).isEqualTo(server.getSpanId());
                assertThat(List.of(
                                server.getStartTimeUnixNano(),
                                stage.getStartTimeUnixNano(),
                                stage.getEndTimeUnixNano(),
                                server.getEndTimeUnixNano()))
                        .as(stage.getName())
                        .isSorted();
            }
        }
        long appended = spans.get("queued").getEndTimeUnixNano();
        assertThat(spans.get("replicating").getStartTimeUnixNano()).isEqualTo(appended);
        assertThat(spans.get("replicating").getEndTimeUnixNano()).isGreaterThan(appended);
        assertThat(spans.get("executing").getStartTimeUnixNano()).isGreaterThanOrEqualTo(appended);
    }

    private Span only(String traceId, String name) throws InterruptedException {
        Map<String, Span> spans = collector.await(traceId);
        assertThat(spans).containsOnlyKeys(name);
        return spans.get(name);
    }

    /** Starts a group whose first node leads throughout, since a call across a failover may have no stages. */
    private void start(int count, String release) throws Exception {
        List<String> addresses = FreePorts.find(3 * count).stream()
                .map(port -> "127.0.0.1:" + port)
                .toList();
        for (int i = 0; i < count; i++) {
            var node = EmbeddedNode.builder()
                    .group("test")
                    .node("n" + i)
                    .dataDirectory(directory.resolve("n" + i))
                    .variants(new Sleeper())
                    .set("release", release)
                    .set("timeouts.election-min", i == 0 ? "2s" : "1m")
                    .set("timeouts.election-max", i == 0 ? "8s" : "2m")
                    .set("api.address", addresses.get(3 * i + 2));
            for (int member = 0; member < count; member++) {
                node.member("n" + member, addresses.get(3 * member), addresses.get(3 * member + 1));
            }
            nodes.add(node.start());
            stubs.add(new Stub(nodes.get(i).config().api().address()));
        }
        for (EmbeddedNode node : nodes) {
            node.awaitReady(Duration.ofMinutes(2));
        }
    }

    private void stopNodes() {
        stubs.forEach(Stub::close);
        nodes.parallelStream().forEach(EmbeddedNode::close);
        stubs.clear();
        nodes.clear();
    }

    private int post(int node, String traceparent) throws Exception {
        URI uri = URI.create("http://" + nodes.get(node).config().api().address() + "/" + SUBMIT);
        HttpRequest request = HttpRequest.newBuilder(uri)
                .version(HttpClient.Version.HTTP_1_1)
                .headers("content-type", "application/json", "connect-timeout-ms", "60000", "Traceparent", traceparent)
                .POST(HttpRequest.BodyPublishers.ofString("{}"))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }

    private String storedBytes() throws Exception {
        StringBuilder all = new StringBuilder();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(path -> path.getFileName().toString().startsWith("log_"))
                    .toList()) {
                all.append(Files.readString(file, ISO_8859_1));
            }
        }
        return all.toString();
    }

    private String newTrace() {
        traces++;
        return "4bf92f3577b34da6a3ce929d" + HexFormat.of().toHexDigits(traces);
    }

    private static String sampled(String traceId) {
        return "00-" + traceId + "-" + CALLER_SPAN + "-01";
    }

    private static SubmitRequest input(String text) {
        return SubmitRequest.newBuilder()
                .setInput(ByteString.copyFromUtf8(text))
                .build();
    }

    private static Map<String, String> attributes(Span span) {
        return Collector.attributes(span.getAttributesList());
    }

    private static String hex(ByteString bytes) {
        return HexFormat.of().formatHex(bytes.toByteArray());
    }
}
