package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Dispute;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.ReleaseAgent;
import io.dsfm.ratis.node.release.SkipStore;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.raft.LogWriter;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A call that the variant {@code limited} cannot finish, and that the variant {@code able} finishes immediately. */
@Tag("slow")
final class FailedCallTest {

    private static final byte[] GREEDY = LedgerMachine.input("greedy");

    @TempDir
    private Path directory;

    /** What the first instance of {@code able} that met the call did with it. */
    private final CompletableFuture<String> onAbleNode = new CompletableFuture<>();

    private volatile long ableThroughSequence = Long.MAX_VALUE;

    private TestGroup group(String... variants) {
        return new TestGroup(directory, variants)
                .with(new StateMachineCatalog(List.of(provider("limited"), provider("able"))));
    }

    private static boolean fails(GroupClient client) throws Exception {
        return Arrays.equals(client.submit(GREEDY).get(60, TimeUnit.SECONDS).reply(), GREEDY);
    }

    @Test
    void aReturningNodeFailsTheCallEvenIfItsDiskIsSlow() throws Exception {
        try (TestGroup group = group("limited", "limited", "able").start()) {
            group.lead("n1");
            group.awaitCaughtUp();
            group.isolate("n3");
            try (GroupClient client = group.clientOf("n1")) {
                assertThat(fails(client)).isTrue();
            }

            SkipStore skips = skipsOf(group, "n3");
            synchronized (skips) { // stands for a slow fsync of the skip file
                // A new link starts with this notice, but the test's partition leaves the links up.
                var unused = skips.adopt(skipsOf(group, "n1").stored());
                assertThat(group.node("n3").parts().execution().feed().skips().all())
                        .hasSize(1);
                group.heal();
            }

            assertThat(onAbleNode.get(60, TimeUnit.SECONDS)).isEqualTo("failed");
            awaitOneState(group);
            eventually("the failure is stored", () -> !skips.stored().all().isEmpty());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"limited able able", "able limited limited", "limited limited able able"})
    void aCallSucceedsIfTheLeaderOrHalfOfTheVotersCanFinishIt(String variants) throws Exception {
        try (TestGroup group = group(variants.split(" ")).start();
                GroupClient client = group.client()) {
            group.lead("n1");

            assertThat(fails(client)).isFalse();
            awaitOneState(group);
        }
    }

