package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.TIMEOUT;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.Result;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Limits;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.stream.StreamResult;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The output limit on real nodes whose configurations differ and change. */
@Tag("slow")
@Timeout(240)
final class OversizedOutputTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final int LOW = 1_000;
    private static final int HIGH = 100_000;
    private static final int LARGE = 7 << 20;

    @TempDir
    private Path directory;

    @Test
    void aFallbackStaysTheResultWhateverTheNodesAreConfiguredWith() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "other", "plain")) {
            group.configure(config -> config.node().equals("n3") ? hosted(config) : config);
            group.with(limits(LOW)).start("n1");
            group.with(limits(HIGH)).start("n2");
            group.start("n3");
            group.lead("n1");
            eventually("the limit of n1 is logged", () -> loggedBytes(group, "n1") == LOW);
            try (GroupClient client = group.client()) {
                assertThat(room(client)).isEqualTo(LOW);
                Result fallback = client.submit(input("guarded 5000")).join();
                assertThat(fallback.reply()).isEmpty();
                assertThat(fallback.events()).isEmpty();
                assertSameState(group, 2);

                group.compact("n2");
                for (String node : NODES) {
                    group.stop(node);
                    group.start(node);
                }
                assertSameState(group, 2);
                eventually("the raised limit is logged", () -> loggedBytes(group, group.awaitLeader()) == HIGH);
                assertThat(room(client)).isEqualTo(HIGH);
                assertThat(client.submit(input("guarded 5000")).join().events()).hasSize(2);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("extended")
    void aStoppedGroupContinuesOnceTheLimitIsRaised(boolean isHosted) throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "other", "plain")
                        .configure(config -> isHosted ? hosted(config) : config)
                        .with(limits(LOW))
                        .start();
                GroupClient client = group.client()) {
            client.submit(input("guarded 5000")).join();
            CompletableFuture<Result> oversized = client.submit(input("long 5000"));
            for (String node : NODES) {
                eventually(node + " has stopped", () -> hasStopped(group, node));
            }

            group.with(limits(HIGH));
            for (String node : NODES) {
                group.stop(node);
                group.start(node);
            }

            assertThat(oversized)
                    .succeedsWithin(TIMEOUT)
                    .extracting(Result::sequence)
                    .isEqualTo(2L);
            assertThat(client.submit(input("long 5000")).join().sequence()).isEqualTo(3);
            assertSameState(group, 3);

            group.stop("n2");
            group.with(limits(LOW)).start("n2");
            assertSameState(group, 3);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUpgradedGroupKeepsItsWayBackUntilAFallbackNeedsTheLimit(boolean isHosted) throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "other", "plain")
                .configure(config -> isHosted ? hosted(config) : config)
                .with(limits(LOW))) {
            group.partition().withoutAudiences.addAll(NODES);
            group.start();
            try (GroupClient client = group.client()) {
                client.submit(input("guarded 5")).join();
                for (String node : NODES) {
                    group.stop(node);
                    group.partition().withoutAudiences.remove(node);
                    group.start(node);
                    group.awaitCaughtUp();
                }
                client.submit(input("guarded 5")).join();
                assertThat(loggedBytes(group, group.awaitLeader())).isZero();

                assertThat(client.submit(input("guarded 5000")).join().events()).hasSize(2);

                eventually("the limit is logged", () -> loggedBytes(group, group.awaitLeader()) == LOW);
                Result fallback = client.submit(input("guarded 5000")).join();
                assertThat(fallback.events()).isEmpty();
                assertSameState(group, fallback.sequence());
            }
        }
    }

    @Test
    void declaredLargeOutputsReachTheSenderAndASubscriber() throws Exception {
        StateMachineCatalog declaring =
                new StateMachineCatalog(List.of(new ForwardingProvider(LedgerMachine.provider("plain")) {
                    @Override
                    public int outputBytes(int version) {
                        return 8 << 20;
                    }
                }));
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain")
                        .with(declaring)
                        .configure(config -> config.node().equals("n3") ? hosted(config) : config)
                        .start();
                GroupClient client = group.client()) {
            submitLarge(client, 6);
            String leader = group.awaitLeader();
            group.stop(leader);
            submitLarge(client, 2);
            group.start(leader);
            assertSameState(group, 8);

            StreamOptions options = StreamOptions.builder(
                            List.of(group.config(leader).self().clientAddress()))
                    .group("test")
                    .from(1)
                    .build();
            try (ResultStream stream = ResultStream.open(options)) {
                for (int sequence = 1; sequence <= 8; sequence++) {
                    StreamResult result = stream.take(TIMEOUT);
                    assertThat(result).as("%s", stream.lastFailure()).isNotNull();
                    assertThat(result.sequence()).isEqualTo(sequence);
                    assertThat(result.encoded().length).isGreaterThan(LARGE);
                }
            }
        }
    }

    /** Submits all inputs before it waits for the first result. */
    private static void submitLarge(GroupClient client, int count) {
        List<CompletableFuture<Result>> results = Stream.generate(() -> client.submit(input("long " + LARGE)))
                .limit(count)
                .toList();
        for (CompletableFuture<Result> result : results) {
            assertThat(result.join().events().size()).isEqualTo(1);
        }
    }

    private static int room(GroupClient client) {
        return ByteBuffer.wrap(client.submit(input("room")).join().reply()).getInt();
    }

    private static int loggedBytes(TestGroup group, String node) {
        return group.node(node).parts().execution().mostAdvanced().progress().outputBytes();
    }

    private static boolean hasStopped(TestGroup group, String node) {
        return group.node(node).parts().execution().instances().get(0).faults().current() != null;
    }

    private static void assertSameState(TestGroup group, long sequence) {
        List<Long> digests = group.digestsAt(sequence);
        assertThat(digests).hasSize(3).containsOnly(digests.get(0));
    }

    private static NodeConfig hosted(NodeConfig config) {
        ProcessOptions small = ProcessOptions.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m");
        return config.withInstances(List.of(config.instances().get(0).in(small)));
    }

    private static Limits limits(int outputBytes) {
        return new Limits(64 << 10, outputBytes, 1 << 20, 2_048, 4, 65_536, 65_536, 10_000, 16 << 20);
    }
}
