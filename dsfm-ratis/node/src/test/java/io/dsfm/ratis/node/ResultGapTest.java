package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.client.ResultStream;
import io.dsfm.ratis.client.StreamEndedException;
import io.dsfm.ratis.client.StreamOptions;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.release.stream.StreamAgent;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Results that are missing from a node's disk are refilled, or else read from another node. */
@Tag("slow")
@Timeout(120)
final class ResultGapTest {

    /** Four results in memory, and ten to a file. */
    private static final NodeConfig.Stream SMALL = new NodeConfig.Stream(4, 1 << 20, 160, 1 << 20, TestGroup.TIMEOUT);

    @TempDir
    private Path directory;

    @Test
    void theLogStaysUntilAFailedDiskHasTheResultsAgain() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").with(SMALL).start()) {
            submit(group, 10);
            Path obstacle = Files.createDirectories(file("n1", 11).resolve("obstacle"));
            for (int i = 0; i < 3; i++) {
                submit(group, 10);
                group.node("n1").snapshot().join();
            }
            assertThat(stream(group, "n1").needsLog()).isTrue();
            assertThat(group.snapshotStore("n1").list()).hasSize(3);

            FileTree.delete(obstacle.getParent());

            eventually("the results are refilled", () -> !stream(group, "n1").needsLog());
            group.stop("n1");
            group.start("n1");
            assertReads(group, "n1", 1, 40);
            assertThat(stream(group, "n1").gaps()).isZero();
        }
    }

    @Test
    void aSubscriberWaitsForTheReplayOfDamageThatItsReadFinds() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").with(SMALL).start()) {
            submit(group, 40);
            group.node("n1").snapshot().join();
            flip(file("n1", 11));

            assertReads(group, "n1", 1, 40);

            assertThat(group.status("n1").getMetricsOrThrow("disk.damagedFiles"))
                    .isEqualTo(1);
            assertThat(stream(group, "n1").gaps()).isZero();
        }
    }

    @Test
    void aGapBeforeTheLogSendsSubscribersToAnotherNodeUntilAllHaveIt() throws Exception {
        try (TestGroup group =
                new TestGroup(directory, "plain", "plain", "plain").with(SMALL).start()) {
            submit(group, 40);
            for (String node : List.of("n1", "n2", "n3")) {
                group.compact(node);
            }
            Files.write(file("n1", 11), new byte[100]);

            assertReads(group, "n1", 1, 40);
            eventually("n1 counts the gap", () -> stream(group, "n1").gaps() == 1);

            Files.write(file("n2", 11), new byte[100]);
            Files.write(file("n3", 11), new byte[100]);
            assertReads(group, "n1", 21, 40);
            assertThatThrownBy(() -> assertReads(group, "n1", 1, 40))
                    .isInstanceOfSatisfying(StreamEndedException.class, end -> {
                        assertThat(end.reason()).isEqualTo(StreamEndedException.Reason.TOO_OLD);
                        assertThat(end.resumeSequence()).isEqualTo(11);
                        assertThat(end.oldestSequence()).isEqualTo(21);
                    });

            group.stop("n1");
            group.start("n1");
            StreamAgent restarted = stream(group, "n1");
            restarted.scrub(bytes -> {});
            eventually("n1 gives the gap up again", () -> !restarted.needsLog());
            assertThat(restarted.read(11, 1).get()).isEmpty();
            assertThat(restarted.gaps()).as("gaps counted twice").isZero();
        }
    }

    @Test
    void aReplayThatHangsDoesNotHoldTheLogForGood() throws Exception {
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        try (TestGroup group = startWithHangingReplays(unblocked, Duration.ofSeconds(1))) {
            loseFile(group, 11);

            eventually("the gap is given up", () -> stream(group, "n1").gaps() == 1);
            assertThat(stream(group, "n1").needsLog()).isFalse();
        } finally {
            unblocked.complete(null);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 11})
    void aRestartDoesNotForgetAGap(long firstSequence) throws Exception {
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        try (TestGroup group = startWithHangingReplays(unblocked, Duration.ofMinutes(10))) {
            loseFile(group, firstSequence);

            group.stop("n1");
            group.start("n1");

            assertThat(stream(group, "n1").needsLog()).isTrue();
            eventually("the gap is found", stream(group, "n1")::hasOpenGaps);
        } finally {
            unblocked.complete(null);
        }
    }

    private TestGroup startWithHangingReplays(CompletableFuture<Void> unblocked, Duration stall) throws Exception {
        ForwardingProvider hanging = new ForwardingProvider(LedgerMachine.provider("plain")) {
            @Override
            public StateMachine create() {
                if (Thread.currentThread().getName().startsWith("result-replay")) {
                    unblocked.join();
                }
                return super.create();
            }
        };
        return new TestGroup(directory, "plain")
                .with(SMALL)
                .with(new StateMachineCatalog(List.of(hanging)))
                .with(new NodeConfig.Arbitration("earliest", NodeConfig.Dispute.HALT, stall))
                .start();
    }

    /** Leaves a gap before the snapshot, which the instances' own replay does not pass. */
    private void loseFile(TestGroup group, long firstSequence) throws Exception {
        submit(group, 40);
        group.node("n1").snapshot().join();
        Files.delete(file("n1", firstSequence));
        assertThat(stream(group, "n1").scrub(bytes -> {})).isOne();
    }

    private static void submit(TestGroup group, int count) {
        try (GroupClient client = group.client()) {
            for (int i = 0; i < count; i++) {
                client.submit(input("next")).join();
            }
        }
    }

    private static void assertReads(TestGroup group, String node, long from, long through) throws Exception {
        try (ResultStream results = ResultStream.open(
                StreamOptions.builder(List.of(group.config(node).self().clientAddress()))
                        .from(from)
                        .build())) {
            for (long sequence = from; sequence <= through; sequence++) {
                assertThat(results.take(TestGroup.TIMEOUT))
                        .extracting("sequence")
                        .isEqualTo(sequence);
            }
        }
    }

    private static StreamAgent stream(TestGroup group, String node) {
        return group.node(node).parts().execution().stream();
    }

    private Path file(String node, long firstSequence) {
        return directory.resolve(node).resolve("stream").resolve("%019d.results".formatted(firstSequence));
    }

    private static void flip(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }
}
