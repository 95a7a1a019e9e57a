package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Dispute;
import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.fault.recovery.Wait;
import io.dsfm.ratis.node.instance.StateSamples;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.snapshot.Snapshots.Taken;
import io.dsfm.ratis.stored.history.StoredData;
import io.dsfm.ratis.stored.replay.Difference;
import io.dsfm.ratis.stored.replay.Replay;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The variant {@code drifting} has the right outputs, and a wrong state from the third input on. */
@Tag("slow")
final class WrongStateTest {
    private static final int NEVER = 1_000_000_000;

    @TempDir
    Path directory;

    private TestGroup group;
    private GroupClient client;

    private void start(Dispute dispute, int digestInterval, String... variants) throws Exception {
        group = new TestGroup(directory, variants)
                .with(new StateMachineCatalog(List.of(
                        LedgerMachine.provider("plain"), LedgerMachine.provider("other"), new DriftingLedger(3))))
                .with(new Arbitration("earliest", dispute, TestGroup.TIMEOUT, digestInterval))
                .start();
        group.lead("n1");
        client = group.client();
        submit(2);
        group.awaitCaughtUp();
    }

    @AfterEach
    void stop() {
        client.close();
        group.close();
    }

    @Test
    void anOutvotedInstanceSuppliesNoSnapshot() throws Exception {
        start(Dispute.HALT, NEVER, "plain+drifting+other");
        submit(1);

        assertSound("n1", takeUndisputed("n1"));
        eventually("it is quarantined", () -> execution("n1").alarm().quarantines(1) == 1);
        eventually("it is rebuilt", () -> execution("n1").instances().get(1).isTrusted());
        assertThat(Set.copyOf(group.digestsAt(3))).hasSize(1);
    }

    @Test
    void threeVariantsOnEachNodeOutvoteOneWhileANodeIsDown() throws Exception {
        String variants = "plain+drifting+other";
        start(Dispute.HALT, NEVER, variants, variants, variants);
        group.stop("n3");
        submit(1);
        group.awaitCaughtUp();

        assertSound("n2", takeUndisputed("n2"));
        eventually("it is quarantined", () -> execution("n2").alarm().quarantines(1) > 0);
    }

    @Test
    void aSnapshotUnderLoadIsComparedWithTheOtherNodes() throws Exception {
        start(Dispute.HALT, NEVER, "plain", "drifting", "plain");
        submit(1);
        group.awaitCaughtUp();

        // On a busy machine, the others may miss a comparison.
        eventually("the follower is outvoted", () -> {
            CompletableFuture<Taken> taking = take("n2");
            while (!taking.isDone() && execution("n2").alarm().quarantines() == 0) {
                submit(20);
            }
            return execution("n2").alarm().quarantines() > 0;
        });

        assertSound("n1", takeUndisputed("n1"));
        assertThat(execution("n1").alarm().quarantines()
                        + execution("n3").alarm().quarantines())
                .isZero();
    }

    @Test
    void theCountWaitsForAMissingVoterAndCanBlameTheLeader() throws Exception {
        start(Dispute.HALT, NEVER, "drifting", "plain", "plain");
        group.stop("n3");
        submit(1);
        group.awaitCaughtUp();

        assertThatThrownBy(() -> await(take("n2"))).hasMessageContaining("disputed");
        eventually(
                "the leader refuses requests", () -> execution("n1").release().problem() != null);
        group.start("n3");

        eventually("the leader is outvoted", () -> execution("n1").alarm().quarantines() > 0);
        submit(1);
        assertThat(execution("n2").alarm().quarantines()).isZero();
    }

    @Test
    @Tag("extended")
    void aStateThatNoMajorityCanConfirmIsNotStored() throws Exception {
        start(Dispute.HALT, NEVER, "plain", "drifting", "plain");
        submit(1);
        group.awaitCaughtUp();
        group.stop("n3");
        group.stop("n1");

        assertThatThrownBy(() -> await(take("n2"))).hasMessageContaining("no majority");
        assertThat(group.node("n2").parts().storage().store().files()).isEmpty();
    }

