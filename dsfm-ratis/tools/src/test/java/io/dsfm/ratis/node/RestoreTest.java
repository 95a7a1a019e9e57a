package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.dsfm.ratis.LoggedLines;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.core.base.log.Eras;
import io.dsfm.ratis.node.group.election.VoteGuard;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.StoredVote;
import io.dsfm.ratis.stored.backup.RecoverableData;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.replay.DigestPoint;
import io.dsfm.ratis.stored.replay.ReplayRange;
import io.dsfm.ratis.stored.restore.Restore;
import io.dsfm.ratis.stored.restore.Restore.Restored;
import io.dsfm.ratis.stored.restore.RestoreException;
import io.dsfm.ratis.stored.verify.DirectoryCheck;
import io.dsfm.ratis.stream.StreamResult;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.wire.SocketTransport;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** New groups made of backups. */
@Tag("slow")
final class RestoreTest extends BackedUpGroup {

    @Test
    void theNewGroupHasTheDigestOfTheOldOneAndGoesOn() throws Exception {
        again.with(Release.COVERED);
        group.start();
        submit(600, 20);
        group.digestsAt(600);
        takeSnapshot("n1");
        submit(List.of("timer 600000", "behind the snapshot"));
        long digest = group.digestsAt(602).get(0);
        byte[] backup = backUp("n1");

        Restored first = restore(backup, "n1");
        Restored second = restore(backup, "n2");
        again.start(); // n3 has no data, and gets them from the others

        assertThat(first.digest()).isEqualTo(digest);
        assertThat(first.sequence()).isEqualTo(602);
        assertThat(second).isEqualTo(first);
        assertThat(again.digestsAt(602)).containsOnly(digest);
        try (GroupClient client = again.client(900)) {
            Result result = client.submit(LedgerMachine.input("more")).get(30, TimeUnit.SECONDS);
            assertThat(result.sequence()).isEqualTo(603);
        }
        long goneOn = again.digestsAt(603).get(0);
        for (String node : List.of("n1", "n2", "n3")) {
            again.stop(node);
            assertThat(DirectoryCheck.of(again.config(node).dataDirectory()).damage())
                    .isEmpty();
            again.start(node);
            assertThat(again.digestsAt(603)).containsOnly(goneOn);
        }
    }

    @Test
    @Tag("extended")
    @Timeout(120)
    void aNodeOfAnEarlierRestoreStopsEvenIfItHasCompactedItsLog() throws Exception {
        group.start();
        submit(10, 5);
        byte[] backup = backUp("n1");
        stopAll();
        again.with(new NodeConfig.Snapshots(1_000_000, 1 << 30, 1, 64 << 10)).with(SMALL_ENTRIES);
        restore(backup, "n1");
        restore(backup, "n2");
        again.startAllOf("n1", "n2");
        again.awaitLeader();
        try (GroupClient client = again.client(900)) {
            for (int i = 0; i < 200; i++) {
                client.submit(LedgerMachine.input(" ".repeat(900))).get(30, TimeUnit.SECONDS);
            }
        }
        again.digestsAt(210);
        try (NodeClient node =
                NodeClient.connect(again.config("n1").self().clientAddress(), "again", TestGroup.TIMEOUT)) {
            node.snapshot().get(30, TimeUnit.SECONDS);
        }
        TestGroup.eventually(
                "the log is purged",
                () -> again.raftFiles("n1", "current", "log_[0-9].*").size() <= 1);
        long term = again.status("n1").getTerm();
        List.of("n1", "n2").forEach(again::stop);
        FileTree.delete(again.config("n2").dataDirectory());
        for (String node : List.of("n2", "n3")) {
            restore(backup, node);
            Path segments = RaftDirectory.of(again.config(node).dataDirectory(), "again")
                    .segments();
            new StoredVote(term + 86_400, StoredVote.NO_VOTE).write(segments); // as if restored a day later
        }
        again.startAllOf("n2", "n3");
        again.awaitLeader();

        assertThatThrownBy(() -> again.start("n1").awaitTermination())
                .hasStackTraceContaining("the leader's log would overwrite committed entries");
    }

