package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.Erasure;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.PlantedBugs.Symptom;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.raft.storage.RetainedFiles;
import io.dsfm.ratis.stored.backup.BackupDownload;
import io.dsfm.ratis.stored.backup.ByteRate;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log outlives a snapshot that is not known to restore. The provider allows no second machine, as by default. */
@Tag("slow")
final class UntriedSnapshotTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private Path directory;

    private final PlantedBugs bugs = new PlantedBugs();
    private TestGroup group;
    private long inputs;

    @AfterEach
    void stop() {
        bugs.close();
        group.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "a a a"})
    void aFieldThatTheWriterForgetsLosesNoInput(String layout) throws Exception {
        start(layout, NodeConfig.Snapshots.DEFAULT);
        bugs.plant("a", "writeSnapshot", Symptom.FORGETS);
        compactAll();
        compactAll();

        restartAll();

        submitNext();
        assertThat(Set.copyOf(group.digestsAt(inputs))).hasSize(1);
    }

    @Test
    void theFallbackSkipsAnEarlierSnapshotThatIsDamaged() throws Exception {
        start("a", NodeConfig.Snapshots.DEFAULT);
        await(group.node("n1").snapshot());
        Path earlier = group.snapshotStore("n1").list().get(0).file();
        submitNext();
        bugs.plant("a", "writeSnapshot", Symptom.FORGETS);
        await(group.node("n1").snapshot());
        group.stop("n1");
        byte[] bytes = Files.readAllBytes(earlier);
        bytes[bytes.length / 2] ^= 1;
        Files.write(earlier, bytes);

        group.start("n1");

        submitNext();
    }

    @Test
    @Tag("extended")
    void nodesDoNotWaitForASnapshotThatNeedsTheirResults() throws Exception {
        startWithMajority("a a a", NodeConfig.Snapshots.DEFAULT);
        bugs.plant("a", "writeSnapshot", Symptom.FORGETS);
        compactAll();
        compactAll();

        restartFollowersDuringAnInput();
    }

    @Test
    @Tag("extended")
    void nodesWithoutARetainedLogUseAMembersOlderSnapshot() throws Exception {
        startWithMajority("a b c", new NodeConfig.Snapshots(1_000, 1 << 20, 1, 1 << 20));
        List.of("b", "c").forEach(variant -> bugs.plant(variant, "writeSnapshot", Symptom.FORGETS));
        group.lead("n2");
        closeSegments();
        await(group.node("n1").snapshot());
        submitNext();
        group.awaitCaughtUp();
        List.of("n3", "n2").forEach(node -> await(group.node(node).snapshot())); // the leader fetches n3's
        eventually("the log is compacted", () -> logStart("n2") > 0 && logStart("n3") > 0);
        group.lead("n1");

        restartFollowersDuringAnInput();
    }

    @Test
    void theLeaderWritesItsOwnSnapshotForANodeThatCannotRestoreAFollowers() throws Exception {
        startWithMajority("a b c", new NodeConfig.Snapshots(1_000, 1 << 20, 1, 1 << 20));
        bugs.plant("c", "writeSnapshot", Symptom.FORGETS);
        closeSegments();
        group.lead("n2");
        group.stop("n1");
        group.lead("n3"); // closes a segment that n1 lacks
        submitNext();
        group.lead("n2");
        submitNext();
        List.of("n3", "n2").forEach(node -> await(group.node(node).snapshot())); // the leader fetches n3's
        eventually("the log is compacted", () -> logStart("n2") > 0);

        group.launch("n1", bugs.catalog());

        submitNext();
        eventually(
                "n1 has the others' state",
                () -> Set.copyOf(group.digestsAt(inputs)).size() == 1);
    }

    private void startWithMajority(String layout, NodeConfig.Snapshots policy) throws Exception {
        group = new TestGroup(directory, layout.split(" "))
                .with(bugs.catalog())
                .with(new NodeConfig.Arbitration("majority", NodeConfig.Dispute.HALT, Duration.ofSeconds(2)))
                .with(policy)
                .start();
        group.lead("n1");
        submitNext();
    }

    private void restartFollowersDuringAnInput() throws Exception {
        bugs.fixAll();
        try (GroupClient client = group.client()) {
            await(client.submit(LedgerMachine.input("opens the session")));
            long lastIndex = group.status("n1").getLastLogIndex();
            group.stop("n2");
            group.stop("n3");
            var pending = client.submit(LedgerMachine.input("pending"));
            eventually("the input is in the log", () -> group.status("n1").getLastLogIndex() > lastIndex);
            group.launch("n2", bugs.catalog());
            group.launch("n3", bugs.catalog());

            assertThat(ByteBuffer.wrap(await(pending).reply()).getLong()).isEqualTo(inputs + 2);
        }
    }

    @Test
    void aHealthyNodeKeepsOnlyTheLogSinceItsLastRestore() throws Exception {
        start("a", NodeConfig.Snapshots.DEFAULT);
        compactAll();
        awaitKnown(RetainedFiles.INITIAL_STATE);
        assertThat(group.status("n1").getSnapshotKnownToRestore()).isFalse();
        assertThat(group.status("n1").getWarningsList()).isEmpty();
        assertThat(backup().header().isKnownToRestore()).isFalse();

        restartAll();
        long restoredIndex = group.snapshotStore("n1").latestIndex();

        awaitKnown(restoredIndex);
        assertThat(group.status("n1").getSnapshotKnownToRestore()).isTrue();
        assertThat(backup().header().isKnownToRestore()).isTrue();
        eventually("the retained log is deleted", () -> retainedFiles().isEmpty());

        bugs.plant("a", "writeSnapshot", Symptom.FORGETS);
        compactAll();
        compactAll();
        assertThat(retainedFiles()).noneMatch(name -> name.startsWith("log_0-"));
        restartAll();
        submitNext();
    }

    @Test
    void oneFailedRestoreStopsCompactionOnAllNodesUntilAFixedBuildRestores() throws Exception {
        start("a a a", NodeConfig.Snapshots.DEFAULT);
        bugs.plant("a", "writeSnapshot", Symptom.FORGETS);
        compactAll();

        restart("n3");
        eventually("all nodes know", () -> NODES.stream().allMatch(this::isHolding));
        long startIndex = logStart("n2");
        for (int i = 0; i < 3; i++) {
            closeSegments();
            await(group.node("n2").snapshot());
        }
        restart("n2");
        assertThat(isHolding("n2")).isTrue();
        assertThat(logStart("n2")).isLessThanOrEqualTo(startIndex);
        assertThat(group.status("n1").getWarningsList()).anyMatch(line -> line.contains("DsfmSnapshotsDoNotRestore"));

        bugs.fixAll();
        submitNext();
        group.awaitCaughtUp();
        await(group.node("n3").snapshot());
        restart("n3");

        eventually("all nodes know", () -> NODES.stream().noneMatch(this::isHolding));
        compactAll();
    }

    @Test
    void aRestoreThatLacksMemoryDoesNotStopCompaction() throws Exception {
        start("a", NodeConfig.Snapshots.DEFAULT);
        compactAll();
        bugs.plant("a", "restoreSnapshot", Symptom.EXHAUSTS);

        restartAll();

        submitNext();
        assertThat(group.status("n1").getUnrestoringVariantsList()).isEmpty();
    }

    @Test
    void theRetainedLogGoesOnceItExceedsItsShareOfTheDisk() throws Exception {
        start("a", NodeConfig.Snapshots.DEFAULT);
        compactAll();
        File segment = retained().segments().get(0).path().toFile();
        try (RandomAccessFile sparse = new RandomAccessFile(segment, "rw")) {
            sparse.setLength(segment.getTotalSpace() / 19);
        }

        compactAll();

        awaitNothingRetained();
        assertThat(group.status("n1").getWarningsList()).isEmpty();
    }

    @Test
    void aNodeThatKeepsOneSnapshotRetainsNothing() throws Exception {
        start("a", new NodeConfig.Snapshots(1_000, 1 << 20, 1, 1 << 20));

        compactAll();

        awaitNothingRetained();
    }

    @Test
    void erasureDeletesTheRetainedLog() throws Exception {
        Duration age = Duration.ofSeconds(5);
        start("a", new NodeConfig.Snapshots(1_000, 1 << 20, 2, 1 << 20, new Erasure(age.multipliedBy(2), age, age)));

        compactAll();

        awaitNothingRetained();
    }

    private void start(String layout, NodeConfig.Snapshots policy) throws Exception {
        group = new TestGroup(directory, layout.split(" "))
                .with(bugs.catalog())
                .with(policy)
                .start();
        group.lead("n1");
        submitNext();
    }

    private List<String> running() {
        return NODES.stream().filter(group::isRunning).toList();
    }

    /** The ledger's reply counts all inputs, so it shows a lost one. */
    private void submitNext() {
        try (GroupClient client = group.client()) {
            byte[] reply = await(client.submit(LedgerMachine.input("next"))).reply();
            assertThat(ByteBuffer.wrap(reply).getLong()).isEqualTo(++inputs);
        }
    }

    private void closeSegments() throws IOException {
        for (String node : running()) {
            group.node(node).parts().log().closeSegment();
        }
        submitNext();
        group.awaitCaughtUp();
    }

    /** Takes snapshots until the default policy has removed the log that each node has now. */
    private void compactAll() throws Exception {
        long lastIndex = group.answeredIndex();
        for (int i = 0; i < NodeConfig.Snapshots.DEFAULT.kept() + 1; i++) {
            closeSegments();
            running().forEach(node -> await(group.node(node).snapshot()));
        }
        eventually("the log is compacted", () -> running().stream().allMatch(node -> logStart(node) > lastIndex));
    }

    private long logStart(String node) {
        return group.node(node).parts().log().reader().startIndex();
    }

    private void restart(String node) throws Exception {
        group.stop(node);
        group.start(node);
    }

    private void restartAll() throws Exception {
        List<String> nodes = running();
        nodes.forEach(group::stop);
        group.startAllOf(nodes.toArray(String[]::new));
    }

    private boolean isHolding(String node) {
        return group.node(node).parts().snapshotParts().snapshots().retention().isHolding();
    }

    private void awaitKnown(long index) {
        eventually("the status names the known state", () -> {
            Status status = group.status("n1");
            return status.hasKnownSnapshotIndex() && status.getKnownSnapshotIndex() == index;
        });
    }

    private void awaitNothingRetained() {
        eventually(
                "nothing is retained",
                () -> !group.status("n1").hasKnownSnapshotIndex()
                        && retainedFiles().isEmpty());
    }

    private RetainedFiles retained() {
        return new RetainedFiles(group.snapshotStore("n1").directory());
    }

    private List<String> retainedFiles() {
        String[] names = retained().group().retained().toFile().list();
        return names == null ? List.of() : List.of(names);
    }

    private BackupReader backup() throws Exception {
        try (NodeClient node =
                NodeClient.connect(group.config("n1").self().clientAddress(), "test", TestGroup.TIMEOUT)) {
            byte[] backup = new BackupDownload(node, node.backup(0, false), ByteRate.UNLIMITED).readAllBytes();
            return new BackupReader(new ByteArrayInputStream(backup));
        }
    }

    private static <T> T await(CompletableFuture<T> future) {
        return future.orTimeout(TestGroup.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }
}
