package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static io.dsfm.ratis.node.VersionedGroup.activate;
import static io.dsfm.ratis.node.VersionedGroup.ask;
import static io.dsfm.ratis.node.VersionedGroup.count;
import static io.dsfm.ratis.node.VersionedGroup.pay;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.version.ComparedVersions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.ReplayedGroup.Recorder;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.proto.Activated;
import io.dsfm.ratis.proto.SwitchMethod;
import io.dsfm.ratis.proto.VersionTried;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.history.StoredData;
import io.dsfm.ratis.stored.replay.Replay;
import io.dsfm.ratis.stored.replay.VersionReplay;
import io.dsfm.ratis.stored.restore.Restore;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.Transferable.Takeover;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The next version takes over the live state without a copy, and every machine is closed exactly once. */
@Tag("slow")
@Timeout(180)
final class HandoverTest {

    private final SharingLedgers ledgers = new SharingLedgers();

    @TempDir
    private Path directory;

    private TestGroup group(int nodes) throws Exception {
        List<InstanceProfile> instances =
                List.of(InstanceProfile.of("v1"), InstanceProfile.of("v2").asShadow());
        return new TestGroup(directory, Collections.nCopies(nodes, "v1").toArray(String[]::new))
                .with(ledgers.catalog())
                .configure(config -> config.withInstances(instances))
                .start();
    }

    private static VersionTried tryOut(TestGroup group, String node, int version) throws Exception {
        return ask(group, node, client -> client.tryVersion(version, true));
    }

    private static Instance instance(TestGroup group, String node) {
        return group.node(node).parts().execution().instances().get(0);
    }

    /** Submits ten inputs, and checks which version executed them on which state. */
    private static void payTen(GroupClient client, int version, long lastCount) throws Exception {
        List<Result> results = pay(client, 10);
        assertThat(results).allMatch(result -> VersionedGroup.hasFee(result) == (version == 2));
        assertThat(count(results.get(9))).isEqualTo(lastCount);
    }

    private static void payTen(TestGroup group, int version, long lastCount) throws Exception {
        try (GroupClient client = group.client(lastCount)) {
            payTen(client, version, lastCount);
        }
    }

    private static void requireEqualStates(TestGroup group, long sequence) {
        List<Long> digests = group.digestsAt(sequence);
        assertThat(digests).hasSize(3).containsOnly(digests.get(0));
    }

    @AfterEach
    void everyMachineIsClosedOnceAndNotUsedAfterwards() {
        eventually("all machines are closed", ledgers.open::isEmpty);
        assertThat(ledgers.misuses).isEmpty();
    }

    @Test
    void takesOverWithoutACopySurvivesARestartAndGoesBack() throws Exception {
        try (TestGroup group = group(1)) {
            payTen(group, 1, 10);
            eventually(
                    "the shadow has classified the differences with the active schema",
                    () -> group.node("n1")
                                    .parts()
                                    .upgrade()
                                    .shadows()
                                    .differences("")
                                    .getComparisons(0)
                                    .getIntended()
                            == 10);

            assertThat(tryOut(group, "n1", 2).getMethod()).isEqualTo(SwitchMethod.SWITCH_METHOD_STANDBY);
            assertThat(ledgers.calls).contains("plan v2 on instance").doesNotContain("take 10 v2 on try");
            ledgers.viewGate = new CompletableFuture<>();
            try (NodeClient node =
                    NodeClient.connect(group.config("n1").self().clientAddress(), "test", TestGroup.TIMEOUT)) {
                CompletableFuture<?> snapshot = node.snapshot();
                try {
                    eventually("a snapshot is being written", () -> ledgers.calls.contains("freeze v1 on instance"));
                    assertThat(activate(group, 2).getConversionNanos()).isZero();
                    payTen(group, 2, 20);
                    assertThat(snapshot).isNotDone();
                    assertThat(ledgers.calls)
                            .contains("take 10 v2 on instance", "close v1 on instance")
                            .doesNotContain("create v2 on instance", "convert v2 on instance", "convert v2 on try");
                    ledgers.failsToFreeze = true; // so that the restart finds only the snapshot of version 1
                } finally {
                    ledgers.viewGate.complete(null);
                }
                snapshot.get(30, TimeUnit.SECONDS);
            }

            group.stop("n1");
            ledgers.calls.clear();
            group.start("n1");
            payTen(group, 2, 30);
            assertThat(ledgers.calls).containsSubsequence("restore v1 on instance", "take 10 v2 on instance");

            assertThat(tryOut(group, "n1", 1).getMethod()).isEqualTo(SwitchMethod.SWITCH_METHOD_STANDBY);
            assertThat(activate(group, 1).getVersion()).isEqualTo(1);
            payTen(group, 1, 40);
            assertThat(tryOut(group, "n1", 2).getMethod()).isEqualTo(SwitchMethod.SWITCH_METHOD_STANDBY);
            assertThat(ledgers.calls).contains("take 30 v1 on instance").doesNotContain("convert v1 on instance");
        }
    }