    @Test
    void aNodeOfAnEarlierRestoreIsNotElected() throws Exception {
        byte[] backup = restoreOnTwoAndSubmit();
        stopAndAwaitALaterSecond();
        FileTree.delete(again.config("n2").dataDirectory());
        restore(backup, "n2");
        restore(backup, "n3");

        try (LoggedLines warnings = new LoggedLines(VoteGuard.class, Level.WARN)) {
            again.startAllOf("n1", "n2");
            TestGroup.eventually(
                    "n1 has asked for a vote",
                    () -> !warnings.lines().isEmpty() || again.status("n1").getLeaderReady());
            assertThat(warnings.lines()).singleElement().asString().contains("candidate=n1", "earlier restore");
        }
        again.stop("n1");
        again.start("n3");

        again.awaitLeader();
        try (GroupClient client = again.client(901)) {
            Result first = client.submit(LedgerMachine.input("second restore")).get(30, TimeUnit.SECONDS);
            assertThat(first.sequence()).isEqualTo(11);
        }
    }

    @Test
    void theNodeThatWasRestoredLastVotesForAGroupThatStartedWithoutIt() throws Exception {
        group.start();
        submit(10, 5);
        byte[] backup = backUp("n1");
        stopAll();
        restore(backup, "n1");
        restore(backup, "n2");
        awaitSecondAfter(Instant.now().getEpochSecond() + 2);
        restore(backup, "n3");
        submitOnTwo();
        List.of("n1", "n2").forEach(again::stop);

        again.startAllOf("n2", "n3");

        assertThat(again.awaitLeader()).isEqualTo("n2");
    }

    @Test
    void aNodeThatWasRestoredAfterTheStartSaysWhyItDoesNotVoteAndHowToContinue() throws Exception {
        restoreN3LateAndAwaitItsRejectionOfN1();

        Path file = Path.of(rejectionsOfN1().get(0).replaceAll(".* delete (\\S+) and restart this node", "$1"));
        Files.delete(file);
        again.stop("n3");
        again.start("n3");

        assertThat(again.awaitLeader()).isEqualTo("n1");
        try (GroupClient client = again.client(901)) {
            Result next = client.submit(LedgerMachine.input("next")).get(30, TimeUnit.SECONDS);
            assertThat(next.sequence()).isEqualTo(12);
        }
    }

    @Test
    void aNodeThatWasRestoredAfterTheStartJoinsOnceTheOthersHaveALeader() throws Exception {
        restoreN3LateAndAwaitItsRejectionOfN1();

        again.start("n2");

        assertThat(again.awaitLeader()).isNotEqualTo("n3");
        again.digestsAt(11);
        assertThat(rejectionsOfN1()).isEmpty();
    }

    private void restoreN3LateAndAwaitItsRejectionOfN1() throws Exception {
        byte[] backup = restoreOnTwoAndSubmit();
        stopAndAwaitALaterSecond();
        restore(backup, "n3");
        again.startAllOf("n1", "n3");
        TestGroup.eventually("n3 has rejected n1", () -> !rejectionsOfN1().isEmpty());
    }

    private List<String> rejectionsOfN1() {
        return again.status("n3").getWarningsList().stream()
                .filter(warning -> warning.contains("ran before this node was restored: candidate=n1"))
                .toList();
    }

    private byte[] restoreOnTwoAndSubmit() throws Exception {
        group.start();
        submit(10, 5);
        byte[] backup = backUp("n1");
        stopAll();
        restore(backup, "n1");
        restore(backup, "n2");
        submitOnTwo();
        return backup;
    }

    private void submitOnTwo() throws Exception {
        again.startAllOf("n1", "n2");
        again.awaitLeader();
        try (GroupClient client = again.client(900)) {
            client.submit(LedgerMachine.input("first restore")).get(30, TimeUnit.SECONDS);
        }
        again.digestsAt(11);
    }

    /** Each election moves the term a second ahead of the clock. */
    private void stopAndAwaitALaterSecond() throws IOException {
        List.of("n1", "n2").forEach(again::stop);
        Path segments =
                RaftDirectory.of(again.config("n1").dataDirectory(), "again").segments();
        awaitSecondAfter(Eras.secondsOf(StoredVote.read(segments).term()));
    }

    private static void awaitSecondAfter(long epochSeconds) {
        TestGroup.eventually("the clock moves on", () -> Instant.now().getEpochSecond() > epochSeconds);
    }

