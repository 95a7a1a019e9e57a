package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.Decisions;
import io.dsfm.ratis.core.fault.recovery.Backoff;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.raft.segment.DamagedSegmentException;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.stored.snapshot.WriteControl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the states that have lost a dispute, and the log that reproduces them, before they are replaced.
 *
 * <p>Threading: any thread. A worker writes each record.
 *
 * <p>Failure: a record that fails or takes too long is given up, because recovery waits for it.
 */
final class Evidence {

    private static final Logger LOG = LoggerFactory.getLogger(Evidence.class);
    private static final long WRITE_SECONDS_MAX = 30;

    private final Execution execution;
    private final SnapshotFile.Identity identity;
    private final EvidenceStore store;
    private final Executor workers;
    private final Backoff backoff = new Backoff();
    /** By instance: its number of rebuilds when its state was last considered. */
    private final long[] consideredAt;

    private CompletableFuture<Boolean> writing = CompletableFuture.completedFuture(true);

    Evidence(Execution execution, SnapshotStore snapshots, Executor workers) {
        this.workers = workers;
        this.execution = execution;
        this.identity = snapshots.identity();
        this.store = new EvidenceStore(snapshots);
        consideredAt = new long[execution.instances().size()];
        Arrays.fill(consideredAt, -1);
    }

    /** Starts a record if there are new losers. Their states may be replaced once the result completes, which it always does normally. */
    synchronized CompletableFuture<Boolean> keep() {
        if (!writing.isDone()) {
            return writing;
        }
        boolean isReplay = execution.release().checkpoints().hasLostChoice();
        List<Instance> losers = losers(isReplay);
        losers.forEach(each -> consideredAt[each.ordinal()] = each.rebuilds());
        long nowNanos = System.nanoTime();
        if (!losers.isEmpty() && (isReplay || backoff.isDue(nowNanos))) {
            backoff.onAttempt(nowNanos, nowNanos);
            WriteControl control = new WriteControl(false);
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            var unused = done.thenRun(control::cancel);
            writing = done.completeOnTimeout(false, WRITE_SECONDS_MAX, TimeUnit.SECONDS);
            workers.execute(() -> done.complete(tryWrite(losers, control)));
        }
        return writing;
    }

    /** Whether {@link #keep} has work to start or to finish. */
    synchronized boolean isUnsaved() {
        return !writing.isDone()
                || !losers(execution.release().checkpoints().hasLostChoice()).isEmpty();
    }

    /** Gives up the record in progress. */
    synchronized void cancel() {
        writing.complete(false);
    }

    private List<Instance> losers(boolean isReplay) {
        return execution.instances().stream()
                .filter(each -> consideredAt[each.ordinal()] != each.rebuilds() && !execution.isUnloaded())
                .filter(each -> isReplay ? !isChosen(each) : isOutvoted(each))
                .toList();
    }

    private boolean isOutvoted(Instance instance) {
        return instance.life().hasDisagreed() && !execution.release().dissents().isOpen(instance);
    }

    private boolean isChosen(Instance instance) {
        List<Decisions.Choice> choices = execution.feed().decisions().choices();
        return execution.release().dissents().open().stream()
                .filter(dissent -> dissent.instance() == instance.ordinal())
                .anyMatch(dissent ->
                        choices.stream().anyMatch(choice -> choice.chosen().equals(dissent.own())));
    }

    private boolean tryWrite(List<Instance> losers, WriteControl control) {
        LongSummaryStatistics indices =
                losers.stream().mapToLong(each -> each.progress().index()).summaryStatistics();
        long lastIndex = Math.max(indices.getMax(), execution.feed().committed().index());
        try {
            Path record = store.create(indices.getMin(), lastIndex, losers.size(), control);
            for (Instance loser : losers) {
                Path file = record.resolve("instance-" + loser.ordinal() + ".snapshot");
                if (!Files.exists(file)) {
                    writeState(loser, file, control);
                }
            }
            LOG.warn(
                    "kept the evidence of a lost dispute; reproduce it with 'dsfm replay': directory={}, instances={}",
                    record,
                    losers);
            return true;
        } catch (IOException | DamagedDataException | DamagedSegmentException | RuntimeException e) {
            LOG.warn("cannot keep the evidence of a lost dispute: instances={}, {}", losers, e.toString());
            return false;
        }
    }

    private void writeState(Instance loser, Path file, WriteControl control) throws IOException {
        CompletableFuture<Boolean> written = loser.execute(replica -> {
            if (!control.isCancelled()) {
                SnapshotFile.writeUnforced(file, identity.with(replica.version()), replica::writeSnapshot, control);
            }
            return true;
        });
        try {
            JobSteps.await(written, () -> control.isCancelled() || loser.isEnded());
        } catch (IOException e) {
            Files.deleteIfExists(file);
            LOG.warn("cannot save a losing state, keeping only its log: instance={}, {}", loser, e.getMessage());
        }
    }
}
