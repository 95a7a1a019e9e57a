package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.raft.Raft;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every query waits at the read barrier for a quorum of its own. */
@Tag("slow")
final class IsolatedLeaderTest {

    @Test
    void letsNoQueryPassAlthoughItsCommitIndexWasConfirmedBefore(@TempDir Path directory) throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain", "plain", "plain").start()) {
            group.awaitCaughtUp();
            String leader = group.awaitLeader();
            Raft log = group.node(leader).parts().log();
            assertThat(log.readBarrier()).succeedsWithin(TestGroup.TIMEOUT);
            group.isolate(leader);

            CompletableFuture<Void> barrier = log.readBarrier();
            group.awaitLeaderOtherThan(leader);
            group.heal();

            assertThat(barrier).as("a stale read").failsWithin(TestGroup.TIMEOUT);
            assertThat(barrier).isCompletedExceptionally(); // and has not just timed out
        }
    }
}
