package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Limits;
import io.dsfm.ratis.config.NodeConfig.Snapshots;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.stored.directory.CleanShutdownFile;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node that has joined its group while its state machine is still restoring the snapshot. */
@Tag("slow")
@Timeout(120)
final class RestoringNodeTest {

    private static final int INPUTS = 10;

    @TempDir
    private Path directory;

    private final CountDownLatch isRestoring = new CountDownLatch(1);
    private final CountDownLatch mayRestore = new CountDownLatch(1);
    private TestGroup group;

    @BeforeEach
    void prepareGroup() {
        group = new TestGroup(directory, "plain", "plain", "plain");
    }

    @AfterEach
    void closeGroup() {
        mayRestore.countDown();
        group.close();
    }

    @Test
    void countsForTheQuorumAndVotesButDoesNotLead() throws Exception {
        String slow = stopFollowerWithSnapshot();
        DsfmNode node = launchBlocked(slow);
        String leader = group.awaitLeader();
        String other = third(leader, slow);

        assertThat(node.isFitToLead()).isFalse();
        assertThat(node.parts().group().recovery().watermark().index())
                .isGreaterThanOrEqualTo(node.parts().storage().store().latestIndex());
        assertThat(group.status(slow).getRestoring()).isTrue();
        assertThat(group.status(slow).getLeader().getTrouble()).isEmpty();
        assertThat(group.status(slow).getInstancesList())
                .extracting(InstanceStatus::getState)
                .containsExactly("restoring");
        assertThat(node.parts().readiness().ready().isHealthy()).isFalse();

        group.stop(other);
        submit(INPUTS);

        eventually(
                "the leader knows that the node is restoring",
                () -> String.valueOf(group.node(leader)
                                .parts()
                                .group()
                                .peers()
                                .followers
                                .whyNot(slow))
                        .contains("restoring"));
        assertThat(group.node(leader).parts().group().peers().followers.designated())
                .isEmpty();
        assertThat(group.node(leader).parts().group().leadership().successors(Long.MAX_VALUE))
                .isEmpty();
        assertThat(group.transfers(leader, slow)).isFalse();

        // The restarted leader needs this node's vote.
        group.stop(leader);
        group.start(leader);
        assertThat(group.awaitLeader()).isEqualTo(leader);
        submit(INPUTS);

        mayRestore.countDown();
        assertThat(node.awaitRestored()).isTrue();
        assertSameStateAt(3 * INPUTS);
        group.lead(slow);
    }

    @Test
    void doesNotCountForCovered() throws Exception {
        group.with(NodeConfig.Release.COVERED);
        String slow = stopFollowerWithSnapshot();
        DsfmNode node = launchBlocked(slow);
        String leader = group.awaitLeader();
        group.stop(third(leader, slow));
        long before = node.parts().log().lastEntry().index();

        submit(INPUTS); // released on commit

        assertThat(node.parts().log().lastEntry().index()).isGreaterThan(before);
        assertThat(node.parts().execution().executed().index()).isZero();
        assertThat(group.node(leader).parts().execution().release().coveredIndex())
                .isLessThan(node.parts().log().lastCommittedEntry().index());
    }

    @Test
    void aGroupThatRestartsAtOnceElectsTheFirstNodeWithItsState() throws Exception {
        group.start();
        submit(INPUTS);
        group.digestsAt(INPUTS);
        for (String node : List.of("n1", "n2", "n3")) {
            snapshot(node);
        }
        String leader = group.awaitLeader();
        List<String> followers = group.othersThan(leader);
        followers.forEach(group::stop);
        group.stop(leader); // last, so that its log is the longest
        for (String follower : followers) {
            launchBlocked(follower);
        }

        group.start(leader);

        assertThat(group.awaitLeader()).isEqualTo(leader);
        submit(INPUTS);
        mayRestore.countDown();
        assertSameStateAt(2 * INPUTS);
    }

    @Test
    void shutsDownCleanlyWithoutWaitingForTheRestore() throws Exception {
        String slow = stopFollowerWithSnapshot();
        DsfmNode node = launchBlocked(slow);
        submit(INPUTS);

        group.stop(slow);

        assertThat(node.awaitRestored()).isFalse();
        assertThat(CleanShutdownFile.exists(directory.resolve(slow))).isTrue();
        group.start(slow);
        assertSameStateAt(2 * INPUTS);
    }

