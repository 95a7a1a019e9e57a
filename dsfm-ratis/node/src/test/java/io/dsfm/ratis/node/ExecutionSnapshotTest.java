package io.dsfm.ratis.node;

import static io.dsfm.ratis.node.TestGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.fault.recovery.InstanceLife.State;
import io.dsfm.ratis.node.release.TestExecution;
import io.dsfm.ratis.node.snapshot.DataVersion;
import io.dsfm.ratis.node.snapshot.LocalSnapshots;
import io.dsfm.ratis.node.snapshot.SnapshotLoader;
import io.dsfm.ratis.node.snapshot.Snapshots;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotProblems;
import io.dsfm.ratis.stored.snapshot.SnapshotSource;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Snapshots that are taken or installed while the log and the instance change under them. */
@Tag("slow")
final class ExecutionSnapshotTest extends ExecutionFixture {

    private SnapshotStore store;
    /** Snapshots that are written, and wait until the test forces them to disk. */
    private final BlockingQueue<Runnable> seals = new LinkedBlockingQueue<>();
    /** Plays the group's coordination, which lets the node pause whenever it asks. */
    private final ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor();

    private Snapshots running;

    @AfterEach
    void stopSnapshots() {
        ticks.shutdownNow();
        running.close();
    }

    private void holdUntilReleased() {
        Semaphore released = new Semaphore(0);
        seals.add(released::release);
        released.acquireUninterruptibly();
    }

    @Test
    void aSnapshotOfTheStateBeforeIsNotPublishedWhenAnotherTakesItsPlace() throws Exception {
        Snapshots snapshots = snapshots();
        openSession();
        submit(1, 2, 1);
        awaitExecuted(2);
        CompletableFuture<Snapshots.Taken> taking = snapshots.take();
        drainedTasks();
        assertThat(taking).as("it waits for the commit").isNotDone();

        feed.suspend();
        restore(otherState());
        execution.open();
        submit(3, 281, 1);
        submit(3, 282, 2);
        execution.onCommitted(new EntryId(3, 281));
        execution.onCommitted(new EntryId(3, 282));
        awaitPublished(taking);

        assertThat(taking.join().stored().index()).isGreaterThanOrEqualTo(280);
    }

    @Test
    void anInterruptedCheckDoesNotMarkASnapshotAsDamaged() throws Exception {
        Snapshots snapshots = snapshots();
        openSession();
        awaitExecuted(1);
        CompletableFuture<Snapshots.Taken> taking = snapshots.take();
        execution.onCommitted(new EntryId(1, 1));
        awaitPublished(taking);

        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(store::findNewest).isInstanceOf(ClosedByInterruptException.class);
        } finally {
            Thread.interrupted();
        }

