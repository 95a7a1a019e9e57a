package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.raft.server.RatisReplica;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Ratis answers administrative requests under the division's lock, which a follow-up request needs on another thread. */
@Tag("slow")
@Timeout(120)
final class AdminRequestTest {

    @TempDir
    private Path directory;

    @Test
    void aMembershipChangeCanStartWhileTheFailureOfTheLastOneIsHandled() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start()) {
            RatisReplica log = group.node(group.awaitLeader()).parts().log();
            List<Member> voters = group.config("n1").members();
            Member silent = new Member("n2", HostPort.parse("127.0.0.1:1"), HostPort.parse("127.0.0.1:2"));

            CompletableFuture<Void> next = log.membership()
                    .change(voters, List.of(silent))
                    .exceptionallyCompose(failure -> {
                        assertThat(failure).hasCauseInstanceOf(TimeoutException.class);
                        return log.membership().describe(voters, List.of());
                    });

            next.get(30, TimeUnit.SECONDS);
            assertThat(log.membership().votersNext()).containsExactly("n1");
        }
    }

    @Test
    void aLeadershipTransferDoesNotCompleteUnderTheDivisionsLock() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start()) {
            group.awaitCaughtUp();

            TestGroup.eventually("a transfer succeeds", () -> {
                String leader = group.awaitLeader();
                NodeParts parts = group.node(leader).parts();
                CompletableFuture<Boolean> isLocked = parts.group()
                        .leadership()
                        .transfer(group.othersThan(leader).get(0))
                        .thenApply(done -> Thread.holdsLock(parts.log().division()));
                // Polling, because a thread that waits for a future may run its dependents itself.
                TestGroup.eventually("the transfer ends", isLocked::isDone);
                assertThat(isLocked.exceptionally(refused -> false)).isCompletedWithValue(false);
                return !isLocked.isCompletedExceptionally();
            });
        }
    }
}
