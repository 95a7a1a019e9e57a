package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.dsfm.ratis.LoggedLines;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.PlantedBugs.Symptom;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.snapshot.Retention;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.stored.backup.BackupDownload;
import io.dsfm.ratis.stored.backup.ByteRate;
import io.dsfm.ratis.stored.backup.StoredBackup;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** One variant's bug, in any method, neither destroys the state nor stops the group. A layout lists each node's variants. */
@Tag("slow")
final class FaultyVariantTest {
    private static final int DIGEST_INTERVAL = 16;

    @TempDir
    Path directory;

    private final PlantedBugs bugs = new PlantedBugs();
    private TestGroup group;
    private GroupClient client;

    private void start(String policy, String layout) throws Exception {
        start(new TestGroup(directory, layout.split(" ")), policy);
    }

    private void start(TestGroup nodes, String policy) throws Exception {
        group = nodes.with(bugs.catalog())
                .with(new NodeConfig.Arbitration(
                        policy, NodeConfig.Dispute.HALT, Duration.ofSeconds(1), DIGEST_INTERVAL))
                .start();
        group.lead("n1");
        client = group.client();
        submit("first");
        group.awaitCaughtUp();
    }

    @AfterEach
    void stop() {
        bugs.close();
        client.close();
        group.close();
    }

    @ParameterizedTest
    @CsvSource({"a+b, b, THROWS", "a+b, b, HANGS", "a b c, b, THROWS"})
    void anotherVariantReplacesAFaultyWriter(String layout, String faulty, Symptom symptom) throws Exception {
        start("earliest", layout);
        bugs.plant(faulty, "writeSnapshot", symptom);

        assertSnapshotRestores(group.isRunning("n2") ? "n2" : "n1");
    }

    @Test
    void aNodeWhoseOnlyVariantHangsInAFrozenViewUsesAnothersSnapshot() throws Exception {
        bugs.makeFreezable();
        start("earliest", "a b c");
        bugs.plant("b", "writeSnapshot", Symptom.HANGS);

        assertSnapshotRestores("n2");
    }

    @ParameterizedTest
    @CsvSource({"a, a", "a a a, a", "a+b, a", "a+b, b", "a b c, b"})
    void aWriterThatForgetsAFieldLosesNoInput(String layout, String faulty) throws Exception {
        start("earliest", layout);
        bugs.plant(faulty, "writeSnapshot", Symptom.FORGETS);
        compactAll();
        submit("second");
        compactAll(); // the variants of a node take turns

        restartAll();

        assertThat(submit("third")).isEqualTo(3);
        assertThat(Set.copyOf(group.digestsAt(3))).hasSize(1);
    }

    @Test
    void aFieldThatIsForgottenOnlyAfterASoundSnapshotLosesNoInput() throws Exception {
        start("earliest", "a");
        compactAll();
        restartAll(); // the first snapshot is now known to restore
        bugs.plant("a", "writeSnapshot", Symptom.FORGETS);
        submit("second");
        compactAll();

        restartAll();

        assertThat(submit("third")).isEqualTo(3);
    }

    @Test
    void aVariantThatCannotRestoreItsOwnSnapshotDoesNotStopAnother() throws Exception {
        start("earliest", "a+b");
        bugs.plant("b", "writeSnapshot", Symptom.FORGETS);
        bugs.plant("b", "restoreSnapshot", Symptom.FORGETS);

        for (long count = 2; count <= 3; count++) {
            compactAll();
            restartAll();

            assertThat(submit("next")).isEqualTo(count);
        }
    }