    @Test
    void theTrialReportsARefusalInFullAndTimesAMigrationOnACopy() throws Exception {
        try (TestGroup group = group(1)) {
            payTen(group, 1, 10);

            ledgers.refuses = () -> true;
            assertThat(tryOut(group, "n1", 2).getProblem()).isEqualTo(SharingLedgers.REFUSAL);

            ledgers.refuses = () -> false;
            ledgers.takeover = Takeover.UNSUPPORTED;
            assertThat(tryOut(group, "n1", 2).getMethod()).isEqualTo(SwitchMethod.SWITCH_METHOD_CONVERSION);
            assertThat(ledgers.calls).doesNotContain("take 10 v2 on try");

            ledgers.takeover = Takeover.MIGRATION;
            VersionTried tried = tryOut(group, "n1", 2);
            assertThat(tried.getMethod()).isEqualTo(SwitchMethod.SWITCH_METHOD_CONVERSION);
            assertThat(tried.getPauseNanos()).isPositive();
            assertThat(ledgers.calls).contains("take 10 v2 on try").doesNotContain("take 10 v2 on instance");

            payTen(group, 1, 20);
            tryOut(group, "n1", 2);
            assertThat(ledgers.calls).as("timed again on the new state").contains("take 20 v2 on try");
            assertThat(activate(group, 2).getConversionNanos()).isPositive();
            payTen(group, 2, 30);
            assertThat(ledgers.calls).contains("take 20 v2 on instance").doesNotContain("create v2 on instance");
        }
    }

    @Test
    void theOldVersionContinuesAfterARefusalByTheLeaderAndAfterATruncation() throws Exception {
        try (TestGroup group = group(3)) {
            payTen(group, 1, 10);
            String leader = group.awaitLeader();
            Thread ofLeader = instance(group, leader)
                    .execute(replica -> Thread.currentThread())
                    .get();
            ledgers.refuses = () -> ofLeader.equals(Thread.currentThread());

            Activated refused = ask(group, leader, client -> client.activate(2));

            assertThat(refused.getProblem()).endsWith(SharingLedgers.REFUSAL);
            payTen(group, 1, 20);
            requireEqualStates(group, 20);
            assertThat(ledgers.calls).as("the followers had taken over").contains("take 10 v2 on instance");

            ledgers.refuses = () -> false;
            String old = group.awaitLeader();
            try (NodeClient node =
                    NodeClient.connect(group.config(old).self().clientAddress(), "test", TestGroup.TIMEOUT)) {
                group.isolate(old);
                CompletableFuture<Activated> asked = node.activate(2);
                eventually(
                        "the isolated leader has switched",
                        () -> instance(group, old).progress().version() == 2);
                try (GroupClient others = group.clientOf(group.awaitLeaderOtherThan(old))) {
                    payTen(others, 1, 30);
                }
                group.heal();
                assertThat(asked).failsWithin(30, TimeUnit.SECONDS);
            }
            requireEqualStates(group, 30);

            activate(group, 2);
            payTen(group, 2, 40);
            requireEqualStates(group, 40);
        }
    }

    @Test
    void replayAndRestoreTakeOverAndCloseTheirMachines() throws Exception {
        byte[] backup;
        long digest;
        NodeConfig again;
        try (TestGroup group = group(1)) {
            payTen(group, 1, 10);
            activate(group, 2);
            payTen(group, 2, 20);
            digest = group.digestsAt(20).get(0);
            long index = group.answeredIndex();
            try (NodeClient node =
                    NodeClient.connect(group.config("n1").self().clientAddress(), "test", TestGroup.TIMEOUT)) {
                backup = BackedUpGroup.receive(node, node.backup(index, true).get(30, TimeUnit.SECONDS));
            }
        }
        try (TestGroup group = new TestGroup(directory.resolve("again"), "v1").named("again")) {
            again = group.config("n1");
        }
        eventually("the node's machines are closed", ledgers.open::isEmpty);
        ledgers.calls.clear();
        List<StateMachineProvider> others = List.of(ledgers.second);
        Recorder recorder = new Recorder(new ArrayList<>(), new ArrayList<>());

        Restore restore = new Restore(again, "test.yaml", ledgers.first, others, RestorePoint.END);
        assertThat(restore.run(new ByteArrayInputStream(backup), Path.of("test.backup"))
                        .digest())
                .isEqualTo(digest);
        try (StoredData data = StoredData.open(directory.resolve("n1"))) {
            Replay replay =
                    new Replay(data, List.of(ledgers.first), others, ReplayedGroup.FROM_FIRST, 1 << 10, recorder);
            assertThat(replay.run().last().digest()).isEqualTo(digest);
            assertThat(ledgers.calls).noneMatch(call -> call.startsWith("convert"));

            ComparedVersions versions = new ComparedVersions(ledgers.first, "v1", ledgers.second, "v2");
            var comparison = VersionReplay.run(data, versions, ReplayedGroup.FROM_FIRST, 1 << 10, recorder::onNote);
            assertThat(comparison.report().getIntended()).isEqualTo(10);
        }
        assertThat(ledgers.open).isEmpty();
    }

    @Test
    void aRebuildClosesTheQuarantinedMachine() throws Exception {
        List<InstanceProfile> two = List.of(
                InstanceProfile.of("v1").named("a"), InstanceProfile.of("v1").named("b"));
        try (TestGroup group = new TestGroup(directory, "v1")
                .with(ledgers.catalog())
                .configure(config -> config.withInstances(two))
                .start()) {
            payTen(group, 1, 10);
            Instance first = instance(group, "n1");
            StateMachine before = first.execute(Replica::machine).get();

            ledgers.throwing = before;
            payTen(group, 1, 20);

            eventually("it is rebuilt", () -> first.rebuilds() > 0 && first.isTrusted());
            assertThat(ledgers.open).hasSize(2).doesNotContain(before);
        }
    }
}