    @Test
    void aTieHaltsThroughARestartUntilAStateIsChosen() throws Exception {
        start(Dispute.HALT, 3, "drifting+plain");
        submit(1);
        eventually(
                "the group halts", () -> Wait.isHalt(execution("n1").release().problem()));
        group.stop("n1");
        group.start("n1");
        group.awaitLeader();
        group.awaitCaughtUp();
        assertThatThrownBy(() -> await(take("n1"))).hasMessageContaining("disputed");

        long haltIndex = execution("n1").feed().decisions().lastIndex();
        StateSamples plain = execution("n1").instances().get(1).samples;
        eventually("the halt is executed", () -> plain.atHalt(haltIndex) != 0);
        await(group.node("n1")
                .parts()
                .group()
                .disputes()
                .decide(new Input.Decision(DecisionKind.CHOOSE_STATE, 3, plain.atHalt(haltIndex)), haltIndex));

        eventually(
                "the loser is rebuilt", () -> execution("n1").instances().get(0).rebuilds() > 0);
        submit(1);
        assertThat(execution("n1").alarm().quarantines(1)).isZero();
    }

    @Test
    void trustEarliestSettlesATieForTheLeader() throws Exception {
        start(Dispute.TRUST_EARLIEST, 3, "drifting", "plain");
        submit(1);

        eventually("the follower is quarantined", () -> execution("n2").alarm().quarantines() > 0);
        assertThat(execution("n1").alarm().quarantines()).isZero();
    }

    @Test
    void aRestartIsCheckedAgainstTheDigestsInTheLog() throws Exception {
        start(Dispute.HALT, 3, "plain");
        eventually("a digest is recorded", () -> {
            submit(1);
            return replayWithDrifting().orElse(null) instanceof Difference.FromAgreedState;
        });
        group.stop("n1");

        try (TestGroup drifting = new TestGroup(directory, "drifting")) {
            group.start("n1", drifting.config("n1"));
            eventually(
                    "the group halts",
                    () -> Wait.isHalt(execution("n1").release().problem()));
        }
        assertThat(execution("n1").alarm().lastDescription()).contains("the state differs from the digest in the log");
    }

    private Optional<Difference> replayWithDrifting() {
        try (StoredData stored = StoredData.open(directory.resolve("n1"))) {
            var recorder = new ReplayedGroup.Recorder(new ArrayList<>(), new ArrayList<>());
            return new Replay(
                            stored,
                            List.of(new DriftingLedger(3)),
                            List.of(),
                            ReplayedGroup.FROM_FIRST,
                            1 << 20,
                            recorder)
                    .run()
                    .difference();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** A correct variant refuses a snapshot that has the drifted digest. */
    private void assertSound(String node, Taken taken) throws IOException {
        try (Replica replica = new Replica(LedgerMachine.provider("plain").create(), 1 << 10)) {
            SnapshotFile.read(
                    taken.stored().file(),
                    group.node(node).parts().storage().store().identity(),
                    (version, in) -> replica.restoreSnapshot(in));
        }
    }

    private void submit(int inputs) {
        IntStream.range(0, inputs)
                .mapToObj(i -> client.submit(LedgerMachine.input("input")))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private Execution execution(String node) {
        return group.node(node).parts().execution();
    }

    /** A snapshot fails while a count takes longer than a second. */
    private Taken takeUndisputed(String node) {
        AtomicReference<Taken> taken = new AtomicReference<>();
        eventually(node + " has a snapshot", () -> {
            take(node)
                    .thenAccept(taken::set)
                    .orTimeout(TestGroup.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .exceptionally(failure -> null)
                    .join();
            return taken.get() != null;
        });
        return taken.get();
    }

    private CompletableFuture<Taken> take(String node) {
        return group.node(node).parts().snapshotParts().snapshots().take();
    }

    private static <T> T await(CompletableFuture<T> future) throws Exception {
        return future.get(TestGroup.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }
}
