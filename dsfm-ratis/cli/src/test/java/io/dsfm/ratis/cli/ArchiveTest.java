package io.dsfm.ratis.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeConnector;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.directory.FileTree;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.node.backup.LostHistory;
import io.dsfm.ratis.node.backup.Restore;
import io.dsfm.ratis.node.backup.RestorePoint;
import io.dsfm.ratis.node.backup.archive.Archive;
import io.dsfm.ratis.node.backup.archive.ArchiveHead;
import io.dsfm.ratis.node.backup.archive.ArchivedSnapshot;
import io.dsfm.ratis.node.backup.archive.LogChunk;
import io.dsfm.ratis.node.backup.archive.ObjectStore;
import io.dsfm.ratis.node.backup.format.BackupReader;
import io.dsfm.ratis.node.upgrade.version.StoredJar;
import io.dsfm.ratis.proto.ArchivePosition;
import io.dsfm.ratis.verify.ArchiveCheck;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Archives a node in this process, which runs its application from jars. */
@Timeout(300)
final class ArchiveTest {

    private static final String SOURCE = """
            import io.dsfm.statemachine.*;
            import java.io.*;
            import java.nio.ByteBuffer;

            /** Adds up the lengths of its inputs, and throws for one of 5 bytes. */
            public class Sum implements StateMachineProvider, StateMachine {
                static final int VERSION = %d, FACTOR = %d;
                long sum;
                public String application() { return "sum"; }
                public String variant() { return "plain"; }
                public int specificationVersion() { return VERSION; }
                public boolean readsSnapshotsOf(int version) { return true; }
                public StateMachine create() { return new Sum(); }
                public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
                    if (input.remaining() == 5) { throw new IllegalStateException("injected"); }
                    sum += FACTOR * input.remaining();
                    outputs.reply(Long.toString(sum).getBytes());
                }
                public void onTimer(InputContext context, long id, Outputs outputs) {}
                public byte[] query(ByteBuffer query) { return new byte[0]; }
                public void writeSnapshot(OutputStream out) throws IOException { new DataOutputStream(out).writeLong(sum); }
                public void restoreSnapshot(InputStream in) throws IOException { sum = new DataInputStream(in).readLong(); }
                public void restoreSnapshot(int version, InputStream in) throws IOException { restoreSnapshot(in); }
                public long digest() { return Digest64.mix(sum); }
            }
            """;

    @TempDir
    private static Path jars;

    @TempDir
    private Path directory;

    private final List<Integer> ports = FreePorts.find(2);
    private final String address = "127.0.0.1:" + ports.get(0);
    private Path folder;
    private Archive archive;
    private DsfmNode node;
    private GroupClient client;
    private volatile LogArchiver log;
    private int restores;

    @BeforeAll
    static void buildJars() throws Exception {
        build("first", 1, 1);
        build("differing", 1, 2);
        build("second", 2, 1);
    }

    @BeforeEach
    void open() throws Exception {
        folder = directory.resolve("archive");
        archive = Archive.open(folder.toString());
    }

    @AfterEach
    void stop() {
        if (node != null) {
            client.close();
            node.close();
            node = null;
        }
    }

    @Test
    void restoresWithoutASkippedInput() throws Exception {
        start("first");
        submit("one").get();
        once();
        CompletableFuture<Result> poison = submit("throw");
        await(() -> run("status").out().contains("threw in an input"));
        log = new LogArchiver(archive, "");
        log.head = archive.head();
        try (ArchiveFeed feed = feed()) {
            await(() -> !feed.sources().isEmpty());
            var source = feed.sources().get(0).client();
            InputStream chunk =
                    new BackupDownload(source, source.backup(feed.request().setLog(true)), new ByteRate(0));
            assertThat(new String(chunk.readAllBytes(), UTF_8))
                    .as("an input that may yet be skipped")
                    .doesNotContain("throw");
        }

        output(0, run("skip", "--sequence", "2"));
        assertThatThrownBy(poison::get).hasMessageContaining("skipped");
        submit("two").get();
        once();

        assertThat(restore(0, "first")).contains("sequence=2,");
        once("--snapshot");
        assertThat(verify(0)).containsPattern("to sequence 2, .*as in the next snapshot");
    }

