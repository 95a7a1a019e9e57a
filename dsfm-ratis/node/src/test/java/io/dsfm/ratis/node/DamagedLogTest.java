package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig.Limits;
import io.dsfm.ratis.config.NodeConfig.Snapshots;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.election.VoteRule.Verdict;
import io.dsfm.ratis.raft.LogReader;
import io.dsfm.ratis.raft.segment.RecordReader;
import io.dsfm.ratis.raft.segment.SegmentFile;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.StoredLogEnd;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A node repairs its log, its vote and its small files from its group, and never votes as if it had lost nothing. */
@Tag("slow")
final class DamagedLogTest {
    private static final Limits SMALL_ENTRIES =
            new Limits(1 << 10, 4 << 10, 4 << 10, 2_048, 4, 65_536, 65_536, 10_000, 16 << 20);
    private static final Snapshots SMALL_SEGMENTS = new Snapshots(1_000_000, 1L << 30, 2, 64 << 10);
    private static final int SECTOR_BYTES = 512;

    // Stamps in log-synced, as version 1.2 writes them.
    private static final long OPEN = 1L << 40;
    private static final long TORN = -2;

    @TempDir
    private Path directory;

    private long sequence;

    @Test
    void aRunningLeaderReplacesADamagedSegmentWithASnapshot() throws Exception {
        try (TestGroup group = start("plain", "plain", "plain")) {
            String leader = group.awaitLeader();
            String late = group.othersThan(leader).get(0);
            group.stop(late);
            submit(group, 200);
            List<Path> before = segments(group, leader);
            flip(before.get(1));

            verifyLog(group, leader);

            TestGroup.eventually("it is set aside", () -> !Files.exists(before.get(1)));
            assertThat(names(damaged(leader).files())).hasSameElementsAs(names(before.subList(0, 2)));
            group.start(late);
            assertHealthy(group, late);
        }
    }

    @Test
    void aRepairDeletesNoIntactFile() throws Exception {
        try (TestGroup group = start("plain")) {
            for (int i = 0; i < SMALL_SEGMENTS.kept(); i++) {
                submit(group, 70);
                group.node("n1").snapshot().get(30, TimeUnit.SECONDS);
            }
            submit(group, 140);
            List<Path> segments = segments(group, "n1");
            Path segment = segments.get(segments.size() - 2);
            List<Path> before = history(group, "n1");
            flip(segment);

            verifyLog(group, "n1");

            TestGroup.eventually("it is set aside", () -> !Files.exists(segment));
            assertThat(names(history(group, "n1"))).containsAll(names(before));
            assertThat(damaged("n1").count()).isOne();
            group.stop("n1");
            group.start("n1");
            assertHealthy(group, "n1");
        }
    }

    @Test
    void aSegmentThatIsReadableAgainIsNotRepaired() throws Exception {
        try (TestGroup group = start("plain")) {
            submit(group, 200);
            LogReader log = group.node("n1").parts().log().reader();
            List<Path> before = segments(group, "n1");
            flip(before.get(1));
            verifyLog(group, "n1");
            assertThat(log.damagedThrough()).isPositive();

            flip(before.get(1));

            TestGroup.eventually("the log counts as intact", () -> log.damagedThrough() < 0);
            assertThat(segments(group, "n1")).isEqualTo(before);
            assertThat(damaged("n1").count()).isZero();
        }
    }

    private static void verifyLog(TestGroup group, String node) throws IOException {
        long index = 0;
        while (index >= 0) {
            index = group.node(node).parts().log().reader().verify(index, 1 << 20);
        }
    }

    /** Lists the closed segments and the snapshots, including those that were set aside. */
    private List<Path> history(TestGroup group, String node) throws IOException {
        return FileTree.files(group.config(node).dataDirectory()).stream()
                .filter(file -> file.getFileName().toString().matches("(log_|snapshot\\.)[0-9_-]+"))
                .toList();
    }

    private static List<Path> names(List<Path> files) {
        return files.stream().map(Path::getFileName).toList();
    }