        assertThat(store.findNewest()).isEqualTo(taking.join().stored());
    }

    @Test
    void resultsLeaveWhileASnapshotWaitsForTheDiskAndItHasNoNameUntilThen() throws Exception {
        Snapshots snapshots = snapshots(this::holdUntilReleased);
        openSession();
        awaitExecuted(1);
        CompletableFuture<Snapshots.Taken> taking = takeUntilWritten(snapshots);

        submit(1, 2, 1);
        execution.onCommitted(new EntryId(1, 2));
        eventually("a result is released", () -> releasedSequence() == 1);
        drainedTasks();
        assertThat(store.directory().snapshots()).isEmptyDirectory();

        seals.remove().run();
        awaitPublished(taking);
        assertThat(taking.join().stored().index()).isEqualTo(1);
        SnapshotFile.verify(taking.join().stored().file());
    }

    @Test
    void aSnapshotIsTakenAgainIfItsEntriesAreTruncatedWhileItWaitsForTheDisk() throws Exception {
        Snapshots snapshots = snapshots(this::holdUntilReleased);
        openSession();
        submit(1, 2, 1);
        awaitExecuted(2);
        CompletableFuture<Snapshots.Taken> taking = takeUntilWritten(snapshots);

        log.entries.tailMap(2L, true).clear();
        submit(2, 2, 1);
        execution.onCommitted(new EntryId(2, 2));
        eventually("the other entry is executed", () -> instance.progress().term() == 2);
        seals.remove().run();

        eventually("it is written again", () -> !seals.isEmpty());
        seals.remove().run();
        awaitPublished(taking);
        assertThat(taking.join().stored().term()).isEqualTo(2);
    }

    @Test
    void aSnapshotIsTakenAgainIfItsInstanceIsRebuiltWhileItWaitsForTheDisk() throws Exception {
        Snapshots snapshots = snapshots(this::holdUntilReleased);
        openSession();
        awaitExecuted(1);
        CompletableFuture<Snapshots.Taken> taking = takeUntilWritten(snapshots);

        TestExecution.quarantine(execution, instance);
        eventually("it has stopped", () -> instance.state() == State.STOPPED);
        instance.rebuild(instance.life().status().required());
        eventually("it is trusted again", instance::isTrusted);
        seals.remove().run();

        eventually("it is written again", () -> !seals.isEmpty());
        assertThat(store.directory().snapshots()).isEmptyDirectory();
        seals.remove().run();
        awaitPublished(taking);
    }

    @Test
    void aSnapshotThatCannotBeForcedFailsAndTheNextOneIsTaken() throws Exception {
        Snapshots snapshots = snapshots(this::holdUntilReleased);
        openSession();
        awaitExecuted(1);
        CompletableFuture<Snapshots.Taken> failing = takeUntilWritten(snapshots);

        Files.delete(store.directory().temporary().resolve("snapshot.1_1.1.aside"));
        seals.remove().run();

        eventually("it has failed", failing::isDone);
        assertThatThrownBy(failing::join).hasCauseInstanceOf(IOException.class);
        CompletableFuture<Snapshots.Taken> next = takeUntilWritten(snapshots);
        seals.remove().run();
        awaitPublished(next);
        assertThat(next.join().stored().index()).isEqualTo(1);
    }

    @Test
    void aSnapshotByOneThatHasYetToReturnFromATruncationIsNotPublished() throws Exception {
        Snapshots snapshots = snapshots();
        openSession();
        submit(1, 2, 1);
        awaitExecuted(2);
        CountDownLatch isBusy = new CountDownLatch(1);
        instance.execute(replica -> isBusy.await(10, TimeUnit.SECONDS));
        // Another entry takes the place of what was executed, while the instance has the snapshot before it.
        log.entries.tailMap(2L, true).clear();
        submit(2, 2, 1);
        CompletableFuture<Snapshots.Taken> taking = snapshots.take();
        isBusy.countDown();
        execution.onCommitted(new EntryId(2, 2));
        awaitPublished(taking);
        eventually(
                "it has returned, and executed the other",
                () -> instance.progress().term() == 2);

        // While it returned there may have been nothing to take one of.
        CompletableFuture<Snapshots.Taken> taken = taking.isCompletedExceptionally() ? snapshots.take() : taking;
        awaitPublished(taken);
        assertThat(taken.join().stored().term()).isEqualTo(2);
    }

    @Test
    void aFetchedSnapshotIsPublishedOnlyIfItsOutputsAreThisNodesResults() throws Exception {
        Snapshots snapshots = snapshots();
        openSession();
        submit(1, 2, 1);
        execution.onCommitted(new EntryId(1, 2));
        eventually("the result is stored", () -> execution.stream().isStored(1));

        assertThat(isRejected(snapshots, "other")).isTrue();
        assertThat(store.directory().snapshots()).isEmptyDirectory();
        assertThat(store.directory().temporary()).isEmptyDirectory();

        assertThat(isRejected(snapshots, "input")).isFalse();
        assertThat(store.latestIndex()).isEqualTo(2);
    }

    @Test
    void aRequestDoesNotWaitForEntriesThatWereTruncated() throws Exception {
        Snapshots snapshots = snapshots();
        openSession();
        submit(1, 2, 1);
        submit(1, 3, 2);
        awaitExecuted(3);
        CompletableFuture<Snapshots.Taken> taking = snapshots.take();

        log.entries.tailMap(2L, true).clear();
        submit(2, 2, 1);
        execution.onCommitted(new EntryId(2, 2));

        awaitPublished(taking);
        assertThat(taking.join().stored().entry()).isEqualTo(new EntryId(2, 2));
    }

    /** Fetches the snapshot of a node that has executed the log as if its one input were this one. */
    private boolean isRejected(Snapshots snapshots, String input) {
        Replica other = new Replica(PLAIN.create(), 1 << 10);
        other.execute(log.entries.get(1L), outcome -> {});
        byte[] payload = LedgerMachine.input(input);
        Input submit =
                new Input.Submit(CLIENT, 1, 1, 0, false, 0, payload.length, ReleaseLevel.LOCAL, Owner.NONE, null, "");
        other.execute(InputBatch.of(1, 2, 2, List.of(submit), payload), outcome -> {});
        AtomicBoolean isRejected = new AtomicBoolean();
        snapshots.fetch(new SnapshotSource() {
            @Override
            public String node() {
                return "n2";
            }

            @Override
            public EntryId entry() {
                return new EntryId(1, 2);
            }

            @Override
            public long sizeBytes() {
                return 0;
            }

            @Override
            public void copyTo(OutputStream out) throws IOException {
                SnapshotFile.write(directory.resolve(input), IDENTITY, other::writeSnapshot);
                Files.copy(directory.resolve(input), out);
            }

            @Override
            public void reject() {
                isRejected.set(true);
            }
        });
        eventually("the fetch has ended", snapshots::isIdle);
        return isRejected.get();
    }

    /** Ratis reports entries immediately and the snapshot only once it is installed, and waits for neither. */
    @Test
    void whatComesWhileAnInstalledSnapshotIsLoadedIsExecutedBehindIt() throws Exception {
        snapshots();
        openSession();
        awaitExecuted(1);
        SnapshotLoader loader = loader();

        loader.onInstalling();
        Files.move(otherState(), store.directory().snapshots().resolve("snapshot.2_280"));
        log.entries.clear();
        log.start = 281;
        execution.open(); // as every append does
        submit(3, 281, 1);
        drainedTasks();
        drainedTasks(); // between the two the instance looks for an entry
        assertThat(instance.progress().index())
                .as("it does not fit on the state before")
                .isEqualTo(1);
        loader.loadInstalled(loaded -> {});
        awaitExecuted(281);
        execution.open(); // as every append does
        submit(3, 282, 2);
        execution.onCommitted(new EntryId(3, 281));
        execution.onCommitted(new EntryId(3, 282));

        eventually("both have left", () -> execution.release().released().index() == 282);
        assertThat(releasedSequence()).isEqualTo(2);
    }

    /** Ratis keeps a log that is longer than the snapshot, whosever entries it has. */
    @Test
    void aLogWithOtherEntriesThanAnInstalledSnapshotEndsTheNode() throws Exception {
        snapshots();
        SnapshotLoader loader = loader();
        loader.onInstalling();
        Files.move(otherState(), store.directory().snapshots().resolve("snapshot.2_280"));
        log.others.put(280L, 1L);

        assertThatThrownBy(() -> loader.loadInstalled(loaded -> {}))
                .hasMessageContaining("index=280, term=1, snapshot's term=2");
        assertThat(failures).hasSize(1);
        failures.clear();
    }

    private SnapshotLoader loader() {
        return new SnapshotLoader(
                execution,
                store,
                new LocalSnapshots(execution, store, anyVersion -> 0, LocalSnapshots.Conditions.DEFAULT),
                () -> {},
                () -> {},
                (what, cause) -> failures.add(what));
    }

    private CompletableFuture<Snapshots.Taken> takeUntilWritten(Snapshots snapshots) {
        CompletableFuture<Snapshots.Taken> taking = snapshots.take();
        eventually("it is written", () -> !seals.isEmpty());
        return taking;
    }

    private static void awaitPublished(CompletableFuture<Snapshots.Taken> taking) {
        eventually("the snapshot is taken", taking::isDone);
    }

    private Snapshots snapshots() throws IOException {
        return snapshots(() -> {});
    }

    private Snapshots snapshots(Runnable beforeSeal) throws IOException {
        execution.stream().start();
        store = new SnapshotStore(new RaftDirectory(directory.resolve("raft")), IDENTITY);
        store.open();
        running = new Snapshots(
                NodeConfig.Snapshots.DEFAULT,
                store,
                new LocalSnapshots(execution, store, anyVersion -> 0, LocalSnapshots.Conditions.DEFAULT),
                execution,
                new DataVersion(store, directory, 1),
                new NoLog(),
                new SnapshotProblems(),
                beforeSeal);
        var unused = ticks.scheduleWithFixedDelay(
                () -> {
                    running.tick();
                    if (running.waitingIndex() != Snapshots.NONE) {
                        running.pause(0, false);
                    }
                },
                0,
                1,
                TimeUnit.MILLISECONDS);
        return running;
    }
}