    @Test
    void everyNodeAndBackupOfARestoredGroupNamesItsAncestors() throws Exception {
        group.start();
        submit(10, 5);
        String original = group.status("n1").getGroupIdentity();
        byte[] backup = backUp("n1");
        stopAll();
        restore(backup, "n1");
        restore(backup, "n2");
        again.start();
        again.digestsAt(10);
        again.stop("n3"); // it has joined without data
        again.start("n3");
        again.digestsAt(10);
        assertThat(again.status("n3").getAncestorsList()).containsExactly(original);

        String restored = again.status("n3").getGroupIdentity();
        byte[] online;
        try (NodeClient node =
                NodeClient.connect(again.config("n3").self().clientAddress(), "again", TestGroup.TIMEOUT)) {
            online = receive(node, node.backup(0, false).get(30, TimeUnit.SECONDS));
        }
        List.of("n1", "n2", "n3").forEach(again::stop);
        ByteArrayOutputStream salvaged = new ByteArrayOutputStream();
        RecoverableData.of(again.config("n3").dataDirectory()).backUp(salvaged);

        for (byte[] second : List.of(online, salvaged.toByteArray())) {
            try (TestGroup third =
                    new TestGroup(Files.createTempDirectory(directory, "third"), "plain").named("third")) {
                restore(second, third.config("n1"), RestorePoint.END);
                third.start();
                assertThat(third.status("n1").getAncestorsList()).containsExactly(restored, original);
            }
        }
    }

    @Test
    void aReaderThatResumesAtTheOldestResultMustHaveTheSameHistory() throws Exception {
        group.start();
        submit(10, 5);
        byte[] backup = backUp("n1");
        stopAll();

        List<Long> first = new ArrayList<>();
        try (TestGroup restored = restoreAndFollow(backup, "one", first)) {
            assertThat(resumeAtOldest(restored, first).sequence()).isGreaterThan(11);
        }
        List<Long> second = new ArrayList<>();
        try (TestGroup restored = restoreAndFollow(backup, "another one", second)) {
            assertThat(second).doesNotContainAnyElementsOf(first);
            assertThatThrownBy(() -> resumeAtOldest(restored, first))
                    .isInstanceOf(StreamEndedException.class)
                    .hasMessageContaining("a history that the group has lost");
        }
    }

    /** Starts a group that retains few results, and collects the chain digests from sequence 11 on. */
    private TestGroup restoreAndFollow(byte[] backup, String input, List<Long> digests) throws Exception {
        TestGroup restored = new TestGroup(directory.resolve(input), "plain")
                .named("again")
                .with(new NodeConfig.Stream(8, 1 << 20, 0, 0, TestGroup.TIMEOUT));
        restore(backup, restored.config("n1"), RestorePoint.END);
        restored.start();
        try (GroupClient client = restored.client(900);
                ResultStream stream = ResultStream.open(streamOf(restored, 11))) {
            for (int i = 0; i < 20; i++) {
                client.submit(LedgerMachine.input(input)).get(30, TimeUnit.SECONDS);
                digests.add(stream.take().chainDigest());
            }
        }
        return restored;
    }

    private static StreamResult resumeAtOldest(TestGroup restored, List<Long> digests) throws InterruptedException {
        long oldest;
        try (ResultStream stream = ResultStream.open(streamOf(restored, StreamOptions.OLDEST))) {
            oldest = stream.take().sequence();
        }
        Long previous = digests.get((int) oldest - 12);
        try (ResultStream stream =
                ResultStream.open(streamOf(restored, oldest), SocketTransport.INSTANCE, previous, () -> {})) {
            return stream.take();
        }
    }

    private static StreamOptions streamOf(TestGroup restored, long from) {
        return StreamOptions.builder(List.of(restored.config("n1").self().clientAddress()))
                .from(from)
                .build();
    }

    @Test
    void whoMeansTheOldGroupIsTurnedAway() throws Exception {
        group.start();
        submit(10, 5);
        byte[] backup = backUp("n1");
        restore(backup, "n1");
        again.start("n1");

        assertThatThrownBy(
                        () -> NodeClient.connect(again.config("n1").self().clientAddress(), "test", TestGroup.TIMEOUT))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("WRONG_GROUP");
        assertThatThrownBy(() -> restore(backup, group.config("n1"), RestorePoint.END))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("accepted: a new name");
    }

