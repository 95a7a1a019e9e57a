package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.LedgerMachine.input;
import static io.dsfm.ratis.node.TestGroup.eventually;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.config.NodeConfig.Release;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.raft.log.SegmentLog;
import io.dsfm.ratis.support.disk.SmallFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A hung disk blocks every write of a node's log and vote. */
@Tag("slow")
@Timeout(180)
final class HungDiskTest {

    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @TempDir
    private Path directory;

    private final Map<String, CompletableFuture<Void>> hung = new ConcurrentHashMap<>();
    private TestGroup group;

    @BeforeEach
    void connectTheDisks() {
        group = new TestGroup(directory, "plain", "plain", "plain");
        CodeInjectionForTesting.put(SegmentLog.DISK_HOOK, (node, other, more) -> {
            hung.getOrDefault(String.valueOf(node), CompletableFuture.completedFuture(null))
                    .join();
            return true;
        });
    }

    @AfterEach
    void close() {
        CodeInjectionForTesting.remove(SegmentLog.DISK_HOOK);
        NODES.forEach(this::heal);
        group.close();
    }

    @ParameterizedTest
    @CsvSource({"COMMITTED, true", "LOCAL, false"})
    void aLeaderStepsAsideAndRecoversWithItsDisk(Release level, boolean canTransfer) throws Exception {
        group.with(level).withElectionMax(Duration.ofSeconds(2)).start();
        try (GroupClient client = group.client()) {
            client.submit(input("before")).get();
            String leader = group.awaitLeader();
            group.partition()
                    .failRequests((from, to, message, body) ->
                            message == PeerMessage.START_LEADER_ELECTION && !canTransfer ? "lost" : null);
            group.partition().refusePreVotesAt(node -> false);

            hang(leader);
            client.submit(input("during")).get();

            group.awaitLeaderOtherThan(leader);
            long sequence = client.submit(input("after")).get().sequence();
            assertThat(group.status(leader).getWaitReason()).isEqualTo("disk_stalled");
            assertThat(group.node(leader).isFitToLead()).isFalse();

            heal(leader);
            eventually("the former leader is ready", group.node(leader)::isReady);
            assertThat(group.digestsAt(sequence))
                    .containsOnly(group.digestsAt(sequence).get(0));
        }
    }

    @Test
    @Tag("extended")
    void aLeaderStaysIfAllDisksHangAndIsNotReadyUntilItCanCommit() throws Exception {
        group.with(Release.COVERED).start();
        try (GroupClient client = group.client()) {
            client.submit(input("before")).get();
            String leader = group.awaitLeader();
            long term = group.status(leader).getTerm();

            NODES.forEach(this::hang);
            client.submit(input("in memory")).get();
            NODES.forEach(node -> awaitReason(node, "disk_stalled"));
            heal(leader);
            awaitReason(leader, "release_stalled");
            NODES.forEach(this::heal);

            NODES.forEach(node -> awaitReason(node, ""));
            assertThat(group.status(leader).getTerm()).isEqualTo(term);
        }
    }

    @Test
    void aFollowerThatCannotStoreItsVoteHoldsUpNeitherTheOthersNorItsStatus() throws Exception {
        group.start();
        try (GroupClient client = group.client()) {
            client.submit(input("before")).get();
            group.awaitCaughtUp();
            List<String> followers = group.othersThan(group.awaitLeader());
            String victim = followers.get(0);

            hang(victim);
            group.lead(followers.get(1));
            client.submit(input("after")).get();

            awaitReason(victim, "disk_stalled");
            heal(victim);
            awaitReason(victim, "");
        }
    }

    /** Opening a named pipe blocks until somebody reads it. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aHungWriteOfASmallFileDoesNotStopTheTicks() throws Exception {
        group.start();
        group.lead("n1");
        Path file = SmallFile.PEER_FEATURES.in(directory.resolve("n3"));
        eventually("n3 has recorded the members' features", () -> Files.exists(file));
        group.stop("n3");
        Files.delete(file);
        Path pipe = Path.of(file + DurableFile.TEMP_SUFFIX);
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();

        var ticker = group.start("n3").parts().group().peers().ticker;
        try {
            eventually(
                    "the write has begun",
                    () -> Thread.getAllStackTraces().values().stream()
                            .flatMap(Arrays::stream)
                            .anyMatch(frame -> frame.getClassName().endsWith(".FeatureSupport")
                                    && frame.getMethodName().equals("write")));
            long ticks = ticker.ticks();
            eventually("the ticks continue", () -> ticker.ticks() > ticks + 10);
        } finally {
            FileChannel reader = FileChannel.open(pipe, READ, WRITE);
            Files.delete(pipe);
            reader.close();
        }
    }

    private void awaitReason(String node, String reason) {
        eventually(
                node + " has the wait reason '" + reason + "'",
                () -> group.status(node).getWaitReason().equals(reason));
    }

    private void hang(String node) {
        hung.put(node, new CompletableFuture<>());
    }

    private void heal(String node) {
        hung.getOrDefault(node, new CompletableFuture<>()).complete(null);
    }
}
