package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InterruptedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test's thread plays the log worker. */
@Timeout(60)
final class ReplyExecutorTest {

    private final ReplyExecutor executor = new ReplyExecutor();

    @AfterEach
    void shutDown() {
        executor.shutdown();
    }

    @Test
    void theLogWorkerRunsItsOwnTask() {
        executor.onFlushed();

        assertThat(submit()).isCompletedWithValue(Thread.currentThread());
    }

    @Test
    void otherTasksRunOnThePool() throws Exception {
        assertThat(submit().get()).isNotSameAs(Thread.currentThread());
    }

    @Test
    void aShutdownEndsATaskThatWaitsForAnotherNode() throws Exception {
        Future<?> asking = executor.submit(() -> PeerServerRpc.await(new CompletableFuture<>()));

        executor.shutdown();

        assertThatThrownBy(asking::get).hasCauseInstanceOf(InterruptedIOException.class);
    }

    private CompletableFuture<Thread> submit() {
        return CompletableFuture.supplyAsync(Thread::currentThread, executor);
    }
}
