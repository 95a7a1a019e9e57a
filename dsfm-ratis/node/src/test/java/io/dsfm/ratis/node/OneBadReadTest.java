package io.dsfm.ratis.node;

import static io.dsfm.ratis.raft.segment.Records.HEADER;
import static io.dsfm.ratis.raft.segment.Records.join;
import static io.dsfm.ratis.raft.segment.Records.record;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.raft.segment.SegmentFile;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.storage.LogRecovery;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.raft.storage.StoredVote;
import io.dsfm.ratis.raft.storage.SyncedEntryFile;
import io.dsfm.ratis.stored.directory.BuildsFile;
import io.dsfm.ratis.stored.results.ResultFormat;
import io.dsfm.ratis.stored.results.ResultStore;
import io.dsfm.ratis.stored.results.StoreLimits;
import io.dsfm.ratis.stored.results.StoredResults;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.stream.Records;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.disk.FlakyDisk;
import io.dsfm.ratis.support.disk.FlakyDisk.Fault;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whichever single read fails or returns wrong bytes, intact files stay as they are, and their readers get the right content. */
final class OneBadReadTest {
    private static final SnapshotFile.Identity IDENTITY = new SnapshotFile.Identity("group", "application", 1);
    private static final StoreLimits LIMITS = new StoreLimits(16, 1 << 20, 160, 1 << 20);
    private static final byte[] CONTENT = "content ".repeat(100).getBytes(US_ASCII);

    @TempDir
    private Path directory;

    @Test
    void theLogStays() throws Exception {
        RaftDirectory group = raft(directory);
        Path segments = Files.createDirectories(group.segments());
        Files.write(segments.resolve("log_0-1"), join(HEADER, record(0, CONTENT), record(1, CONTENT)));
        Files.write(segments.resolve("log_2-3"), join(HEADER, record(2, CONTENT), record(3, CONTENT)));
        // More than one read of the segment takes in.
        byte[] large = new byte[300 << 10];
        Files.write(segments.resolve("log_inprogress_4"), join(HEADER, record(4, large), record(5), new byte[900]));
        new StoredVote(1, StoredVote.NO_VOTE).write(segments);
        new SyncedEntryFile(directory).resetTo(new EntryId(1, 5));
        writeSnapshot(4);

        withEachBadRead(data -> {
            LogRecovery.Snapshots snapshots = snapshot -> SnapshotFile.isIntact(snapshot.file());
            Watermark noResult = new Watermark(0, -1, 0);
            var recovery =
                    new LogRecovery(raft(data), new SyncedEntryFile(data), snapshots, noResult, false, false, -1);
            assertThat(recovery.run().damage()).isNull();

            // The log is opened this way, and then trimmed after the last entry that was read.
            try (SegmentFile open = new SegmentFile(SegmentName.open(raft(data).segments(), 4))) {
                assertThat(open.read(entry -> true).lastIndex()).isEqualTo(5);
            }
        });
    }

    @Test
    void theSnapshotsStay() throws Exception {
        writeSnapshot(10);
        writeSnapshot(20);
        // It revokes neither snapshot, but only their headers show that.
        Decisions decisions = new Decisions(30, 0, 0, List.of(new Decisions.Choice(30, new Input.Checkpoint(25, 1))));

        withEachBadRead(data -> {
            SnapshotStore store = new SnapshotStore(raft(data), IDENTITY);
            store.revokeBy(() -> decisions);
            assertThat(store.assumeNewest()).isNotNull();
            SnapshotName newest = store.findNewest();
            assertThat(newest.index()).isEqualTo(20);
            SnapshotFile.read(
                    newest.file(),
                    IDENTITY,
                    (version, in) -> assertThat(in.readAllBytes()).isEqualTo(state(20)));
            assertThat(store.scrub(bytes -> {})).isZero();
            store.deleteUnusable();
        });
    }

    @Test
    void theResultsStay() throws Exception {
        ResultStore written = openResults(directory);
        for (long sequence = 1; sequence <= 45; sequence++) {
            written.append(Records.record(sequence, 10, 1));
        }
        written.close();

        withEachBadRead(data -> {
            StoredResults.rewriteNewest(data);
            ResultStore store = openResults(data);
            assertThat(store.last()).isEqualTo(45);
            assertThat(store.files()).hasSizeGreaterThan(1).noneMatch(store::check);
            assertThat(store.read(1, record -> true)).isTrue();
            store.close();
        });
    }

    @Test
    void aJarStaysValid() throws Exception {
        String sha256 = StoredJar.sha256(Files.write(directory.resolve("jar"), CONTENT));

        withEachBadRead(data -> new StoredJar(data.resolve("jar"), 1, true, sha256, null).verify());
    }

    @Test
    void aSmallFileStays() throws Exception {
        Map<Integer, Set<Long>> builds = Map.of(1, Set.of(7L));
        BuildsFile.update(directory, builds, 1, 0, false);

        withEachBadRead(
                data -> assertThat(BuildsFile.update(data, builds, 1, 10, false).repair())
                        .isFalse());
    }

    private interface Use {
        void run(Path dataDirectory) throws Exception;
    }

    private void withEachBadRead(Use use) throws Exception {
        Map<Path, String> before = checksums();
        for (Fault fault : Fault.values()) {
            for (int read = 1; ; read++) {
                FlakyDisk disk = new FlakyDisk(fault, read);
                try {
                    use.run(disk.wrap(directory));
                    assertThat(checksums()).isEqualTo(before);
                } catch (IOException | AssertionError e) {
                    throw new AssertionError("with a bad read: fault=" + fault + ", read=" + read, e);
                }
                if (!disk.hasStruck()) {
                    assertThat(read).as("the reads go through the disk").isGreaterThan(1);
                    break;
                }
            }
        }
    }

    private Map<Path, String> checksums() throws IOException {
        Map<Path, String> all = new TreeMap<>();
        for (Path file : FileTree.files(directory)) {
            all.put(directory.relativize(file), StoredJar.sha256(file));
        }
        return all;
    }

    private static RaftDirectory raft(Path data) {
        return RaftDirectory.of(data, IDENTITY.group());
    }

    private void writeSnapshot(long index) throws IOException {
        Files.createDirectories(raft(directory).snapshots());
        Path file = raft(directory).snapshot(new EntryId(1, index)).file();
        SnapshotFile.write(file, IDENTITY, out -> out.write(state(index)));
    }

    /** Returns a header of format 1 whose sequence is its index, and some content. */
    private static byte[] state(long index) {
        ByteBuffer header = ByteBuffer.allocate(Integer.BYTES + 6 * Long.BYTES);
        header.putInt(1).putLong(index).putLong(1).putLong(0).putLong(index);
        return join(header.array(), CONTENT);
    }

    private static ResultStore openResults(Path data) {
        ResultStore store = new ResultStore(LIMITS);
        store.open(data, ResultFormat.BLOCKS);
        return store;
    }
}
