package io.dsfm.ratis.cli.call;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigWriter;
import io.dsfm.ratis.embedded.EmbeddedNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code dsfm tail --requests} against nodes whose logs reach back differently far. */
@Tag("slow")
@Timeout(300)
final class TailRequestsTest {

    private static final String GONE = "request unavailable: no longer in the log";
    private static final int INPUTS = 100;

    private final List<Integer> ports = FreePorts.find(6);

    @Test
    void findsRequestsOnAnyNodeAndSaysWhenTheyAreGone(@TempDir Path directory) throws Exception {
        List<EmbeddedNode> nodes = new ArrayList<>();
        try {
            for (int i = 0; i < 3; i++) {
                nodes.add(start("n" + i, directory));
            }
            try (GroupClient client = GroupClient.connect(
                    nodes.get(0).clientOptions().deadline(Duration.ofMinutes(2)).build())) {
                for (int i = 1; i <= INPUTS; i++) {
                    client.submit((i + "x".repeat(8_000)).getBytes(UTF_8)).join();
                }
                try (NodeClient first = NodeClient.connect(HostPort.parse(address(1)), "", Duration.ofMinutes(2))) {
                    while (first.inputs(0).join().getStartIndex() < INPUTS / 2) {
                        client.submit(new byte[1]).join();
                        nodes.get(0).snapshot().join();
                    }
                    long last =
                            client.submit(new byte[1], withKey("last")).join().index();
                    while (first.inputs(last).join().getThroughIndex() < last) {
                        Thread.sleep(10); // it may be a follower
                    }
                }
            }

            List<String> lines = tail("--json").lines().toList();
            for (int i = 1; i <= INPUTS; i++) {
                assertThat(lines.get(i - 1))
                        .contains("\"requestHex\":\"" + HexFormat.of().formatHex((i + "x").getBytes(UTF_8)));
            }

            nodes.subList(1, 3).forEach(EmbeddedNode::close);
            assertThat(tail("--hex")).contains(GONE);
            CommandRun search = run(address(1), "--key=last", "--count=1");
            assertThat(search.out()).contains("with key \"last\"");
            assertThat(search.err())
                    .containsOnlyOnce("cannot search the requests from sequence 1: no longer in the log")
                    .containsOnlyOnce("the search continues at sequence");
        } finally {
            nodes.forEach(EmbeddedNode::close);
        }
    }

    @Test
    void printsKeysAndFindsACallByItsKey(@TempDir Path directory) throws Exception {
        var builder = EmbeddedNode.builder()
                .group("ledger")
                .dataDirectory(directory)
                .member("n0", address(0), address(1))
                .set(Map.of("application", "ledger", "variants", "plain"));
        try (EmbeddedNode node = builder.start();
                GroupClient client = GroupClient.connect(
                        node.clientOptions().deadline(Duration.ofMinutes(2)).build())) {
            client.submit(new byte[] {1}).join();
            client.submit(new byte[] {2}, withKey("order-1")).join();
            client.submit(new byte[] {3}, withKey("order-2")).join();
            client.submit(new byte[] {4}, withKey("order-2").withCaller("ann")).join();
            String hash = HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest("order-1\0".getBytes(UTF_8)), 0, 16);

            assertThat(run(address(1), "--requests", "--count=2").out())
                    .containsSubsequence("request: 01", "request with key \"order-1\": 02");
            assertThat(run(address(1), "--requests", "--count=2", "--json").out())
                    .containsOnlyOnce("\"idempotencyKey\":\"order-1\"");
            assertThat(run(address(1), "--key=order-1", "--count=1", "--json").out())
                    .contains("\"idempotencyKeyHash\":\"" + hash, "\"idempotencyKey\":\"order-1\"", "\"sequence\":2,");
            assertThat(run(address(1), "--key=order-2", "--count=2").out())
                    .containsSubsequence("with key \"order-2\": 03", "with key \"order-2\": 04");
            assertThat(run(address(1), "--key=order-2", "--key-owner=ann", "--count=1")
                            .out())
                    .contains("request with key \"order-2\": 04");
            assertThat(run(address(1), "--key=").err()).contains("--key: invalid idempotency key: length=0");
            assertThat(run(address(1), "--key-owner=ann").err()).contains("--key-owner needs --key");
        }
    }

    @Test
    void printsTheCallerAndFindsItsKey(@TempDir Path directory) throws Exception {
        NodeConfig.Tls tls =
                Certificates.in(directory.resolve("tls")).node("ledger", "n0", NodeConfig.ClientCertificates.REQUIRED);
        var builder = EmbeddedNode.builder()
                .group("ledger")
                .node("n0")
                .dataDirectory(directory.resolve("n0"))
                .member("n0", address(0), address(1))
                .set(Map.of("application", "ledger", "variants", "plain", "callers", "on"))
                .set(Map.of(
                        "tls.certificate",
                        tls.certificate().toString(),
                        "tls.key",
                        tls.key().toString()))
                .set(Map.of("tls.trust", tls.trust().toString(), "tls.client-certificates", "required"));
        try (EmbeddedNode node = builder.start();
                GroupClient client = GroupClient.connect(
                        node.clientOptions().deadline(Duration.ofMinutes(2)).build())) {
            client.submit(new byte[1], withKey("k").withCaller("dsfm:ledger/n0"))
                    .join();
            Path config = Files.writeString(directory.resolve("n0.yaml"), NodeConfigWriter.format(node.config()));

            CommandRun run = CommandRun.of(
                    "tail", "--key=k", "--hex", "--from=1", "--count=1", "--deadline=2m", "--config=" + config);

            assertThat(run.out()).as(run.err()).contains(" by \"dsfm:ledger/n0\" with key \"k\"");
        }
    }

    private EmbeddedNode start(String name, Path directory) throws Exception {
        var node = EmbeddedNode.builder()
                .group("ledger")
                .node(name)
                .dataDirectory(directory.resolve(name))
                .set(Map.of(
                        "application",
                        "ledger",
                        "variants",
                        "plain",
                        "snapshots.kept",
                        "1",
                        "snapshots.segment-bytes",
                        "64KiB",
                        "limits.input-bytes",
                        "16KiB",
                        "limits.entry-bytes",
                        "32KiB"));
        for (int i = 0; i < 3; i++) {
            node.member("n" + i, address(2 * i), address(2 * i + 1));
        }
        return node.start();
    }

    private static SubmitOptions withKey(String key) {
        return SubmitOptions.DEFAULT.withIdempotencyKey(key);
    }

    private static CommandRun run(String node, String... options) {
        Stream<String> tail = Stream.of("tail", "--hex", "--from=1", "--deadline=2m", "--nodes", node);
        return CommandRun.of(Stream.concat(tail, Stream.of(options)).toArray(String[]::new));
    }

    private String address(int port) {
        return "127.0.0.1:" + ports.get(port);
    }

    private String tail(String format) {
        CommandRun run = CommandRun.of(
                "tail", "--requests", format, "--from=1", "--count=" + INPUTS, "--deadline=2m", "--nodes", address(1));
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }
}
