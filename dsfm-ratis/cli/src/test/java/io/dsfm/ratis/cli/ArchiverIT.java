package io.dsfm.ratis.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.archive.LogChunk;
import io.dsfm.ratis.stored.archive.SnapshotStart;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Archives a node process to a directory. Its log has small segments, so every snapshot compacts it. */
@Timeout(300)
final class ArchiverIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int ROUND = 200;

    @TempDir
    private Path directory;

    private final List<Integer> ports = FreePorts.find(3);
    private DsfmProcesses processes;
    private Process node;
    private Path folder;
    private Archive archive;
    private int restores;

    @BeforeEach
    void start() throws Exception {
        processes = new DsfmProcesses(directory);
        folder = directory.resolve("the archive");
        archive = Archive.open(folder.toString());
        startNode(config("first", "data"));
    }

    @AfterEach
    void end() throws InterruptedException {
        processes.close();
    }

    @Test
    void losesNothingInAnOutageOrACrashAndReportsDamage() throws Exception {
        Process first = archiver();
        awaitArchived(submit());
        Process second = archiver();
        await(() -> (processes.errors(first) + processes.errors(second)).contains("is the standby"));
        Result early = submit();
        awaitArchived(early);

        Path away = Files.move(folder, directory.resolve("away"));
        submitAndCompact();
        Result late = submitAndCompact();
        await(() -> (processes.errors(first) + processes.errors(second)).contains("archiving failed"));
        second.destroyForcibly().waitFor();
        FileTree.delete(folder); // a write that was in progress may have created it again
        Files.move(away, folder);
        awaitArchived(late);
        first.destroy();
        assertThat(DsfmProcesses.exitCode(first)).isZero();

        List<LogChunk> chunks = archive.chunks(0, chunk -> false);
        assertThat(once("--snapshot").exitCode()).isZero();
        Files.delete(folder.resolve("head"));
        assertThat(processes.output("verify", "--replay", folder.toString()))
                .contains("restorable: from the initial state", "to sequence 800", "as in the next snapshot");
        assertThat(restore(0, "--until", "333")).contains("sequence=333,");
        assertThat(restore(0, "--until", time(early))).contains("sequence=400,");
        assertThat(restore(1, "--until", "2200-01-01 00:00 UTC")).contains("the archive ends before");

        Path object = folder.resolve(chunks.get(0).key());
        Files.write(object, Arrays.copyOf(Files.readAllBytes(object), 40));
        CommandRun verify = CommandRun.of("verify", folder.toString());
        assertThat(verify.exitCode()).isEqualTo(3);
        assertThat(verify.err()).contains(chunks.get(0).key());
        assertThat(restore(3, "--until", "333")).contains(chunks.get(0).key());
        assertThat(restore(0)).as("reads nothing before the nearest snapshot").contains("sequence=800,");
    }

    @Test
    void overlappingChunksOfTwoActiveArchiversRestoreEachInputOnce() throws Exception {
        submit();
        once();
        Path stale = directory.resolve("stale");
        FileTree.copy(folder, stale);
        submit();
        once();
        submit();
        CommandRun.of("archive", stale.toString(), "--once", "--deadline", "2m", "--nodes", address());
        submit();
        once();
        String before = restore(0);

        List<LogChunk> theirs = Archive.open(stale.toString()).chunks(0, chunk -> false);
        String key = theirs.get(theirs.size() - 1).key();
        Files.copy(stale.resolve(key), folder.resolve(key));
        Files.copy(stale.resolve("head"), folder.resolve("head"), StandardCopyOption.REPLACE_EXISTING);

        assertThat(restore(0)).contains("sequence=800,").isEqualTo(before);
        assertThat(CommandRun.of("verify", folder.toString()).exitCode()).isZero();
    }

    @Test
    @Tag("extended")
    void reportsAGapAndStartsAgainFromASnapshot() throws Exception {
        submit();
        once();
        restartNode(config("first", "data")); // which forgets the archiver
        submitAndCompact();
        submitAndCompact();

        Process archiver = archiver("--http", "127.0.0.1:" + ports.get(2));
        awaitArchived(submit());
        await(() -> archive.snapshots().size() == 2);

        assertThat(processes.errors(archiver)).contains("the archive has a gap");
        try (InputStream page = URI.create("http://127.0.0.1:" + ports.get(2) + "/metrics")
                .toURL()
                .openStream()) {
            assertThat(new String(page.readAllBytes(), UTF_8))
                    .containsPattern("dsfm_archive_gaps_total\\{.*} 1\n")
                    .contains("dsfm_archive_lag_seconds{");
        }
        assertThat(CommandRun.of("verify", folder.toString()).err()).contains("has a gap", "to sequence 600");
        assertThat(restore(0, "--until", "200")).contains("sequence=200,");
        assertThat(restore(3, "--until", "300")).contains("has a gap", "--until 200");
        assertThat(oldestStart(200)).isZero();
        assertThat(oldestStart(800)).isEqualTo(600);
        assertThat(restore(0)).contains("sequence=800,");
    }

    @Test
    void retentionKeepsTheWindowAndErasesTheRestInAnIdleGroup() throws Exception {
        submit();
        once("--snapshot");
        submit();
        once("--snapshot", "--retain", "1h");
        assertThat(restore(0, "--until", "1")).contains("sequence=1,");
        assertThat(oldestStart(400)).isZero();

        Result last = submit();
        archiver("--retain", "1s");
        awaitArchived(last);
        await(() -> archive.chunks(0, chunk -> false).isEmpty());

        await(() -> CommandRun.of("status", "--nodes", address()).out().matches("(?s).*oldest data: archive \\d.*"));
        assertThat(archive.snapshots()).singleElement().matches(snapshot -> snapshot.sequence() == 600);
        assertThat(restore(
                        0,
                        "--until",
                        Instant.ofEpochMilli(archive.head().throughMillis() - 900)
                                .toString()))
                .contains("sequence=600,");
        assertThat(restore(1, "--until", "599")).contains("starts after the requested moment, at sequence 600");
    }

    @Test
    @Tag("extended")
    void aRestoredGroupCannotExtendAnotherHistoryEvenWithTheSameId() throws Exception {
        submit();
        once();
        restore(0);
        long second = System.currentTimeMillis() / 1000;
        await(() -> System.currentTimeMillis() / 1000 > second + 1); // a restore's first term is its time
        restore(0);
        restartNode(config("restored", "restored-1"));
        submit();
        requireRefusal();

        folder = directory.resolve("next");
        assertThat(once().exitCode()).isZero();
        restartNode(config("restored", "restored-2"));
        requireRefusal(); // a shorter log
        long archived = Archive.open(folder.toString()).head().index();
        await(() -> submit().index() > archived);
        requireRefusal(); // another term
    }

    /** Returns the sequence at which the whole history up to an input starts. */
    private long oldestStart(long untilSequence) throws IOException {
        try (InputStream backup = archive.backup(null, new RestorePoint(untilSequence, Long.MAX_VALUE))) {
            return SnapshotStart.peek(backup).snapshot().sequence();
        }
    }

    private void requireRefusal() throws IOException {
        List<Path> before = FileTree.files(folder);
        CommandRun run = once();
        assertThat(run.exitCode()).as(run.err()).isEqualTo(8);
        assertThat(FileTree.files(folder)).hasSameElementsAs(before);
    }

    private String config(String group, String data) throws IOException {
        return Files.writeString(directory.resolve(data + ".yaml"), """
                group: %s
                node: n1
                data-directory: %s
                application: echo
                variants: [plain]
                limits: {input-bytes: 4KiB, entry-bytes: 16KiB}
                snapshots: {kept: 1, segment-bytes: 64KiB}
                members: [{node: n1, raft-address: '127.0.0.1:%d', client-address: '%s'}]
                """.formatted(group, data, ports.get(1), address()))
                .toString();
    }

    private String address() {
        return "127.0.0.1:" + ports.get(0);
    }

    private void startNode(String config) throws IOException {
        node = processes.start(ProcessBuilder.Redirect.DISCARD, "node", "--no-warm-up", "--config", config);
    }

    private void restartNode(String config) throws Exception {
        node.destroyForcibly().waitFor();
        startNode(config);
    }

    private Result submit() throws Exception {
        try (GroupClient client = GroupClient.connect(
                ClientOptions.builder(address()).deadline(TIMEOUT).build())) {
            for (int i = 1; ; i++) {
                var result = client.submit(("input " + i + " ".repeat(1000)).getBytes(UTF_8));
                if (i == ROUND) {
                    return result.get();
                } else if (i % 20 == 0) {
                    result.get();
                }
            }
        }
    }

    private Result submitAndCompact() throws Exception {
        Result last = submit();
        assertThat(CommandRun.of("snapshot", "--nodes", address(), "--deadline", "2m")
                        .exitCode())
                .isZero();
        return last;
    }

    private static String time(Result result) {
        return Instant.ofEpochSecond(0, result.timestampNanos()).toString();
    }

    private Process archiver(String... options) throws IOException {
        return processes.start(with(options, "archive", folder.toString(), "--nodes", address()));
    }

    private CommandRun once(String... options) {
        return CommandRun.of(
                with(options, "archive", folder.toString(), "--once", "--deadline", "2m", "--nodes", address()));
    }

    private String restore(int exitCode, String... options) throws Exception {
        CommandRun restore = processes.runInThisJvm(
                with(options, "restore", folder.toString(), "--config", config("restored", "restored-" + ++restores)));
        assertThat(restore.exitCode()).as(restore.err()).isEqualTo(exitCode);
        return exitCode == 0 ? restore.out() : restore.err();
    }

    private static String[] with(String[] options, String... command) {
        return Stream.concat(Stream.of(command), Stream.of(options)).toArray(String[]::new);
    }

    private void awaitArchived(Result result) throws Exception {
        await(() -> !archive.snapshots().isEmpty() && archive.head().index() >= result.index());
    }

    private void await(Callable<Boolean> condition) throws Exception {
        for (long start = System.nanoTime(); !condition.call(); TimeUnit.MILLISECONDS.sleep(50)) {
            assertThat(System.nanoTime() - start).as("the wait").isLessThan(TIMEOUT.toNanos());
        }
    }
}
