package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Gauge;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.Erasure;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Snapshots;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.race.QuarantineReason;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.monitoring.DisputeReader;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.stored.replay.Difference;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A running node replaces the state of all its instances: after a choice, or when none is healthy. */
@Tag("slow")
final class NodeRebuildTest extends ReplayedGroup {

    private void prepare(String... variants) {
        group.close();
        group = new TestGroup(directory, variants);
    }

    private Execution execution(String node) {
        return group.node(node).parts().execution();
    }

    private SnapshotStore store(String node) {
        return group.node(node).parts().storage().store();
    }

    private void awaitHealthy(String node, long sequence) {
        eventually(
                node + " is healthy at " + sequence,
                () -> released(node) == sequence
                        && execution(node).instances().stream()
                                .allMatch(each ->
                                        each.isTrusted() && each.progress().sequence() == sequence));
    }

    private List<Path> records(String node) {
        File[] found = directory.resolve(node).resolve("disputes").toFile().listFiles();
        return found == null ? List.of() : Stream.of(found).map(File::toPath).toList();
    }

    private void assertReproduces(Path record) throws Exception {
        SnapshotFile.verify(record.resolve("instance-0.snapshot"));
        assertThat(replay(record, FROM_FIRST, "plain", "deviant").difference())
                .containsInstanceOf(Difference.BetweenVariants.class);
    }

    private long chooseDissentOf(String node) throws Exception {
        eventually(
                "the group halts",
                () -> execution(node).feed().decisions().isHalted()
                        && !execution(node).release().dissents().open().isEmpty());
        Input.Checkpoint own =
                execution(node).release().dissents().open().get(0).own();
        return choose(own, execution(node).feed().decisions().lastIndex());
    }

    private long choose(Input.Checkpoint chosen, long afterIndex) throws Exception {
        Input.Decision choice = new Input.Decision(DecisionKind.CHOOSE, chosen.sequence(), chosen.chainDigest());
        return group.node(group.awaitLeader())
                .parts()
                .requests()
                .decide(choice, afterIndex)
                .get(30, TimeUnit.SECONDS);
    }

    @Test
    void anOutvotedNodeIsRebuiltFromAnotherEachTimeAndRestarts() throws Exception {
        prepare("plain", "deviant", "other");
        group.start().lead("n1");
        for (int round = 1; round <= 2; round++) {
            submit(List.of("before"));
            awaitHealthy("n2", 3L * round - 2);
            takeSnapshot("n2");
            submit(List.of("differ", "after"));
            awaitHealthy("n2", 3L * round);
        }
        group.stop("n2");
        group.start("n2");
        group.lead("n2");
        submit(List.of("more"));

        assertThat(Set.copyOf(group.digestsAt(7))).hasSize(1);
        assertThat(execution("n2").alarm().quarantines()).isZero();
        assertReproduces(records("n2").get(0));
        assertThat(records("n1")).isEmpty();
    }

    @Test
    void aNodeThatHangsInAReleasedInputIsRebuiltFromAnother() throws Exception {
        prepare("plain", "broken", "other");
        Arbitration usual = Arbitration.DEFAULT;
        group.with(new Arbitration(usual.policy(), usual.dispute(), Duration.ofMillis(500), usual.digestInterval()));
        group.start().lead("n1");
        CountDownLatch stuck = new CountDownLatch(1);
        LedgerMachine.gate = stuck;
        try {
            submit(List.of("wait", "after"));
            awaitHealthy("n2", 2);
        } finally {
            stuck.countDown();
        }
        submit(List.of("more"));
        assertThat(Set.copyOf(group.digestsAt(3))).hasSize(1);
    }

