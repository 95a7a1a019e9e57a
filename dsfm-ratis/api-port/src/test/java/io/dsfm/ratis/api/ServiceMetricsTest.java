package io.dsfm.ratis.api;

import static io.dsfm.ratis.api.Stub.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.google.protobuf.StringValue;
import io.dsfm.ratis.LoggedLines;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.preflight.CallLimitCheck;
import io.dsfm.service.Code;
import io.dsfm.service.Services;
import io.dsfm.service.wire.Envelope;
import io.dsfm.service.wire.Reply;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a real node reports about a service's methods, tables and timers. */
@Tag("slow")
@Timeout(300)
final class ServiceMetricsTest {

    private static final String CALLS = "dsfm_method_calls_total";
    private static final String REJECTIONS = "dsfm_method_rejections_total";
    private static final String STORE = "method=Store";
    private static final InstanceProfile HEAP = InstanceProfile.of("heap");

    private NodeConfig config;
    private DsfmNode node;
    private GroupClient client;

    @BeforeEach
    void configure(@TempDir Path directory) throws Exception {
        String text = """
            group: test
            node: n1
            data-directory: data
            application: metered
            variants: [heap]
            members:
              - {node: n1, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d', http-address: '127.0.0.1:%d'}
            """.formatted(FreePorts.find(3).toArray());
        config = NodeConfigReader.parse(text, directory.resolve("node.yaml"));
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    @Test
    void anInstanceInAHostProcessReportsCallsTablesAndTimers() throws Exception {
        start(HEAP.in(ProcessOptions.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m")));

        assertEverythingIsReported();
    }

    @Test
    void anInstanceInTheNodeReportsTheSameAndARestartIsNoTraffic() throws Exception {
        start(HEAP);
        assertEverythingIsReported();

        stop();
        start(HEAP); // without a snapshot, so it replays the log
        submit("Store", "after");

        assertThat(sum(CALLS)).isEqualTo(1);
        assertThat(sum(REJECTIONS)).isZero();
        assertThat(sum("dsfm_timer_lateness_seconds_count")).isZero();
        await(3, "dsfm_table_rows", "table=rows");
        await(1, "dsfm_timers_pending");
    }

    private List<String> methodSeries() {
        return scrape().lines()
                .filter(line -> line.startsWith("dsfm_method_"))
                .map(line -> line.substring(0, line.lastIndexOf(' ')))
                .toList();
    }

    private void assertEverythingIsReported() throws Exception {
        List<String> atStart = methodSeries();
        assertThat(sum(CALLS) + sum(REJECTIONS)).isZero();
        for (Code code : Code.values()) {
            assertThat(atStart).anyMatch(series -> series.contains("code=\"" + code + "\""));
        }

        Stream.of("one", "two", "reject", "overdue", "tomorrow").forEach(text -> submit("Store", text));
        Stream.of("Wipe", "Guess1", "Guess2").forEach(method -> submit(method, ""));
        client.submit(new byte[] {-1}).join();
        assertThat(query("Read").response()).isEqualTo(StringValue.of("asked").toByteArray());
        query("Audit");
        query("Guess3");
        await(1, CALLS, "call=timer", "method=google.protobuf.StringValue");

        assertThat(sum(CALLS, "call=input", STORE)).isEqualTo(5);
        assertThat(sum("dsfm_method_seconds_bucket", STORE, "le=+Inf")).isEqualTo(5);
        assertThat(sum("dsfm_method_seconds_sum", STORE)).isPositive();
        assertThat(sum(CALLS, "call=query", "method=Read")).isEqualTo(1);
        assertThat(sum(REJECTIONS, STORE, "code=FAILED_PRECONDITION")).isEqualTo(1);
        assertThat(sum(REJECTIONS, "method=Wipe", "code=INTERNAL")).isEqualTo(1);
        assertThat(sum(REJECTIONS, "method=Audit", "code=PERMISSION_DENIED")).isEqualTo(1);
        assertThat(sum(REJECTIONS, "method=(unknown)", "code=UNIMPLEMENTED")).isEqualTo(3);
        assertThat(sum(REJECTIONS, "method=(unknown)", "code=INVALID_ARGUMENT")).isEqualTo(1);
        assertThat(sum(REJECTIONS)).isEqualTo(7);
        assertThat(methodSeries()).as("every series has started at zero").isEqualTo(atStart);
        assertThat(sum("dsfm_timer_lateness_seconds_count")).isEqualTo(1);
        assertThat(sum("dsfm_timer_lateness_seconds_sum")).as("not since 1970").isLessThan(3_600);
        await(1, "dsfm_timers_pending");
        await(2, "dsfm_table_rows", "table=rows");
        await(2 * (Long.BYTES + StringValue.of("one").getSerializedSize()), "dsfm_table_bytes", "table=rows");
        assertThat(scrape()).contains("table=\"empty\"").doesNotContain("Guess", "table=\"$");
        assertThat(firstEvent()).contains("{\"instance\":0,\"call\":\"input\",\"method\":\"Store\",\"counts\":[");
    }

    @Test
    void eachInstanceCountsAnInputAndOnlyOneAQuery() throws Exception {
        start(HEAP.named("a"), HEAP.named("b"));

        submit("Store", "one");
        query("Read");

        await(1, CALLS, STORE, "variant=heap@a");
        await(1, CALLS, STORE, "variant=heap@b");
        assertThat(sum(CALLS, "call=query")).isEqualTo(1);
        await(1, "dsfm_table_rows", "table=rows");
    }

    @Test
    void countsContinueInTheNextVersionAndLeaveOutItsShadow() throws Exception {
        start(HEAP, InstanceProfile.of("next-heap").asShadow());
        submit("Store", "one");

        assertThat(scrape()).doesNotContain("Int64Value");
        try (NodeClient operator = NodeClient.connect(config.self().clientAddress(), "test", Stub.TIMEOUT)) {
            assertThat(operator.activate(2).join().getProblem()).isEmpty();
        }
        submit("Store", "two");

        assertThat(sum(CALLS, STORE, "variant=next-heap")).isEqualTo(2);
        assertThat(sum(CALLS)).isEqualTo(2);
        assertThat(scrape())
                .as("the new version's handlers")
                .contains("method=\"google.protobuf.Int64Value\"", "method=\"reply:Store\"");
        await(2, "dsfm_table_rows", "table=rows");
    }

    @Test
    void aNodeWarnsOfAServiceThatItHasNotLoadedItself() throws Exception {
        try (LoggedLines logged = new LoggedLines(CallLimitCheck.class, Level.WARN)) {
            start(HEAP.named("a"), HEAP.named("b"));

            assertThat(logged.lines()).singleElement().asString().contains(Metered.class.getName(), "variants[].jar");
        }
    }

    private void start(InstanceProfile... instances) throws Exception {
        node = DsfmNode.start(
                config.withInstances(List.of(instances)),
                new StateMachineCatalog(List.of(
                        Services.variant(Metered.class, "heap"), Services.variant(Metered.Next.class, "heap"))));
        eventually("the node is ready", node::isReady);
        client = GroupClient.connect(
                ClientOptions.builder(List.of(config.self().clientAddress())).build());
    }

    private void submit(String method, String text) {
        client.submit(envelope(method, text), Stub.TIMEOUT).join();
    }

    private Reply query(String method) {
        return Reply.decode(ByteBuffer.wrap(
                client.query(envelope(method, "asked"), Stub.TIMEOUT).join()));
    }

    private static byte[] envelope(String method, String text) {
        return new Envelope(method, StringValue.of(text).toByteArray()).encode();
    }

    /** A scrape does not wait long for the sizes, nor a result for a second instance. */
    private void await(double expected, String metric, String... labels) throws InterruptedException {
        eventually(metric + List.of(labels) + " is " + expected, () -> sum(metric, labels) == expected);
    }

    /** Adds up the series that have all of these labels, each as {@code name=value}. */
    private double sum(String metric, String... labels) {
        return scrape().lines()
                .filter(line -> line.startsWith(metric + "{"))
                .filter(line -> Stream.of(labels).allMatch(label -> line.contains(label.replace("=", "=\"") + "\"")))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private String scrape() {
        try (InputStream in = open("/metrics")) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String firstEvent() throws IOException {
        try (BufferedReader events = new BufferedReader(new InputStreamReader(open("/events"), UTF_8))) {
            return events.lines()
                    .filter(line -> line.startsWith("data: "))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private InputStream open(String path) throws IOException {
        URI uri = URI.create("http://" + config.self().httpAddress() + path);
        return uri.toURL().openConnection(Proxy.NO_PROXY).getInputStream();
    }
}
