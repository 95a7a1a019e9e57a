package io.dsfm.ratis.api;

import static io.dsfm.ratis.api.Stub.TIMEOUT;
import static io.dsfm.ratis.api.Stub.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.api.Stub.Call;
import io.dsfm.ratis.api.call.Admission;
import io.dsfm.ratis.api.call.Tracing;
import io.dsfm.ratis.api.forward.Forwarder;
import io.dsfm.ratis.api.grpc.GrpcServices;
import io.dsfm.ratis.api.method.MethodTable;
import io.dsfm.ratis.api.transport.Listener;
import io.dsfm.ratis.api.v1.SubscribeRequest;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.network.api.ApiPort;
import io.dsfm.ratis.tls.Caller;
import io.dsfm.service.fixture.GetAccountRequest;
import io.dsfm.service.fixture.OpenRequest;
import io.grpc.Attributes;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.Status.Code;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the port alone. Its group never answers, so a forwarded call stays in flight. */
@Tag("slow")
final class GrpcApiPortTest {

    private static final String OPEN = "fixture.Ledger/Open";
    private static final String GET = "fixture.Ledger/GetAccount";
    private static final String CHECK = "grpc.health.v1.Health/Check";
    private static final String SUBSCRIBE = "dsfm.v1.Group/Subscribe";
    private static final OpenRequest REQUEST = OpenRequest.getDefaultInstance();

