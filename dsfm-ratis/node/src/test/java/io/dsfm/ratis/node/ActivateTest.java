package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.group.membership.MemberChanges;
import io.dsfm.ratis.proto.Activated;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.proto.VersionTried;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.support.disk.FileTree;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A group changes the version that it runs, at one input on all nodes, and loses nothing. */
@Tag("slow")
@Timeout(180)
final class ActivateTest extends VersionedGroup {

    @Test
    void changesAtOneInputUnderLoad() throws Exception {
        try (TestGroup group = group(3, "").start();
                GroupClient client = group.client()) {
            pay(client, 100);
            List<CompletableFuture<Result>> underWay = new ArrayList<>();
            CompletableFuture<Activated> changed = null;
            for (int i = 0; i < 20_000; i++) {
                underWay.add(client.submit(input("pay " + i)));
                if (i == 10_000) {
                    changed = CompletableFuture.supplyAsync(() -> {
                        try {
                            return activate(group, 2);
                        } catch (Exception e) {
                            throw new AssertionError(e);
                        }
                    });
                }
                if (underWay.size() > 512) {
                    underWay.get(underWay.size() - 512).get(60, TimeUnit.SECONDS);
                }
            }
            Activated done = changed.get(60, TimeUnit.SECONDS);
            List<Result> results = new ArrayList<>();
            for (CompletableFuture<Result> result : underWay) {
                results.add(result.get(60, TimeUnit.SECONDS));
            }
            results.addAll(pay(client, 100));

            assertThat(done.getFromVersion()).isEqualTo(1);
            for (int i = 0; i < results.size(); i++) {
                Result result = results.get(i);
                assertThat(count(result)).isEqualTo(101L + i);
                assertThat(hasFee(result)).as("index %d", result.index()).isEqualTo(result.index() > done.getIndex());
            }
            long last = 100L + results.size();
            assertThat(group.digestsAt(last))
                    .hasSize(3)
                    .containsOnly(group.digestsAt(last).get(0));
            for (String node : List.of("n1", "n2", "n3")) {
                assertThat(group.status(node).getSpecificationVersion()).isEqualTo(2);
                InstanceStatus instance = group.status(node).getInstances(0);
                assertThat(instance.getName()).isEqualTo("plain@next");
                assertThat(group.status(node).getDivergences()).isZero();
            }
        }
    }

    /** The data has the new version once a snapshot has it, and the log before it is not needed. */
    @Test
    void goesOnWithTheNewVersionAfterARestart() throws Exception {
        try (TestGroup group = group(1, "").start()) {
            try (GroupClient client = group.client(7)) {
                pay(client, 10);
                activate(group, 2);
                assertThat(pay(client, 10)).allMatch(VersionedGroup::hasFee);
            }
            group.stop("n1");
            group.start("n1");
            try (GroupClient client = group.client(8)) {
                assertThat(count(pay(client, 1).get(0))).isEqualTo(21);
            }
            assertThat(group.node("n1").parts().snapshotParts().snapshots().isIdle())
                    .as("results of a single node would wait for a snapshot")
                    .isTrue();
            assertThat(storedVersion("n1")).isEqualTo(1);
            ask(group, "n1", NodeClient::snapshot);
            eventually("the data has version 2", () -> storedVersion("n1") == 2);
            group.stop("n1");
            InstanceProfile next = PRESENT.from(directory.resolve("ledger-2.jar"));
            group.configure(config -> config.withInstances(List.of(next))).start("n1");
            try (GroupClient client = group.client(9)) {
                List<Result> results = pay(client, 1);
                assertThat(count(results.get(0))).isEqualTo(22);
                assertThat(hasFee(results.get(0))).isTrue();
            }
        }
    }

    /** So that a node that is started with only the old build refuses its data. */
    @Test
    void everyNodeRecordsTheNewVersionOfItsData() throws Exception {
        try (TestGroup group = group(3, "").start();
                GroupClient client = group.client()) {
            pay(client, 10);
            activate(group, 2);
            pay(client, 10);

            eventually(
                    "all have a snapshot of version 2",
                    () -> Stream.of("n1", "n2", "n3").allMatch(node -> storedVersion(node) == 2));
        }
    }