    @Test
    void aNodeThatCannotFinishAReleasedCallPassesItOnToOneThatCan() throws Exception {
        try (TestGroup group = group("able", "able", "able")
                .withElectionMax(Duration.ofSeconds(2))
                .start()) {
            group.lead("n1");
            group.awaitCaughtUp();
            group.stop("n3");
            try (GroupClient client = group.clientOf("n1")) {
                assertThat(fails(client)).isFalse();
            }
            group.stop("n2");
            group.stop("n1");
            group.start("n2", group.config("n2").withInstances(List.of(InstanceProfile.of("limited"))));
            Execution stuck = group.node("n2").parts().execution();
            eventually("n2 gives up", () -> !stuck.isFit() && stuck.stuckCall() != null);

            assertThat(stuck.feed().admits(Skips.Skip.of(stuck.stuckCall(), SkipKind.FAIL)))
                    .isFalse();

            group.start("n3");
            eventually("n3 leads", () -> group.node("n3").isLeaderReady());
            group.start("n1"); // the rebuild needs a majority to confirm the state
            awaitOneState(group);
            assertThat(skipsOf(group, "n2").stored().all()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void underTheMajorityPolicyTheOnlyNodeThatHasFinishedTheCallUndoesIt(String leader) throws Exception {
        try (TestGroup group = group("able", "limited", "limited")
                        .with(new Arbitration("majority", Dispute.HALT, Duration.ofSeconds(10)))
                        .start();
                GroupClient client = group.client()) {
            group.lead(leader);

            assertThat(fails(client)).isTrue();

            Execution able = group.node("n1").parts().execution();
            eventually(
                    "n1 has the failure as its result",
                    () -> able.release().checkpoints().finalSequence() == 1);
            awaitOneState(group);
            assertThat(group.status("n1").getLastDivergence()).isEmpty();
        }
    }

    @Test
    void aNodeThatHasUndoneOneCallHelpsToFailTheNext() throws Exception {
        ableThroughSequence = 1;
        try (TestGroup group = group("able", "limited", "limited")
                        .with(new Arbitration("majority", Dispute.HALT, Duration.ofSeconds(10)))
                        .start();
                GroupClient client = group.client()) {
            group.lead("n1");

            var first = client.submit(GREEDY);
            assertThat(fails(client)).isTrue();

            assertThat(first.get().reply()).isEqualTo(GREEDY);
            eventually(
                    "n1 has both decisions",
                    () -> skipsOf(group, "n1").stored().all().size() >= 2);
            assertThat(skipsOf(group, "n1").stored().all())
                    .extracting(Skips.Skip::sequence)
                    .containsExactly(1L, 2L);
        }
    }

    @Test
    void aStuckCallWaitsUntilEveryMemberCanReadADecision() throws Exception {
        try (TestGroup group = group("limited", "limited", "limited")) {
            Set<String> older = group.partition().withoutKeyText;
            older.addAll(List.of("n1", "n2", "n3")); // whichever leads has older peers
            try (GroupClient client = group.start().client()) {
                var result = client.submit(GREEDY);
                eventually(
                        "the status says why",
                        () -> group.status("n1").toString().contains("the call waits for the end of the upgrade"));
                assertThat(result).isNotDone();
                assertThat(standingOfNextCall(group, "n1"))
                        .as("this call is decided first")
                        .isEqualTo(Peer.CallReport.Standing.RUNNING);

                older.clear();

                assertThat(result.get(60, TimeUnit.SECONDS).reply()).isEqualTo(GREEDY);
            }
        }
    }

    private static Peer.CallReport.Standing standingOfNextCall(TestGroup group, String node) {
        NodeParts parts = group.node(node).parts();
        eventually("the node is stuck", () -> parts.execution().stuckCall() != null);
        MachineCall stuck = parts.execution().stuckCall();
        Skips.Skip next =
                new Skips.Skip(stuck.term(), stuck.index(), stuck.position() + 1, stuck.sequence() + 1, SkipKind.FAIL);
        return parts.group()
                .calls()
                .decisions()
                .onPoll(PeerCodec.encode(next))
                .join()
                .getStanding();
    }

    /** An instance that has stopped in the call has another digest until it is rebuilt. */
    private static void awaitOneState(TestGroup group) {
        eventually(
                "all nodes have one state", () -> Set.copyOf(group.digestsAt(1)).size() == 1);
    }

    @Test
    void aCallWithAnOutdatedSequenceDoesNotFitTheLeadersResults() throws Exception {
        try (TestGroup group = group("able").start();
                GroupClient client = group.client()) {
            assertThat(fails(client)).isFalse();
            ReleaseAgent release = group.node("n1").parts().execution().release();
            long released = release.decidedPosition();

            assertThat(fits(release, released, 2)).isFalse();
            assertThat(fits(release, released + 1_000, 1_002)).isFalse();
            assertThat(fits(release, released + 1_000, 2)).isTrue();
        }
    }

    /** The call can finish between the leader's poll and its append. */
    @Test
    void aLeaderRefusesADecisionThatACheckpointHasOvertaken() throws Exception {
        try (TestGroup group = group("able").start();
                GroupClient client = group.client()) {
            assertThat(fails(client)).isFalse();
            NodeParts leader = group.node("n1").parts();
            ReleaseAgent release = leader.execution().release();
            EntryId entry = release.stance().join().decided().entry();
            Skips.Skip call = new Skips.Skip(entry.term(), entry.index(), release.decidedPosition(), 1, SkipKind.FAIL);

            LogWriter.Appended appended = leader.requests()
                    .inputPath()
                    .decide(Input.Decision.of(call), 0)
                    .get(60, TimeUnit.SECONDS);

            assertThat(appended.fate())
                    .withFailMessage("a decision follows its call's checkpoint")
                    .isEqualTo(LogWriter.Fate.REFUSED);
        }
    }

    private static boolean fits(ReleaseAgent release, long position, long sequence) {
        return release.checkpoints()
                .fits(new Skips.Skip(1, 1, position, sequence, SkipKind.FAIL))
                .join();
    }

    private static SkipStore skipsOf(TestGroup group, String node) {
        return group.node(node).parts().group().calls().skips();
    }

    private StateMachineProvider provider(String variant) {
        return new ForwardingProvider(LedgerMachine.provider("plain")) {
            @Override
            public String variant() {
                return variant;
            }

            @Override
            public Duration callTimeLimit() {
                return Duration.ofSeconds(5);
            }

            @Override
            public StateMachine create() {
                return new Limited(super.create(), variant.equals("able"));
            }
        };
    }

    private final class Limited extends ForwardingMachine {

        private final boolean isAble;

        Limited(StateMachine machine, boolean isAble) {
            super(machine);
            this.isAble = isAble;
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            if (isAble && context.sequence() <= ableThroughSequence) {
                onAbleNode.complete("executed");
                super.execute(context, input, outputs);
            } else {
                outputs.markAborted(new OutOfMemoryError());
            }
        }

        @Override
        @SuppressWarnings("deprecation") // called through MachineInternals
        public void failInput(InputContext context, ByteBuffer input, Outputs outputs) {
            if (isAble) {
                onAbleNode.complete("failed");
            }
            outputs.reply(GREEDY);
            outputs.markFailed(new IllegalStateException("the call exceeded a limit"));
        }
    }
}
