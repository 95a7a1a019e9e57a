package io.dsfm.ratis.stored.archiver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeConnector;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.node.DsfmNode;
import io.dsfm.ratis.node.StateMachineCatalog;
import io.dsfm.ratis.proto.ArchivePosition;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.archive.ObjectStore;
import io.dsfm.ratis.stored.backup.ByteRate;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Archives a node in this process, which runs its application from jars. */
abstract class ArchivedNodeFixture {

    static final String SOURCE = """
            import io.dsfm.statemachine.*;
            import java.io.*;
            import java.nio.ByteBuffer;

            /** Adds up the lengths of its inputs, and throws for one of 5 bytes. Its snapshot of the sum 777 is wrong. */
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
                public void writeSnapshot(OutputStream out) throws IOException { new DataOutputStream(out).writeLong(sum == 777 ? 0 : sum); }
                public void restoreSnapshot(InputStream in) throws IOException { sum = new DataInputStream(in).readLong(); }
                public void restoreSnapshot(int version, InputStream in) throws IOException { restoreSnapshot(in); }
                public long digest() { return Digest64.mix(sum); }
            }
            """;

    @TempDir
    static Path jars;

    @TempDir
    Path directory;

    final List<Integer> ports = FreePorts.find(2);
    final String address = "127.0.0.1:" + ports.get(0);
    Path folder;
    Archive archive;
    DsfmNode node;
    GroupClient client;
    volatile LogArchiver log;
    String settings = "snapshots: {kept: 10}";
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

    interface Interceptor {
        void at(String key) throws IOException;
    }

    /** Calls an interceptor before each operation, and after each change. */
    record InterceptedStore(ObjectStore store, Interceptor interceptor) implements ObjectStore {
        @Override
        public List<String> list(String folder, String after) throws IOException {
            interceptor.at(folder);
            return store.list(folder, after);
        }

        @Override
        public InputStream get(String key, long offset) throws IOException {
            interceptor.at(key);
            return store.get(key, offset);
        }

        @Override
        public void put(String key, InputStream content, long expectedBytes) throws IOException {
            interceptor.at(key);
            store.put(key, content, expectedBytes);
            interceptor.at(key);
        }

        @Override
        public void delete(String key) throws IOException {
            interceptor.at(key);
            store.delete(key);
            interceptor.at(key);
        }
    }

    /** Does not report index 0 for an archiver that has yet to start, so that it need not wait for the next poll. */
    ArchiveFeed feed() {
        ArchiveFeed feed = new ArchiveFeed(new NodeConnector(List.of(HostPort.parse(address)), "", null), () -> {
            ArchivePosition.Builder position = log.position();
            boolean isStarting = position.getGroupIdentity().isEmpty() && position.getIndex() == 0;
            return (isStarting ? position.setIndex(1) : position).build();
        });
        feed.watch(HostPort.parse(address));
        return feed;
    }

    /** Starts an archiver, which the test then runs step by step. */
    SnapshotArchiver archiver(Archive target, ArchiveFeed feed, Duration retain) {
        log = new LogArchiver(target, "");
        SnapshotArchiver.LogWait catchUp = index -> {
            try {
                while (log.head.index() < index) {
                    log.step(feed, 0);
                }
            } catch (ArchiverException e) {
                throw new AssertionError(e);
            }
        };
        var policy = new SnapshotPolicy(Duration.ofDays(1), retain, ByteRate.UNLIMITED, true);
        return new SnapshotArchiver(target, log, catchUp, policy, null);
    }

    static void build(String name, int version, int factor) throws Exception {
        build(name, SOURCE.formatted(version, factor));
    }

    static void build(String name, String code) throws Exception {
        Path classes = jars.resolve(name);
        Path services = Files.createDirectories(classes.resolve("META-INF/services"));
        Files.writeString(services.resolve("io.dsfm.statemachine.StateMachineProvider"), "Sum");
        Path source = Files.writeString(jars.resolve("Sum.java"), code);
        tool("javac", "-proc:none", "-d", classes.toString(), source.toString());
        tool("jar", "cf", classes + ".jar", "-C", classes.toString(), ".");
    }

    static void tool(String name, String... arguments) {
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }

    /** Starts or restarts the node. A second build is a shadow. */
    void start(String... builds) throws Exception {
        stop();
        node = DsfmNode.start(NodeConfigReader.read(config("live", builds)), new StateMachineCatalog(List.of()));
        client = GroupClient.connect(
                ClientOptions.builder(address).deadline(Duration.ofMinutes(2)).build());
        await(() -> Stream.of(builds).allMatch(this::isStored));
    }

    private boolean isStored(String build) {
        try {
            String sha256 = StoredJar.sha256(jars.resolve(build + ".jar"));
            return nodeJars().stream().anyMatch(jar -> jar.sha256().equals(sha256));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    List<StoredJar> nodeJars() throws IOException {
        return StoredJar.in(directory.resolve("live"));
    }

    Path config(String group, String... builds) throws IOException {
        String shadow = builds.length == 1
                ? ""
                : ", {variant: plain, jar: '%s.jar', name: next, role: shadow, process: none}"
                        .formatted(jars.resolve(builds[1]));
        String text = """
                group: %s
                node: n1
                data-directory: %<s
                application: sum
                %s
                variants: [{variant: plain, jar: '%s.jar'}%s]
                members: [{node: n1, raft-address: '127.0.0.1:%d', client-address: '%s'}]
                """.formatted(group, settings, jars.resolve(builds[0]), shadow, ports.get(1), address);
        return Files.writeString(directory.resolve(group + ".yaml"), text);
    }

    CompletableFuture<Result> submit(String input) {
        return client.submit(input.getBytes(UTF_8));
    }

    void once(String... options) {
        output(0, run(with(options, "archive", folder.toString(), "--once")));
    }

    String verify(int exitCode) {
        return output(exitCode, CommandRun.of("verify", "--replay", folder.toString()));
    }

    String restore(int exitCode, String build, String... options) throws IOException {
        String config = config("restored" + ++restores, build).toString();
        return output(exitCode, CommandRun.of(with(options, "restore", folder.toString(), "--config", config)));
    }

    CommandRun run(String... command) {
        return CommandRun.of(with(new String[] {"--nodes", address, "--deadline", "1m"}, command));
    }

    static String output(int exitCode, CommandRun run) {
        assertThat(run.exitCode()).as(run.toString()).isEqualTo(exitCode);
        return run.out() + run.err();
    }

    static String[] with(String[] options, String... command) {
        return Stream.concat(Stream.of(command), Stream.of(options)).toArray(String[]::new);
    }

    /** Like {@link #await(Callable)}. A timeout says what the feed last asked and was told, and how it last failed. */
    static void await(ArchiveFeed feed, Callable<Boolean> condition) throws Exception {
        try {
            await(condition);
        } catch (AssertionError e) {
            String offer = feed.leader()
                    .map(leader -> "foreign=" + leader.offer().getForeign() + ", asked=" + leader.asked())
                    .orElse("none");
            Throwable failure = feed.unavailable().getCause();
            throw new AssertionError("the wait timed out: lastFailure=" + failure + ", leader's offer: " + offer, e);
        }
    }

    static void await(Callable<Boolean> condition) throws Exception {
        for (long start = System.nanoTime(); !condition.call(); TimeUnit.MILLISECONDS.sleep(50)) {
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .as("the wait")
                    .isLessThan(Duration.ofMinutes(1));
        }
    }
}