    @Test
    void afterAChoiceAllNodesReplayAndTheLoserIsRebuilt() throws Exception {
        prepare("deviant", "plain", "other");
        group.start().lead("n1");
        submit(List.of("before"));
        awaitHealthy("n2", 1);
        takeSnapshot("n2");
        try (GroupClient client = group.client()) {
            var unused = client.submit(input("differ"));
            long index = chooseDissentOf("n2");
            submit(List.of("after"));
            for (String node : List.of("n1", "n2", "n3")) {
                awaitHealthy(node, 3);
                eventually(node + " has a fresh snapshot", () -> store(node).latestIndex() >= index);
            }
        }
        assertReproduces(records("n1").get(0));
    }

    @Test
    void anObserverIsRebuiltEvenIfTheEvidenceCannotBeWritten() throws Exception {
        prepare("plain", "other", "plain", "deviant");
        group.observedBy("n4").start();
        submit(List.of("before"));
        awaitHealthy("n4", 1);
        Files.createFile(directory.resolve("n4/disputes"));

        submit(List.of("differ", "after"));

        awaitHealthy("n4", 3);
    }

    @Test
    void erasureCountsAndDeletesTheEvidence() throws Exception {
        prepare("plain", "deviant", "other");
        group.start().lead("n1");
        submit(List.of("differ", "after"));
        awaitHealthy("n2", 2);
        assertThat(records("n2")).hasSize(1);
        Gauge<?> age = (Gauge<?>)
                group.node("n2").parts().monitoring().metrics().getMetrics().get("data.oldestMillis.set-aside");
        assertThat((Long) age.getValue()).isPositive();

        group.stop("n2");
        Duration limit = Duration.ofSeconds(5);
        group.with(new Snapshots(1_000, 1 << 20, 2, 1 << 20, new Erasure(limit.multipliedBy(2), limit, limit)))
                .start("n2");

        eventually("the record is erased", () -> records("n2").isEmpty());
    }

    /** The variant {@code fragile} ends its process when it restores a state of four inputs. */
    @Test
    @Tag("extended")
    void aSnapshotThatCannotBeRestoredIsNotStoredAndALaterOneIsTried() throws Exception {
        prepare("plain", "other", "plain");
        ProcessOptions small = ProcessOptions.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m");
        group.configure(config -> config.node().equals("n3")
                ? config.withInstances(List.of(InstanceProfile.of("fragile").in(small)))
                : config);
        group.start().lead("n1");
        submit(4, 1);
        awaitHealthy("n3", 4);

        execution("n3").instances().get(0).distrust(QuarantineReason.DISAGREED);

        eventually("the restore fails", () -> execution("n3").isUnloaded());
        assertThat(store("n3").files()).isEmpty();
        submit(1, 1);
        awaitHealthy("n3", 5);
    }

