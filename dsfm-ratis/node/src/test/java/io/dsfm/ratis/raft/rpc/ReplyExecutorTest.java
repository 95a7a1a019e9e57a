package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The test's thread plays both the log worker and the event loop. */
@Timeout(60)
final class ReplyExecutorTest {

    private final Queue<Runnable> eventLoop = new ArrayDeque<>();
    private boolean mayBlock;
    private final ReplyExecutor executor = new ReplyExecutor(() -> mayBlock);

    @BeforeEach
    void connect() {
        executor.replyOn(eventLoop::add);
    }

    @AfterEach
    void shutDown() {
        executor.shutdown();
    }

    @Test
    void theLogWorkersTaskRunsOnTheEventLoop() {
        executor.onFlushed();
        CompletableFuture<Thread> ranOn = submit();
        assertThat(ranOn).isNotDone();

        eventLoop.remove().run();

        assertThat(ranOn).isCompletedWithValue(Thread.currentThread());
    }

    @Test
    void theEventLoopHandsItOnIfTheDiskHasFallenBehindMeanwhile() throws Exception {
        executor.onFlushed();
        CompletableFuture<Thread> ranOn = submit();

        mayBlock = true;
        eventLoop.remove().run();

        assertThat(ranOn.get()).isNotSameAs(Thread.currentThread());
    }

    @Test
    void otherTasksRunOnThePool() throws Exception {
        assertThat(submit().get()).isNotSameAs(Thread.currentThread());
        assertThat(eventLoop).isEmpty();
    }

    private CompletableFuture<Thread> submit() {
        return CompletableFuture.supplyAsync(Thread::currentThread, executor);
    }
}