    @Test
    void restoresAcrossAnUpgradeThatTheArchiverMissedWithOnlyTheNewerJar() throws Exception {
        Result last = upgradeBehindTheArchive();
        once();

        assertThat(restore(0, "second")).contains("sequence=" + last.sequence() + ",");
        assertThat(restore(1, "second", "--until", "2")).contains("version 1");
        assertThat(restore(0, "first", "--until", "2")).contains("sequence=2,");
        once("--snapshot");
        assertThat(verify(0)).contains("jar: 1-configured", "jar: 2-configured");
    }

    @Test
    void survivesAFailureBeforeAndAfterEachOperationOfTheStore() throws Exception {
        Result last = upgradeBehindTheArchive();
        output(0, run("snapshot"));
        Path base = Files.move(folder, directory.resolve("base"));
        log = new LogArchiver(archive, "");
        try (ArchiveFeed feed = feed()) {
            await(() -> feed.leader().isPresent());
            for (boolean isCrash : List.of(false, true)) {
                int point = 0;
                do {
                    FileTree.delete(folder);
                    FileTree.copy(base, folder);
                } while (archiveWithFailure(feed, last, ++point, isCrash));
                assertThat(point).isGreaterThan(30);
            }
        }
    }

    /** Catches up, adds a snapshot and deletes all before it. Returns whether it reached the point of failure. */
    private boolean archiveWithFailure(ArchiveFeed feed, Result last, int point, boolean isCrash) throws Exception {
        AtomicInteger points = new AtomicInteger();
        Archive failing = new Archive(new InterceptedStore(archive.store(), key -> {
            if (points.incrementAndGet() == point) {
                throw new IOException("injected at point " + point + ": " + key);
            }
        }));
        var policy = new SnapshotArchiver.Policy(Duration.ofDays(1), Duration.ZERO, new ByteRate(0));
        SnapshotArchiver snapshots = null;
        int attempts = 0;
        do {
            assertThat(++attempts).as("attempts at point %d", point).isLessThan(1000);
            if (snapshots == null) {
                log = new LogArchiver(failing, "");
                snapshots = new SnapshotArchiver(failing, log, policy, true);
            }
            try {
                log.step(feed, 0);
                snapshots.step(feed, true);
            } catch (IOException | CompletionException e) { // a loaded machine adds timeouts
                await(() -> feed.leader().isPresent());
                assertThat(new ArchiveCheck(archive, null).run().damage())
                        .as(e.toString())
                        .isEmpty();
                snapshots = isCrash ? null : snapshots;
            }
        } while (archive.snapshots().size() > 1
                || archive.chunks(0, first -> true).stream().anyMatch(chunk -> chunk.index() < last.index()));
        assertThat(new ArchiveCheck(archive, null).run().damage())
                .as("point %d", point)
                .isEmpty();
        try (InputStream backup = archive.backup(null, RestorePoint.END)) {
            assertThat(Restore.dryRun(backup, List.of()).sequence())
                    .as("point %d", point)
                    .isEqualTo(last.sequence());
        }
        if (points.get() < point) {
            assertThat(archive.store().list("jars/", ""))
                    .singleElement()
                    .asString()
                    .startsWith("jars/2-");
        }
        return points.get() >= point;
    }

