package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.NodeConfig.Timeouts;
import io.dsfm.ratis.node.group.election.FirstElection;
import io.dsfm.ratis.raft.RaftStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
final class FirstElectionTest {
    private static final Timeouts NEVER = Timeouts.DEFAULT.withElection(Duration.ofMinutes(1), Duration.ofMinutes(2));
    private static final Set<Long> FOUNDERS = Set.of(1L, 2L, 3L);

    @TempDir
    private Path directory;

    @Test
    void theFirstFounderWinsWithoutATimeoutAndNobodyDeposesIt() throws Exception {
        try (TestGroup group =
                new TestGroup(directory, "plain", "plain", "plain").with(NEVER).start()) {
            List<NodeParts> nodes = Stream.of("n1", "n2", "n3")
                    .map(node -> group.node(node).parts())
                    .toList();
            TestGroup.eventually("all nodes can vote", () -> nodes.stream().allMatch(FirstElectionTest::canVote));

            TestGroup.eventually("all nodes know a leader", () -> {
                tick(nodes.get(0), 1, NEVER);
                tick(nodes.get(1), 2, Timeouts.DEFAULT);
                tick(nodes.get(2), 1, Timeouts.DEFAULT);
                return nodes.stream().allMatch(node -> node.log().leaderId() != null);
            });
            tick(nodes.get(0), 1, Timeouts.DEFAULT);

            assertThat(nodes.get(0).log().role()).isEqualTo(RaftStatus.Role.FOLLOWER);
            assertThat(group.awaitLeader()).isEqualTo("n3");
        }
    }

    private static boolean canVote(NodeParts node) {
        return node.group().join().isParticipating()
                && node.group().peers().membership.shouldCampaign()
                && Stream.of("n1", "n2", "n3")
                                .filter(node.surroundings().network()::isConnected)
                                .count()
                        >= 2;
    }

    private static void tick(NodeParts node, long directoryId, Timeouts timeouts) {
        FirstElection election = new FirstElection();
        election.onFounded(directoryId, FOUNDERS, timeouts);
        try {
            election.onTick(node.log().elections());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
