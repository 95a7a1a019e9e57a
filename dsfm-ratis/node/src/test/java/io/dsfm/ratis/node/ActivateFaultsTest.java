package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.application.jar.LedgerRelease;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.Progress;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.FinalEntries;
import io.dsfm.ratis.node.upgrade.VersionTrial;
import io.dsfm.ratis.node.upgrade.VersionedReplicas;
import io.dsfm.ratis.proto.Activated;
import io.dsfm.ratis.proto.Outcome;
import io.dsfm.ratis.proto.VersionTried;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens around a change of the version does not come between the states of the two. */
@Tag("slow")
@Timeout(180)
final class ActivateFaultsTest extends VersionedGroup {

    private static final long CLIENT = 100;

    /** A leader that is cut off executes the change, and its successors never hear of it. */
    @ParameterizedTest
    @ValueSource(strings = {"plain", "undoing"})
    void aChangeThatIsCutOffTheLogHasNeverBeen(String variant) throws Exception {
        present = List.of(InstanceProfile.of(variant));
        try (TestGroup group = group(3, "").start()) {
            try (GroupClient client = group.client()) {
                pay(client, 10);
            }
            String old = group.awaitLeader();
            Instance instance = group.node(old).parts().execution().instances().get(0);
            try (NodeClient client =
                    NodeClient.connect(group.config(old).self().clientAddress(), "test", TestGroup.TIMEOUT)) {
                group.isolate(old);
                CompletableFuture<Activated> asked = client.activate(2);
                eventually(
                        "the isolated leader has changed",
                        () -> instance.progress().version() == 2);

                try (GroupClient others = group.clientOf(group.awaitLeaderOtherThan(old))) {
                    assertThat(pay(others, 10)).noneMatch(VersionedGroup::hasFee);
                }
                group.heal();

                assertThat(asked.handle((done, failure) -> failure != null).get(30, TimeUnit.SECONDS))
                        .as("it is not told that it has changed")
                        .isTrue();
            }
            assertThat(group.digestsAt(20))
                    .hasSize(3)
                    .containsOnly(group.digestsAt(20).get(0));
            assertThat(group.status(old).getSpecificationVersion()).isEqualTo(1);

            activate(group, 2);
            try (GroupClient client = group.client()) {
                assertThat(pay(client, 10)).allMatch(VersionedGroup::hasFee);
            }
            assertThat(group.digestsAt(30))
                    .hasSize(3)
                    .containsOnly(group.digestsAt(30).get(0));
        }
    }

    /** An instance that writes a snapshot does not hear for long that the change is cut off. */
    @Test
    void whoHasYetToUndoAChangeDoesNotSayWhichVersionRuns() throws Exception {
        CountDownLatch written = new CountDownLatch(1);
        try (TestGroup group = group(3, "").start()) {
            try (GroupClient client = group.client()) {
                pay(client, 10);
            }
            String old = group.awaitLeader();
            Execution execution = group.node(old).parts().execution();
            Instance instance = execution.instances().get(0);
            try (NodeClient client =
                    NodeClient.connect(group.config(old).self().clientAddress(), "test", TestGroup.TIMEOUT)) {
                group.isolate(old);
                client.activate(2);
                eventually("it has changed", () -> instance.progress().version() == 2);
                CompletableFuture<?> busy = instance.execute(replica -> written.await(60, TimeUnit.SECONDS));
                group.awaitLeaderOtherThan(old);
                long before = execution.feed().truncations();

                group.heal();
                eventually("it is cut off", () -> execution.feed().truncations() > before);

                assertThat(busy).isNotDone();
                assertThat(instance.progress().index())
                        .isGreaterThanOrEqualTo(execution.feed().lastIndex());
                assertThat(execution.executedAll()).isNull();
                written.countDown();
                eventually("it has undone it", () -> {
                    Progress reached = execution.executedAll();
                    return reached != null && reached.version() == 1;
                });
            } finally {
                written.countDown();
            }
        }
    }

