package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.NodeConfig.Snapshots;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that starts without an intact snapshot stops only if its group has no good copy either. */
@Tag("slow")
final class DamagedSnapshotsTest {

    @TempDir
    private Path directory;

    private long sequence;

    @Test
    void waitsForAMemberThatIsDownAndTakesItsStoredSnapshot() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain").start()) {
            submit(group);
            group.compact("n1");
            group.compact("n2");
            submit(group);
            group.stop("n2");
            group.stop("n1");
            damage(group, "n2");

            DsfmNode waiting = group.start("n2");

            eventually("it says why", () -> waiting.readiness().contains("snapshots are damaged"));
            group.start("n1");
            assertHealthy(group);
        }
    }

    /** Of two nodes, one cannot confirm a fresh snapshot. */
    @Test
    void takesAnOlderSnapshotFromWhichItsLogContinues() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain")
                .with(new Snapshots(1_000_000, 1L << 30, 1, 1 << 20))
                .start()) {
            group.lead("n1");
            submit(group);
            group.compact("n2");
            group.compact("n1");
            submit(group);
            long index = group.node("n2").snapshot().get(60, TimeUnit.SECONDS);
            group.stop("n2");
            damage(group, "n2");
            assertThat(group.snapshotStore("n1").latestIndex()).isLessThan(index);

            group.start("n2");

            assertHealthy(group);
            eventually("it has a new one", () -> !group.snapshotStore("n2").isLatestDamaged());
        }
    }

    @Test
    void getsAStoredSnapshotDuringATieAndEndsIt() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "deviant", "other").start()) {
            group.lead("n1");
            submit(group);
            group.compact("n3");
            group.compact("n1");
            group.stop("n3");
            damage(group, "n3");
            Execution leader = group.node("n1").parts().execution();
            try (GroupClient client = group.client()) {
                var unused = client.submit(input("differ"));
                sequence++;
                eventually("the leader is in doubt", () -> leader.release().doubtsState());

                group.start("n3");

                assertHealthy(group);
            }
        }
    }

    @Test
    void aGroupWithoutAGoodCopyStopsAndLeavesItsFilesInPlace() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain").start()) {
            List<String> nodes = List.of("n1", "n2");
            submit(group);
            for (String node : nodes) {
                group.compact(node);
            }
            for (String node : nodes) {
                group.stop(node);
                damage(group, node);
            }

            group.startAllOf("n1", "n2");

            for (String node : nodes) {
                eventually(node + " stops", group.node(node).termination()::isDone);
                assertThatThrownBy(group.node(node)::awaitTermination)
                        .hasCauseInstanceOf(DamagedDataException.class)
                        .hasMessageContaining("no other member has a good copy")
                        .hasMessageContaining(snapshots(group, node).get(0).toString());
            }
        }
    }

    /** The state after a crash in which the old segments were not deleted yet. */
    @Test
    void rejoinsIfTheDamagedSnapshotIsPastTheEndOfItsLog() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start()) {
            group.lead("n1");
            submit(group);
            group.compact("n3");
            submit(group);
            group.awaitCaughtUp();
            group.stop("n3");
            submit(group);
            group.compact("n1");
            Path installed =
                    Collections.max(snapshots(group, "n1"), Comparator.comparingLong(DamagedSnapshotsTest::indexOf));
            Files.copy(installed, snapshots(group, "n3").get(0).resolveSibling(installed.getFileName()));
            damage(group, "n3");

            group.start("n3");

            assertHealthy(group);
        }
    }

    /** Ratis moves the old directory away, and then the received one in. */
    @Test
    void anInstallationSucceedsAfterOneThatFailedBetweenItsRenames() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start()) {
            group.lead("n1");
            submit(group);
            group.compact("n3");
            group.isolate("n3");
            Path snapshots = group.snapshotStore("n3").directory().snapshots();
            Files.move(snapshots, snapshots.resolveSibling("sm.tmp1"));
            submit(group);
            group.compact("n1");

            group.heal();

            assertHealthy(group);
        }
    }

    private static long indexOf(Path snapshot) {
        return Long.parseLong(snapshot.getFileName().toString().replaceFirst(".*_", ""));
    }

    /** The other node has no snapshot, and cannot confirm one alone. */
    @Test
    void passesOnTheLongestLogWhileItWaits() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain")
                .withElectionMax(Duration.ofSeconds(1))
                .start()) {
            group.lead("n1");
            submit(group);
            group.compact("n2");
            group.awaitCaughtUp();
            group.stop("n3");
            submit(group);
            group.stop("n2");
            group.stop("n1");
            damage(group, "n2");

            group.startAllOf("n2", "n3");

            submit(group);
            assertThat(group.awaitLeader()).isEqualTo("n3");
        }
    }

    @Test
    void aSingleNodeStopsIfItLosesItsStateAndItsSnapshots() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start()) {
            submit(group);
            group.compact("n1");
            damage(group, "n1");
            Instance instance = group.node("n1").parts().execution().mostAdvanced();

            instance.onViewFailed(instance.rebuilds(), new IOError(new IOException("bad sector")));

            eventually("it stops", group.node("n1").termination()::isDone);
            assertThatThrownBy(group.node("n1")::awaitTermination).hasCauseInstanceOf(DamagedDataException.class);
        }
    }

    @Test
    void aSingleNodeSaysThatItsSnapshotsAreMissing() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start()) {
            submit(group);
            group.compact("n1");
            group.stop("n1");
            for (Path file : snapshots(group, "n1")) {
                Files.delete(file);
            }

            assertThatThrownBy(() -> group.start("n1"))
                    .isInstanceOf(NodeStartException.class)
                    .hasMessageContaining("there is no snapshot in");
        }
    }

    private void submit(TestGroup group) throws Exception {
        try (GroupClient client = group.client()) {
            client.submit(input("input")).get(60, TimeUnit.SECONDS);
            sequence++;
        }
    }

    private void assertHealthy(TestGroup group) throws Exception {
        submit(group);
        assertThat(Set.copyOf(group.digestsAt(sequence))).hasSize(1);
    }

    private static List<Path> snapshots(TestGroup group, String node) {
        return group.raftFiles(node, "sm", "snapshot\\.\\d+_\\d+");
    }

    private static void damage(TestGroup group, String node) throws IOException {
        List<Path> files = snapshots(group, node);
        assertThat(files).isNotEmpty();
        for (Path file : files) {
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length / 2] ^= 4;
            Files.write(file, bytes);
        }
    }
}