    @Test
    void damageInAnEntryThatIsYetToBeAppliedStopsTheNodeAndARestartRepairsIt() throws Exception {
        try (TestGroup group = start("plain", "plain", "plain")) {
            String victim = group.othersThan(group.awaitLeader()).get(0);
            for (int i = 0; i < 12; i++) { // more segments than the log's read cache holds
                submit(group, 1);
                group.awaitCaughtUp();
                group.node(victim).parts().log().closeSegment();
            }
            group.stop(victim);
            FileTree.delete(directory.resolve(victim).resolve("stream")); // the results would show a commit
            group.isolate(victim); // so that it executes its log, but learns of no commit
            DsfmNode node = group.start(victim);
            TestGroup.eventually("it has executed its log", node::isWaitingForLeader);
            Path segment = segments(group, victim).get(1);
            flip(segment);

            group.heal();

            TestGroup.eventually("it stops", node.termination()::isDone);
            assertThatThrownBy(node::awaitTermination)
                    .hasMessageContaining(segment.toString())
                    .hasMessageContaining("restart the node");
            group.stop(victim);
            group.start(victim);
            assertHealthy(group, victim);
            assertThat(damaged(victim).files()).extracting(Path::getFileName).contains(segment.getFileName());
        }
    }

    @Test
    void aDamagedConfigurationIsReplacedAlthoughTheLogIsDamagedToo() throws Exception {
        try (TestGroup group = start("plain", "plain", "plain")) {
            String victim = group.othersThan(group.awaitLeader()).get(0);
            submit(group, 200);
            group.awaitCaughtUp();
            group.stop(victim);
            Path segment = segments(group, victim).get(1);
            Path configuration = segment.resolveSibling("raft-meta.conf");
            flip(segment);
            flip(configuration, Files.readString(configuration, ISO_8859_1).indexOf("n2"));

            group.start(victim);

            assertHealthy(group, victim);
        }
    }

    @Test
    void aDamagedNodeIsRefilledAfterAllNodesHaveRestarted() throws Exception {
        try (TestGroup group = start("plain", "plain", "plain")) {
            submit(group, 200);
            stopAll(group);
            flip(segments(group, "n1").get(1));

            group.startAllOf("n1", "n2", "n3");

            assertHealthy(group, "n1");
            assertThat(damaged("n1").count()).isOne();
        }
    }

    @Test
    @Tag("extended")
    void aGroupWithoutAGoodCopyStopsAndLeavesItsFilesInPlace() throws Exception {
        try (TestGroup group = start("plain", "plain")) {
            submit(group, 100);
            group.awaitCaughtUp();
            List<String> nodes = List.of("n1", "n2");
            nodes.forEach(group::stop);
            for (String node : nodes) {
                flip(segments(group, node).get(0));
            }

            group.startAllOf("n1", "n2");

            for (String node : nodes) {
                assertThatThrownBy(group.node(node)::awaitTermination)
                        .hasCauseInstanceOf(DamagedDataException.class)
                        .hasMessageContaining(segments(group, node).get(0).toString());
                group.stop(node);
                flip(segments(group, node).get(0));
            }
            group.startAllOf("n1", "n2");
            assertHealthy(group, "n1");
        }
    }

    @Test
    void zerosOverTheLastEntriesAreNotTakenForTheEndOfTheLog() throws Exception {
        try (TestGroup group = start("plain", "plain", "plain")) {
            String victim = group.othersThan(group.awaitLeader()).get(0);
            submit(group, 10);
            group.awaitCaughtUp();
            group.stop(victim);
            Path open = last(group, victim);
            Files.write(open, new byte[(int) Files.size(open)]);
            Files.delete(directory.resolve(victim).resolve("stopped-in-order"));

            group.isolate(victim);
            DsfmNode back = group.start(victim);

            assertThat(back.parts().group().recovery().judge(100, new EntryId(100, 100)))
                    .isEqualTo(Verdict.VOTER_RECOVERING);
            group.heal();
            assertHealthy(group, victim);
        }
    }

    @Test
    void aDamagedRecordOfTheLastFsyncMayHideALostEnd() throws Exception {
        try (TestGroup group = start("plain", "plain", "plain")) {
            String victim = group.othersThan(group.awaitLeader()).get(0);
            submit(group, 10);
            group.awaitCaughtUp();
            group.stop(victim);
            flip(directory.resolve(victim).resolve("log-synced"));
            group.isolate(victim);

            for (int start = 0; start < 2; start++) { // a restart must not erase the evidence
                DsfmNode back = group.start(victim);
                assertThat(back.parts().group().recovery().judge(100, new EntryId(100, 100)))
                        .isEqualTo(Verdict.VOTER_RECOVERING);
                group.stop(victim);
            }

            group.heal();
            group.start(victim);
            assertHealthy(group, victim);
        }
    }