    @Test
    void aSnapshotFromTheLeaderReplacesTheRestore() throws Exception {
        group.with(new Snapshots(100_000, 64 << 20, 1, 64 << 10))
                .with(new Limits(1 << 10, 4 << 10, 4 << 10, 2_048, 4, 65_536, 65_536, 10_000, 16 << 20));
        String slow = stopFollowerWithSnapshot();
        DsfmNode node = launchBlocked(slow);
        group.isolate(slow);
        long restoringIndex = node.parts().storage().store().latestIndex();
        try (GroupClient client = group.client()) {
            for (int i = 0; i < 200; i++) {
                client.submit(new byte[1_000]).get(30, TimeUnit.SECONDS);
            }
        }
        for (String other : group.othersThan(slow)) {
            snapshot(other);
            eventually(
                    "the log is purged",
                    () -> group.node(other)
                                    .parts()
                                    .log()
                                    .division()
                                    .getRaftLog()
                                    .getStartIndex()
                            > restoringIndex + 10);
        }

        group.heal();
        eventually(
                "a snapshot is installed", () -> !group.partition().installed().isEmpty());
        mayRestore.countDown();

        assertThat(node.awaitRestored()).isTrue();
        assertThat(node.parts().storage().store().latestIndex()).isGreaterThan(restoringIndex);
        submit(INPUTS);
        assertSameStateAt(2 * INPUTS + 200);
    }

    @Test
    @Tag("extended")
    void aFailedRestoreFailsTheStartAndReleasesTheDataDirectory() throws Exception {
        group.start();
        submit(INPUTS);
        String victim = group.othersThan(group.awaitLeader()).get(0);
        group.compact(victim);
        Path retained = group.snapshotStore(victim).directory().retained();
        group.stop(victim);
        FileTree.delete(retained); // or it would replay its log
        DsfmNode node = group.launch(victim, catalog(() -> {
            throw new IOException("injected");
        }));

        assertThatThrownBy(node::awaitRestored)
                .isInstanceOfSatisfying(
                        NodeStartException.class, e -> assertThat(e.kind()).isEqualTo(NodeStartException.Kind.DAMAGED))
                .hasMessageContainingAll("cannot restore the snapshot", "is intact", "injected", "jar")
                .hasMessageNotContaining("damaged");

        group.start(victim);
        assertSameStateAt(INPUTS);
    }

    private String stopFollowerWithSnapshot() throws Exception {
        group.start();
        submit(INPUTS);
        group.digestsAt(INPUTS);
        String follower = group.othersThan(group.awaitLeader()).get(0);
        snapshot(follower);
        group.stop(follower);
        return follower;
    }

    private void snapshot(String node) throws Exception {
        group.node(node).parts().snapshotParts().snapshots().take().get(30, TimeUnit.SECONDS);
    }

    private String third(String one, String another) {
        return group.othersThan(one).stream()
                .filter(node -> !node.equals(another))
                .findFirst()
                .orElseThrow();
    }

    private DsfmNode launchBlocked(String node) throws Exception {
        DsfmNode launched = group.launch(node, catalog(() -> {
            isRestoring.countDown();
            try {
                mayRestore.await();
            } catch (InterruptedException e) {
                throw new InterruptedIOException();
            }
        }));
        isRestoring.await();
        return launched;
    }

    private interface BeforeRestore {
        void run() throws IOException;
    }

    private static StateMachineCatalog catalog(BeforeRestore before) {
        return new StateMachineCatalog(List.of(new ForwardingProvider(LedgerMachine.provider("plain")) {
            @Override
            public StateMachine create() {
                return new ForwardingMachine(super.create()) {
                    @Override
                    public void restoreSnapshot(InputStream in) throws IOException {
                        before.run();
                        super.restoreSnapshot(in);
                    }
                };
            }
        }));
    }

    private void submit(int inputs) throws Exception {
        try (GroupClient client = group.client()) {
            for (int i = 0; i < inputs; i++) {
                CompletableFuture<Result> result = client.submit(input("input " + i));
                result.get(30, TimeUnit.SECONDS);
            }
        }
    }

    private void assertSameStateAt(long sequence) {
        List<Long> digests = group.digestsAt(sequence);
        assertThat(digests).containsOnly(digests.get(0));
    }
}