    /** The wrong variant runs alone at first, so that its output gets into a snapshot. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSingleNodeReplaysFromBeforeItsRevokedSnapshot(boolean restartsAtOnce) throws Exception {
        prepare("deviant");
        group.start();
        submit(List.of("before", "differ"));
        takeSnapshot("n1");
        Path revoked = store("n1").files().get(0);
        Input.Checkpoint correct = replayedBy("plain");
        group.stop("n1");
        group.configure(
                config -> config.withInstances(List.of(InstanceProfile.of("plain"), InstanceProfile.of("other"))));
        group.start("n1");

        choose(correct, 0);
        if (restartsAtOnce) {
            group.stop("n1");
            group.start("n1");
        }

        eventually("the revoked snapshot is replaced", () -> !Files.exists(revoked));
        assertThat(execution("n1").release().stance().get().decided().checkpoint())
                .isEqualTo(correct);
        submit(List.of("after"));
        awaitHealthy("n1", 3);
    }

    @Test
    void aRevokedStateDoesNotSurviveInALocalSnapshot() throws Exception {
        prepare("deviant+deviant");
        group.with(new StateMachineCatalog(List.of(CopyingMachine.asService(LedgerMachine.provider("deviant")))));
        group.start();
        submit(List.of("before", "differ"));
        Path local = store("n1").directory().localSnapshots();
        eventually("there is one", () -> {
            group.node("n1").parts().snapshotParts().snapshots().shortenReplay();
            return hasSnapshot(local);
        });
        group.stop("n1");
        FileTree.copy(local, directory.resolve("revoked"));
        group.start("n1");
        awaitHealthy("n1", 2);

        choose(replayedBy("plain"), 0);
        eventually("it is deleted", () -> !hasSnapshot(local));
        group.stop("n1");
        FileTree.delete(local);
        FileTree.copy(directory.resolve("revoked"), local); // as if the node had crashed before the deletion
        group.start("n1");

        eventually(
                "the replay contradicts the choice",
                () -> execution("n1").alarm().count() > 0);
        assertThat(hasSnapshot(local)).isFalse();
    }

    private static boolean hasSnapshot(Path local) {
        return Stream.ofNullable(local.toFile().listFiles())
                .flatMap(Stream::of)
                .anyMatch(each -> new File(each, "state").exists());
    }

    @Test
    void aNodeWithOnlyARevokedSnapshotFetchesOneFromAfterTheChoice() throws Exception {
        prepare("deviant", "deviant", "plain");
        group.start().lead("n1");
        submit(List.of("before"));
        awaitHealthy("n3", 1);
        group.stop("n3");
        submit(List.of("differ"));
        awaitHealthy("n2", 2);
        NodeParts purged = group.node("n2").parts();
        eventually("n2 has purged its log", () -> {
            try {
                purged.log().closeSegment();
                takeSnapshot("n2");
                purged.snapshotParts().snapshots().deleteBefore(store("n2").latestIndex());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return !execution("n2").feed().continuesFrom(0);
        });
        assertThat(cannotReplay("n1", 2)).isFalse();
        assertThat(cannotReplay("n2", 2)).isTrue();
        assertThat(cannotReplay("n2", 3)).isFalse();
        EntryId revoked = store("n2").latestEntry();
        Input.Checkpoint correct = replayedBy("plain");

        long term = purged.log().term();
        choose(correct, 0);
        eventually(
                "n2 would not send it", () -> !purged.storage().transfers().maySend(revoked.term(), revoked.index()));
        eventually(
                "n1 waits for n3",
                () -> String.valueOf(execution("n1").release().problem()).contains("missing instances"));
        assertThat(purged.log().term())
                .as("no transfer to n2, which cannot win")
                .isEqualTo(term);
        group.start("n3");

        submit(List.of("after"));
        awaitHealthy("n1", 3);
        awaitHealthy("n2", 3);
    }

    @Test
    void aLeaderWithOnlyARevokedSnapshotCatchesUpANode() throws Exception {
        prepare("deviant", "deviant", "plain");
        group.start().lead("n1");
        submit(List.of("before"));
        awaitHealthy("n3", 1);
        group.stop("n3");
        submit(List.of("differ"));
        awaitHealthy("n2", 2);
        Input.Checkpoint correct = replayedBy("plain");
        group.compact("n1");
        choose(correct, 0);
        group.stop("n2");

        group.start("n3");

        eventually("n3 has the choice", () -> execution("n3").feed().decisions().lastChoiceIndex() > 0);
    }

    private boolean cannotReplay(String node, long sequence) {
        return new DisputeReader(group.node(node).parts().log(), execution(node), store(node))
                .read(sequence)
                .join()
                .getCannotReplay();
    }

    private Input.Checkpoint replayedBy(String variant) throws IOException {
        EntryFeed feed = execution("n1").feed();
        Replica replica = new Replica(LedgerMachine.provider(variant).create(), 1 << 20);
        while (replica.lastIndex() < feed.committed().index()) {
            replica.execute(feed.read(replica.lastIndex(), feed.committed().index()), outcome -> {});
        }
        return new Input.Checkpoint(replica.sequence(), replica.chainDigest());
    }
}