    /** What a power cut has left of the last write. */
    enum Tear {
        FIRST_SECTORS,
        SHORT_FILE,
        FIRST_SECTOR_MISSING,
        MIDDLE_SECTOR_MISSING,
        IN_NEW_SEGMENT,
        NEW_SEGMENT_WITHOUT_HEADER,
        ALREADY_DROPPED_BY_VERSION_1_2
    }

    @Test
    void aMajorityServesAfterATornWriteOfAnyShape() throws Exception {
        try (TestGroup group = start("plain", "plain", "plain")) {
            submit(group, 1);
            group.awaitCaughtUp();
            EntryId recorded = lastEntry(group, "n1");
            group.stop("n3");

            for (Tear tear : Tear.values()) {
                submit(group, 2);
                group.stop("n2");
                cutPower(group, "n1", recorded);
                EntryId stored = tear(group, "n1", tear);

                NodeParts back = group.start("n1").parts();

                assertThat(back.log().lastEntry()).as("%s", tear).isEqualTo(stored);
                assertThat(back.group().recovery().isRecovering())
                        .as("%s", tear)
                        .isFalse();
                group.start("n2");
            }
            assertHealthy(group, "n1");
            assertThat(damaged("n1").count())
                    .as("copies of the entries after a missing sector")
                    .isEqualTo(2);
        }
    }

    @Test
    void aSingleNodeWithoutStoredResultsStartsAfterReorderedSectors() throws Exception {
        try (TestGroup group = start("plain")) {
            submit(group, 3);
            cutPower(group, "n1", lastEntry(group, "n1"));
            tear(group, "n1", Tear.FIRST_SECTOR_MISSING);
            FileTree.delete(directory.resolve("n1").resolve("stream"));

            group.start("n1");

            assertHealthy(group, "n1");
        }
    }

    /** The other two nodes can commit an entry while this node is still writing it. */
    @Test
    void aMajorityServesAlthoughTheResultsOfATornWriteWereStored() throws Exception {
        try (TestGroup group = start("plain", "plain", "plain")) {
            submit(group, 1);
            group.awaitCaughtUp();
            EntryId recorded = lastEntry(group, "n1");
            submit(group, 5);
            stopAll(group);
            writeRecord("n1", recorded, OPEN);
            Path open = last(group, "n1");
            byte[] bytes = Files.readAllBytes(open);
            Arrays.fill(bytes, 6 * SECTOR_BYTES, 7 * SECTOR_BYTES, (byte) 0);
            Files.write(open, bytes);

            NodeParts back = group.start("n1").parts();

            EntryId last = back.log().lastEntry();
            assertThat(back.group().recovery().judge(last.index(), last)).isEqualTo(Verdict.BEHIND_WATERMARK);
            group.start("n2");
            assertHealthy(group, "n1");
        }
    }

    @Test
    void moreEntriesAfterAHoleThanOneWriteHoldsAreDamage() throws Exception {
        try (TestGroup group = start("plain", "plain", "plain")) {
            submit(group, 3);
            stopAll(group);
            writeRecord("n1", new EntryId(1, 0), OPEN);
            EntryId stored = StoredLogEnd.of(raft(group, "n1"));
            byte[] writes = records(stored, SegmentFile.UNSYNCED_ENTRIES_MAX + 1);
            Arrays.fill(writes, 0, SECTOR_BYTES, (byte) 0);
            Files.write(last(group, "n1"), writes, StandardOpenOption.APPEND);

            NodeParts back = group.start("n1").parts();

            assertThat(back.group().recovery().judge(1_000, new EntryId(100, 1_000)))
                    .isEqualTo(Verdict.VOTER_RECOVERING);
        }
    }

