package io.dsfm.ratis.api;

import static io.dsfm.ratis.api.Stub.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.service.schema.Schema;
import io.dsfm.service.schema.Sketch;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A retry gets its first result although the active version no longer understands it, and nothing else gets through. */
@Tag("slow")
final class RetryAcrossVersionsTest {

    private static final Schema FIRST = Sketch.of(
            "enum Kind: PLAIN 0",
            "message Order: int32 id 1, Kind kind 2",
            "rpc Put Order Order",
            "rpc Old Order Order");
    private static final Schema SECOND = Sketch.of(
            "enum Kind: PLAIN 0, RUSH 1",
            "message Order: int32 id 1, Kind kind 2, string note 3, repeated int32 parts 4",
            "rpc Put Order Order",
            "rpc Add Order Order");

    private NodeConfig config;
    private DsfmNode node;

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void retriesGetTheirFirstResultsAfterAnUpgradeARollbackAndARestart(@TempDir Path directory) throws Exception {
        config = LedgerNodes.configs(directory, 1).get(0);
        start(InstanceProfile.of("v1"), InstanceProfile.of("v2").asShadow());
        Map<Supplier<String>, String> firstResults = new LinkedHashMap<>();
        execute(firstResults, () -> json("Old", "removed method", "{\"id\": 1}"));
        execute(firstResults, () -> json("Put", "reply without the new field", "{\"id\": 1}"));

        activate(2);
        assertRetries(firstResults);
        execute(firstResults, () -> json("Put", "new field", "{\"note\": \"a\"}"));
        execute(firstResults, () -> json("Put", "new enum value", "{\"kind\": \"RUSH\"}"));
        execute(firstResults, () -> json("Put", "reply with the new field", "{\"id\": 1}"));
        execute(firstResults, () -> json("Add", "new method", "{}"));
        execute(firstResults, () -> grpc("Add", "new binary method", "0801"));
        execute(firstResults, () -> grpc("Put", "a field that only version 2 packs", "20012002"));

        activate(1);
        assertRetries(firstResults);
        assertThat(json("Put", "new field", "{\"note\": \"b\"}")).contains("400 not-executed", "already used");
        assertThat(json("Put", "new key", "{\"note\": \"a\"}")).contains("400 not-executed", "unknown field 'note'");
        assertThat(json("Add", "new key", "{}")).contains("404 not-executed", "unknown method");
        assertThat(grpc("Add", "new key", "")).startsWith("UNIMPLEMENTED not-executed");
        assertThat(json("Put", "new key", "{}")).startsWith("200 executed " + (firstResults.size() + 1));

        try (NodeClient client = connect()) {
            client.snapshot().join();
        }
        node.close();
        start(InstanceProfile.of("v1"));
        assertRetries(firstResults);
    }

    private static void execute(Map<Supplier<String>, String> firstResults, Supplier<String> call) {
        String result = call.get();
        assertThat(result).matches("(?s)(200|OK) executed .*");
        firstResults.put(call, result);
    }

    private static void assertRetries(Map<Supplier<String>, String> firstResults) {
        firstResults.forEach((call, first) -> assertThat(call.get()).isEqualTo(first));
    }

    private void start(InstanceProfile... instances) throws Exception {
        node = DsfmNode.start(
                config.withInstances(List.of(instances)),
                new StateMachineCatalog(List.of(new Version(1, FIRST), new Version(2, SECOND))));
        awaitMethod("Old");
    }

    private void activate(int version) throws InterruptedException {
        try (NodeClient client = connect()) {
            assertThat(client.activate(version).join().getProblem()).isEmpty();
        }
        awaitMethod(version == 1 ? "Old" : "Add");
    }

    /** Malformed JSON is never executed, and gets this answer only from a ready node that has the method. */
    private void awaitMethod(String method) throws InterruptedException {
        eventually("the method " + method, () -> json(method, "probe", "[").startsWith("400"));
    }

    private NodeClient connect() {
        return NodeClient.connect(config.self().clientAddress(), config.group(), Stub.TIMEOUT);
    }

    /** Returns the status, outcome, sequence and body. */
    private String json(String method, String key, String body) {
        try {
            URI uri = URI.create("http://" + config.api().address() + "/Sketched/" + method);
            HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
            http.setDoOutput(true);
            http.setRequestProperty("content-type", "application/json");
            http.setRequestProperty("connection", "close");
            http.setRequestProperty("connect-timeout-ms", Long.toString(Stub.TIMEOUT.toMillis()));
            http.setRequestProperty("idempotency-key", key);
            http.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
            try (InputStream in = http.getResponseCode() == 200 ? http.getInputStream() : http.getErrorStream()) {
                return http.getResponseCode() + " " + http.getHeaderField("dsfm-outcome") + " "
                        + http.getHeaderField("dsfm-sequence") + " "
                        + new String(in.readAllBytes(), StandardCharsets.UTF_8);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String grpc(String method, String key, String hex) {
        try (Stub stub = new Stub(config.api().address())) {
            Stub.Call call =
                    stub.call("Sketched/" + method, HexFormat.of().parseHex(hex), Stub.TIMEOUT, "idempotency-key", key);
            return call.end() + " " + call.trailer("dsfm-sequence");
        }
    }

    private record Version(int specificationVersion, Schema declared) implements StateMachineProvider {

        @Override
        public String application() {
            return "ledger";
        }

        @Override
        public String variant() {
            return "v" + specificationVersion;
        }

        @Override
        public boolean readsSnapshotsOf(int otherVersion) {
            return true;
        }

        @Override
        public byte[] schema() {
            return declared.encode();
        }

        @Override
        public StateMachine create() {
            return new Echo();
        }
    }

    /** Replies with the request, and has no state. */
    private static final class Echo implements StateMachine {

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            outputs.reply(query(input));
        }

        @Override
        public byte[] query(ByteBuffer query) {
            Envelope call = Envelope.decode(query);
            return Reply.ok(call.name(), call.body()).encode();
        }

        @Override
        public void writeSnapshot(OutputStream out) {}

        @Override
        public void restoreSnapshot(InputStream in) {}

        @Override
        public void restoreSnapshot(int specificationVersion, InputStream in) {}

        @Override
        public long digest() {
            return 0;
        }
    }
}