    /** The version of the node's data. */
    private int storedVersion(String node) {
        try {
            return DataIdentity.read(directory.resolve(node)).specificationVersion();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aNodeWithoutTheVersionKeepsTheLogAndGoesOnOnceItHasIt() throws Exception {
        withoutNext.add("n3");
        try (TestGroup group = group(3, "").start();
                GroupClient client = group.client()) {
            pay(client, 10);
            group.lead("n1");
            VersionTried tried = ask(group, "n3", node -> node.tryVersion(2));
            assertThat(tried.getProblem()).isEqualTo("it does not have version 2");

            activate(group, 2);
            assertThat(pay(client, 10)).allMatch(VersionedGroup::hasFee);

            eventually(
                    "it says so",
                    () -> String.join("", group.status("n3").getWarningsList())
                            .contains("continues with application version 2, which this node does not have"));
            eventually("it is unfit to lead", () -> !group.node("n3").isFitToLead());
            eventually(
                    "it keeps the log",
                    () -> group.status("n3").getCommitIndex()
                            >= group.status("n1").getReleasedIndex());

            group.stop("n3");
            withoutNext.clear();
            group.start("n3");
            assertThat(group.digestsAt(20))
                    .hasSize(3)
                    .containsOnly(group.digestsAt(20).get(0));
        }
    }

    /** The log of the others begins with the version before, but their newest snapshot is of the new one. */
    @Test
    void aNodeWithANewDiskNeedsTheNewReleaseOnly() throws Exception {
        try (TestGroup group = group(3, "").start();
                GroupClient client = group.client()) {
            pay(client, 10);
            activate(group, 2);
            pay(client, 10);
            for (String node : List.of("n1", "n2", "n3")) {
                ask(group, node, NodeClient::snapshot);
            }
            pay(client, 10);
            String away = group.othersThan(group.awaitLeader()).get(0);
            group.stop(away);
            FileTree.delete(directory.resolve(away));
            InstanceProfile next = PRESENT.from(directory.resolve("ledger-2.jar"));

            group.configure(config -> config.withInstances(List.of(next))).start(away);

            assertThat(group.digestsAt(30))
                    .hasSize(3)
                    .containsOnly(group.digestsAt(30).get(0));
            assertThat(group.status(away).getSpecificationVersion()).isEqualTo(2);
            assertThat(group.status(away).getWarningsList()).noneMatch(warning -> warning.contains("version"));
        }
    }

    /** The log of the others begins behind the change: it is sent a snapshot of the new version. */
    @Test
    void aNodeWithoutDataGetsTheRightVersion() throws Exception {
        try (TestGroup group = group(3, "")
                        .with(new NodeConfig.Snapshots(10_000, 1 << 20, 1, 64 << 10))
                        .with(new NodeConfig.Limits(
                                1 << 10, 4 << 10, 4 << 10, 2_048, 4, 65_536, 65_536, 10_000, 16 << 20))
                        .start();
                GroupClient client = group.client()) {
            pay(client, 10);
            activate(group, 2);
            String away = group.othersThan(group.awaitLeader()).get(0);
            group.stop(away);
            FileTree.delete(directory.resolve(away));
            String severalSegments = "pay " + "much ".repeat(180);
            for (int i = 0; i < 200; i++) {
                client.submit(input(severalSegments)).get(30, TimeUnit.SECONDS);
            }
            for (int i = 0; i < 2; i++) { // the second one purges
                for (String node : group.othersThan(away)) {
                    ask(group, node, NodeClient::snapshot);
                }
            }

            group.start(away);

            assertThat(group.digestsAt(210))
                    .hasSize(3)
                    .containsOnly(group.digestsAt(210).get(0));
            // The node can report the snapshot's digest before its reply has reached the leader.
            TestGroup.eventually(
                    "the leader has the reply",
                    () -> !group.partition().installed().isEmpty());
            assertThat(group.partition().installed()).containsExactly(InstallSnapshotResult.SUCCESS);
            assertThat(group.status(away).getSpecificationVersion()).isEqualTo(2);
        }
    }

    @Test
    void whatCannotBeIsRefusedBeforehand() throws Exception {
        try (TestGroup group = group(1, "unable").start();
                GroupClient client = group.client()) {
            pay(client, 10);

            assertThat(ask(group, "n1", node -> node.tryVersion(2)).getProblem())
                    .contains("injected");
            assertThat(ask(group, "n1", node -> node.tryVersion(3)).getProblem())
                    .isEqualTo("it does not have version 3");
            assertThat(ask(group, "n1", node -> node.tryVersion(1)).getProblem())
                    .isEmpty();

            MemberChanges changes = group.node("n1").parts().group().changes();
            CompletableFuture<Void> other = new CompletableFuture<>();
            CompletableFuture<Void> made = changes.withMembersFixed("version 5", () -> other);
            String underWay = "another change of the group is under way: version 5";
            assertThatThrownBy(() -> activate(group, 2)).hasMessageContaining(underWay);
            assertThatThrownBy(() -> group.change(MemberRequest.newBuilder()
                            .setAction(MemberAction.ADD_MEMBER)
                            .setNode("n2")
                            .setRaftAddress("127.0.0.1:1")
                            .setClientAddress("127.0.0.1:2")
                            .build()))
                    .hasMessageContaining(underWay);
            other.complete(null);
            made.get(10, TimeUnit.SECONDS);

            assertThat(pay(client, 1)).noneMatch(VersionedGroup::hasFee);
        }
    }

    /** The old version cannot read what the new one has written. */
    @Test
    void thereIsNoWayBackToAReleaseThatDoesNotReadTheState() throws Exception {
        try (TestGroup group = group(1, "").start();
                GroupClient client = group.client()) {
            pay(client, 10);
            activate(group, 2);
            pay(client, 10);

            assertThat(ask(group, "n1", node -> node.tryVersion(1)).getProblem())
                    .isEqualTo("version 1 cannot read the state of version 2");
            assertThatThrownBy(() -> activate(group, 1))
                    .as("also of who has not tried it")
                    .hasMessageContaining("cannot read the state of version 2");
            assertThat(pay(client, 1)).allMatch(VersionedGroup::hasFee);
        }
    }
}