    /** Adds the remains of a write to a stopped node's log, and returns the last entry before that write. */
    private EntryId tear(TestGroup group, String node, Tear tear) throws IOException {
        EntryId stored = StoredLogEnd.of(raft(group, node));
        List<SegmentName> segments = SegmentName.in(raft(group, node).segments());
        SegmentName open = segments.get(segments.size() - 1);
        Path file = open.path();
        if (tear == Tear.IN_NEW_SEGMENT || tear == Tear.NEW_SEGMENT_WITHOUT_HEADER) {
            Files.move(file, open.endingAt(stored.index()).path());
            file = SegmentName.open(file.getParent(), stored.index() + 1).path();
            Files.writeString(file, tear == Tear.IN_NEW_SEGMENT ? RecordReader.HEADER : "");
        }

        byte[] write = records(stored, SegmentFile.UNSYNCED_ENTRIES_MAX);
        int second = SECTOR_BYTES - (int) (Files.size(file) % SECTOR_BYTES);
        switch (tear) {
            case FIRST_SECTORS, IN_NEW_SEGMENT -> Arrays.fill(write, second + SECTOR_BYTES, write.length, (byte) 0);
            case SHORT_FILE -> write = Arrays.copyOf(write, second);
            case FIRST_SECTOR_MISSING -> Arrays.fill(write, 0, second, (byte) 0);
            case MIDDLE_SECTOR_MISSING -> Arrays.fill(write, second, second + SECTOR_BYTES, (byte) 0);
            case NEW_SEGMENT_WITHOUT_HEADER -> Arrays.fill(write, (byte) 0);
            case ALREADY_DROPPED_BY_VERSION_1_2 -> {
                write = new byte[0];
                writeRecord(node, new EntryId(stored.term(), stored.index() + 1), TORN);
            }
        }
        Files.write(file, write, StandardOpenOption.APPEND);
        return stored;
    }

