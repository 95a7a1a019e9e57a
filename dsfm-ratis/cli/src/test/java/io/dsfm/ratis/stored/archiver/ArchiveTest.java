package io.dsfm.ratis.stored.archiver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.cli.CommandRun;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.core.base.log.EntryMark;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.stored.archive.Archive;
import io.dsfm.ratis.stored.archive.ArchiveHead;
import io.dsfm.ratis.stored.archive.ArchivedJars;
import io.dsfm.ratis.stored.archive.ArchivedSnapshot;
import io.dsfm.ratis.stored.archive.LogChunk;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.backup.format.BackupEntry;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.history.History;
import io.dsfm.ratis.stored.replay.ReplayEngine;
import io.dsfm.ratis.stored.restore.LostHistory;
import io.dsfm.ratis.stored.restore.Restore;
import io.dsfm.ratis.stored.verify.ArchiveCheck;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("slow")
@Timeout(300)
final class ArchiveTest extends ArchivedNodeFixture {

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
            await(feed, () -> feed.leader().isPresent());
            ArchiveFeed.Source leader = feed.leader().orElseThrow();
            assertThat(leader.asked().getIndex()).isEqualTo(log.head.index());
            assertThat(feed.isForeign(leader)).as("with no trusted instance").isFalse();
            InputStream chunk = feed.download(leader, feed.request().setLog(true));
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
    void aDecisionAppliesToACallThatWasArchivedBeforeIt() throws Exception {
        start("first");
        submit("one").get();
        once();
        InputBatch call = archivedCall();
        Input decision = Input.Decision.of(new Skips.Skip(call.term(), call.index(), 2, 1, SkipKind.FAIL));
        InputBatch later = InputBatch.of(call.term(), call.index() + 9, 0, List.of(decision), new byte[0]);

        archive.addDecisions(List.of(new BackupEntry(later.term(), later.index(), later.bytes())));

        assertThat(archivedCall().inputs()).contains(new Input.Skip(2, SkipKind.FAIL));
    }

