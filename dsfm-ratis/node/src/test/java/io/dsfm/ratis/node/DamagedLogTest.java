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
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.disk.FileTree;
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
    private static final List<String> NODES = List.of("n1", "n2", "n3");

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
            Path segment = segments(group, leader).get(1);
            flip(segment);

            long index = 0;
            while (index >= 0) {
                index = group.node(leader).parts().log().reader().verify(index, 1 << 20);
            }

            TestGroup.eventually("it is set aside", () -> !Files.exists(segment));
            assertThat(damaged(leader).files()).extracting(Path::getFileName).containsExactly(segment.getFileName());
            group.start(late);
            assertHealthy(group, late);
        }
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

    @Test
    void aTornWriteRestrictsVotesAcrossRestartsButNeedsNoOperator() throws Exception {
        try (TestGroup group = start("plain", "plain", "plain")) {
            submit(group, 10);
            stopAll(group);
            for (String node : NODES) { // as after a power failure
                Path open = last(group, node);
                Files.write(open, Arrays.copyOfRange(Files.readAllBytes(open), 8, 30), StandardOpenOption.APPEND);
                Files.delete(directory.resolve(node).resolve("stopped-in-order"));
                Files.delete(directory.resolve(node).resolve("log-synced"));
            }

            group.start("n1");
            group.stop("n1");
            NodeParts back = group.start("n1").parts();

            EntryId last = back.log().lastEntry();
            assertThat(back.group().recovery().judge(last.index(), last)).isEqualTo(Verdict.BELOW_FLOOR);
            group.startAllOf("n2", "n3");
            assertHealthy(group, "n1");
        }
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
            assertThat(torn.group().recovery().judge(last.index(), last))
                    .as("the torn entry may have been acknowledged")
                    .isEqualTo(Verdict.BELOW_FLOOR);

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

    /** Stops a node, and leaves a valid {@code log-synced} from another boot. */
    private void cutPower(TestGroup group, String node, EntryId recorded) throws IOException {
        group.stop(node);
        Files.deleteIfExists(directory.resolve(node).resolve("stopped-in-order"));
        long otherBoot = 1L << 40;
        ByteBuffer bytes = ByteBuffer.allocate(4 * Long.BYTES);
        bytes.putLong(recorded.term()).putLong(recorded.index()).putLong(otherBoot);
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.array(), 0, bytes.position());
        bytes.putLong(checksum.getValue());
        Files.write(directory.resolve(node).resolve("log-synced"), bytes.array());
    }

    @Test
    void damageThatASnapshotCoversDoesNotStopASingleNode() throws Exception {
        try (TestGroup group = start("plain")) {
            submit(group, 100);
            group.node("n1").snapshot().get(30, TimeUnit.SECONDS);
            submit(group, 3);
            group.stop("n1");
            flip(segments(group, "n1").get(0));
            Path open = last(group, "n1");
            flip(open, Files.readString(open, StandardCharsets.ISO_8859_1).indexOf("input "));

            group.start("n1");

            assertHealthy(group, "n1");
            assertThat(damaged("n1").count()).isEqualTo(2);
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
        RaftDirectory raft =
                RaftDirectory.of(directory.resolve(node), group.config(node).group());
        return SegmentName.in(raft.segments()).stream().map(SegmentName::path).toList();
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
