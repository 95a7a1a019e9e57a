package io.dsfm.ratis.stored.restore;

import io.dsfm.ratis.application.version.ProviderVersions;
import io.dsfm.ratis.core.base.machine.RestoreFailure;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.machine.WatchedInput;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.fault.recovery.Headway;
import io.dsfm.ratis.stored.replay.LimitFailures;
import io.dsfm.ratis.stored.replay.ReplayEngine;
import io.dsfm.ratis.stored.replay.ReplayWatch;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.support.disk.KeyFile;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The snapshot that a restore has written. The new group has no log, so this file is the only copy of its state. */
record WrittenSnapshot(Path file, SnapshotFile.Identity identity, StateMachineProvider writer) {
    private static final Logger LOG = LoggerFactory.getLogger(WrittenSnapshot.class);

    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * Returns if another variant restores the file. Otherwise the writer must restore it, and at most one other variant may refuse
     * it, since a single refusal may be that reader's fault.
     *
     * @param readers one build of each other variant
     * @param timeout how long one of those may read nothing before it is left behind
     */
    void requireRestores(List<StateMachineProvider> readers, Duration timeout) throws RestoreException {
        if (!writer.callTimeLimit().isZero()) {
            return; // a service has no snapshot code of its own
        }
        Optional<Throwable> own = refusalOf(writer, () -> {});
        if (own.isEmpty() && readers.size() < 2) {
            return;
        }
        List<String> refusals = new ArrayList<>();
        own.ifPresent(refusal -> refusals.add(describe(writer, refusal)));
        for (StateMachineProvider reader : readers) {
            try {
                Optional<Throwable> refusal = awaitRefusalOf(reader, timeout);
                if (refusal.isEmpty()) {
                    return;
                }
                boolean lacksHeap = refusal.get() instanceof OutOfMemoryError
                        && Restore.mayExceedHeap(file.toFile().length());
                if (!lacksHeap) {
                    refusals.add(describe(reader, refusal.get()));
                }
            } catch (CompletionException e) {
                LOG.warn("a variant cannot try the snapshot: variant={}, {}", reader.variant(), e.getMessage());
            }
        }
        if (own.isPresent() || refusals.size() >= 2) {
            throw refused(refusals);
        }
    }

    private RestoreException refused(List<String> refusals) {
        return RestoreException.ofWriter(writer, "it does not restore: " + String.join("; ", refusals));
    }

    private static String describe(StateMachineProvider reader, Throwable refusal) {
        return "reader=" + reader.variant() + ": " + RestoreFailure.describe(refusal) + LimitFailures.advice(refusal);
    }

    /** Throws a {@link CompletionException} if the reader gives no verdict. */
    private Optional<Throwable> awaitRefusalOf(StateMachineProvider reader, Duration timeout) {
        AtomicLong reads = new AtomicLong();
        CompletableFuture<Optional<Throwable>> verdict = CompletableFuture.supplyAsync(
                () -> refusalOf(reader, reads::incrementAndGet), task -> Daemons.start("trial-restore", task));
        Headway headway = new Headway();
        while (!verdict.isDone()) {
            if (headway.idleNanos(reads.get(), System.nanoTime()) > timeout.toNanos()) {
                verdict.completeExceptionally(new TimeoutException("it makes no progress"));
            }
            LockSupport.parkNanos(CHECK_NANOS);
        }
        return verdict.join();
    }

    /** Throws only if the machine cannot be created, or is not of the snapshot's jar. */
    private Optional<Throwable> refusalOf(StateMachineProvider reader, Runnable onRead) {
        Replica replica = new ProviderVersions(List.of(reader))
                .replica(identity.specificationVersion(), ReplayEngine.OUTPUT_BYTES_MAX, new KeyFile());
        ReplayWatch watch = ReplayWatch.current();
        try (replica) {
            SnapshotFile.read(file, identity, (version, in) -> {
                watch.enter();
                replica.restoreSnapshot(version, watch.excluding(new WatchedInput(in, bytes -> onRead.run())));
            });
            return Optional.empty();
        } catch (VersionException e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            return Optional.of(e);
        } finally {
            watch.leave();
        }
    }
}