    private ServerSocket silentGroup;
    private LeaderlessHost host;
    private ApiPort port;
    private Stub stub;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        NodeConfig config = LedgerNodes.configs(directory, 1).get(0);
        silentGroup = new ServerSocket(config.self().clientAddress().port(), 50, InetAddress.getLoopbackAddress());
        host = new LeaderlessHost(config.withApi(config.api().withLimits(2, 10, 1 << 20)));
        port = new GrpcApiPortProvider().start(host);
        stub = new Stub(config.api().address());
        assertThat(health("")).isEqualTo(ServingStatus.SERVING);
    }

    @AfterEach
    void stop() throws Exception {
        stub.close();
        port.close();
        silentGroup.close();
    }

    @Test
    void withoutALeaderTheCallerLearnsBeforeItsDeadlineThatNothingWasExecuted() throws Exception {
        // On a loaded machine, the answer may lose the race against the caller's timer.
        eventually(
                "an answer in time",
                () -> stub.call(OPEN, new byte[0], Duration.ofMillis(400))
                        .end()
                        .equals("DEADLINE_EXCEEDED not-executed"));

        assertThat(host.metrics().counter("api.calls.deadline_exceeded").getCount())
                .isPositive();
        eventually("the permit is back", () -> host.gauge("api.inFlight") == 0);
    }

    @Test
    void overloadIsRefusedAtOnceAndCancelledCallsStillCount() throws Exception {
        List<Call> waiting = List.of(stub.call(OPEN, REQUEST), stub.call(GET, GetAccountRequest.getDefaultInstance()));
        eventually("both are in flight", () -> host.gauge("api.inFlight") == 2);
        waiting.forEach(call -> call.grpc.cancel("gone", null));

        assertThat(stub.call(OPEN, REQUEST).end()).isEqualTo("RESOURCE_EXHAUSTED not-executed");
        assertThat(stub.call(GET, REQUEST).end()).isEqualTo("RESOURCE_EXHAUSTED not-executed");
        assertThat(health("fixture.Ledger")).isEqualTo(ServingStatus.SERVING);
        assertThat(postJson(OPEN)).contains("resource_exhausted");
        assertThat(postJson("grpc.health.v1.Health/Check")).contains("\"SERVING\"");
    }

    private String postJson(String method) throws Exception {
        try (Socket socket = new Socket(
                InetAddress.getLoopbackAddress(), host.api().address().port())) {
            String request = "POST /" + method + " HTTP/1.0\r\nContent-Type: application/json\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void badCallsAreRefusedWithoutTheGroup() {
        Call unknown = stub.call("fixture.Ledger/Opne", REQUEST);
        assertThat(unknown.end()).isEqualTo("UNIMPLEMENTED not-executed");
        assertThat(unknown.status().getDescription()).contains("Opne", OPEN, "dsfm.v1.Group/Submit");

        assertThat(stub.call(OPEN, new byte[] {10, 5}, TIMEOUT).end()).isEqualTo("INVALID_ARGUMENT not-executed");
        assertThat(stub.call(OPEN, REQUEST, "idempotency-key", "a", "idempotency-key", "b")
                        .end())
                .isEqualTo("INVALID_ARGUMENT not-executed");
        for (int size : new int[] {(64 << 10) - 8, 5 << 20}) {
            OpenRequest large =
                    OpenRequest.newBuilder().setOwner("x".repeat(size)).build();
            assertThat(stub.call(OPEN, large).end())
                    .as("size %d", size)
                    .isEqualTo("RESOURCE_EXHAUSTED not-executed, retry never");
        }
        assertThat(stub.call(
                                SUBSCRIBE,
                                SubscribeRequest.newBuilder()
                                        .addEventNames("Transferred")
                                        .build())
                        .end())
                .isEqualTo("INVALID_ARGUMENT not-executed");
    }

    @Test
    void aNodeThatMayBeBehindAnActivationDoesNotDenyThatAMethodExists() {
        host.isSchemaInDoubt = true;

        assertThat(stub.call("fixture.Ledger/Close", REQUEST).end()).isEqualTo("UNAVAILABLE not-executed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"v1", "v1alpha"})
    void methodsAndReflectionFollowTheActiveSchema(String version) throws Exception {
        ServerReflectionRequest list =
                ServerReflectionRequest.newBuilder().setListServices("").build();
        ServerReflectionRequest event = ServerReflectionRequest.newBuilder()
                .setFileContainingSymbol("fixture.Transferred")
                .build();
        String reflection = "grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo";
        byte[] ledger = host.schema;

        for (byte[] spi : List.of(new byte[0], new byte[] {9, 9})) {
            host.schema = spi;
            assertThat(services(stub.call(reflection, list)))
                    .contains("dsfm.v1.Group")
                    .doesNotContain("fixture.Ledger");
            assertThat(stub.call(OPEN, REQUEST).end()).isEqualTo("UNIMPLEMENTED not-executed");
            assertThat(stub.call(CHECK, named("fixture.Ledger")).status().getCode())
                    .isEqualTo(Code.NOT_FOUND);
        }

        host.schema = ledger;
        assertThat(services(stub.call(reflection, list)))
                .contains("fixture.Ledger", "dsfm.v1.Group", "grpc.health.v1.Health");
        assertThat(stub.call(reflection, event)
                        .next(ServerReflectionResponse.parser())
                        .hasFileDescriptorResponse())
                .isTrue();
        assertThat(stub.call(OPEN, new byte[] {10, 5}, TIMEOUT).status().getDescription())
                .contains("fixture.OpenRequest");
    }

    @Test
    void healthFollowsReadiness() throws Exception {
        Call watch = stub.call("grpc.health.v1.Health/Watch", named("dsfm.v1.Group"));
        assertThat(watch.next(HealthCheckResponse.parser()).getStatus()).isEqualTo(ServingStatus.SERVING);

        host.isReady = false;

        assertThat(health("")).isEqualTo(ServingStatus.NOT_SERVING);
        assertThat(watch.next(HealthCheckResponse.parser()).getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
    }

    @Test
    void shutdownEndsStreamsAndAnswersTheCallsInFlight() throws Exception {
        Call watch = stub.call("grpc.health.v1.Health/Watch", named(""));
        watch.next(HealthCheckResponse.parser());
        Call results = stub.call(SUBSCRIBE, SubscribeRequest.getDefaultInstance());
        Call reflection = stub.open("grpc.reflection.v1.ServerReflection/ServerReflectionInfo", TIMEOUT);
        Call waiting = stub.call(OPEN, REQUEST);
        eventually("the call is in flight", () -> host.gauge("api.inFlight") == 1);
        assertThat(host.gauge("api.subscribers")).isEqualTo(1);

        port.drain(Duration.ofMillis(50));

        assertThat(watch.next(HealthCheckResponse.parser()).getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
        assertThat(List.of(watch, results, reflection))
                .extracting(call -> call.status().getCode())
                .containsOnly(Code.UNAVAILABLE);
        assertThat(host.gauge("api.inFlight")).isEqualTo(1);
        port.close();
        assertThat(waiting.end()).isEqualTo("UNAVAILABLE not-executed");
    }

    @Test
    void subscribersAreLimitedAndACancelledOneMakesRoom() throws Exception {
        for (int i = 0; i < 1_023; i++) {
            stub.call(SUBSCRIBE, SubscribeRequest.getDefaultInstance());
        }
        Call last = stub.call(SUBSCRIBE, SubscribeRequest.getDefaultInstance());
        eventually("all are open", () -> host.gauge("api.subscribers") == 1_024);

        assertThat(stub.call(SUBSCRIBE, SubscribeRequest.getDefaultInstance()).end())
                .isEqualTo("RESOURCE_EXHAUSTED not-executed");
        last.grpc.cancel("gone", null);
        eventually("there is room", () -> host.gauge("api.subscribers") == 1_023);
    }

    @Test
    void eachMethodNeedsItsRightExceptHealth() throws Exception {
        Forwarder unused = new Forwarder(
                () -> {
                    throw new AssertionError("a denied call was forwarded");
                },
                Runnable::run,
                caller -> "");
        MethodTable methods = new MethodTable(host, unused, (answer, nanos) -> {}, Tracing.OFF);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .directExecutor()
                .addTransportFilter(new ServerTransportFilter() {
                    @Override
                    public Attributes transportReady(Attributes attributes) {
                        return attributes.toBuilder()
                                .set(Listener.CALLER, new Caller("eve", Set.of(), "eve"))
                                .build();
                    }
                });
        new GrpcServices(host, methods, new Admission(9, 9), () -> {
                    throw new AssertionError("a denied stream was opened");
                })
                .addTo(builder);
        Server server = builder.build().start();
        Map<String, String> rights = Map.of(
                OPEN,
                "submit",
                GET,
                "query",
                "dsfm.v1.Group/Submit",
                "submit",
                "dsfm.v1.Group/Query",
                "query",
                SUBSCRIBE,
                "follow");

        try (Stub eve = new Stub(new HostPort("127.0.0.1", server.getPort()))) {
            rights.forEach((method, right) -> {
                Call call = eve.call(method, REQUEST);
                assertThat(call.end()).isEqualTo("PERMISSION_DENIED not-executed");
                assertThat(call.status().getDescription()).isEqualTo("eve may not " + right);
            });
            assertThat(eve.call(CHECK, named("")).status().isOk()).isTrue();
        } finally {
            server.shutdownNow();
        }
    }

    private ServingStatus health(String service) throws Exception {
        return stub.call(CHECK, named(service))
                .next(HealthCheckResponse.parser())
                .getStatus();
    }

    private static HealthCheckRequest named(String service) {
        return HealthCheckRequest.newBuilder().setService(service).build();
    }

    private static List<String> services(Call listing) throws Exception {
        return listing.next(ServerReflectionResponse.parser()).getListServicesResponse().getServiceList().stream()
                .map(ServiceResponse::getName)
                .toList();
    }
}