    @Test
    void verifyFindsABuildThatDiffersButNoDamageInWhatExpiresMeanwhile() throws Exception {
        start("first");
        submit("one").get();
        once("--snapshot");
        verify(0);

        Path differing = jars.resolve("differing.jar");
        String name =
                StoredJar.of(folder, 1, false, StoredJar.sha256(differing)).name();
        Files.copy(differing, folder.resolve(Archive.jarKey(name)));
        archive.writeBuilds(0, Set.of(name));
        verify(5);

        AtomicBoolean isExpired = new AtomicBoolean();
        Archive expiring = new Archive(new InterceptedStore(archive.store(), key -> {
            if (key.endsWith(".gz") && !isExpired.getAndSet(true)) {
                archive.deleteBefore(archive.snapshots().get(1));
            }
        }));
        assertThat(new ArchiveCheck(expiring, null).run().damage()).isEmpty();
        assertThat(isExpired).isTrue();
    }

    @Test
    void keepsItsFormatAndItsHistoryEvenWithoutAnyInput() throws Exception {
        assertThat(new LogChunk(123_456_789, 5, 6, 7).key()).isEqualTo("log/00000001/2345/6789-5-6-7.gz");
        assertThat(new ArchivedSnapshot(3, 2, 1).key()).isEqualTo("snapshots/0000000000000003-2-1.backup");
        start("first");
        once();
        verify(0);
        assertThat(restore(0, "first")).contains("sequence=0,");

        String jar = "1-configured-" + StoredJar.sha256(jars.resolve("first.jar")) + ".jar";
        assertThat(folder.resolve("group/" + archive.groupId())).content().isEqualTo("DSFM archive, format 1\n");
        assertThat(folder.resolve("builds/0000000000000000")).hasContent(jar);
        assertThat(folder.resolve("jars/" + jar)).hasSameBinaryContentAs(jars.resolve("first.jar"));
        try (InputStream snapshot = archive.store().get("snapshots/0000000000000000-0-0.backup");
                InputStream chunk =
                        archive.store().get(archive.store().list("log/", "").get(0))) {
            assertThat(new BackupReader(snapshot).entries()).isEmpty();
            assertThat(new BackupReader(new GZIPInputStream(chunk)).entries()).isNotEmpty();
        }
        archive.write(new ArchiveHead(1, 2, 3, 4, "a:5"));
        assertThat(folder.resolve("head")).content().isEqualTo("start=1 index=2 term=3 through=4 lease=a:5\n");

        FileTree.delete(folder.resolve("group"));
        assertThatThrownBy(() -> archive.claim("0123456789abcdef")).hasMessageContaining("use an empty location");
    }

    @Test
    void continuesAfterAForcedRecoveryOnlyIfNothingArchivedWasLost() throws Exception {
        start("first");
        submit("one").get();
        once();
        stop();
        Path earlier = directory.resolve("earlier");
        FileTree.copy(directory.resolve("live"), earlier);
        LostHistory.mark(NodeConfigReader.read(config("live", "first")), 0);
        start("first");
        submit("two").get();
        once("--snapshot");
        assertThat(verify(0)).containsPattern("to sequence 2, .*as in the next snapshot");

        stop();
        FileTree.delete(directory.resolve("live"));
        Files.move(earlier, directory.resolve("live"));
        LostHistory.mark(
                NodeConfigReader.read(config("live", "first")), archive.head().term());
        start("first");
        output(8, run("archive", folder.toString(), "--once"));
    }

    /** Leaves the archive at a snapshot of version 1, and the node with only the jar of version 2. */
    private Result upgradeBehindTheArchive() throws Exception {
        start("first");
        submit("one").get();
        once("--snapshot");
        start("first", "second");
        submit("two").get();
        await(() -> run("activate", "2", "--despite-differences").exitCode() == 0);
        output(0, run("snapshot"));
        start("second");
        return submit("four").get();
    }

    private interface Interceptor {
        void at(String key) throws IOException;
    }

    /** Calls an interceptor before each operation, and after each change. */
    private record InterceptedStore(ObjectStore store, Interceptor interceptor) implements ObjectStore {
        @Override
        public List<String> list(String folder, String after) throws IOException {
            interceptor.at(folder);
            return store.list(folder, after);
        }