    @Test
    void stopsBehindAnyInputAlsoWithinAnEntry() throws Exception {
        group.start();
        submit(List.of("timer 1", "timer 1", "timer 1"));
        submit(300, 100);
        TestGroup.eventually("three timers fired", () -> sequence("n1") == 306);
        byte[] backup = backUp("n1");
        stopAll();
        replay("n1", new ReplayRange(ReplayRange.OLDEST, ReplayRange.END, 1), "plain");
        List<DigestPoint> states = List.copyOf(points);
        assertThat(states).hasSize(306);

        for (int i = 0; i < states.size(); i += i < 20 ? 1 : 13) {
            DigestPoint state = states.get(i);
            NodeConfig config = single("until-" + i);
            Restored restored = restore(backup, config, new RestorePoint(state.sequence(), Long.MAX_VALUE));
            assertThat(restored.sequence()).isEqualTo(state.sequence());
            assertThat(restored.digest()).as("at %s", state.sequence()).isEqualTo(state.digest());
        }
        DigestPoint middle = states.get(150);
        DigestPoint last = states.stream()
                .filter(state -> state.timestampNanos() <= middle.timestampNanos())
                .reduce((one, other) -> other)
                .orElseThrow();
        assertThat(restore(backup, single("time"), new RestorePoint(Long.MAX_VALUE, middle.timestampNanos()))
                        .sequence())
                .isEqualTo(last.sequence());
        assertThatThrownBy(() -> restore(backup, single("beyond"), new RestorePoint(307, Long.MAX_VALUE)))
                .isInstanceOf(RestoreException.class)
                .hasMessageContaining("ends before sequence 307: sequence=306");
        Instant later = Instant.now().plusSeconds(60).truncatedTo(ChronoUnit.SECONDS);
        assertThatThrownBy(() -> restore(
                        backup,
                        single("later"),
                        new RestorePoint(Long.MAX_VALUE, ChronoUnit.NANOS.between(Instant.EPOCH, later))))
                .isInstanceOf(RestoreException.class)
                .hasMessageContaining("the backup was taken before the requested time: until=" + later + ", taken=");
    }

    @Test
    void aStateFromBeforeTheSnapshotIsThereOnlyInABackupFromTheOldest() throws Exception {
        group.start();
        submit(400, 20);
        long digest = group.digestsAt(400).get(0);
        takeSnapshot("n1");
        RestorePoint before = new RestorePoint(400, Long.MAX_VALUE);
        for (int sequence = 800; sequence <= 1_200; sequence += 400) {
            byte[] fromBeginning = backUp("n1", true);
            assertThat(restore(fromBeginning, single("from-" + sequence), before)
                            .digest())
                    .isEqualTo(digest);
            submit(400, 20);
            group.digestsAt(sequence);
            takeSnapshot("n1");
        }
        byte[] fromSnapshot = backUp("n1", true); // the log is purged up to the second one
        assertThat(restore(fromSnapshot, single("later"), new RestorePoint(800, Long.MAX_VALUE))
                        .sequence())
                .isEqualTo(800);
        byte[] backup = backUp("n1");

        assertThatThrownBy(() -> restore(backup, single("early"), new RestorePoint(1_199, Long.MAX_VALUE)))
                .isInstanceOf(RestoreException.class)
                .hasMessageContaining("starts with a snapshot after the restore point: sequence=1200");
    }

    @Test
    void refusesADamagedBackupAndLeavesNothingOfIt() throws Exception {
        group.start();
        submit(300, 10);
        group.digestsAt(300);
        takeSnapshot("n1");
        submit(300, 10);
        byte[] backup = backUp("n1");
        Random random = new Random(7);

        for (int i = 0; i < 60; i++) {
            int at = random.nextInt(backup.length);
            byte[] changed = i % 2 == 0 ? Arrays.copyOf(backup, at) : backup.clone();
            if (i % 2 == 1) {
                changed[at] ^= 4;
            }
            assertThatThrownBy(() -> restore(changed, "n1"))
                    .as("cut=%s at=%s", i % 2 == 0, at)
                    .isInstanceOf(DamagedDataException.class);
            assertThat(files(again.config("n1").dataDirectory())).isSubsetOf("dsfm.lock");
        }
        byte[] cut = Arrays.copyOf(backup, backup.length - 2_000);
        assertThatThrownBy(() -> restore(cut, "n1")).hasMessageMatching(".*with --until [3-5]\\d\\d");
        assertThat(restore(cut, again.config("n1"), new RestorePoint(400, Long.MAX_VALUE))
                        .sequence())
                .isEqualTo(400);
    }

    @Test
    void aVariantThatThrowsOrGivesOtherResultsIsNotTrusted() throws Exception {
        group.start();
        submit(List.of("one", "two", "throw", "differ"));
        awaitCheckpoint(4);
        byte[] backup = backUp("n1");

        assertThatThrownBy(() -> restoreWith("broken", backup, RestorePoint.END))
                .isInstanceOf(RestoreException.class)
                .hasMessageContaining("injected")
                .hasMessageContaining("--until 2 restores the state before this input");
        assertThat(restoreWith("broken", backup, new RestorePoint(2, Long.MAX_VALUE))
                        .sequence())
                .isEqualTo(2);
        assertThatThrownBy(() -> restoreWith("deviant", backup, RestorePoint.END))
                .isInstanceOf(RestoreException.class)
                .hasMessageContaining("does not reproduce the results that the group released");
        RestorePoint beforeCheckpoint = new RestorePoint(4, Long.MAX_VALUE);
        assertThatThrownBy(() -> restoreWith("deviant", backup, beforeCheckpoint))
                .hasMessageContaining("--until 3 stops at the last result that matches");
        assertThat(restoreWith("other", backup, beforeCheckpoint).identity())
                .isEqualTo(
                        restore(backup, single("plain-again"), beforeCheckpoint).identity());
    }