    /** Returns the records that could follow an entry. Each spans more than two sectors. */
    private static byte[] records(EntryId after, int count) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int i = 1; i <= count; i++) {
            ByteArrayOutputStream record = new ByteArrayOutputStream();
            LogEntryProto.newBuilder()
                    .setTerm(after.term())
                    .setIndex(after.index() + i)
                    .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                            .setLogData(ByteString.copyFromUtf8("x".repeat(3 * SECTOR_BYTES))))
                    .build()
                    .writeDelimitedTo(record);
            CRC32C checksum = new CRC32C();
            checksum.update(record.toByteArray());
            record.writeTo(all);
            new DataOutputStream(all).writeInt((int) checksum.getValue());
        }
        return all.toByteArray();
    }

    @Test
    void aStaleRecordOfTheLastFsyncIsOnlyALowerBound() throws Exception {
        try (TestGroup group = start("plain", "plain", "plain")) {
            String victim = group.othersThan(group.awaitLeader()).get(0);
            submit(group, 3);
            group.awaitCaughtUp();
            EntryId recorded = lastEntry(group, victim);
            submit(group, 3);
            group.awaitCaughtUp();
            group.isolate(victim);
            EntryId stored = group.node(victim).parts().log().lastFlushedEntry();

            cutPower(group, victim, recorded);
            Path open = last(group, victim);
            Files.write(open, Arrays.copyOfRange(Files.readAllBytes(open), 8, 30), StandardOpenOption.APPEND);
            NodeParts torn = group.start(victim).parts();

            EntryId last = torn.log().lastEntry();
            assertThat(last).as("the entries after the record stay").isGreaterThanOrEqualTo(stored);
            assertThat(torn.group().recovery().isRecovering()).isFalse();

            cutPower(group, victim, recorded);
            Files.write(last(group, victim), new byte[(int) Files.size(last(group, victim))]);
            FileTree.delete(directory.resolve(victim).resolve("stream")); // only the record shows the loss
            NodeParts wiped = group.start(victim).parts();

            assertThat(wiped.group().recovery().judge(100, new EntryId(100, 100)))
                    .isEqualTo(Verdict.VOTER_RECOVERING);
            group.heal();
            assertHealthy(group, victim);
        }
    }

    /** Stops a node, and leaves a {@code log-synced} of a log that was not closed. */
    private void cutPower(TestGroup group, String node, EntryId recorded) throws IOException {
        group.stop(node);
        writeRecord(node, recorded, OPEN);
    }

    private void writeRecord(String node, EntryId recorded, long stamp) throws IOException {
        Files.deleteIfExists(directory.resolve(node).resolve("stopped-in-order"));
        ByteBuffer bytes = ByteBuffer.allocate(4 * Long.BYTES);
        bytes.putLong(recorded.term()).putLong(recorded.index()).putLong(stamp);
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.array(), 0, bytes.position());
        bytes.putLong(checksum.getValue());
        Files.write(directory.resolve(node).resolve("log-synced"), bytes.array());
    }

    @Test
    void damageThatASnapshotCoversDoesNotStopASingleNode() throws Exception {
        try (TestGroup group = start("plain")) {
            submit(group, 220);
            group.node("n1").snapshot().get(30, TimeUnit.SECONDS);
            submit(group, 3);
            group.stop("n1");
            List<Path> before = history(group, "n1");
            flip(segments(group, "n1").get(1));
            Path open = last(group, "n1");
            flip(open, Files.readString(open, StandardCharsets.ISO_8859_1).indexOf("input "));

            group.start("n1");

            assertHealthy(group, "n1");
            assertThat(damaged("n1").count()).isEqualTo(2);
            assertThat(names(history(group, "n1"))).containsAll(names(before));
        }
    }

    @Test
    void aHoleThatASnapshotCoversIsNotTakenForATornWrite() throws Exception {
        try (TestGroup group = start("plain")) {
            submit(group, 10);
            group.node("n1").snapshot().get(30, TimeUnit.SECONDS);
            submit(group, 3);
            group.stop("n1");
            Path open = last(group, "n1");
            byte[] bytes = Files.readAllBytes(open);
            Arrays.fill(bytes, 2 << 10, 3 << 10, (byte) 0);
            Files.write(open, bytes);

            group.start("n1");

            assertHealthy(group, "n1");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aSmallFileOnABadSectorIsRepaired() throws Exception {
        try (TestGroup group = start("plain", "plain", "plain")) {
            String victim = group.othersThan(group.awaitLeader()).get(0);
            submit(group, 3);
            group.awaitCaughtUp();

            for (Path file : smallFiles(group, victim)) {
                group.stop(victim);
                Files.deleteIfExists(file);
                Files.createSymbolicLink(file, Path.of("/proc/self/mem")); // each read fails with EIO
                group.start(victim);
                assertHealthy(group, victim);
            }
        }
    }

    @Test
    void repairsEachSmallFile() throws Exception {
        try (TestGroup group = start("plain", "plain", "plain")) {
            String victim = group.othersThan(group.awaitLeader()).get(0);
            submit(group, 3);
            group.awaitCaughtUp();

            for (Path file : smallFiles(group, victim)) {
                group.stop(victim);
                if (Files.exists(file)) {
                    flip(file, (int) Files.size(file) - 3);
                }
                group.start(victim);
                assertHealthy(group, victim);

                group.stop(victim);
                Files.deleteIfExists(file);
                group.start(victim);
                assertHealthy(group, victim);
            }
        }
    }

    private List<Path> smallFiles(TestGroup group, String node) throws IOException {
        Path data = directory.resolve(node);
        Path current = last(group, node).getParent();
        return List.of(
                data.resolve("dsfm.properties"),
                data.resolve("membership"),
                data.resolve("members"),
                current.resolve("raft-meta"),
                current.resolve("raft-meta.conf"));
    }

    private TestGroup start(String... variants) throws Exception {
        return new TestGroup(directory, variants)
                .with(SMALL_SEGMENTS)
                .with(SMALL_ENTRIES)
                .start();
    }

    private static void stopAll(TestGroup group) {
        group.awaitCaughtUp();
        String leader = group.awaitLeader();
        List<String> followers = group.othersThan(leader);
        TestGroup.eventually(
                "the logs are equal",
                () -> followers.stream().allMatch(node -> lastEntry(group, node).equals(lastEntry(group, leader))));
        followers.forEach(group::stop);
        group.stop(leader);
    }

    private static EntryId lastEntry(TestGroup group, String node) {
        return group.node(node).parts().log().lastEntry();
    }

    private void assertHealthy(TestGroup group, String node) throws Exception {
        submit(group, 1);
        List<Long> digests = group.digestsAt(sequence);
        assertThat(digests).containsOnly(digests.get(0));
        TestGroup.eventually(node + " may lead", group.node(node)::isFitToLead);
    }

    private void submit(TestGroup group, int count) throws Exception {
        try (GroupClient client = group.client()) {
            for (int i = 0; i < count; i++) {
                client.submit(input("input ".repeat(150))).get(60, TimeUnit.SECONDS);
                sequence++;
            }
        }
    }

    private DamagedFiles damaged(String node) {
        return new DamagedFiles(directory.resolve(node));
    }

    private List<Path> segments(TestGroup group, String node) throws IOException {
        return SegmentName.in(raft(group, node).segments()).stream()
                .map(SegmentName::path)
                .toList();
    }

    private RaftDirectory raft(TestGroup group, String node) {
        return RaftDirectory.of(directory.resolve(node), group.config(node).group());
    }

    private Path last(TestGroup group, String node) throws IOException {
        List<Path> segments = segments(group, node);
        return segments.get(segments.size() - 1);
    }

    private static void flip(Path file) throws IOException {
        flip(file, (int) Files.size(file) / 2);
    }

    private static void flip(Path file, int position) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[position] ^= 4;
        Files.write(file, bytes, StandardOpenOption.WRITE);
    }
}
