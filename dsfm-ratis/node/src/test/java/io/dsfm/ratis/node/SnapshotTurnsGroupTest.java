package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.snapshot.Snapshots.Taken;
import io.dsfm.ratis.proto.SnapshotTaken;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Results flow while snapshots are blocked, and every node gets a snapshot. */
@Tag("slow")
final class SnapshotTurnsGroupTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    private final GatedSnapshots gate = new GatedSnapshots();

    @TempDir
    Path directory;

    private TestGroup group;
    private GroupClient client;
    private long sequence;

    private void start(NodeConfig.Release level, String... variants) throws Exception {
        group = new TestGroup(directory, variants)
                .with(gate.catalog())
                .with(level)
                .start();
        group.awaitLeader();
        client = group.client();
        submit(5);
        group.awaitCaughtUp();
    }

    @AfterEach
    void stop() {
        gate.isOpen = true;
        gate.doomed.clear();
        client.close();
        group.close();
    }

    private void submit(int inputs) throws Exception {
        var results = IntStream.range(0, inputs)
                .mapToObj(i -> client.submit(LedgerMachine.input("input " + i)))
                .toList();
        for (var result : results) {
            await(result);
        }
        sequence += inputs;
    }

    private CompletableFuture<Taken> take(String node) {
        return group.node(node).parts().snapshotParts().snapshots().take();
    }

    private static <T> T await(CompletableFuture<T> future) throws Exception {
        return future.get(TestGroup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private String awaitWriter() {
        eventually("a node is writing", () -> !gate.writing.isEmpty());
        return gate.writing.iterator().next();
    }

    @ParameterizedTest
    @EnumSource(NodeConfig.Release.class)
    void followersTakeTurnsAndTheLeaderFetchesEvenWithANodeDown(NodeConfig.Release level) throws Exception {
        start(level, "n1", "n2", "n3");
        String leader = group.awaitLeader();
        List<CompletableFuture<Taken>> taking = NODES.stream().map(this::take).toList();
        String writer = awaitWriter();

        submit(50);
        assertThat(gate.begun).containsExactly(writer).doesNotContain(leader);
        var followers = group.node(leader).parts().group().peers().followers;
        eventually("a successor is designated", () -> followers.designated().isPresent());
        assertThat(followers.designated().orElseThrow()).isNotEqualTo(writer);
        gate.isOpen = true;
        for (CompletableFuture<Taken> each : taking) {
            SnapshotFile.verify(await(each).stored().file());
        }

        group.stop(writer);
        submit(5);
        gate.isOpen = false;
        CompletableFuture<Taken> withoutSpare = take(leader);
        awaitWriter();
        submit(50);
        gate.isOpen = true;
        await(withoutSpare);
        assertThat(gate.begun).doesNotContain(leader);

        group.start(writer);
        group.stop(leader);
        group.start(leader); // from the fetched snapshot
        submit(1);
        assertThat(group.digestsAt(sequence))
                .hasSize(3)
                .containsOnly(group.digestsAt(sequence).get(0));
    }

    @Test
    void aPausedFollowerWithTheLongestLogCancelsItsSnapshotAndTakesOver() throws Exception {
        start(NodeConfig.Release.COMMITTED, "n1", "n2", "n3");
        String leader = group.awaitLeader();
        String writer = group.othersThan(leader).get(0);
        CompletableFuture<Taken> taking = take(writer);
        awaitWriter();
        group.partition().withhold(leader, group.othersThan(leader).get(1));
        submit(20);

        group.partition().die(leader);
        assertThat(group.awaitLeaderOtherThan(leader)).isEqualTo(writer);
        submit(20);

        gate.isOpen = true;
        await(taking);
    }

    /** The snapshot may wait for results that this leader can never release. */
    @Test
    void aLeaderWithoutAHealthyInstanceTransfersToAPausedFollower() throws Exception {
        start(NodeConfig.Release.COMMITTED, "n1", "n2", "n3");
        String leader = group.awaitLeader();
        String writer = group.othersThan(leader).get(0);
        gate.doomed.add(leader);
        var result = client.submit(LedgerMachine.input("throws on the leader"));
        eventually(
                "the follower has executed it",
                () -> group.status(writer).getInstances(0).getSequence() > sequence);
        take(writer);
        var followers = group.node(leader).parts().group().peers().followers;
        eventually("the follower is paused", () -> followers.isBusy(writer));
        group.stop(group.othersThan(leader).get(1));

        gate.doomed.clear();

        await(result);
        assertThat(group.awaitLeader()).isEqualTo(writer);
    }

    @Test
    void theLeaderTurnsToAnotherFollowerIfOneFailsOrDies() throws Exception {
        start(NodeConfig.Release.COMMITTED, "n1", "n2", "n3");
        String leader = group.awaitLeader();
        List<String> followers = group.othersThan(leader);
        gate.isOpen = true;

        gate.failing.add(followers.get(0));
        await(take(leader));
        gate.failing.clear();

        submit(5);
        group.digestsAt(sequence);
        Path file = await(take(followers.get(0))).stored().file();
        byte[] damaged = Files.readAllBytes(file);
        damaged[damaged.length / 2] ^= 1;
        Files.write(file, damaged);
        SnapshotFile.verify(await(take(leader)).stored().file());

        submit(5);
        gate.isOpen = false;
        CompletableFuture<Taken> taking = take(leader);
        String writer = awaitWriter();
        group.stop(writer); // does not wait for the snapshot
        eventually("the other follower writes", () -> gate.writing.stream().anyMatch(node -> !node.equals(writer)));
        gate.isOpen = true;
        await(taking);
        assertThat(gate.begun).doesNotContain(leader);
    }

    @Test
    void aSlowDigestIsComparedWithoutPausingTheLeader() throws Exception {
        start(NodeConfig.Release.COMMITTED, "n1", "n2", "n3");
        String leader = group.awaitLeader();
        gate.isOpen = true;
        gate.isDigestSlow = true;
        group.digestsAt(sequence); // each node measures the cost
        gate.digested.clear();

        await(take(leader));
        assertThat(gate.digested).isNotEmpty().doesNotContain(leader);
    }

    @Test
    void theLeaderFetchesNoDivergedState() throws Exception {
        start(NodeConfig.Release.COMMITTED, "n1", "n2");
        String leader = group.awaitLeader();
        gate.isOpen = true;
        gate.diverged.addAll(group.othersThan(leader));

        assertThatThrownBy(() -> await(take(leader))).hasMessageContaining("disputed");
        for (String node : List.of("n1", "n2")) {
            assertThat(group.raftFiles(node, "sm", "snapshot.*")).isEmpty();
        }
    }

    @Test
    void aFrozenViewIsWrittenWhileTheOnlyNodeKeepsExecuting() throws Exception {
        start(NodeConfig.Release.COMMITTED, "frozen-n1");
        CompletableFuture<Taken> taking = take("n1");
        awaitWriter();
        submit(50);
        assertThat(gate.releases).isEmpty();
        gate.isOpen = true;
        assertThat(await(taking).sequence()).isEqualTo(5);

        gate.failing.add("n1");
        assertThatThrownBy(() -> await(take("n1"))).hasMessageContaining("injected");
        eventually("both views are released", () -> gate.releases.size() >= 2);
        assertThat(gate.releases).hasSize(2).allMatch(thread -> thread.startsWith("instance-"));

        List<Long> before = group.digestsAt(sequence);
        group.stop("n1");
        group.start("n1");
        assertThat(group.digestsAt(sequence)).isEqualTo(before);
    }

    @Test
    void aLeaderWithASlowDigestFetchesInsteadOfFreezing() throws Exception {
        start(NodeConfig.Release.COMMITTED, "frozen-n1", "frozen-n2");
        String leader = group.awaitLeader();
        gate.isOpen = true;
        gate.isDigestSlow = true;
        var instance = group.node(leader).parts().execution().instances().get(0);
        eventually(
                "the digest is known to be slow",
                () -> instance.execute(replica -> {
                            replica.digest();
                            return replica.isDigestSlow();
                        })
                        .join());

        await(take(leader));

        assertThat(gate.begun).containsExactlyElementsOf(group.othersThan(leader));
    }

    @Test
    void aRequestOutlastsItsTimeoutWhileTheNodeReportsProgress() throws Exception {
        start(NodeConfig.Release.COMMITTED, "n1");
        AtomicInteger reports = new AtomicInteger();
        var address = group.config("n1").self().clientAddress();
        try (NodeClient admin = NodeClient.connect(address, "test", Duration.ofSeconds(2))) {
            CompletableFuture<SnapshotTaken> taking = admin.onProgress(progress -> {
                        reports.addAndGet(progress.getActivity().startsWith("writing a snapshot") ? 1 : 0);
                        return !progress.hasRemaining();
                    })
                    .snapshot();
            eventually("the timeout has passed", () -> reports.get() > 22 || taking.isDone());
            gate.isOpen = true;
            assertThat(await(taking).getSequence()).isEqualTo(5);
        }
    }
}
