package io.dsfm.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.cli.Dsfm;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.GroupClientException;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.cluster.NodeCommandLine;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.Surroundings;
import io.dsfm.sample.matching.ladder.LadderProvider;
import io.dsfm.sample.matching.tree.TreeProvider;
import io.dsfm.statemachine.TextFormat;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * This build opens the data directories, backups and archives of every released version. It has the digests, results and
 * answers that the earlier version had, and continues from there with the application jars of that time.
 */
@Tag("compatibility")
@Timeout(180)
final class StoredDataIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    // The amounts that are pending in the ledger's samples.
    private static final long TIMER_CENTS = 1000;
    private static final long CREDITED_CENTS = 300;
    private static final long REFUNDED_CENTS = 30;

    private final List<DsfmNode> nodes = new ArrayList<>();

    @TempDir
    private Path directory;

    private StoredSample sample;
    private TextFormat text;
    /** The nodes' clock continues from the time of the sample, so that its keys never expire and its timers stay pending. */
    private volatile long clockOffsetNanos;

    static List<String> samples() throws IOException {
        try (Stream<Path> files = Files.list(StoredSample.SAMPLES)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".zip"))
                    .map(name -> name.replace(".zip", ""))
                    .sorted()
                    .toList();
        }
    }

    static List<Arguments> backupsAndArchives() throws IOException {
        List<Arguments> sources = new ArrayList<>();
        for (String name : samples()) {
            try (ZipFile zip =
                    new ZipFile(StoredSample.SAMPLES.resolve(name + ".zip").toFile())) {
                Stream.of("backup", "archive")
                        .filter(source -> zip.getEntry(source) != null)
                        .forEach(source -> sources.add(Arguments.of(name, source)));
            }
        }
        return sources;
    }

    @AfterEach
    void stopNodes() {
        nodes.stream()
                .map(node -> CompletableFuture.runAsync(node::close, task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @ParameterizedTest
    @MethodSource("samples")
    void opensTheDataDirectories(String name) throws Exception {
        unpack(name);
        assertGroupContinues();
    }

    /** The log of format 1 records no version, and the engine's own version is no longer the one that wrote it. */
    @Test
    void replaysALogWithoutAVersionAtTheVersionOfItsData() throws Exception {
        unpack("format-1");
        assertReplayHasTheDigest("--from=first");
    }

    /** Format 4 has a call that only the budgets of its own library can fail. */
    @ParameterizedTest
    @ValueSource(strings = {"format-3", "format-5"})
    void theCurrentServiceLibraryReadsTheTables(String name) throws Exception {
        unpack(name);
        sample.updateServiceLibrary();
        assertGroupContinues();
    }

    @ParameterizedTest
    @ValueSource(strings = {"format-3", "format-5"})
    void aStoredTimerFiresOnTheNextDay(String name) throws Exception {
        unpack(name, Duration.ofDays(1));
        long before = cents(Files.readAllLines(sample.file("answers")).get(0));

        try (GroupClient client = connect(startGroup())) {
            await("balance after the timer", before + TIMER_CENTS, () -> cents(client, 0));
        }
    }

    @ParameterizedTest
    @MethodSource("backupsAndArchives")
    void restores(String name, String source) throws Exception {
        unpack(name);
        Path config = sample.configureRestored();
        List<String> restore = new ArrayList<>(NodeCommandLine.of(
                Dsfm.class, 256, List.of("restore", sample.file(source).toString(), "--config=" + config)));
        restore.add(1, sample.temporaryDirectoryOption());

        assertThat(new Workspace(directory)
                        .start(Map.of(), restore.toArray(String[]::new))
                        .finish())
                .contains("sequence=" + sample.expected("results") + ",", "digest=" + sample.expected("digest"));

        try (GroupClient client = connect(List.of(start(config)))) {
            assertAnswers(client);
            assertExecutesInputs(client);
        }
    }

    private void assertGroupContinues() throws Exception {
        if (sample.isSharded()) {
            assertReplayHasTheDigest(); // a running shard is already further, because each new leader submits an input
        }
        List<HostPort> addresses = startGroup();
        try (GroupClient client = connect(addresses)) {
            assertAnswers(client);
            for (HostPort node : addresses) {
                if (!sample.isSharded()) {
                    assertDigests(node);
                }
                assertResults(node);
            }
            assertExecutesInputs(client);
            if (sample.isSharded()) {
                assertPendingCallsSettle(client);
            }
        }
    }

    private void assertAnswers(GroupClient client) throws IOException {
        StringBuilder answers = new StringBuilder();
        for (String query : Files.readAllLines(sample.file("queries"))) {
            answers.append(query(client, query)).append('\n');
        }
        assertThat(answers.toString()).isEqualTo(Files.readString(sample.file("answers")));
    }

    private void assertDigests(HostPort node) throws Exception {
        Set<String> expected = Set.of(sample.expected("results") + " " + sample.expected("digest"));
        await("sequence and digest", expected, () -> sequencesAndDigests(node));
    }

    private static Set<String> sequencesAndDigests(HostPort node) {
        try (NodeClient client = NodeClient.connect(node, "stored", TIMEOUT)) {
            return client.status().join().getInstancesList().stream()
                    .filter(instance -> !instance.hasCandidate())
                    .map(instance ->
                            instance.getSequence() + " " + HexFormat.of().toHexDigits(instance.getDigest()))
                    .collect(Collectors.toSet());
        } catch (GroupClientException | CompletionException e) {
            return Set.of(e.toString()); // a node that is still starting may drop the connection
        }
    }

    private void assertReplayHasTheDigest(String... options) throws IOException {
        String[] replay = Stream.concat(Stream.of("replay", "--config=" + sample.configure("n1")), Stream.of(options))
                .toArray(String[]::new);
        StringWriter output = new StringWriter();
        int exitCode = Dsfm.commandLine(Map.of(), InputStream.nullInputStream(), replay)
                .setOut(new PrintWriter(output))
                .setErr(new PrintWriter(output))
                .execute(replay);
        assertThat(output.toString()).contains(sample.expected("digest"));
        assertThat(exitCode).as(output.toString()).isZero();
    }

    private void assertResults(HostPort node) throws Exception {
        MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
        try (ResultStream stream =
                ResultStream.open(StreamOptions.builder(List.of(node)).from(1).build())) {
            for (int left = Integer.parseInt(sample.expected("results")); left > 0; left--) {
                sha256.update(stream.take().encoded());
            }
        }
        assertThat(HexFormat.of().formatHex(sha256.digest()))
                .as("SHA-256 of the results")
                .isEqualTo(sample.expected("sha256"));
    }

    private void assertExecutesInputs(GroupClient client) throws Exception {
        if (sample.isService()) {
            assertKeysRepeatTheirReplies(client);

        } else if (sample.has("counter-1.jar")) {
            long value = Long.parseLong(query(client, "value").replace("value ", ""));
            assertThat(submit(client, "add 1", SubmitOptions.DEFAULT))
                    .as("version 2 adds twice")
                    .isEqualTo("value " + (value + 2));
        } else {
            assertThat(submit(client, "buy 1 9001 1@1", SubmitOptions.DEFAULT)).startsWith("accepted");
        }
    }

    private void assertKeysRepeatTheirReplies(GroupClient client) throws IOException {
        for (String line : Files.readAllLines(sample.file("keys"))) {
            String[] keyInputReply = line.split("\t", -1);
            assertThat(submit(client, keyInputReply[1], SubmitOptions.DEFAULT.withIdempotencyKey(keyInputReply[0])))
                    .as(keyInputReply[0])
                    .isEqualToIgnoringWhitespace(keyInputReply[2]);
        }
        assertAnswers(client);
    }

    private void assertPendingCallsSettle(GroupClient client) throws Exception {
        long before = cents(client, 1);
        try (GroupClient otherShard = connect(List.of(start(sample.configure("n4"))))) {
            await("balance after the refunds", before + REFUNDED_CENTS, () -> cents(client, 1));
            assertThat(cents(otherShard, 2)).isEqualTo(CREDITED_CENTS); // the last call is a refunded one
        }
    }

    private void unpack(String name) throws IOException {
        unpack(name, Duration.ZERO);
    }

    private void unpack(String name, Duration age) throws IOException {
        sample = new StoredSample(name, directory);
        long writtenNanos = TimeUnit.SECONDS.toNanos(Long.parseLong(sample.expected("epoch-seconds")));
        clockOffsetNanos = writtenNanos + age.toNanos() - Surroundings.machineNanos();
    }

    private List<HostPort> startGroup() throws Exception {
        List<HostPort> addresses = new ArrayList<>();
        for (String node : List.of("n1", "n2", "n3")) {
            addresses.add(start(sample.configure(node)));
        }
        return addresses;
    }

    private HostPort start(Path file) throws Exception {
        NodeConfig config = NodeConfigReader.read(file);
        if (text == null) {
            text = textFormat(config.application());
        }
        Surroundings sockets = Surroundings.ofSockets(config);
        nodes.add(DsfmNode.start(
                config,
                new StateMachineCatalog(List.of(new TreeProvider(), new LadderProvider())),
                new Surroundings(
                        sockets.network(), sockets.clients(), () -> Surroundings.machineNanos() + clockOffsetNanos)));
        return config.self().clientAddress();
    }

    private TextFormat textFormat(String application) throws IOException {
        return switch (application) {
            case "ledger" ->
                VariantJar.open(sample.file("ledger-2.jar"), application, "heap")
                        .textFormat();
            case "counter" ->
                VariantJar.open(sample.file("counter-1.jar"), application, "long")
                        .textFormat();
            default -> new TreeProvider().textFormat();
        };
    }

    private static GroupClient connect(List<HostPort> addresses) {
        return GroupClient.connect(
                ClientOptions.builder(addresses).deadline(TIMEOUT).build());
    }

    private String submit(GroupClient client, String input, SubmitOptions options) {
        return text.formatReply(ByteBuffer.wrap(
                client.submit(text.parseInput(input), options).join().reply()));
    }

    private String query(GroupClient client, String query) {
        return text.formatAnswer(
                ByteBuffer.wrap(client.query(text.parseQuery(query)).join()));
    }

    private long cents(GroupClient client, long account) {
        return cents(query(client, "GetAccount {\"id\": " + account + "}"));
    }

    private static long cents(String answer) {
        return Long.parseLong(answer.replaceAll(".*\"cents\"\\D+(\\d+).*", "$1"));
    }

    private static <T> void await(String what, T expected, Callable<T> actual) throws Exception {
        long startNanos = System.nanoTime();
        T found = actual.call();
        while (!found.equals(expected) && System.nanoTime() - startNanos < TIMEOUT.toNanos()) {
            TimeUnit.MILLISECONDS.sleep(20);
            found = actual.call();
        }
        assertThat(found).as(what).isEqualTo(expected);
    }
}