    @Test
    void variantsCompareAStateOfWhichTheLogHasNoDigest() throws Exception {
        group.start();
        submit(10, 5);
        byte[] backup = backUp("n1");
        stopAll();
        StateMachineProvider plain = providers("plain").get(0);
        StateMachineProvider other = providers("other").get(0);
        StateMachineProvider drifting = new DriftingLedger(10, true);

        assertThatThrownBy(() -> isCheckedBy(backup, "tie", drifting, plain))
                .isInstanceOf(RestoreException.class)
                .hasMessageContaining("the variants compute different states");
        assertThat(files(single("tie").dataDirectory())).isSubsetOf("dsfm.lock");
        assertThat(isCheckedBy(backup, "majority", plain, drifting, other)).isTrue();
        assertThat(isCheckedBy(backup, "alone", plain)).isFalse();
    }

    @Test
    void aVariantThatContradictsTheLogHasNoSayAboutTheState() throws Exception {
        group.start();
        submit(List.of("one", "differ"));
        awaitCheckpoint(2);
        byte[] backup = backUp("n1");

        assertThat(isCheckedBy(
                        backup,
                        "deviant",
                        providers("plain").get(0),
                        providers("deviant").get(0)))
                .isFalse();
    }

    private boolean isCheckedBy(byte[] backup, String name, StateMachineProvider... variants) throws Exception {
        Restore restore = new Restore(single(name), "test.yaml", variants[0], List.of(), RestorePoint.END)
                .checkingWith(List.of(variants))
                .rereading(() -> new ByteArrayInputStream(backup));
        restore.run(new ByteArrayInputStream(backup), FILE);
        return restore.isStateChecked();
    }

    private Restored restoreWith(String variant, byte[] backup, RestorePoint until) throws Exception {
        return new Restore(single(variant), "test.yaml", providers(variant).get(0), List.of(), until)
                .run(new ByteArrayInputStream(backup), FILE);
    }

    @Test
    void noNodeStartsWithWhatAnInterruptedRestoreHasLeft() throws Exception {
        group.start();
        submit(600, 20);
        byte[] backup = backUp("n1");
        Path data = again.config("n1").dataDirectory();
        Path left = directory.resolve("left");
        InputStream interrupted =
                new SequenceInputStream(new ByteArrayInputStream(backup, 0, backup.length / 2), new InputStream() {
                    @Override
                    public int read() throws IOException {
                        return read(new byte[1], 0, 1);
                    }

                    @Override
                    public int read(byte[] bytes, int offset, int length) throws IOException {
                        copy(data, left); // as it is after the death of the process
                        throw new IOException("interrupted");
                    }
                });

        assertThatThrownBy(() -> new Restore(
                                again.config("n1"),
                                "test.yaml",
                                providers("plain").get(0),
                                List.of(),
                                RestorePoint.END)
                        .run(interrupted, FILE))
                .isInstanceOf(IOException.class)
                .hasMessage("interrupted");

        assertThat(files(data)).containsOnly("dsfm.lock");
        Files.delete(data.resolve("dsfm.lock"));
        Files.delete(data);
        Files.move(left, data);
        Files.createDirectories(data.resolve("raft/unfinished"));
        Files.writeString(data.resolve("membership"), "standing=full");
        assertThatThrownBy(() -> again.start("n1"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("holds an incomplete restore");
        assertThatThrownBy(() -> DirectoryCheck.of(data))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("found an incomplete restore");
        assertThat(restore(backup, "n1").sequence()).isEqualTo(600);
        assertThatThrownBy(() -> restore(backup, "n1"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("already holds a node's data");
        again.start("n1");
    }

    /** A group of one node, with a directory of its own. */
    private NodeConfig single(String name) {
        return new TestGroup(directory.resolve(name), "plain").named("again").config("n1");
    }

    private static List<String> files(Path folder) throws IOException {
        if (!Files.exists(folder)) {
            return List.of();
        }
        try (var files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).toList();
        }
    }
}