    private InputBatch archivedCall() throws Exception {
        List<InputBatch> entries = new ArrayList<>();
        try (History history = History.open(folder.toString(), null, RestorePoint.END)) {
            history.readEntries(entries::add);
        }
        return entries.stream()
                .filter(entry -> ReplayEngine.changes(entry) > 0)
                .findFirst()
                .orElseThrow();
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
    @Tag("extended")
    void survivesAFailureBeforeAndAfterEachOperationOfTheStore() throws Exception {
        Result last = upgradeBehindTheArchive();
        output(0, run("snapshot"));
        Path base = Files.move(folder, directory.resolve("base"));
        log = new LogArchiver(archive, "");
        try (ArchiveFeed feed = feed()) {
            await(feed, () -> feed.leader().isPresent());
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
        SnapshotArchiver snapshots = null;
        int attempts = 0;
        do {
            assertThat(++attempts).as("attempts at point %d", point).isLessThan(1000);
            if (snapshots == null) {
                snapshots = archiver(failing, feed, Duration.ZERO);
            }
            try {
                log.step(feed, 0);
                snapshots.step(feed, true);
            } catch (IOException | CompletionException e) { // a loaded machine adds timeouts
                await(feed, () -> feed.leader().isPresent());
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
        Files.copy(differing, folder.resolve(ArchivedJars.key(name)));
        archive.jars().record(0, Set.of(name));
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
        assertThat(folder.resolve("group/" + archive.groupId())).content().isEqualTo("DSFM archive, format 2\n");
        assertThat(folder.resolve("builds/0000000000000000")).content().matches("crc32c=[0-9a-f]{8}\n" + jar);
        assertThat(folder.resolve("jars/" + jar)).hasSameBinaryContentAs(jars.resolve("first.jar"));
        try (InputStream snapshot = archive.store().get("snapshots/0000000000000000-0-0.backup", 0);
                InputStream chunk =
                        archive.store().get(archive.store().list("log/", "").get(0), 0)) {
            assertThat(new BackupReader(snapshot).entries()).isEmpty();
            assertThat(new BackupReader(new GZIPInputStream(chunk)).entries()).isNotEmpty();
        }
        archive.write(new ArchiveHead(1, new EntryMark(2, 3, 6, 7), 4, "a:5"));
        assertThat(folder.resolve("head"))
                .hasContent(
                        "crc32c=1619cd3c\nstart=1 index=2 term=3 time=6 digest=0000000000000007 through=4 lease=a:5\n");
        byte[] entry = InputBatch.of(1, 2, 3, List.of(new Input.FireTimers(4)), new byte[0])
                .bytes();
        Skips skips = new Skips(List.of(new Skips.Skip(1, 2, 5, 5, SkipKind.FAIL)));
        assertThat(EntryMark.of(1, 2, entry))
                .isEqualTo(EntryMark.of(1, 2, skips.apply(1, 2, entry)))
                .isEqualTo(new EntryMark(2, 1, 3, -3451819209040877903L));

        FileTree.delete(folder.resolve("group"));
        assertThatThrownBy(() -> archive.claim("0123456789abcdef")).hasMessageContaining("use an empty location");
    }

    @Test
    void continuesAfterAForcedRecoveryOnlyIfNothingArchivedWasLost() throws Exception {
        settings += "\nrelease: covered";
        start("first");
        submit("one").get();
        once();
        stop();
        Path earlier = directory.resolve("earlier");
        FileTree.copy(directory.resolve("live"), earlier);
        forceRecovery();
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

    /** Makes the stopped node look crashed, and lets it vote again. */
    private void forceRecovery() throws IOException {
        Path marker = directory.resolve("live/stopped-in-order");
        Files.delete(marker);
        String config = config("live", "first").toString();
        assertThat(output(2, CommandRun.of("force-recovery", "--config", config)))
                .contains("--accept-loss");
        assertThat(marker).doesNotExist();
        output(0, CommandRun.of("force-recovery", "--config", config, "--accept-loss"));
        assertThat(marker).exists();
    }

    @Test
    void continuesAnArchiveOfTheFirstFormat() throws Exception {
        start("first");
        submit("one").get();
        once();
        ArchiveHead head = archive.head();
        Path marker = folder.resolve("group/" + archive.groupId());
        Files.writeString(marker, "DSFM archive, format 1\n");
        Files.writeString(
                folder.resolve("builds/0000000000000000"), nodeJars().get(0).name());
        Files.writeString(
                folder.resolve("head"),
                "start=0 index=%d term=%d through=%d lease=\n"
                        .formatted(head.index(), head.term(), head.throughMillis()));
        verify(0);
        assertThat(archive.resumed(archive.head()).last()).isEqualTo(head.last());

        submit("two").get();
        once();
        assertThat(marker).hasContent("DSFM archive, format 2\n");
        assertThat(restore(0, "first")).contains("sequence=2,");

        assertThat(archive.upgrade(archive.groupId()))
                .as("reports a conversion of format 2")
                .isFalse();
        Files.writeString(marker, "DSFM archive, format 1\n");
        assertThat(archive.upgrade(archive.groupId()))
                .as("reports a conversion of format 1")
                .isTrue();
    }

    @Test
    void refusesARevertedDiskAndVerifyFindsItsObjects() throws Exception {
        start("first");
        submit("one").get();
        once();
        stop();
        FileTree.copy(directory.resolve("live"), directory.resolve("earlier"));
        Path other = directory.resolve("other");
        FileTree.copy(folder, other);
        start("first");
        // An input takes one entry, or two if its checkpoint is late. Either way, this log passes the other history's
        // snapshot.
        for (int i = 0; i < 4; i++) {
            submit("two").get();
        }
        once();
        long archivedIndex = archive.completed(archive.head()).index();

        revertDisk();
        submit("four").get();
        output(8, run("archive", folder.toString(), "--once"));
        output(0, run("archive", other.toString(), "--once", "--snapshot"));
        Result last;
        do {
            last = submit("eleven").get();
            output(8, run("archive", folder.toString(), "--once"));
        } while (last.index() <= archivedIndex);

        // A second archiver, beside a copy of the machine, may have won the race for the next object.
        output(0, run("archive", other.toString(), "--once"));
        Archive theirs = Archive.open(other.toString());
        String chunk = theirs.chunks(archivedIndex, first -> true).get(0).key();
        Files.copy(other.resolve(chunk), folder.resolve(chunk));
        assertThat(output(3, CommandRun.of("verify", folder.toString())))
                .contains(chunk + ": it is from another history");
        assertThat(restore(3, "first")).contains("another history");
        Files.delete(folder.resolve(chunk));

        ArchivedSnapshot snapshot = theirs.snapshots().get(1);
        Files.copy(other.resolve(snapshot.key()), folder.resolve(snapshot.key()));
        assertThat(output(3, CommandRun.of("verify", folder.toString())))
                .contains(snapshot.key() + ": it is from another history");
        assertThatThrownBy(() -> archive.deleteBefore(snapshot)).hasMessageContaining("another history");
        Files.delete(folder.resolve(snapshot.key()));

        stop();
        FileTree.delete(folder);
        start("first");
        submit("two").get();
        once();
        revertDisk(); // to an earlier term and a shorter log
        output(8, run("archive", folder.toString(), "--once"));
    }

    private void revertDisk() throws Exception {
        stop();
        FileTree.delete(directory.resolve("live"));
        FileTree.copy(directory.resolve("earlier"), directory.resolve("live"));
        start("first");
    }

    @Test
    void doesNotJoinALogThatItCannotCompareWithTheArchive() throws Exception {
        settings = "snapshots: {kept: 1}";
        start("first");
        submit("one").get();
        once();
        start("first"); // closes the segment, and forgets the archive
        submit("two").get();
        output(0, run("snapshot"));
        log = new LogArchiver(archive, "");
        log.head = archive.head();
        long archivedIndex = log.head.index();

        try (ArchiveFeed feed = feed()) {
            await(
                    feed,
                    () -> feed.leader()
                            .filter(node -> node.offer().getPurgedIndex() > 0)
                            .isPresent());
            assertThatThrownBy(() -> feed.download(
                            feed.leader().orElseThrow(), feed.request().setLog(true)))
                    .hasMessageContaining("compacted: index=" + archivedIndex);
            log.step(feed, 0);
            log.step(feed, 60_000);
        }
        assertThat(log.gaps).hasValue(1);
        assertThat(archive.head().startIndex()).isEqualTo(archivedIndex + 1);
    }

    @Test
    void findsDamageInEveryKindOfObjectAndRepairsAJar() throws Exception {
        start("first");
        submit("one").get();
        once("--snapshot");
        submit("two").get();
        once("--test-every", "1d");
        assertThat(archive.testedMillis()).isPositive();

        for (Path object : FileTree.files(folder)) {
            byte[] intact = Files.readAllBytes(object);
            byte[] changed = intact.clone();
            changed[changed.length - 5] ^= 1;
            for (byte[] damaged : List.of(changed, Arrays.copyOf(intact, intact.length - 1), new byte[0])) {
                Files.write(object, damaged);
                assertThat(new ArchiveCheck(archive, null).run().damage().toString())
                        .contains(folder.relativize(object).toString());
            }
            Files.write(object, intact);
        }

        Files.writeString(folder.resolve(ArchivedJars.key(nodeJars().get(0).name())), "damaged");
        assertThat(restore(0, "first")).as("the configuration has the jar").contains("sequence=2,");
        once();
        verify(0);

        Path chunk = folder.resolve(archive.chunks(archive.snapshots().get(1).index(), first -> true)
                .get(0)
                .key());
        Files.writeString(chunk, "damaged");
        Files.delete(folder.resolve("tested"));
        assertThat(output(3, run("archive", folder.toString(), "--once", "--test-every", "1d")))
                .contains("the test of a restore failed", "has a gap");
        assertThat(archive.testedMillis()).isZero();

        Files.delete(chunk);
        once();
        assertThat(restore(0, "first")).as("from a new snapshot").contains("sequence=2,");
    }

    @Test
    void saysThatTheHistoryHasExpiredWhileItWasRead() throws Exception {
        start("first");
        submit("one").get();
        once("--snapshot");
        Path base = Files.move(folder, directory.resolve("base"));
        for (String prefix : List.of("snapshots/0", "log/0")) {
            FileTree.delete(folder);
            FileTree.copy(base, folder);
            Archive expiring = new Archive(new InterceptedStore(archive.store(), key -> {
                if (key.startsWith(prefix)) {
                    synchronized (this) {
                        archive.deleteBefore(
                                archive.snapshots().get(archive.snapshots().size() - 1));
                    }
                }
            }));
            try (InputStream backup = expiring.backup(null, RestorePoint.END)) {
                assertThatThrownBy(backup::readAllBytes).hasMessageContaining("--retain has expired the history");
            }
        }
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
        assertThat(nodeJars()).as("the log still has entries of version 1").hasSize(2);
        Files.delete(nodeJars().get(0).file());
        return submit("four").get();
    }
}
