package io.dsfm.ratis.cli.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.jar.Releases;
import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.preflight.VariantCheck;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fixed build replaces a deployed jar on a command or after a failure, and only if it reproduces the results. */
@Tag("slow")
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class FixedJarTest {

    /** While this system property is set, the bugs show, as they would on a later state or day. */
    private static final String ARMED = "fixed-jar-test.armed";

    /** Adds up its inputs. A query returns the jar's bug, or another word for a jar without one. */
    private static final String SOURCE = """
            package sum;

            import io.dsfm.statemachine.*;
            import java.io.*;
            import java.nio.ByteBuffer;
            import java.nio.charset.StandardCharsets;

            public final class Sum implements StateMachineProvider {
                static final String BUG = "@BUG@";
                public String application() { return "sum"; }
                public String variant() { return "plain"; }
                public int specificationVersion() { return @VERSION@; }
                public boolean readsSnapshotsOf(int other) { return true; }
                public boolean allowsSecondMachine() { return BUG.matches("fixed|rebuilt|wrong.*"); }
                public StateMachine create() {
                    fail("create");
                    return new Machine();
                }

                static boolean shows(String bug) { return BUG.startsWith(bug) && Boolean.getBoolean("fixed-jar-test.armed"); }

                static void fail(String where) {
                    if (shows(where + "-throws")) throw new IllegalStateException("injected");
                    if (shows(where + "-lacks-memory")) throw new OutOfMemoryError("injected");
                    if (shows(where + "-cannot-read")) throw new UncheckedIOException(new IOException("injected"));
                    long end = System.nanoTime() + (shows(where + "-is-slow") ? 11_000_000_000L : 0);
                    while (shows(where + "-hangs") || System.nanoTime() - end < 0) java.util.concurrent.locks.LockSupport.parkNanos(10_000_000);
                }

                static final class Machine implements StateMachine {
                    long sum;
                    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
                        long number = Long.parseLong(StandardCharsets.UTF_8.decode(input).toString());
                        if (number == 13) fail("execute");
                        sum += number;
                        boolean isWrong = BUG.equals("wrong-at-" + number);
                        outputs.reply(Long.toString(isWrong ? -1 : sum).getBytes(StandardCharsets.UTF_8));
                    }
                    public byte[] query(ByteBuffer query) { return BUG.getBytes(StandardCharsets.UTF_8); }
                    public void writeSnapshot(OutputStream out) throws IOException {
                        new DataOutputStream(out).writeLong(shows("writes-zero") ? 0 : sum);
                    }
                    public void restoreSnapshot(InputStream in) throws IOException {
                        sum = new DataInputStream(in).readLong() + (shows("restore-miscounts") ? 1 : 0);
                        fail("restore");
                    }
                    public void restoreSnapshot(int version, InputStream in) throws IOException {
                        sum = new DataInputStream(in).readLong();
                    }
                    public long digest() { return Digest64.mix(sum); }
                }
            }
            """;

    @TempDir
    private static Path jars;

    @TempDir
    private Path directory;

    private final List<Integer> ports = FreePorts.find(6);
    private final Map<Integer, DsfmNode> nodes = new HashMap<>();
    private String group = "live";
    private String deploy = "on";
    private String settings = "snapshots: {kept: 10}";
    private int members = 1;

    @AfterEach
    void disarmAndStop() {
        System.clearProperty(ARMED);
        stopAll();
    }

    @ParameterizedTest
    @ValueSource(strings = {"restore-throws", "restore-miscounts", "create-throws", "execute-throws"})
    void aConfiguredFixReplacesADeployedJarThatCannotStart(String bug) throws Exception {
        runUntilArmed(bug);
        stopAll();

        start(1, jar("fixed"));
        requireServes("fixed", 26);

        stopAll();
        start(1, first());
        requireServes("fixed", 26);
    }

    @Test
    void aDeployedJarThatHangsIsReplacedOnACommand() throws Exception {
        runUntilArmed("restore-hangs");
        stopAll();

        output(0, replaceJar(1, jar("fixed")));
        start(1, first());

        requireServes("fixed", 26);
    }

    @Test
    void aDeployedJarThatRestoresSlowlyIsNotReplacedByAQuickerOne() throws Exception {
        runUntilArmed("restore-is-slow");
        stopAll();

        start(1, jar("rebuilt"));

        requireServes("restore-is-slow", 26);
        assertThat(fixes(1)).isEmpty();
    }

    @Test
    void aRebuiltJarDoesNotReplaceAWorkingDeployedJar() throws Exception {
        runUntilArmed("working");
        stopAll();

        start(1, jar("rebuilt"));

        requireServes("working", 26);
        assertThat(fixes(1)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"restore-lacks-memory", "restore-cannot-read", "execute-lacks-memory", "execute-cannot-read"})
    void aLackOfMemoryOrAnIoErrorReplacesNothing(String trouble) throws Exception {
        runUntilArmed(trouble);
        stopAll();

        launch(1, jar("rebuilt"));

        assertThat(fixes(1)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"wrong-at-3", "wrong-at-13", "execute-throws-too", "restore-throws"})
    void aJarThatIsNoFixIsRefusedAndLosesNothing(String bug) throws Exception {
        runUntilArmed("execute-throws");
        stopAll();

        assertThat(replaceJar(1, jar(bug)).err()).contains("nothing was changed: variant plain");
        launch(1, jar(bug));
        assertThat(fixes(1)).isEmpty();

        stopAll();
        output(0, replaceJar(1, jar("fixed")));
        start(1, first());
        requireServes("fixed", 26);
    }

    @Test
    void aFixThatAllowsNoSecondMachineIsCheckedOnlyOnAStoppedNode() throws Exception {
        runUntilArmed("working");

        assertThat(output(1, replaceJar(1, jar("exclusive")))).contains("n1 is running");
        stopAll();
        output(0, replaceJar(1, jar("exclusive")));
    }

    @Test
    void aFixMustReproduceTheLastResult() throws Exception {
        runUntilArmed("working");
        submit(7);
        stopAll();

        assertThat(output(5, replaceJar(1, jar("wrong-at-7")))).contains("does not reproduce the results");
    }

    @Test
    void aWaitingGroupContinuesWithTheFix() throws Exception {
        members = 3;
        runUntilArmed("execute-throws");
        try (GroupClient client = client()) {
            CompletableFuture<Result> waiting = client.submit("13".getBytes(UTF_8));
            eventually("the group waits", () -> nodes.values().stream().noneMatch(DsfmNode::isReady));

            for (int node = 1; node <= members; node++) {
                output(0, replaceJar(node, jar("fixed")));
            }
            stopAll();
            for (int node = 1; node <= members; node++) {
                start(node, first());
            }

            assertThat(waiting.get().reply()).asString(UTF_8).isEqualTo("39");
        }
    }

    @Test
    void aWrongWriterIsReplacedNodeByNodeAndTheFixReachesNewMembersBackupsAndTheArchive() throws Exception {
        members = 3;
        runUntilArmed("writes-zero");
        submit(4);
        snapshotAll();
        String archive = directory.resolve("archive").toString();
        output(0, connected("archive", archive, "--once"));

        for (int node = 1; node <= members; node++) {
            output(0, replaceJar(node, jar("fixed")));
            assertThat(output(0, replaceJar(node, jar("fixed")))).contains("already has this jar");
            nodes.remove(node).close();
            // A configured copy of the deployed jar gives way too.
            start(node, jar("writes-zero"));
            eventually("the node is ready", nodes.get(node)::isReady);
            assertThat(submit(0)).isEqualTo(30);
        }
        requireServes("fixed", 30);
        snapshotAll();

        for (int node : List.of(2, 3)) {
            nodes.remove(node).close();
            FileTree.delete(config(node, first()).dataDirectory());
            start(node, first());
            eventually("the emptied node is ready", nodes.get(node)::isReady);
            assertThat(fixes(node)).containsExactly(StoredJar.sha256(jar("fixed")));
        }

        String backup = directory.resolve("backup").toString();
        output(0, connected("backup", backup));
        output(0, connected("archive", archive, "--once"));
        output(0, CommandRun.of("verify", "--replay", backup));
        for (String source : List.of(backup, archive)) {
            output(0, restore(source, jar("writes-zero")));
            start(1, jar("writes-zero"));
            requireServes("fixed", 30);
        }
        output(0, restore(archive, first(), "--until", "3"));
        start(1, first());
        requireServes("fixed", 26);
    }

    @Test
    void aFixIsCheckedAgainstTheRetainedLogIfNoSnapshotRestores() throws Exception {
        settings = "snapshots: {segment-bytes: 64KiB}\nlimits: {input-bytes: 1KiB, entry-bytes: 16KiB}";
        runUntilArmed("writes-zero");
        for (int round = 0; round < 3; round++) {
            try (GroupClient client = client()) {
                for (int i = 0; i < 100; i++) {
                    client.submit("0".repeat(1_000).getBytes(UTF_8)).join();
                }
            }
            snapshotAll();
        }
        Path log = RaftDirectory.of(directory.resolve("live1"), "live").segments();
        eventually(
                "the log is compacted",
                () -> Stream.of(log.toFile().list()).noneMatch(name -> name.matches("log_(0-.*|inprogress_0)")));
        stopAll();

        output(0, replaceJar(1, jar("fixed")));
        start(1, first());

        requireServes("fixed", 26);
    }

    @Test
    void aNewMemberWhoseConfiguredJarIsTheFailedOneFetchesTheFix() throws Exception {
        members = 3;
        runUntilArmed("execute-throws");
        stopAll();
        FileTree.delete(config(3, first()).dataDirectory());
        start(1, jar("fixed"));
        start(2, jar("fixed"));

        start(3, jar("execute-throws"));

        eventually("the new member is ready", nodes.get(3)::isReady);
        assertThat(fixes(3)).containsExactly(StoredJar.sha256(jar("fixed")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"restore-throws", "execute-throws", "writes-zero"})
    void aRestoreUsesTheConfiguredFixOnceTheDeployedJarHasFailed(String bug) throws Exception {
        String backup = backUp(bug);

        assertThat(restore(backup, jar("wrong-at-13")).exitCode()).isNotZero();
        output(0, restore(backup, jar("fixed")));

        start(1, first());
        requireServes("fixed", 26);
    }

    @Test
    void aRestoreKeepsAWorkingDeployedJarUnlessItIsToldToReplaceIt() throws Exception {
        String backup = backUp("working");

        output(0, restore(backup, jar("wrong-at-13")));
        start(1, jar("wrong-at-13"));
        requireServes("working", 26);

        output(5, restore(backup, first(), "--replace-jar", jar("wrong-at-13").toString()));
        assertThat(output(1, restore(backup, first(), "--replace-jar", first().toString())))
                .contains("version 1, of which the backup has no deployed jar");
        output(0, restore(backup, first(), "--replace-jar", jar("fixed").toString()));
        start(1, first());
        requireServes("fixed", 26);
    }

    @Test
    void aNodeWithoutDeploymentRunsItsConfiguredCopyOfTheFix() throws Exception {
        runUntilArmed("restore-throws");
        stopAll();
        deploy = "off";

        assertThat(output(0, replaceJar(1, jar("fixed")))).contains("also put this jar in 'variants'");
        start(1, jar("fixed"));

        requireServes("fixed", 26);
    }

    @Test
    void theLatestFixWinsAndBadJarsAreNamed() throws Exception {
        runUntilArmed("working");
        assertThat(output(2, replaceJar(1, directory.resolve("none.jar")))).contains("no such file");
        assertThat(output(1, replaceJar(1, first()))).contains("the jar has version 1; accepted:", "[2]");
        assertThat(output(1, connected("deploy", jar("fixed").toString()))).contains("dsfm replace-jar");

        output(0, replaceJar(1, jar("rebuilt")));
        output(0, replaceJar(1, jar("fixed")));
        stopAll();
        start(1, jar("rebuilt"));

        requireServes("fixed", 26);
        assertThat(fixes(1)).containsExactly(StoredJar.sha256(jar("fixed")));
        assertThat(output(0, connected("deploy", jar("fixed").toString()))).contains("already runs this jar");
    }

    /** Deploys a jar, and adds 3, 10 and 13, with a snapshot before the last. The bug shows only afterwards. */
    private void runUntilArmed(String bug) throws Exception {
        for (int node = 1; node <= members; node++) {
            start(node, first());
        }
        eventually("the nodes are ready", () -> nodes.values().stream().allMatch(DsfmNode::isReady));
        output(0, connected("deploy", jar(bug).toString(), "--activate", "--no-shadow"));
        submit(3);
        submit(10);
        snapshotAll();
        assertThat(submit(13)).isEqualTo(26);
        awaitExecuted();
        System.setProperty(ARMED, "true");
    }

    private String backUp(String bug) throws Exception {
        runUntilArmed(bug);
        String backup = directory.resolve("backup").toString();
        output(0, connected("backup", backup));
        return backup;
    }

    private void awaitExecuted() {
        eventually(
                "all nodes have executed the log",
                () -> nodes.values().stream()
                                .map(FixedJarTest::appliedIndex)
                                .distinct()
                                .count()
                        == 1);
    }

    private static long appliedIndex(DsfmNode node) {
        NodeConfig config = node.config();
        try (NodeClient client =
                NodeClient.connect(config.self().clientAddress(), config.group(), Duration.ofMinutes(1))) {
            return client.status().join().getAppliedIndex();
        }
    }

    private void snapshotAll() {
        awaitExecuted();
        nodes.values().forEach(node -> node.snapshot().join());
    }

    private void requireServes(String jar, long sum) {
        try (GroupClient client = client()) {
            assertThat(client.query(new byte[0]).join()).asString(UTF_8).isEqualTo(jar);
        }
        assertThat(submit(0)).isEqualTo(sum);
    }

    private long submit(long number) {
        try (GroupClient client = client()) {
            byte[] reply =
                    client.submit(Long.toString(number).getBytes(UTF_8)).join().reply();
            return Long.parseLong(new String(reply, UTF_8));
        }
    }

    private GroupClient client() {
        return GroupClient.connect(ClientOptions.builder(addresses().split(",", -1))
                .deadline(Duration.ofMinutes(2))
                .build());
    }

    private String addresses() {
        return IntStream.range(0, members)
                .mapToObj(i -> "127.0.0.1:" + ports.get(i))
                .collect(Collectors.joining(","));
    }

    private static Path first() {
        return jar(1, "first");
    }

    private static Path jar(String bug) {
        return jar(2, bug);
    }

    private static Path jar(int version, String bug) {
        Path jar = jars.resolve(bug + ".jar");
        String source = SOURCE.replace("@VERSION@", Integer.toString(version)).replace("@BUG@", bug);
        return Files.exists(jar) ? jar : Releases.compile(jar, "sum.Sum", source);
    }

    private Path configFile(int node, Path jar) throws IOException {
        String list = IntStream.range(0, members)
                .mapToObj(i -> "{node: n%d, raft-address: '127.0.0.1:%d', client-address: '127.0.0.1:%d'}"
                        .formatted(i + 1, ports.get(3 + i), ports.get(i)))
                .collect(Collectors.joining(", "));
        String text = """
                group: %s
                node: n%d
                data-directory: %1$s%2$d
                application: sum
                deploy: %s
                %s
                variants: [{variant: plain, jar: '%s'}]
                members: [%s]
                """.formatted(group, node, deploy, settings, jar, list);
        return Files.writeString(directory.resolve(group + node + ".yaml"), text);
    }

    private NodeConfig config(int node, Path jar) throws Exception {
        return NodeConfigReader.read(configFile(node, jar));
    }

    private DsfmNode launch(int node, Path jar) throws Exception {
        NodeConfig config = config(node, jar);
        nodes.put(
                node,
                new FixingStart(config, false, VariantCheck.choose(config, "test", List.of())).launch(() -> false));
        return nodes.get(node);
    }

    private void start(int node, Path jar) throws Exception {
        assertThat(launch(node, jar).awaitRestored()).isTrue();
    }

    private void stopAll() {
        nodes.values().forEach(DsfmNode::close);
        nodes.clear();
    }

    private List<String> fixes(int node) throws IOException {
        return StoredJar.in(directory.resolve(group + node)).stream()
                .filter(jar -> jar.fix() != null)
                .map(StoredJar::sha256)
                .toList();
    }

    private CommandRun replaceJar(int node, Path jar) throws IOException {
        return CommandRun.of(
                "replace-jar",
                jar.toString(),
                "--config",
                configFile(node, first()).toString());
    }

    /** Stops the group, and restores a new one with a single node. */
    private CommandRun restore(String source, Path configured, String... options) throws IOException {
        stopAll();
        group += "r";
        members = 1;
        return run(
                options,
                "restore",
                source,
                "--config",
                configFile(1, configured).toString());
    }

    private CommandRun connected(String... command) {
        return run(new String[] {"--nodes", addresses(), "--deadline", "1m"}, command);
    }

    private static CommandRun run(String[] options, String... command) {
        return CommandRun.of(
                Stream.concat(Stream.of(command), Stream.of(options)).toArray(String[]::new));
    }

    private static String output(int exitCode, CommandRun run) {
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(exitCode);
        return run.out() + run.err();
    }
}
