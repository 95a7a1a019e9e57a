package io.dsfm.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cli.Dsfm;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.cluster.NodeCommandLine;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.sample.matching.ladder.LadderProvider;
import io.dsfm.sample.matching.tree.TreeProvider;
import io.dsfm.statemachine.TextFormat;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What earlier versions have stored opens whole. {@code src/test/stored/make} makes the data. */
@Tag("slow")
@Timeout(120)
final class StoredDataTest {

    private static final Path STORED = Path.of("src", "test", "stored");
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<String> QUERIES = List.of("counters", "depth 1 100", "depth 2 100");
    private static final TextFormat TEXT = new TreeProvider().textFormat();

    @TempDir
    private Path directory;

    static Stream<String> formats() throws IOException {
        try (Stream<Path> files = Files.list(STORED)) {
            return files
                    .map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".jar"))
                    .sorted()
                    .toList()
                    .stream();
        }
    }

    @ParameterizedTest
    @MethodSource("formats")
    void opensWhole(String name) throws Exception {
        unpack(STORED.resolve(name));
        Properties expected = new Properties();
        try (InputStream file = Files.newInputStream(directory.resolve("expected.properties"))) {
            expected.load(file);
        }
        List<NodeConfig> configs = configurations();
        List<DsfmNode> nodes = new ArrayList<>();
        try {
            for (NodeConfig config : configs) {
                nodes.add(DsfmNode.start(
                        config, new StateMachineCatalog(List.of(new TreeProvider(), new LadderProvider()))));
            }
            List<HostPort> addresses = configs.stream()
                    .map(config -> config.self().clientAddress())
                    .toList();
            try (GroupClient client = GroupClient.connect(new ClientOptions(addresses, "stored", 7, 16, PATIENCE))) {
                assertThat(answers(client)).isEqualTo(Files.readString(directory.resolve("answers")));
                // Each node has kept the stream for itself; the last one was killed.
                assertThat(sha256OfResults(addresses.get(2), expected.getProperty("results")))
                        .isEqualTo(expected.getProperty("sha256"));
                assertThat(TEXT.formatReply(ByteBuffer.wrap(client.submit(TEXT.parseInput("buy 1 9001 1@1"))
                                .join()
                                .reply())))
                        .startsWith("accepted");
            }
        } finally {
            nodes.parallelStream().forEach(DsfmNode::close);
        }
    }

    private List<NodeConfig> configurations() throws Exception {
        List<Integer> ports = FreePorts.find(6);
        List<NodeConfig> configs = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            Path template = directory.resolve("n" + node).resolve("template.yaml");
            String yaml = Files.readString(template).replace("FOLDER", directory.toString());
            for (int i = 0; i < 3; i++) {
                yaml = yaml.replace("RAFT" + (i + 1), ports.get(i).toString())
                        .replace("CLIENT" + (i + 1), ports.get(3 + i).toString());
            }
            configs.add(NodeConfigReader.parse(yaml, template));
        }
        return configs;
    }

    private static String answers(GroupClient client) {
        StringBuilder answers = new StringBuilder();
        for (String query : QUERIES) {
            byte[] answer = client.query(TEXT.parseQuery(query)).join();
            answers.append(TEXT.formatAnswer(ByteBuffer.wrap(answer))).append('\n');
        }
        return answers.toString();
    }

    private String sha256OfResults(HostPort node, String count) throws Exception {
        Path raw = directory.resolve("raw-" + node.port());
        Process tail = new ProcessBuilder(NodeCommandLine.of(
                        Dsfm.class,
                        128,
                        List.of(
                                "tail",
                                "--nodes=" + node,
                                "--from=first",
                                "--count=" + count,
                                "--deadline=60s",
                                "--raw=" + raw)))
                .redirectErrorStream(true)
                .start();
        String said = new String(tail.getInputStream().readAllBytes(), UTF_8);
        assertThat(tail.waitFor()).as(said).isZero();
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(raw)));
    }

    private void unpack(Path archive) throws IOException {
        try (ZipInputStream entries = new ZipInputStream(Files.newInputStream(archive))) {
            for (ZipEntry entry = entries.getNextEntry(); entry != null; entry = entries.getNextEntry()) {
                Path path = directory.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(path);
                } else {
                    Files.createDirectories(path.getParent());
                    Files.copy(entries, path);
                }
            }
        }
    }
}
