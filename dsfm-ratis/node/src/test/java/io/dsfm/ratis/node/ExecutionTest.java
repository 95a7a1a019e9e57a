package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.dsfm.ratis.LoggedLines;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.network.gateway.QueryTicket;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.support.thread.DutyThread;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What was executed before and is not in the log any more must not be seen, and no caller waits for a thread that has died. */
@Tag("slow")
final class ExecutionTest extends ExecutionFixture {

    /** After a task it looks twice for an entry, and sleeps if it was not woken meanwhile. */
    @Test
    void whatALeaderSendsWithoutEntriesWakesNoInstance() throws Exception {
        openSession();
        execution.onAppendEnded();
        Thread thread = Thread.getAllStackTraces().keySet().stream()
                .filter(candidate -> candidate.getName().equals("instance-0-" + PLAIN.variant()))
                .findAny()
                .orElseThrow();
        eventually(
                "the instance sleeps",
                () -> instance.progress().index() == 1 && thread.getState() == Thread.State.TIMED_WAITING);
        CountDownLatch isBusyWithTask = new CountDownLatch(1);
        CountDownLatch mayEnd = new CountDownLatch(1);
        CompletableFuture<Object> task = instance.execute(replica -> {
            isBusyWithTask.countDown();
            mayEnd.await();
            return replica;
        });
        isBusyWithTask.await();
        int before = looks.get();

        execution.onEntriesOf(1);
        mayEnd.countDown();
        task.get();

        eventually(
                "the instance sleeps again",
                () -> looks.get() >= before + 2 && thread.getState() == Thread.State.TIMED_WAITING);
        assertThat(looks.get()).isEqualTo(before + 2);
    }

    /**
     * What an instance has yet to do is what counts, not whether it was notified: one that was notified early, and found an entry not
     * readable yet, would otherwise sleep over it for a second.
     */
    @Test
    @Timeout(20)
    void whatALeaderSendsWithoutEntriesWakesAnInstanceThatIsBehind() throws Exception {
        openSession();
        for (long index = 2; index <= 41; index++) {
            InputBatch batch = InputBatch.of(1, index, index, List.of(), new byte[0]);
            log.entries.put(index, batch);
            execution.feed().onAppended(batch); // without waking the instance
            execution.onEntriesOf(1);

            long through = index;
            eventually("executed", () -> instance.progress().index() == through);
        }
    }

    @Test
    void aNewLeaderCommitsNothingThatGaveWayUnseenToEntriesWithoutInputs() throws Exception {
        openSession();
        submit(1, 2, 1);
        submit(1, 3, 2);
        awaitExecuted(3);
        // Another leader's configuration came in the place of one, this node's own after it.
        log.entries.tailMap(2L, true).clear();
        log.others.put(2L, 2L);
        log.others.put(3L, 3L);

        execution.onLeader(3, true);
        execution.release().onDurable(3, 3);
        drained();
        submit(3, 4, 1);
        checkpoint(3, 4);
        execution.release().onDurable(3, 4);

        eventually("what is in the log has left", () -> releasedSequence() > 0);
        assertThat(execution.release().released().index()).isEqualTo(4);
        assertThat(releasedSequence()).as("only that was executed").isEqualTo(1);
    }

    @Test
    void nothingOfTheStateBeforeLeavesAsCommittedWhenAnotherTakesItsPlace() throws Exception {
        openSession();
        submit(1, 2, 1);
        awaitExecuted(2);
        execution.onLeader(1, true);
        CompletableFuture<byte[]> held = execution.queries().query("", new byte[1], new QueryTicket());
        drainedTasks();
        drained();
        assertThat(held).as("its state may not be shown yet").isNotDone();
        Path snapshot = otherState();

        // The instance is long in reading it, while what it covers is known to be committed already.
        CountDownLatch isReading = new CountDownLatch(1);
        instance.execute(replica -> isReading.await(10, TimeUnit.SECONDS));
        feed.suspend();
        CompletableFuture<Void> restored = CompletableFuture.runAsync(() -> restore(snapshot));
        eventually("the feed continues after it", () -> feed.committed().index() == 280);
        drained();
        assertThat(releasedSequence()).isZero();
        assertThat(held).isNotDone();

        isReading.countDown();
        restored.get(10, TimeUnit.SECONDS);

        assertThatThrownBy(() -> held.get(10, TimeUnit.SECONDS)).hasCauseInstanceOf(RefusedException.class);
        assertThat(execution.release().released().index()).isEqualTo(280);
        execution.open();
        execution.onLeader(3, true);
        submit(3, 281, 1);
        checkpoint(3, 281);
        execution.onCommitted(new EntryId(3, 281));
        eventually("execution continues", () -> execution.release().released().index() == 281);
    }

    @Test
    @Timeout(60)
    void nobodyWaitsForAnInstanceThatHasDied() throws Exception {
        Path snapshot = otherState();
        dies = true;
        instance.execute(replica -> null);
        eventually("its thread ends", () -> instance.isEnded() && !failures.isEmpty());

        assertThatThrownBy(() -> restore(snapshot))
                .hasMessageContaining("cannot restore the snapshot")
                .hasMessageContaining("instance=0:plain");
        failures.clear();
    }

    @Test
    @Timeout(60)
    void nobodyWaitsForAnInstanceThatTheNodesEndLeavesBehind() throws Exception {
        Path snapshot = otherState();
        CountDownLatch isReading = new CountDownLatch(1);
        instance.execute(replica -> isReading.await(120, TimeUnit.SECONDS));
        feed.suspend();
        CompletableFuture<Void> restored = CompletableFuture.runAsync(() -> restore(snapshot));
        eventually("the feed continues after it", () -> feed.committed().index() == 280);

        execution.abort();
        try {
            assertThatThrownBy(() -> restored.get(30, TimeUnit.SECONDS))
                    .hasMessageContaining("cannot restore the snapshot")
                    .hasMessageContaining("instance=0:plain");
        } finally {
            isReading.countDown();
        }
    }

    @Test
    @Timeout(60)
    void nobodyWaitsForAReleaseThreadThatHasEnded() throws Exception {
        Path snapshot = otherState();
        execution.release().stop(10_000);

        assertThatThrownBy(() -> restore(snapshot)).hasMessageContaining("the release thread has stopped");
    }

    @Test
    @Timeout(60)
    void aReleaseThreadThatDoesNotStopIsLeftBehindAndNamedWithWhereItIs() throws Exception {
        CountDownLatch isStuck = new CountDownLatch(1);
        CountDownLatch isFree = new CountDownLatch(1);
        afterwards = () -> stick(isStuck, isFree);
        execution.onLeader(1, true);
        assertThat(isStuck.await(30, TimeUnit.SECONDS)).isTrue();
        try (LoggedLines logged = new LoggedLines(DutyThread.class, Level.WARN)) {
            execution.release().stop(50);

            assertThat(logged.lines())
                    .singleElement()
                    .asString()
                    .startsWith("abandoning a thread that did not stop: thread=release, waitedMillis=50, at:")
                    .contains("ExecutionTest.stick");
        } finally {
            isFree.countDown();
        }
    }

    private static void stick(CountDownLatch isStuck, CountDownLatch isFree) {
        if (Thread.currentThread().getName().equals("release")) {
            isStuck.countDown();
            try {
                isFree.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