    /** Inputs may have arrived since the trial, or there was no trial. */
    @Test
    void aStateThatIsRefusedAtTheChangeItselfLeavesTheGroupAsItWas() throws Exception {
        present = List.of(
                PRESENT.named("inside"),
                PRESENT.named("outside")
                        .in(ProcessOptions.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx64m")));
        try (TestGroup group = group(1, "unable").start()) {
            try (GroupClient client = group.client(7)) {
                pay(client, 10);

                Activated asked = activate(group, 2);

                assertThat(asked.getProblem()).contains("injected");
                assertThat(asked.getVersion()).isEqualTo(1);
                assertThat(pay(client, 10)).noneMatch(VersionedGroup::hasFee);
            }
            requireBothTrusted(group);

            group.stop("n1");
            LedgerRelease.make(directory.resolve("ledger-2.jar"), 2, ""); // fixed: it accepts the state
            group.start("n1");
            try (GroupClient client = group.client(8)) {
                List<Result> results = pay(client, 1);
                assertThat(count(results.get(0))).isEqualTo(21);
                assertThat(results).noneMatch(VersionedGroup::hasFee);
            }
            requireBothTrusted(group);
            assertThat(group.status("n1").getSpecificationVersion()).isEqualTo(1);

            assertThat(activate(group, 2).getVersion()).isEqualTo(2);
            try (GroupClient client = group.client(9)) {
                assertThat(pay(client, 1)).allMatch(VersionedGroup::hasFee);
            }
        }
    }

    private static void requireBothTrusted(TestGroup group) throws Exception {
        long sequence = group.status("n1").getReleasedSequence();
        long digest = group.digestsAt(sequence).get(0);
        assertThat(group.digestsAt(sequence)).containsExactly(digest, digest);
        assertThat(group.node("n1").parts().execution().instances()).allMatch(Instance::isTrusted);
    }

    @Test
    void aCandidateThatHasComparedNothingSaysSo() throws Exception {
        try (TestGroup group = group(1, "").start()) {
            group.awaitLeader();
            assertThat(ask(group, "n1", node -> node.tryVersion(2)).getTrouble())
                    .endsWith("next has compared no input yet");

            try (GroupClient client = group.client()) {
                pay(client, 10);
            }

            eventually(
                    "it has compared them",
                    () -> group.node("n1")
                                    .parts()
                                    .upgrade()
                                    .shadows()
                                    .differences("")
                                    .getComparisons(0)
                                    .getCompared()
                            == 10);
            VersionTried tried = ask(group, "n1", node -> node.tryVersion(2));
            assertThat(tried.getTrouble()).isEmpty();
            assertThat(tried.getCompared()).isEqualTo(10);
        }
    }

    @Test
    void aTrialWaitsForAShadowThatHasJustStarted() throws Exception {
        Path gate = directory.resolve("gate");
        try (TestGroup group = group(1, "gate " + gate).start()) {
            try (GroupClient client = group.client()) {
                pay(client, 1);
            }

            VersionTried tried;
            try (NodeClient node =
                    NodeClient.connect(group.config("n1").self().clientAddress(), "test", TestGroup.TIMEOUT)) {
                CompletableFuture<VersionTried> asked = node.tryVersion(2);
                node.glance().get(30, TimeUnit.SECONDS); // the node handles a connection's requests in order
                Files.createFile(gate);
                tried = asked.get(60, TimeUnit.SECONDS);
            }

            assertThat(tried.getTrouble()).isEmpty();
            assertThat(tried.getCompared()).isEqualTo(1);
        }
    }

    @Test
    @Tag("extended")
    void aConversionThatHangsInTheShadowAndTheTrialIsNamedWhileTheOldVersionServes() throws Exception {
        Path gate = directory.resolve("gate");
        try (TestGroup group = group(1, "gate " + gate).start();
                GroupClient client = group.client()) {
            pay(client, 1);
            Execution execution = group.node("n1").parts().execution();
            Instance instance = execution.instances().get(0);

            VersionTrial trial = VersionedReplicas.of(instance)
                    .tryOut(
                            instance,
                            new VersionTrial.Request(
                                    2,
                                    DeployedJars.NONE,
                                    false,
                                    execution.feed(),
                                    new FinalEntries(execution)::index,
                                    directory));

            eventually(
                    "the trial names the call",
                    () -> trial.phase().matches(".* in one call: method=.*restoreSnapshot"));
            assertThat(pay(client, 10)).noneMatch(VersionedGroup::hasFee);
            Files.createFile(gate);
            trial.result().get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void answersOfBeforeTheChangeAreGivenAgain() throws Exception {
        try (TestGroup group = group(1, "").start()) {
            String leader = group.awaitLeader();
            try (RawConnection connection =
                    new RawConnection(group.config(leader).self().clientAddress())) {
                long session = connection.open(CLIENT).getSessionId();
                Outcome first = connection.submit(CLIENT, session, 1, "pay");
                activate(group, 2);

                Outcome again = connection.submit(CLIENT, session, 1, "pay");
                Outcome next = connection.submit(CLIENT, session, 2, "pay");

                assertThat(again).isEqualTo(first);
                assertThat(next.getSequence()).isEqualTo(first.getSequence() + 1);
                assertThat(next.getEventsCount()).isEqualTo(first.getEventsCount() + 1);
            }
        }
    }

    @Test
    void aSnapshotThatIsBeingWrittenIsOfTheVersionBefore() throws Exception {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        present = List.of(PRESENT.named("one"), PRESENT.named("two"));
        try (TestGroup group =
                group(1, "").with(blockingAfterTen(begun, mayEnd)).start()) {
            try (GroupClient client = group.client()) {
                pay(client, 10);
                CompletableFuture<?> snapshot = CompletableFuture.runAsync(() -> {
                    try {
                        ask(group, "n1", NodeClient::snapshot);
                    } catch (Exception e) {
                        throw new AssertionError(e);
                    }
                });
                begun.get(60, TimeUnit.SECONDS);
                pay(client, 1);
                activate(group, 2);
                assertThat(pay(client, 10)).allMatch(VersionedGroup::hasFee);
                assertThat(snapshot).as("it is still being written").isNotDone();
                mayEnd.complete(null);
                snapshot.get(30, TimeUnit.SECONDS);
            } finally {
                mayEnd.complete(null);
            }
            long digest = group.digestsAt(21).get(0);
            assertThat(group.digestsAt(21)).containsExactly(digest, digest);
            assertThat(versionsOfSnapshots(group)).contains(1);

            group.stop("n1");
            group.start("n1");
            assertThat(group.digestsAt(21)).containsExactly(digest, digest);
        }
    }

    /** Ledgers whose snapshot of ten inputs lasts until {@code mayEnd} completes. */
    private static StateMachineCatalog blockingAfterTen(CompletableFuture<Void> begun, CompletableFuture<Void> mayEnd) {
        return new StateMachineCatalog(List.of(new ForwardingProvider(LedgerMachine.provider("plain")) {
            @Override
            public StateMachine create() {
                return new ForwardingMachine(super.create()) {
                    @Override
                    public void writeSnapshot(OutputStream out) throws IOException {
                        if (ByteBuffer.wrap(query(ByteBuffer.allocate(0))).getLong() == 10) {
                            begun.complete(null);
                            mayEnd.join();
                        }
                        super.writeSnapshot(out);
                    }
                };
            }
        }));
    }

    private static List<Integer> versionsOfSnapshots(TestGroup group) throws Exception {
        List<Integer> versions = new ArrayList<>();
        for (Path snapshot : group.raftFiles("n1", "sm", "snapshot\\.\\d+_\\d+")) {
            versions.add(SnapshotFile.versionOf(snapshot));
        }
        return versions;
    }

    /** The next version runs in a process too, and is restored in one. */
    @Test
    @Tag("extended")
    void aProcessThatIsLostBehindTheChangeGoesOnWithTheNewVersion() throws Exception {
        present = List.of(PRESENT.in(ProcessOptions.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx64m")));
        try (TestGroup group = group(1, "").start();
                GroupClient client = group.client()) {
            pay(client, 10);
            Instance instance = group.node("n1").parts().execution().instances().get(0);
            long before = instance.processId();
            activate(group, 2);
            List<Result> results = pay(client, 10);
            assertThat(results).allMatch(VersionedGroup::hasFee);
            long after = instance.processId();
            assertThat(after).isNotZero().isNotEqualTo(before);

            ProcessHandle.of(after).orElseThrow().destroyForcibly();

            List<Result> more = pay(client, 10);
            assertThat(more).allMatch(VersionedGroup::hasFee);
            assertThat(count(more.get(9))).isEqualTo(30);
        }
    }
}
