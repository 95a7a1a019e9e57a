package io.dsfm.ratis.node.warmup;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.cluster.Certificates;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.tls.NodeTls;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class WarmUpTest {

    @TempDir
    private Path directory;

    @Test
    void runsItsRoundsAndLeavesNothingBehind() throws Exception {
        Path scratch = directory.resolve("scratch");
        Set<Thread> before = Thread.getAllStackTraces().keySet();

        int rounds = WarmUp.run(scratch, Duration.ofSeconds(60), Duration.ZERO, null);

        assertThat(rounds).isEqualTo(7);
        assertThat(scratch).doesNotExist();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (!before.contains(thread) && thread.getName().startsWith("dsfm-io")) {
                thread.join(30_000); // an event loop reports its termination before its thread exits
                assertThat(thread.isAlive()).as(thread.getName()).isFalse();
            }
        }
    }

    @Test
    void everyNodeLeadsOnceAndOneIsLostHoweverLittleTimeThereIs() throws Exception {
        assertThat(WarmUp.run(directory.resolve("scratch"), Duration.ofMillis(1), Duration.ZERO, null))
                .isGreaterThanOrEqualTo(4);
    }

    @Test
    void aTrainingAlsoWorksForSomeTime() throws Exception {
        long startNanos = System.nanoTime();

        assertThat(WarmUp.train(directory.resolve("scratch"), Duration.ofMillis(1), Duration.ofSeconds(2), null))
                .as("four rounds at each of two release levels")
                .isEqualTo(8);
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofSeconds(2));
    }

    @Test
    void runsWithTheTlsOfTheNodeThatItIsFor() throws Exception {
        NodeConfig config = configWithTls();
        NodeTls tls = NodeTls.load(config, "test").amongItself(config);

        assertThat(WarmUp.run(directory.resolve("scratch"), Duration.ofMillis(1), Duration.ZERO, tls))
                .isGreaterThanOrEqualTo(4);
    }

    /** Shows that the warm-up uses TLS at all: the node's certificate names none of its three nodes. */
    @Test
    @Tag("extended")
    void givesUpIfItsNodesRejectEachOthersCertificate() throws Exception {
        NodeTls tls = NodeTls.load(configWithTls(), "test");

        assertThat(WarmUp.run(directory.resolve("scratch"), Duration.ofMillis(1), Duration.ZERO, tls))
                .isZero();
    }

    private NodeConfig configWithTls() {
        Certificates certificates = Certificates.in(directory.resolve("tls"));
        HostPort raft = new HostPort("db1.example.org", 7_001);
        HostPort client = new HostPort("localhost", 8_001);
        return new NodeConfig(
                        "orders",
                        "n1",
                        directory,
                        List.of(new NodeConfig.Member("n1", raft, client)),
                        "counter",
                        List.of("one"),
                        NodeConfig.Release.COMMITTED,
                        NodeConfig.Arbitration.DEFAULT,
                        NodeConfig.Timeouts.DEFAULT,
                        NodeConfig.Limits.DEFAULT,
                        NodeConfig.Snapshots.DEFAULT,
                        NodeConfig.SessionLimits.DEFAULT)
                .with(certificates.node("orders", "n1", NodeConfig.ClientCertificates.REQUIRED));
    }

    @Test
    void startsAgainWhenAnotherProcessTakesAPort() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<NodeConfig.Member> clashing = new ArrayList<>(WarmUp.members());
            NodeConfig.Member last = clashing.get(2);
            clashing.set(
                    2,
                    new NodeConfig.Member(
                            last.node(), last.raftAddress(), new HostPort("127.0.0.1", taken.getLocalPort())));
            Queue<List<NodeConfig.Member>> first = new ArrayDeque<>(List.of(clashing));
            WarmUp warmUp = new WarmUp(
                    directory.resolve("scratch"),
                    Duration.ofMillis(1),
                    Duration.ZERO,
                    NodeConfig.Release.COVERED,
                    null,
                    () -> first.isEmpty() ? WarmUp.members() : first.remove());

            assertThat(warmUp.run()).isPositive();
        }
    }

    @Test
    void aWarmUpThatFailsStopsNobody() throws Exception {
        Path file = Files.createFile(directory.resolve("file"));

        assertThat(WarmUp.run(file.resolve("below"), Duration.ofSeconds(60), Duration.ZERO, null))
                .isZero();
    }

    @Test
    void deletesWhatAnEarlierOneLeft() throws Exception {
        Path scratch = Files.createDirectories(directory.resolve("scratch/warm-up-1"));
        Files.writeString(scratch.resolve("left"), "over");

        assertThat(WarmUp.run(scratch.getParent(), Duration.ofMillis(1), Duration.ZERO, null))
                .isPositive();

        assertThat(scratch.getParent()).doesNotExist();
    }
}