    @ParameterizedTest
    @CsvSource({"a+b, a", "a+b, b", "a b c, b", "a b a, b"})
    void aFormatThatOnlyItsWriterReadsLosesNoInputOnceTheWriterIsFixed(String layout, String faulty) throws Exception {
        start("earliest", layout);
        bugs.plant(faulty, "writeSnapshot", Symptom.INVERTS);
        bugs.plant(faulty, "restoreSnapshot", Symptom.INVERTS);
        compactAll();
        restartAll();
        assertThat(submit("second")).isEqualTo(2);
        for (String node : running()) {
            retention(node).update(); // otherwise the restart usually comes before the next poll
        }
        bugs.fixAll();

        restartAll();

        assertThat(submit("third")).isEqualTo(3);
        assertThat(Set.copyOf(group.digestsAt(3))).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "a+b, HANGS_IF_INVERTED",
        "a+b, EXHAUSTS_IF_INVERTED",
        "b+a+c, HANGS_IF_INVERTED",
        "a b c, EXHAUSTS_IF_INVERTED"
    })
    @Tag("extended")
    void aFormatOnWhichTheOtherVariantsChokeLosesNoInput(String layout, Symptom symptom) throws Exception {
        start("earliest", layout);
        plantFormatOnlyFor("b", symptom);

        for (long count = 2; count <= 3; count++) {
            compactAll();
            restartAll();

            assertThat(submit("next")).isEqualTo(count);
        }
    }

    /** A restart before the fix would hang on each node that has fetched the faulty writer's snapshot. */
    @Test
    void aFormatInWhichTheOtherNodesWouldHangLosesNoInputOnceItIsFixed() throws Exception {
        start("earliest", "a b c");
        plantFormatOnlyFor("b", Symptom.HANGS_IF_INVERTED);
        compactAll();
        assertThat(submit("second")).isEqualTo(2);
        bugs.fixAll();

        restartAll();

        assertThat(submit("third")).isEqualTo(3);
        assertThat(Set.copyOf(group.digestsAt(3))).hasSize(1);
    }

    private void plantFormatOnlyFor(String writer, Symptom ofOthers) {
        Stream.of("a", "b", "c").forEach(variant -> bugs.plant(variant, "restoreSnapshot", ofOthers));
        bugs.plant(writer, "writeSnapshot", Symptom.INVERTS);
        bugs.plant(writer, "restoreSnapshot", Symptom.INVERTS);
    }

    @ParameterizedTest
    @EnumSource(names = {"HANGS", "READS_FOREVER"})
    void aVariantThatHangsInAnothersSnapshotDoesNotStopIt(Symptom symptom) throws Exception {
        start("majority", "a b c");
        bugs.plant("b", "restoreSnapshot", symptom);

        assertSnapshotRestores("n3");
    }

    @Test
    void aSnapshotThatMakesItsReaderRunOutOfMemoryIsReplacedByTheLog() throws Exception {
        start("earliest", "a");
        bugs.plant("a", "writeSnapshot", Symptom.INVERTS);
        bugs.plant("a", "restoreSnapshot", Symptom.EXHAUSTS_IF_INVERTED);
        submit("second");
        await(group.node("n1").snapshot());
        group.stop("n1");

        group.start("n1");

        assertThat(submit("third")).isEqualTo(3);
    }

    @Test
    void aNodeWhoseSnapshotDoesNotRestoreReplaysItsLogAndBacksUpAnother() throws Exception {
        start("earliest", "a");
        await(group.node("n1").snapshot());
        bugs.plant("a", "writeSnapshot", Symptom.FORGETS);
        submit("second");
        await(group.node("n1").snapshot());
        group.stop("n1");

        group.start("n1");

        assertThat(submit("third")).isEqualTo(3);
        eventually(
                "the earlier snapshot is known to restore",
                () -> retention("n1").knownIndex().orElse(0) > 0);
        try (NodeClient node =
                NodeClient.connect(group.config("n1").self().clientAddress(), "test", TestGroup.TIMEOUT)) {
            byte[] backup = new BackupDownload(node, node.backup(0, false), ByteRate.UNLIMITED).readAllBytes();
            assertThat(StoredBackup.snapshotHeader(new BackupReader(new ByteArrayInputStream(backup)))
                            .sequence())
                    .isEqualTo(1);
        }
    }

    @Test
    void aVariantThatHasLeftTheOthersBehindDoesNotConfirmItsOwnState() throws Exception {
        start("earliest", "a+b+c");
        bugs.plant("b", "execute", Symptom.HANGS);
        bugs.plant("c", "execute", Symptom.HANGS);
        submit("drift a");
        eventually(
                "the others lag",
                () -> execution("n1").instances().stream()
                                .filter(Instance::isTrusted)
                                .count()
                        == 1);

        assertThatThrownBy(() -> await(group.node("n1").snapshot())).hasMessageContaining("no majority");
    }

    @Test
    void aNodeWhoseOnlySnapshotDoesNotRestoreGetsAnother() throws Exception {
        start("earliest", "a a a");
        bugs.plant("a", "writeSnapshot", Symptom.FORGETS);
        group.compact("n2");
        group.stop("n2");
        bugs.fixAll();

        group.start("n2");

        submit("second");
        assertThat(Set.copyOf(group.digestsAt(2))).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "create, THROWS",
        "create, HANGS",
        "create, RETURNS_NULL",
        "restoreSnapshot, THROWS",
        "restoreSnapshot, HANGS",
        "restoreSnapshot, EXHAUSTS",
        "restoreSnapshot, READS_FOREVER",
        "hasBackgroundWork, THROWS",
        "mark, THROWS",
        "forgetBefore, THROWS"
    })
    void aFailureOutsideAnInputCostsOnlyItsInstance(String method, Symptom symptom) throws Exception {
        start("agree:2", "a+b+c");
        group.compact("n1");
        group.stop("n1");
        bugs.plant("a", method, symptom);

        group.start("n1");
        eventually(
                "the bug strikes",
                () -> submit("next") > 0 && execution("n1").alarm().quarantines(0) > 0);
        submit("without it");

        bugs.fixAll();
        bugs.close();
        eventually(
                "the instance is rebuilt",
                () -> execution("n1").instances().get(0).isTrusted());
    }

    @Test
    @Tag("extended")
    void aLeaderThatHangsOutsideAnInputTransfersLeadership() throws Exception {
        start("majority", "a b c");
        bugs.plant("a", "mark", Symptom.HANGS);

        eventually(
                "another node leads",
                () -> submit("next") > 0 && !group.node("n1").isLeaderReady());
        eventually(
                "the former leader says why it does not serve",
                () -> group.status("n1").getWaitReason().equals("execution_stalled"));
    }

    @ParameterizedTest
    @EnumSource(names = {"HANGS", "THROWS"})
    void aNodeThatIsStuckOutsideAnInputPassesOnTheLongestLog(Symptom symptom) throws Exception {
        start(new TestGroup(directory, "a", "b", "c").withElectionMax(Duration.ofSeconds(1)), "earliest");
        group.isolate("n3");
        bugs.plant("b", "mark", symptom);
        long released = submit("second");
        group.stop("n1");

        group.heal();

        assertThat(submit("third")).isEqualTo(released + 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a+b", "a b c"})
    void queriesAvoidAnIdleInstanceThatHangs(String layout) throws Exception {
        start("earliest", layout);
        bugs.plant("a", "digest", Symptom.HANGS);
        Instance hung = execution("n1").instances().get(0);
        var unused = hung.execute(replica -> replica.machine().digest());
        eventually("it hangs", hung::isBusyWithTask);

        assertThat(ByteBuffer.wrap(await(client.query(new byte[0]))).getLong()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"agree:2, a+b+c", "majority, a b c"})
    @Tag("extended")
    void twoSlowVariantsDoNotCopyTheQuickOne(String policy, String layout) throws Exception {
        start(policy, layout);
        submit("hang b");

        CompletableFuture<Result> waiting = client.submit(LedgerMachine.input("hang c"));

        var checkpoints =
                execution(group.isRunning("n2") ? "n2" : "n1").release().checkpoints();
        eventually(
                "the result needs the first slow instance",
                () -> group.isRunning("n2") ? checkpoints.lacksMajority() : checkpoints.isBlocked());
        // Only a copy of the unconfirmed state could supply it.
        assertThatThrownBy(() -> waiting.get(4, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
        bugs.close();
        await(waiting);
    }

    @Test
    void aTieOfStatesWaitsForASlowThirdInstance() throws Exception {
        start("agree:2", "a+b+c");
        submit("hang b");
        eventually("it lags", () -> !execution("n1").instances().get(1).isTrusted());
        submit("drift a");
        for (int i = 0; i < DIGEST_INTERVAL; i++) {
            var unused = client.submit(LedgerMachine.input("next"));
        }
        eventually(
                "the tie lasts", () -> execution("n1").release().states().hold().refusesRequests());

        bugs.close();

        eventually("the wrong state is outvoted", () -> execution("n1").alarm().quarantines(0) > 0);
        assertThat(execution("n1").feed().decisions().isHalted()).isFalse();
        submit("next");
    }

    @Test
    void aNewMemberGetsTheLeadersOwnSnapshotIfAFollowersDoesNotRestore() throws Exception {
        start("earliest", "a a");
        try (PlantedBugs ofFollower = new PlantedBugs()) {
            group.stop("n2");
            group.with(ofFollower.catalog()).start("n2");
            group.lead("n1");
            group.compact("n2");
            ofFollower.plant("a", "writeSnapshot", Symptom.FORGETS);
            submit("second");
            group.compact("n1");

            group.with(bugs.catalog()).join("n3", "a");
            var unused = CompletableFuture.runAsync(() -> addMember("n3"));

            eventually(
                    "the new member has the state",
                    () -> submit("next") > 0
                            && execution("n3").isFit()
                            && execution("n3").mostAdvanced().progress().sequence() > 1);
        }
    }

    private void addMember(String node) {
        try {
            group.change(MemberAction.ADD_MEMBER, node);
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void aSlowThirdInstanceBreaksATie() throws Exception {
        start("agree:2", "a+b+c");
        Instance slow = execution("n1").instances().get(2);
        slow.pause();
        CompletableFuture<Result> tied = client.submit(LedgerMachine.input("differ a"));
        eventually(
                "the third instance is overdue",
                () -> execution("n1").release().checkpoints().isBlocked());
        assertThat(slow.isTrusted()).isTrue();

        slow.resume();

        assertThat(await(tied).events().get(0).payload()).isEqualTo(LedgerMachine.input("differ a"));
    }

    @Test
    void slowDigestsAreStillCompared() throws Exception {
        Stream.of("a", "b", "c").forEach(variant -> bugs.plant(variant, "digest", Symptom.SLOW));
        start("majority", "a b c");
        eventually("the nodes know the cost", () -> submit("next") > 4 * DIGEST_INTERVAL);

        submit("drift b");

        eventually(
                "the wrong state is outvoted",
                () -> submit("next") > 0 && execution("n2").alarm().quarantines() > 0);
    }

    @ParameterizedTest
    @CsvSource({
        "agree:2, a+b+c, throw b, throw c",
        "agree:2, a+b+c, throw b, differ a",
        "majority, a b c, throw b, throw c",
        "majority, a b c, differ b, differ c",
        "majority, a b c, differ a, differ c"
    })
    @Tag("extended")
    void twoVariantsFailOnDifferentInputsThatAreBothInTheLog(String policy, String layout, String one, String other)
            throws Exception {
        start(policy, layout);

        assertBothSucceed(one, other);
    }

    @Test
    void aStoppedInstanceThatRestoresSlowlyStillConfirmsTheReleasedState() throws Exception {
        start("agree:2", "a+b+c");
        group.compact("n1");
        bugs.plant("c", "restoreSnapshot", Symptom.READS_SLOWLY);

        try (var logged = new LoggedLines(Class.forName("io.dsfm.ratis.node.snapshot.ReleasedStates"), Level.INFO)) {
            assertBothSucceed("throw b", "throw c");

            assertThat(logged.lines()).isNotEmpty().allMatch(line -> line.startsWith("computed the state"));
        }
    }

    /** No instance executes the first input before the second is in the log. */
    private void assertBothSucceed(String one, String other) throws Exception {
        List<Instance> all = running().stream()
                .flatMap(node -> execution(node).instances().stream())
                .toList();
        all.forEach(Instance::pause);
        var inputs = group.node("n1").parts().monitoring().metrics().counter("input.inputs");
        long before = inputs.getCount();
        CompletableFuture<Result> first = client.submit(LedgerMachine.input(one));
        CompletableFuture<Result> second = client.submit(LedgerMachine.input(other));
        eventually("both are in the log", () -> inputs.getCount() >= before + 2);

        all.forEach(Instance::resume);

        assertThat(await(first).events().get(0).payload()).isEqualTo(LedgerMachine.input(one));
        assertThat(await(second).events().get(0).payload()).isEqualTo(LedgerMachine.input(other));
        assertThat(submit("next")).isEqualTo(4);
    }

    @Test
    void aReplayThatMeetsTwoBugsDoesNotHalt() throws Exception {
        start("agree:2", "a+b+c");
        submit("one");
        submit("differ b later");
        submit("two");
        submit("differ c later");
        group.stop("n1");
        bugs.strikeOnLaterInputs();

        group.start("n1");

        assertThat(submit("next")).isEqualTo(6);
    }

    private List<String> running() {
        return Stream.of("n1", "n2", "n3").filter(group::isRunning).toList();
    }

    /** Leaves each node with a new snapshot, and with no more of the earlier log than it insists on. */
    private void compactAll() throws Exception {
        for (String node : running()) {
            if (retention(node).isHolding()) {
                await(group.node(node).snapshot());
            } else {
                group.compact(node);
            }
        }
    }

    private Retention retention(String node) {
        return group.node(node).parts().snapshotParts().snapshots().retention();
    }

    private void restartAll() throws Exception {
        List<String> nodes = running();
        nodes.forEach(group::stop);
        // A node that has only ever restored its own format retains nothing. It needs a majority to supply a snapshot.
        group.startAllOf(Stream.of("n1", "n3", "n2").filter(nodes::contains).toArray(String[]::new));
    }

    private void assertSnapshotRestores(String node) throws Exception {
        await(group.node(node).snapshot());
        SnapshotStore store = group.snapshotStore(node);
        try (Replica correct = new Replica(LedgerMachine.provider("plain").create(), 1 << 10)) {
            SnapshotFile.read(store.files().get(0), store.identity(), (version, in) -> correct.restoreSnapshot(in));
            assertThat(correct.sequence()).isEqualTo(1);
        }
    }

    /** Returns the ledger's count. */
    private long submit(String input) {
        return ByteBuffer.wrap(await(client.submit(LedgerMachine.input(input))).reply())
                .getLong();
    }

    private Execution execution(String node) {
        return group.node(node).parts().execution();
    }

    private static <T> T await(CompletableFuture<T> future) {
        return future.orTimeout(TestGroup.TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
    }
}
