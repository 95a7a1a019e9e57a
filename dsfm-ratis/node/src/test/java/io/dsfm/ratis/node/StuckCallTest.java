package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.RefusedException;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.SubmitOptions;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Dispute;
import io.dsfm.ratis.proto.InstanceFault;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.SkipRequest;
import io.dsfm.ratis.proto.SkipStep;
import io.dsfm.ratis.proto.SkippedInput;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls that do not return, and ignore interrupts: how they are reported, abandoned and skipped. */
@Tag("slow")
final class StuckCallTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private Path directory;

    /** Lets the stuck calls return. */
    private final CompletableFuture<Void> gate = new CompletableFuture<>();

    /** Stands for a static lock of the application, which an input that starts with "lock" takes. */
    private final Object sharedLock = new Object();

    private final Queue<Thread> stuck = new ConcurrentLinkedQueue<>();
    private final AtomicInteger closedByStuckThreads = new AtomicInteger();

    /** Waits for the gate in an input or query that starts with "wait", and in the first "first waits". */
    private final class Gated extends ForwardingMachine implements AutoCloseable {

        Gated(StateMachine machine) {
            super(machine);
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            await(input);
            super.execute(context, input, outputs);
        }

        @Override
        public byte[] query(ByteBuffer query) {
            await(query);
            return super.query(query);
        }

        private void await(ByteBuffer bytes) {
            String text = StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
            if (text.startsWith("lock")) {
                synchronized (sharedLock) {
                    await(ByteBuffer.wrap(input(text.substring("lock".length()).strip())));
                }
            }
            if (text.startsWith("wait") || text.equals("first waits") && stuck.isEmpty()) {
                stuck.add(Thread.currentThread());
                gate.join();
            }
        }

        @Override
        public void close() {
            closedByStuckThreads.addAndGet(stuck.contains(Thread.currentThread()) ? 1 : 0);
        }
    }

    private TestGroup group(String... variants) throws Exception {
        StateMachineProvider gated = new ForwardingProvider(LedgerMachine.provider("plain")) {
            @Override
            public StateMachine create() {
                return new Gated(super.create());
            }
        };
        return new TestGroup(directory, variants)
                .with(new StateMachineCatalog(
                        List.of(gated, LedgerMachine.provider("other"), LedgerMachine.provider("broken"))))
                .with(new Arbitration("earliest", Dispute.HALT, Duration.ofMillis(500)))
                .withHttp()
                .start();
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(60, TimeUnit.SECONDS);
    }

    private static long count(Result result) {
        return ByteBuffer.wrap(result.reply()).getLong();
    }

    private static InstanceFault awaitStuck(TestGroup group, String node) {
        eventually(node + " is stuck", () -> instance(group, node).hasStuck());
        return instance(group, node).getStuck();
    }

    private static InstanceStatus instance(TestGroup group, String node) {
        return group.status(node).getInstances(0);
    }

    private static String metrics(TestGroup group) throws Exception {
        URI uri = group.http("n1").resolve("/metrics");
        try (var in = uri.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    static String skip(TestGroup group, String node, SkipStep step, InstanceFault fault) throws Exception {
        return get(group.node(node)
                .parts()
                .group()
                .calls()
                .skipRequests()
                .onRequest(SkipRequest.newBuilder()
                        .setStep(step)
                        .setInput(SkippedInput.newBuilder()
                                .setTerm(fault.getTerm())
                                .setIndex(fault.getIndex())
                                .setPosition(fault.getPosition())
                                .setSequence(fault.getSequence()))
                        .build()));
    }

    /** Opens the gate, and waits until every abandoned thread has closed its machine and ended. */
    private void releaseAbandonedThreads() throws InterruptedException {
        gate.complete(null);
        for (Thread thread : stuck) {
            thread.join(60_000);
        }
        assertThat(stuck).noneMatch(Thread::isAlive).hasSize(closedByStuckThreads.get());
    }

    @Test
    void aLoneInstanceReportsItsFallbackAndItsStallUntilTheInputReturns() throws Exception {
        try (TestGroup group = group("plain");
                GroupClient client = group.client()) {
            get(client.submit(input("fail")));
            CompletableFuture<Result> slow = client.submit(input("wait"));

            InstanceFault stall = awaitStuck(group, "n1");

            assertThat(stall.getDescription())
                    .startsWith("stalled in an input: method=StuckCallTest$Gated.execute, sequence=2");
            assertThat(stall.getStackList()).anyMatch(frame -> frame.contains("Gated.await(StuckCallTest.java"));
            assertThat(instance(group, "n1").getLastFallback().getDescription())
                    .startsWith("failed on an input: method=StuckCallTest$Gated.execute, sequence=1");
            assertThat(group.status("n1").getReadyReason()).contains("plain is stuck", stall.getDescription());
            assertThat(metrics(group))
                    .containsPattern("dsfm_instance_stuck_sequence\\{call=\"input\".*method=\"StuckCallTest.*"
                            + "stack=\".*Gated.await.*} 2.0\n")
                    .containsPattern("dsfm_last_fallback_sequence\\{.*LedgerMachine.execute.*} 1.0\n");

            gate.complete(null);

            assertThat(count(get(slow))).isEqualTo(1);
            eventually("it is ready", () -> group.status("n1").getReady());
            assertThat(metrics(group)).doesNotContain("dsfm_instance_stuck_sequence");
            assertThat(skip(group, "n1", SkipStep.HOLD_INPUT, stall)).isEqualTo("it has executed the input");
            group.stop("n1");
            group.start("n1");
            assertThat(count(get(client.submit(input("next"))))).isEqualTo(2);
        }
    }

    /** Erasure could not reach the file. */
    @Test
    @Tag("extended")
    void anAbandonedInstanceLeavesNoFileOfIdempotencyKeys() throws Exception {
        try (TestGroup group = group("plain");
                GroupClient client = group.client()) {
            for (int key = 0; key < 20; key++) {
                get(client.submit(input("long 20000"), SubmitOptions.DEFAULT.withIdempotencyKey("key " + key)));
            }
            eventually("the keys are in a file", () -> !keyFiles(group).isEmpty());
            Path abandoned = keyFiles(group).get(0);

            assertThatThrownBy(() -> get(client.query(input("wait")))).hasMessageContaining("abandoned");

            eventually("it is deleted", () -> !keyFiles(group).contains(abandoned));
            releaseAbandonedThreads();
        }
    }

    private static List<Path> keyFiles(TestGroup group) {
        return group.raftFiles("n1", "tmp", "dsfm-keys-.*");
    }

    @Test
    void anEndlessQueryCostsOneThreadHoweverOftenItIsRepeated() throws Exception {
        try (TestGroup group = group("plain", "plain", "plain");
                GroupClient client = group.client()) {
            get(client.submit(input("one")));
            group.awaitCaughtUp();
            String leader = group.awaitLeader();

            assertThatThrownBy(() -> get(client.query(input("wait"))))
                    .hasCauseInstanceOf(RefusedException.class)
                    .hasMessageContaining("abandoned");
            assertThat(count(get(client.submit(input("two"))))).isEqualTo(2);
            for (String node : NODES) {
                group.lead(node);
                assertThatThrownBy(() -> get(client.query(input("wait")))).hasMessageContaining("is refused");
                assertThat(ByteBuffer.wrap(get(client.query(input("")))).getLong())
                        .isEqualTo(2);
            }

            assertThat(stuck).hasSize(1);
            releaseAbandonedThreads();
            assertThat(count(get(client.submit(input("three"))))).isEqualTo(3);
            assertThat(group.digestsAt(3)).containsOnly(group.digestsAt(3).get(0));
            eventually("it has healed", () -> group.status(leader).getReady());
        }
    }

    @Test
    @Tag("extended")
    void anotherVariantAnswersAQueryThatHasBeenAbandoned() throws Exception {
        try (TestGroup group = group("plain+other");
                GroupClient client = group.client()) {
            get(client.submit(input("one")));
            group.digestsAt(1);
            var all = group.node("n1").parts().execution().instances();
            eventually("the first instance would be asked", () -> !all.get(1).isFreerThan(all.get(0)));

            assertThat(ByteBuffer.wrap(get(client.query(input("wait")))).getLong())
                    .isEqualTo(1);

            assertThat(stuck).hasSize(1);
            // The client's retry may have been answered before the deadline.
            eventually("the query is abandoned", () -> all.get(0).rebuilds() > 0);
            releaseAbandonedThreads();
        }
    }

    @Test
    void aNodeThatIsNotStuckYetDelaysTheSkip() throws Exception {
        try (TestGroup group = group("plain", "plain", "plain");
                GroupClient client = group.client()) {
            get(client.submit(input("one")));
            group.awaitCaughtUp();
            String leader = group.awaitLeader();
            String slow = NODES.stream()
                    .filter(node -> !node.equals(leader))
                    .findFirst()
                    .orElseThrow();
            group.node(slow).parts().execution().instances().get(0).pause();
            client.submit(input("wait"));
            InstanceFault stall = awaitStuck(group, leader);
            eventually("it has the entry", () -> group.status(slow).getLastLogIndex() >= stall.getIndex());

            assertThatThrownBy(() -> skip(group, slow, SkipStep.HOLD_INPUT, stall))
                    .hasMessageContaining("may still finish");

            group.node(slow).parts().execution().instances().get(0).resume();
            gate.complete(null);
        }
    }

    @Test
    @Tag("extended")
    void aSingleNodeHealsAndRefusesATypeOfQueryThatKeepsHanging() throws Exception {
        try (TestGroup group = group("plain");
                GroupClient client = group.client()) {
            for (int i = 1; i <= 3; i++) {
                byte[] query = input("wait for " + i);
                assertThatThrownBy(() -> get(client.query(query))).hasMessageContaining("exceeded its deadline");
                assertThat(count(get(client.submit(input("more"))))).isEqualTo(i);
            }

            assertThatThrownBy(() -> get(client.query(input("wait for 4")))).hasMessageContaining("3 of its type");
            assertThat(stuck).hasSize(3);
            releaseAbandonedThreads();
        }
    }

    @Test
    void aStalledLeaderHandsOverToAFollowerThatHasFinishedTheInputWhichCannotBeSkipped() throws Exception {
        try (TestGroup group = group("plain", "other", "other");
                GroupClient client = group.client()) {
            group.lead("n1");

            assertThat(count(get(client.submit(input("wait"))))).isEqualTo(1);

            InstanceFault stall = awaitStuck(group, "n1");
            assertThat(skip(group, group.awaitLeader(), SkipStep.CHECK_INPUT, stall))
                    .isNotEmpty();
            gate.complete(null);
        }
    }

    @Test
    void aNodeThatIsStuckOnATruncatedInputHeals() throws Exception {
        try (TestGroup group = group("plain", "plain", "plain")) {
            String old = group.awaitLeader();
            try (GroupClient client = group.clientOf(old)) {
                get(client.submit(input("one")));
                group.awaitCaughtUp();
                group.isolate(old);
                client.submit(input("first waits")); // the client may resend it to the next leader
                awaitStuck(group, old);
            }
            long last;
            try (GroupClient client = group.clientOf(group.awaitLeaderOtherThan(old))) {
                last = get(client.submit(input("two"))).sequence();
            }

            group.heal();

            assertThat(group.digestsAt(last)).containsOnly(group.digestsAt(last).get(0));
            releaseAbandonedThreads();
        }
    }

    /** The command of version 1.0 takes these steps. */
    @Test
    void anInputThatReturnsAfterItsCheckCannotBeSkipped() throws Exception {
        try (TestGroup group = group("plain");
                GroupClient client = group.client()) {
            CompletableFuture<Result> slow = client.submit(input("wait"));
            InstanceFault stall = awaitStuck(group, "n1");
            assertThat(skip(group, "n1", SkipStep.HOLD_INPUT, stall)).isEmpty();

            gate.complete(null);
            assertThat(count(get(slow))).isEqualTo(1);

            assertThatThrownBy(() -> skip(group, "n1", SkipStep.SKIP_INPUT, stall))
                    .hasMessageContaining("was released");
            assertThat(count(get(client.submit(input("next"))))).isEqualTo(2);
        }
    }

    @Test
    void aSkipThroughOneNodeReachesTheOthersAndTheOldThreadsChangeNothing() throws Exception {
        try (TestGroup group = group("plain", "plain", "plain");
                GroupClient client = group.client()) {
            get(client.submit(input("one")));
            CompletableFuture<Result> poison = client.submit(input("wait"));
            CompletableFuture<Result> next = client.submit(input("two"));
            InstanceFault stall = awaitStuck(group, "n1");

            for (String node : NODES) {
                awaitStuck(group, node);
                assertThat(skip(group, node, SkipStep.HOLD_INPUT, stall)).isEmpty();
            }

            skip(group, "n2", SkipStep.SKIP_INPUT, stall);

            assertThatThrownBy(() -> get(poison)).hasMessageContaining("an operator skipped the request");
            assertThat(count(get(next))).isEqualTo(2);
            group.digestsAt(2);
            releaseAbandonedThreads();
            assertThat(count(get(client.submit(input("three"))))).isEqualTo(3);
            assertThat(group.digestsAt(3)).containsOnly(group.digestsAt(3).get(0));
        }
    }

    @Test
    void aNodeStopsIfItsRebuildNeedsALockThatTheSkippedInputStillHolds() throws Exception {
        try (TestGroup group = group("plain");
                GroupClient client = group.client()) {
            get(client.submit(input("lock")));
            client.submit(input("lock wait"));
            InstanceFault stall = awaitStuck(group, "n1");

            skip(group, "n1", SkipStep.HOLD_INPUT, stall);
            skip(group, "n1", SkipStep.SKIP_INPUT, stall);

            assertThatThrownBy(() -> get(group.node("n1").termination())).hasMessageContaining("still holds a lock");
            gate.complete(null);
        }
    }

    @Test
    void anInputThatHadAResultBeforeARestartCannotBeSkipped() throws Exception {
        try (TestGroup group = group("other")) {
            try (GroupClient client = group.client()) {
                get(client.submit(input("wait")));
            }
            group.stop("n1");
            group.start("n1", group.config("n1").withInstances(List.of(InstanceProfile.of("plain"))));

            InstanceFault stall = awaitStuck(group, "n1");

            assertThat(skip(group, "n1", SkipStep.HOLD_INPUT, stall)).contains("was released");
            assertThat(group.status("n1").getSkippedInputsList()).isEmpty();
            gate.complete(null);
        }
    }
}