        @Override
        public InputStream get(String key) throws IOException {
            interceptor.at(key);
            return store.get(key);
        }

        @Override
        public void put(String key, InputStream content) throws IOException {
            interceptor.at(key);
            store.put(key, content);
            interceptor.at(key);
        }

        @Override
        public void delete(String key) throws IOException {
            interceptor.at(key);
            store.delete(key);
            interceptor.at(key);
        }
    }

    /** Never reports index 0, so that a new archiver need not wait for the next poll. */
    private ArchiveFeed feed() {
        ArchiveFeed feed = new ArchiveFeed(
                new NodeConnector(List.of(HostPort.parse(address)), "", null),
                () -> ArchivePosition.newBuilder()
                        .setIndex(Math.max(1, log.head.index()))
                        .build());
        feed.watch(HostPort.parse(address));
        return feed;
    }

    private static void build(String name, int version, int factor) throws Exception {
        Path classes = jars.resolve(name);
        Path services = Files.createDirectories(classes.resolve("META-INF/services"));
        Files.writeString(services.resolve("io.dsfm.statemachine.StateMachineProvider"), "Sum");
        Path source = Files.writeString(jars.resolve("Sum.java"), SOURCE.formatted(version, factor));
        tool("javac", "-proc:none", "-d", classes.toString(), source.toString());
        tool("jar", "cf", classes + ".jar", "-C", classes.toString(), ".");
    }

    private static void tool(String name, String... arguments) {
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }

    /** Starts or restarts the node. A second build is a shadow. */
    private void start(String... builds) throws Exception {
        stop();
        node = DsfmNode.start(NodeConfigReader.read(config("live", builds)), new StateMachineCatalog(List.of()));
        client = GroupClient.connect(
                ClientOptions.builder(address).deadline(Duration.ofMinutes(2)).build());
        await(() -> StoredJar.in(directory.resolve("live")).size() == builds.length);
    }

    private Path config(String group, String... builds) throws IOException {
        String shadow = builds.length == 1
                ? ""
                : ", {variant: plain, jar: '%s.jar', name: next, role: shadow, process: none}"
                        .formatted(jars.resolve(builds[1]));
        String text = """
                group: %s
                node: n1
                data-directory: %<s
                application: sum
                snapshots: {kept: 10}
                variants: [{variant: plain, jar: '%s.jar'}%s]
                members: [{node: n1, raft-address: '127.0.0.1:%d', client-address: '%s'}]
                """.formatted(group, jars.resolve(builds[0]), shadow, ports.get(1), address);
        return Files.writeString(directory.resolve(group + ".yaml"), text);
    }

    private CompletableFuture<Result> submit(String input) {
        return client.submit(input.getBytes(UTF_8));
    }

    private void once(String... options) {
        output(0, run(with(options, "archive", folder.toString(), "--once")));
    }

    private String verify(int exitCode) {
        return output(exitCode, CommandRun.of("verify", "--replay", folder.toString()));
    }

    private String restore(int exitCode, String build, String... options) throws IOException {
        String config = config("restored" + ++restores, build).toString();
        return output(exitCode, CommandRun.of(with(options, "restore", folder.toString(), "--config", config)));
    }

    private CommandRun run(String... command) {
        return CommandRun.of(with(new String[] {"--nodes", address, "--deadline", "1m"}, command));
    }

    private static String output(int exitCode, CommandRun run) {
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(exitCode);
        return run.out() + run.err();
    }

    private static String[] with(String[] options, String... command) {
        return Stream.concat(Stream.of(command), Stream.of(options)).toArray(String[]::new);
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        for (long start = System.nanoTime(); !condition.call(); TimeUnit.MILLISECONDS.sleep(50)) {
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .as("the wait")
                    .isLessThan(Duration.ofMinutes(1));
        }
    }
}
