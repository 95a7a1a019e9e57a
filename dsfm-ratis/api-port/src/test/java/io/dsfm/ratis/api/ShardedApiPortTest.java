package io.dsfm.ratis.api;

import static io.dsfm.ratis.api.Stub.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Int64Value;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import io.dsfm.ratis.api.v1.ListTablesRequest;
import io.dsfm.ratis.api.v1.SubmitRequest;
import io.dsfm.ratis.api.v1.SubscribeRequest;
import io.dsfm.ratis.api.v1.SubscribeResponse;
import io.dsfm.ratis.client.ShardedClient;
import io.dsfm.ratis.config.ShardMap;
import io.dsfm.service.wire.Envelope;
import io.opentelemetry.proto.trace.v1.Span;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The API ports of two real shards, with anonymous callers. */
@Tag("slow")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ShardedApiPortTest {

    private static final String SHARD = "dsfm-shard";
    private static final String KEY = "idempotency-key";
    private static final String TIMEOUT = "connect-timeout-ms";

    private TillShards shards;

    /** A call that arrives before the shards have opened waits for them. */
    @BeforeAll
    void open(@TempDir Path directory) throws Exception {
        shards = new TillShards(directory, 2, shard -> "");
        shards.start(0, shards.map);
        Int64Value key = shards.newKey(1);
        eventually(
                "the shard says what it waits for",
                () -> json(0, "Visit", key, TIMEOUT, "500").matches("503 not-executed .*waits for the first start.*"));
        var early = jsonLater(0, "Visit", key);
        shards.start();
        assertThat(early.join()).isEqualTo("200 executed till-1 \"till-1 1\"");
    }

    @BeforeEach
    void startStoppedShards() throws Exception {
        shards.start();
    }

    @AfterAll
    void stop() {
        shards.close();
    }

    @Test
    void everyNodeForwardsToTheShardOfTheKeyAndNamesIt() throws Exception {
        for (int owner = 0; owner < 2; owner++) {
            String name = "till-" + owner;
            for (int node = 0; node < 2; node++) {
                Int64Value key = shards.newKey(owner);
                assertThat(json(node, "Visit", key)).isEqualTo("200 executed %s \"%s 1\"", name, name);
                assertThat(grpc(node, "Till/Visit", key, "dsfm-release", "committed"))
                        .isEqualTo("OK executed " + name);
                assertThat(grpc(node, "dsfm.v1.Group/Submit", submit("Visit", key)))
                        .isEqualTo("OK executed " + name);
                assertThat(grpc(node, "Till/Reject", key)).isEqualTo("NOT_FOUND executed " + name);
                try (Stub stub = new Stub(shards.api(node))) {
                    Stub.Call read = stub.call("Till/Read", key);
                    assertThat(read.next(StringValue.parser()).getValue()).isEqualTo(name + " 3");
                    assertThat(read.header(SHARD)).isEqualTo(name);
                }
            }
        }
    }

    @Test
    void aRetryThroughAnotherShardGetsTheFirstResult() {
        for (int first = 0; first < 2; first++) {
            Int64Value key = shards.newKey(1);
            String id = "retry " + first;
            assertThat(json(first, "Visit", key, KEY, id)).endsWith("\"till-1 1\"");
            assertThat(json(1 - first, "Visit", key, KEY, id)).endsWith("\"till-1 1\"");
            assertThat(json(0, "Visit", shards.newKey(1), KEY, id)).contains("400 not-executed", "already used");
        }
    }

    @Test
    void theHeaderChoosesTheShardOnlyForAMethodWithoutAKey() {
        Int64Value key = shards.newKey(1);
        assertThat(json(0, "Sweep", key, SHARD, "till-1")).isEqualTo("200 executed till-1 \"till-1\"");
        assertThat(grpc(1, "Till/Sweep", key, SHARD, "till-0")).isEqualTo("OK executed till-0");
        assertThat(json(0, "Sweep", key)).contains("400 not-executed", "dsfm-shard to one of till-0, till-1");
        assertThat(json(0, "Sweep", key, SHARD, "till-2")).contains("400 not-executed", "accepted: till-0, till-1");
        assertThat(json(0, "Visit", key, SHARD, "till-0")).contains("400 not-executed", "till-1, which owns the key");
        assertThat(json(0, "Visit", key, SHARD, "till-1")).isEqualTo("200 executed till-1 \"till-1 1\"");
        assertThat(grpc(0, "dsfm.v1.Group/Submit", submit("Typo", key))).startsWith("UNIMPLEMENTED not-executed");
        assertThat(grpc(0, "dsfm.v1.Group/Submit", submit("$Call", key), SHARD, "till-1"))
                .startsWith("PERMISSION_DENIED not-executed");
    }

    @Test
    void tablesAndResultsAreThoseOfTheNodesOwnShardWhichTheCallerMustName() throws Exception {
        Map<String, Message> reads = Map.of(
                "dsfm.v1.Group/ListTables", ListTablesRequest.getDefaultInstance(),
                "dsfm.v1.Group/Subscribe", SubscribeRequest.getDefaultInstance());
        reads.forEach((method, request) -> {
            assertThat(grpc(0, method, request)).startsWith("FAILED_PRECONDITION not-executed");
            assertThat(grpc(0, method, request, SHARD, "till-1")).startsWith("FAILED_PRECONDITION not-executed");
        });
        assertThat(grpc(0, "dsfm.v1.Group/ListTables", ListTablesRequest.getDefaultInstance(), SHARD, "till-0"))
                .isEqualTo("OK executed till-0");
        try (Stub stub = new Stub(shards.api(0))) {
            var all = SubscribeRequest.newBuilder().setFromOldest(true).build();
            assertThat(stub.call("dsfm.v1.Group/Subscribe", all, SHARD, "till-0")
                            .next(SubscribeResponse.parser())
                            .hasPosition())
                    .isTrue();
        }
    }

    @Test
    void callsForADeadShardEndAtTheirDeadlineAndLeaveRoomForOthers() throws Exception {
        shards.stop(1);
        shards.stop(0); // so that it has no connection on which a call could get lost
        shards.start(0, shards.map);
        Int64Value dead = shards.newKey(1);
        assertThat(json(0, "Visit", shards.newKey(0))).startsWith("200");
        assertThat(json(0, "Visit", dead, TIMEOUT, "1000")).startsWith("504 not-executed");

        // The port admits 16 calls, of which the dead shard gets half.
        List<CompletableFuture<String>> calls = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            calls.add(jsonLater(0, "Visit", dead));
        }
        eventually(
                "half are refused",
                () -> calls.stream().filter(CompletableFuture::isDone).count() == 8);
        assertThat(json(0, "Visit", shards.newKey(0))).startsWith("200");

        shards.start();
        assertThat(calls.stream().map(CompletableFuture::join))
                .filteredOn(answer -> answer.startsWith("429 not-executed till-1"))
                .hasSize(8);
        assertThat(json(0, "Read", dead)).endsWith("\"till-1 8\"");
    }

    @Test
    void aForwardedCallsTraceHasTheStagesOfTheOtherShard() throws Exception {
        try (Collector collector = new Collector()) {
            System.setProperty("otel.exporter.otlp.endpoint", collector.endpoint());
            System.setProperty("otel.bsp.schedule.delay", "20");
            shards.stop(0);
            shards.start();
            String trace = "1".repeat(32);

            json(0, "Visit", shards.newKey(1), "traceparent", "00-" + trace + "-00f067aa0ba902b7-01");

            Map<String, Span> spans = collector.await(trace);
            assertThat(spans).containsKeys("replicating", "executing");
            assertThat(Collector.attributes(spans.get("Till/Visit").getAttributesList()))
                    .containsEntry("dsfm.shard", "till-1");
            shards.stop(0);
        } finally {
            System.clearProperty("otel.exporter.otlp.endpoint");
            System.clearProperty("otel.bsp.schedule.delay");
        }
    }

    @Test
    void anAddressOfAnotherDeploymentGetsNoCall(@TempDir Path directory) throws Exception {
        try (TillShards other = new TillShards(directory, 2, shard -> "").start()) {
            ShardMap mixed =
                    ShardMap.of(shards.map.shards().get(0), other.map.shards().get(1));
            Int64Value key = shards.newKey(1);
            shards.stop(0);
            shards.start(0, mixed);
            try (Stub stub = new Stub(other.api(1));
                    ShardedClient client = ShardedClient.connect(mixed, options -> options.deadline(Stub.TIMEOUT))) {
                assertThat(json(0, "Visit", key)).contains("503 not-executed till-1", "different deployments");
                assertThat(json(0, "Visit", shards.newKey(0))).startsWith("200");
                assertThat(stub.call("Till/Read", key)
                                .next(StringValue.parser())
                                .getValue())
                        .isEqualTo("till-1 0");

                // A client has no deployment of its own, but never uses both.
                assertThat(Stream.of(shards.newKey(0), key)
                                .map(each -> client.query(new Envelope("Read", each.toByteArray()).encode())
                                        .handle((answer, failure) -> String.valueOf(failure))
                                        .join()))
                        .anyMatch(failure -> failure.contains("different deployments"));
            } finally {
                shards.stop(0);
            }
        }
    }

    @Test
    void duringADeployACallNeedsItsMethodOnTheNodeAndOnItsShard() throws Exception {
        Int64Value own = shards.newKey(0);
        Int64Value foreign = shards.newKey(1);
        assertThat(json(0, "Old", own, KEY, "old")).endsWith("\"till-0 1\"");

        shards.activateSecondVersion(0);
        eventually("the port has the new method", () -> json(0, "Fresh", own).startsWith("200"));

        assertThat(json(0, "Fresh", foreign)).startsWith("501 executed till-1");
        assertThat(json(1, "Fresh", own)).startsWith("404 not-executed");
        assertThat(json(1, "Old", own, KEY, "old")).endsWith("\"till-0 1\"");
        assertThat(json(0, "Old", own, KEY, "old")).endsWith("\"till-0 1\"");
        // This node knows the idempotency key, but the other shard would take the call for a new one.
        assertThat(json(0, "Old", foreign, KEY, "old")).contains("400 not-executed", "already used");
        assertThat(json(0, "Old", own, KEY, "old", SHARD, "till-1")).startsWith("400 not-executed");
        assertThat(json(0, "Visit", foreign)).endsWith("\"till-1 1\"");
    }

    private static SubmitRequest submit(String method, Int64Value key) {
        return SubmitRequest.newBuilder()
                .setInput(ByteString.copyFrom(new Envelope(method, key.toByteArray()).encode()))
                .build();
    }

    /** Returns the code, outcome and shard. */
    private String grpc(int node, String method, Message request, String... headers) {
        try (Stub stub = new Stub(shards.api(node))) {
            Stub.Call call = stub.call(method, request, headers);
            return call.end() + " " + call.trailer(SHARD);
        }
    }

    /** Returns the status, outcome, shard and body. */
    private String json(int node, String method, Int64Value key, String... headers) {
        return jsonLater(node, method, key, headers).join();
    }

    private CompletableFuture<String> jsonLater(int node, String method, Int64Value key, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://" + shards.api(node) + "/Till/" + method))
                .header("content-type", "application/json")
                .header(TIMEOUT, Long.toString(Stub.TIMEOUT.multipliedBy(2).toMillis()))
                .POST(HttpRequest.BodyPublishers.ofString(Long.toString(key.getValue())));
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        return shards.http(node)
                .sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(response -> response.statusCode() + " "
                        + response.headers().firstValue("dsfm-outcome").orElse("-") + " "
                        + response.headers().firstValue(SHARD).orElse("-") + " "
                        + response.body().strip());
    }
}
