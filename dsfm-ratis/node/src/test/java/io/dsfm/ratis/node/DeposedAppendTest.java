package io.dsfm.ratis.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.raft.LogWriter.Appended;
import io.dsfm.ratis.raft.LogWriter.Fate;
import io.dsfm.ratis.raft.rpc.RatisState;
import io.dsfm.ratis.raft.server.RatisReplica;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(60)
final class DeposedAppendTest {
    @TempDir
    private Path directory;

    @Test
    void anAppendThatWaitsWhileItsLeaderStepsDownIsRejected() throws Exception {
        try (TestGroup group = new TestGroup(directory, "plain").start()) {
            RatisReplica log = group.node(group.awaitLeader()).parts().log();
            group.leaveElectionsToNodes(); // or the node could lead again before the append continues
            FutureTask<CompletableFuture<Appended>> append = new FutureTask<>(() -> log.append(new byte[0], false));
            Thread appender = new Thread(append);

            synchronized (log.division()) {
                appender.start();
                while (appender.isAlive() && appender.getState() != Thread.State.BLOCKED) {
                    Thread.onSpinWait();
                }
                RatisState.setElectionsPaused(log.division(), true);
                RatisState.stepDown(log.division(), log.term() + 1);
            }

            assertThat(append.get()).isCompletedWithValueMatching(outcome -> outcome.fate() != Fate.COMMITTED);
        }
    }
}
