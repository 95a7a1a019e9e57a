package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.NodeClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Arbitration;
import io.dsfm.ratis.config.NodeConfig.Dispute;
import io.dsfm.ratis.config.NodeConfig.Limits;
import io.dsfm.ratis.config.NodeConfig.Timeouts;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.core.fault.recovery.InstanceLife.State;
import io.dsfm.ratis.node.instance.Fault;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.proto.InstanceFault;
import io.dsfm.ratis.proto.SkipStep;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An instance in a process of its own blocks nothing when its process dies, hangs or is slow, and comes back. */
@Tag("slow")
@Timeout(300)
final class ProcessInstanceTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");
    /** {@code -Ddsfm.kills=100} kills more. */
    private static final int KILLS = Integer.getInteger("dsfm.kills", 10);

    private static final int UNDER_WAY = 512;

    private static final long SEED = Long.getLong("dsfm.seed", 20_261);
    private static final ProcessOptions SMALL =
            ProcessOptions.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m");

    @TempDir
    private Path directory;

    /** The last instance of each node in a process of its own. */
    private static NodeConfig withProcess(NodeConfig config) {
        List<InstanceProfile> instances = new ArrayList<>(config.instances());
        int last = instances.size() - 1;
        instances.set(last, instances.get(last).in(SMALL));
        return config.withInstances(instances);
    }

    private static Instance last(TestGroup group, String node) {
        List<Instance> instances = group.node(node).parts().execution().instances();
        return instances.get(instances.size() - 1);
    }

    /** Those of instances that are alive. */
    private static Stream<ProcessHandle> processes(TestGroup group, String... nodes) {
        return Stream.of(nodes)
                .flatMap(node -> ProcessHandle.of(last(group, node).processId()).stream())
                .filter(ProcessHandle::isAlive);
    }

    /** All that this process has started. */
    private static Stream<ProcessHandle> started() {
        return ProcessHandle.current().children().filter(ProcessHandle::isAlive);
    }

    @Test
    void killedProcessesCostNoResultAndNoLeader() throws Exception {
        RandomGenerator random = RandomGeneratorFactory.of("L64X128MixRandom").create(SEED);
        Deque<CompletableFuture<Result>> underWay = new ArrayDeque<>();
        long count = 0;
        try (TestGroup group = new TestGroup(directory, "plain+undoing", "other+plain", "plain+other")
                        .configure(ProcessInstanceTest::withProcess)
                        // A busy machine may keep a leader silent for longer than by default.
                        .with(Timeouts.DEFAULT.withElection(Duration.ofSeconds(5), Duration.ofSeconds(8)))
                        .start();
                GroupClient client = group.client()) {
            String leader = group.awaitLeader();
            long term = group.status(leader).getTerm();
            for (int kills = 0; kills < KILLS; ) {
                List<ProcessHandle> alive = processes(group, "n1", "n2", "n3").toList();
                if (!alive.isEmpty()) {
                    alive.get(random.nextInt(alive.size())).destroyForcibly();
                    kills++;
                }
                long untilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(random.nextInt(50, 400));
                while (System.nanoTime() < untilNanos) {
                    underWay.add(client.submit(input("an input that is a little longer")));
                    if (underWay.size() == UNDER_WAY) {
                        assertThat(countIn(underWay.remove())).isEqualTo(++count);
                    }
                }
            }
            while (!underWay.isEmpty()) {
                assertThat(countIn(underWay.remove())).isEqualTo(++count);
            }
            assertThat(group.status(leader).getTerm()).as("seed %d", SEED).isEqualTo(term);
            for (String node : NODES) {
                eventually(
                        "the process of " + node + " has caught up",
                        () -> last(group, node).isTrusted());
            }
            assertThat(group.digestsAt(count))
                    .hasSize(6)
                    .containsOnly(group.digestsAt(count).get(0));
        }
        eventually("no process is left", () -> started().findAny().isEmpty());
    }

    private static long countIn(CompletableFuture<Result> result) throws Exception {
        return ByteBuffer.wrap(result.get(30, TimeUnit.SECONDS).reply()).getLong();
    }

    @Test
    @Tag("extended")
    void aHungProcessIsKilledAndRestoredBehindTheInputAtWhichItHung() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain+broken", "plain+broken", "other+broken")
                        .configure(ProcessInstanceTest::withProcess)
                        .with(new Arbitration("earliest", Dispute.HALT, Duration.ofMillis(500)))
                        .start();
                GroupClient client = group.client()) {
            submit(client, "before", 5);
            submit(client, "hang", 1);
            submit(client, "after", 5);
            assertThat(group.digestsAt(11))
                    .hasSize(6)
                    .containsOnly(group.digestsAt(11).get(0));
            for (String node : NODES) {
                eventually("trusted again: " + node, () -> last(group, node).isTrusted());
            }
        }
    }

    @Test
    @Tag("extended")
    void aLoneProcessSurvivesAnEndlessQueryAndASkippedInput() throws Exception {
        try (TestGroup group = new TestGroup(directory, "broken")
                        .configure(ProcessInstanceTest::withProcess)
                        .with(new Arbitration("earliest", Dispute.HALT, Duration.ofSeconds(3)))
                        .start();
                GroupClient client = group.client()) {
            submit(client, "before", 1);
            assertThatThrownBy(() -> client.query(input("hang")).get()).hasMessageContaining("exceeded its deadline");

            CompletableFuture<Result> poison = client.submit(input("hang"));
            CompletableFuture<Result> next = client.submit(input("next"));
            eventually("it is stuck", () -> {
                Fault fault = last(group, "n1").faults().current();
                return fault != null && fault.call().isSkippable();
            });
            InstanceFault fault = group.status("n1").getInstances(0).getStuck();
            assertThat(StuckCallTest.skip(group, "n1", SkipStep.HOLD_INPUT, fault))
                    .isEmpty();
            StuckCallTest.skip(group, "n1", SkipStep.SKIP_INPUT, fault);

            assertThatThrownBy(poison::get).hasMessageContaining("an operator skipped the request");
            assertThat(countIn(next)).isEqualTo(2);
        }
    }

    @Test
    void nobodyWaitsForAProcessThatIsFarBehind() throws Exception {
        Limits limits = new Limits(64 << 10, 256 << 10, 1 << 20, 256, 4, 65_536, 1_024, 100, 16 << 20);
        try (TestGroup group = new TestGroup(directory, "plain+other")
                        .configure(ProcessInstanceTest::withProcess)
                        .with(limits)
                        .with(new Arbitration("earliest", Dispute.HALT, Duration.ofMinutes(5)))
                        .start();
                GroupClient client = group.client()) {
            submit(client, "before", 5);
            long pid = last(group, "n1").processId();
            new ProcessBuilder("kill", "-STOP", Long.toString(pid)).start().waitFor();

            for (int i = 0; i < 10; i++) {
                submit(client, "without it", 500);
            }

            assertThat(last(group, "n1").state()).isEqualTo(State.LAGGING);
            new ProcessBuilder("kill", "-CONT", Long.toString(pid)).start().waitFor();

            assertThat(group.digestsAt(5_005))
                    .hasSize(2)
                    .containsOnly(group.digestsAt(5_005).get(0));
            eventually("trusted again", () -> last(group, "n1").isTrusted());
            assertThat(last(group, "n1").rebuilds()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"earliest", "agree:2"})
    void aSlowProcessKeepsItsState(String policy) throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain+broken")
                        .configure(ProcessInstanceTest::withProcess)
                        .with(new Arbitration(policy, Dispute.HALT, Duration.ofMillis(300)))
                        .start();
                GroupClient client = group.client()) {
            submit(client, "before", 5);
            long pid = last(group, "n1").processId();

            submit(client, "take 1000", 1);
            submit(client, "after", 5);

            assertThat(Set.copyOf(group.digestsAt(11))).hasSize(1);
            eventually("it is trusted", () -> last(group, "n1").isTrusted());
            assertThat(last(group, "n1").processId()).isEqualTo(pid);
            assertThat(last(group, "n1").rebuilds()).isZero();
        }
    }

    @Test
    void anOnlyInstanceComesBackByItself() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain")
                        .configure(ProcessInstanceTest::withProcess)
                        .start();
                GroupClient client = group.client()) {
            for (int i = 0; i < 3; i++) {
                submit(client, "before", 100);
                assertThat(processes(group, "n1").toList()).hasSize(1).allMatch(ProcessHandle::destroyForcibly);
                submit(client, "after", 100);
            }
            assertThat(group.digestsAt(600)).hasSize(1);
            assertThat(last(group, "n1").state()).isEqualTo(State.TRUSTED);
        }
    }

    /** Both have to give each result: those that one owes are its to give, however far behind it is. */
    @Test
    void resultsThatTakeAProcessGoOnOnceItIsBack() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain+other")
                        .configure(ProcessInstanceTest::withProcess)
                        .with(new Arbitration("agree:2", Dispute.HALT, Duration.ofSeconds(10)))
                        .start();
                GroupClient client = group.client()) {
            submit(client, "before", 500);
            for (int i = 0; i < 2; i++) {
                List<CompletableFuture<Result>> underWay = new ArrayList<>();
                for (int j = 0; j < 500; j++) {
                    underWay.add(client.submit(input("meanwhile")));
                }
                assertThat(processes(group, "n1").toList()).hasSize(1).allMatch(ProcessHandle::destroyForcibly);
                underWay.add(client.submit(input("after"))); // the others may all have been answered already
                for (CompletableFuture<Result> result : underWay) {
                    result.get(60, TimeUnit.SECONDS);
                }
            }
            assertThat(group.digestsAt(1_502))
                    .hasSize(2)
                    .containsOnly(group.digestsAt(1_502).get(0));
            assertThat(group.node("n1").parts().execution().alarm().quarantines())
                    .isEqualTo(2);
        }
    }

    @Test
    @Tag("extended")
    void anOnlyProcessIsGivenTheTimeThatAnInputTakes() throws Exception {
        try (TestGroup group = new TestGroup(directory, "broken")
                        .configure(ProcessInstanceTest::withProcess)
                        .with(new Arbitration("earliest", Dispute.HALT, Duration.ofSeconds(1)))
                        .start();
                GroupClient client = group.client(7, Duration.ofMinutes(2))) {
            submit(client, "before", 5);
            client.submit(input("take 11000")).get(120, TimeUnit.SECONDS);
            submit(client, "after", 5);
            assertThat(last(group, "n1").state()).isEqualTo(State.TRUSTED);
        }
    }

    @Test
    void aProcessThatCannotTakeTheStoredStateKeepsNobodyFromStarting() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain+fragile")
                .configure(ProcessInstanceTest::withProcess)
                .start()) {
            try (GroupClient client = group.client()) {
                submit(client, "before", 4);
            }
            try (NodeClient client =
                    NodeClient.connect(group.config("n1").self().clientAddress(), "test", TestGroup.TIMEOUT)) {
                client.snapshot().get(30, TimeUnit.SECONDS);
            }
            group.stop("n1");
            group.start("n1");
            // Before the next input, since the process could restore a later state.
            eventually(
                    "it is quarantined",
                    () -> group.node("n1").parts().execution().alarm().quarantines() > 0
                            && !last(group, "n1").isTrusted());
            try (GroupClient client = group.client()) {
                submit(client, "after", 5);
            }
        }
    }

    @Test
    @Tag("extended")
    void aProcessThatNeverCollectsGarbageIsReplacedBeforeItIsFull() throws Exception {
        ProcessOptions neverCollects = new ProcessOptions(
                null,
                List.of(
                        "-XX:+UnlockExperimentalVMOptions",
                        "-XX:+UseEpsilonGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Xms1g",
                        "-Xmx1g"),
                List.of(),
                10);
        try (TestGroup group = new TestGroup(directory, "undoing")
                        .configure(config -> config.withInstances(
                                List.of(InstanceProfile.of("undoing").in(neverCollects))))
                        .start();
                GroupClient client = group.client()) {
            Set<Long> processes = new HashSet<>();
            int rounds = 0;
            long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(240); // filling a heap takes CPU time
            while (processes.size() < 3 && System.nanoTime() < endNanos) {
                submit(client, "x".repeat(2_000), 500);
                rounds++;
                processes.add(last(group, "n1").processId());
            }
            assertThat(processes).hasSize(3);
            assertThat(group.node("n1").parts().execution().alarm().quarantines())
                    .isZero();
            assertThat(group.digestsAt(500L * rounds)).hasSize(1);
        }
    }

    @Test
    void aNodeDoesNotStartWithWhatItCannotRun() {
        assertThatThrownBy(() -> start(InstanceProfile.of("missing").in(SMALL)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("missing");
        assertThatThrownBy(() -> start(InstanceProfile.of("slow").in(SMALL)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("no such variant on the class path: application=ledger, variant=slow");
        assertThatThrownBy(() -> start(new InstanceProfile("plain", "", Map.of("made", "array"), SMALL)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("unknown setting: found=[made], accepted: mode");
        assertThatThrownBy(() -> start(new InstanceProfile("plain", "", Map.of("made", "array"), null)))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("unknown setting: found=[made], accepted: mode");
        assertThatThrownBy(() -> start(InstanceProfile.of("plain")
                        .in(new ProcessOptions(null, List.of(), List.of("echo", "hello"), ProcessOptions.NEVER))))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("instance=plain@echo");
        eventually("no process is left", () -> started().findAny().isEmpty());
    }

    private void start(InstanceProfile profile) throws Exception {
        try (TestGroup group =
                new TestGroup(directory, "plain").configure(config -> config.withInstances(List.of(profile)))) {
            group.start();
        }
    }

    private static void submit(GroupClient client, String text, int times) throws Exception {
        List<CompletableFuture<Result>> submitted = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            submitted.add(client.submit(input(text)));
        }
        for (CompletableFuture<Result> result : submitted) {
            result.get(30, TimeUnit.SECONDS);
        }
    }
}
