package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.Erasure;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfigReader;
import io.dsfm.ratis.config.NodeConfigWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class ErasureTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private Path directory;

    @Test
    void aDeposedLeaderTruncatesASegmentThatItClosedEarly() throws Exception {
        Duration age = Duration.ofSeconds(5);
        var policy = new NodeConfig.Snapshots(1_000, 1 << 20, 9, 1 << 20, new Erasure(age.multipliedBy(2), age, age));
        try (TestGroup group = new TestGroup(directory, "plain", "other", "plain")
                        .with(policy)
                        .start();
                GroupClient client = group.client()) {
            client.submit(LedgerMachine.input("first")).join();
            String old = group.awaitLeader();
            group.isolate(old);
            var second = client.submit(LedgerMachine.input("second"));
            group.awaitLeaderOtherThan(old);
            eventually(
                    "the segment is closed",
                    () -> group.raftFiles(old, "current", "log_inprogress.*").isEmpty());
            group.heal();

            assertThat(second.join().sequence()).isEqualTo(2);
            for (String node : NODES) {
                eventually(
                        "the first segment is gone",
                        () -> group.raftFiles(node, "current", "log_(inprogress_0|0-.*)")
                                .isEmpty());
            }
            assertThat(group.digestsAt(2).stream().distinct()).hasSize(1);
        }
    }

    @Test
    void closingSegmentsDuringAppendsLosesNothing() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "other", "plain").start();
                GroupClient client = group.client()) {
            for (int i = 0; i < 30; i++) {
                var result = client.submit(LedgerMachine.input("input"));
                while (!result.isDone()) {
                    for (String node : NODES) {
                        group.node(node).parts().log().closeSegment();
                    }
                    LockSupport.parkNanos(100_000);
                }
            }
            NODES.forEach(group::stop);
            group.start();

            assertThat(client.submit(LedgerMachine.input("last")).join().sequence())
                    .isEqualTo(31);
            assertThat(group.digestsAt(31).stream().distinct()).hasSize(1);
        }
    }

    @Test
    void aWhollyPurgedLogAcceptsEntriesAndSurvivesARestart() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "other", "plain").start();
                GroupClient client = group.client()) {
            client.submit(LedgerMachine.input("first")).join();
            purgeAll(group);
            client.submit(LedgerMachine.input("second")).join();
            purgeAll(group);
            NODES.forEach(group::stop);
            group.start();

            assertThat(client.submit(LedgerMachine.input("third")).join().sequence())
                    .isEqualTo(3);
            assertThat(group.digestsAt(3).stream().distinct()).hasSize(1);
        }
    }

    @Test
    void aFollowerCatchesUpIfItsLastEntryIsTheLastPurgedOne() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "other", "plain").start();
                GroupClient client = group.client()) {
            client.submit(LedgerMachine.input("first")).join();
            purgeAll(group);
            String leader = group.awaitLeader();
            String follower = group.othersThan(leader).get(0);
            group.stop(follower);
            client.submit(LedgerMachine.input("second")).join();
            group.node(leader)
                    .parts()
                    .snapshotParts()
                    .snapshots()
                    .take()
                    .join(); // the leader forgets the term of the purged entry
            group.start(follower);

            assertThat(group.digestsAt(2).stream().distinct()).hasSize(1);
        }
    }

    private static void purgeAll(TestGroup group) {
        eventually("no node has a segment", () -> {
            group.awaitCaughtUp();
            for (String node : NODES) {
                NodeParts parts = group.node(node).parts();
                try {
                    parts.log().closeSegment();
                    parts.snapshotParts().snapshots().take().join();
                    parts.snapshotParts()
                            .snapshots()
                            .deleteBefore(parts.storage().store().latestIndex());
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
            return NODES.stream()
                    .allMatch(node -> group.raftFiles(node, "current", "log_.*").isEmpty());
        });
    }

    @Test
    void refusesALimitThatWouldMakeARetryUnsafe() {
        try (TestGroup group = new TestGroup(directory, "plain")) {
            String yaml = NodeConfigWriter.format(group.config("n1")) + "erasure: {max-age: 49h}\n";
            assertThatThrownBy(() -> NodeConfigReader.parse(yaml, directory.resolve("n1.yaml")))
                    .hasMessageContainingAll("erasure.max-age", "at least 50h", "idempotency.retention");
        }
    }
}
