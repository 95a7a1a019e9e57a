package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.jar.Variants;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.fault.recovery.Backoff;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.raft.storage.SnapshotHandle;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.backup.Restorability;
import io.dsfm.ratis.stored.snapshot.SnapshotMark;
import io.dsfm.ratis.stored.snapshot.SnapshotProblems;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Checks the newest snapshot by restoring it in a {@link CheckProcess}, if the provider allows a second machine. The snapshot is
 * already published, so neither a result nor a rebuild waits for the check.
 *
 * <p>Threading: {@link #tick} on the tick thread, and the rest on any. Each check has its own thread.
 */
public final class SnapshotChecks implements Restorability {

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotChecks.class);

    /** After a check, the next waits this many times as long as it took. Snapshots in between stay untried. */
    private static final int REST_FACTOR = 10;

    /** About how long a check takes for each byte of a state on disk. */
    private static final long NANOS_PER_BYTE = 10;

    /** After so many refused snapshots in a row, the reader is more likely at fault than their writers. */
    private static final int REPLACEMENTS_MAX = 3;

    /** How long a backup waits for a check. Its client waits 30 seconds for the first bytes. */
    private static final long BACKUP_WAIT_NANOS = TimeUnit.SECONDS.toNanos(8);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Execution execution;
    private final Snapshots snapshots;
    private final SnapshotStore store;
    private final Retention retention;
    private final SnapshotProblems problems;
    private final CheckProcess process;
    private final RateLimitedWarning notice = new RateLimitedWarning();

    /** Spaces out the attempts at a snapshot whose check was inconclusive. */
    private final Backoff retries = new Backoff();

    private volatile @Nullable Thread thread;
    private volatile boolean isStopped;

    /** The last snapshot that a check has started on, and the last that every variant has refused. */
    private volatile @Nullable SnapshotHandle attempted;

    private volatile @Nullable SnapshotHandle refused;

    // Written by a check's thread, and read after it has ended.
    private long dueNanos = System.nanoTime();
    private boolean wasInconclusive;
    private int refusals;

    private boolean hasStarted;

    public SnapshotChecks(NodeConfig config, Execution execution, Snapshots snapshots, SnapshotProblems problems) {
        this.execution = execution;
        this.snapshots = snapshots;
        this.store = snapshots.store;
        this.retention = snapshots.retention;
        this.problems = problems;
        this.process = new CheckProcess(store, config, () -> isStopped);
    }

    public void tick() {
        start(false);
    }

    /** Returns whether a check is running. */
    private synchronized boolean start(boolean isUrgent) {
        Thread running = thread;
        if (running != null && running.isAlive()) {
            return true;
        }
        if (!hasStarted && !snapshots.isRestoring()) {
            hasStarted = true;
            restAfterStart();
        }
        SnapshotHandle latest = store.latest();
        if (latest == null
                || isStopped
                || !isDue(latest, isUrgent)
                || retention.isLatestKnown()
                || snapshots.isRestoring()) {
            return false;
        }
        attempted = latest;
        wasInconclusive = false;
        List<Build> readers = readers();
        if (readers.isEmpty()) {
            return false;
        }
        Thread started = Daemons.named("snapshot-check").newThread(() -> run(latest, readers));
        thread = started;
        started.start();
        return true;
    }

    /** Checking a state on disk writes all of it, which must not be the price of each restart. So a start counts as the end of a check. */
    private void restAfterStart() {
        if (execution.instances().stream().map(Instance::provider).anyMatch(Variants::isOnDisk)) {
            dueNanos = System.nanoTime() + REST_FACTOR * NANOS_PER_BYTE * store.latestBytes();
        }
    }

    private boolean isDue(SnapshotHandle latest, boolean isUrgent) {
        long nowNanos = System.nanoTime();
        boolean isRested = nowNanos - dueNanos >= 0;
        return latest.equals(attempted) ? wasInconclusive && isRested && retries.isDue(nowNanos) : isRested || isUrgent;
    }

    /** Returns one build for each variant that allows a check. */
    private List<Build> readers() {
        Map<String, Build> byVariant = new LinkedHashMap<>();
        for (Instance instance : execution.instances()) {
            Build build = new Build(instance.profile(), instance.provider());
            if (build.provider().allowsSecondMachine() && CheckProcess.canLoad(build)) {
                byVariant.putIfAbsent(build.provider().variant(), build);
            }
        }
        return List.copyOf(byVariant.values());
    }

    private void run(SnapshotHandle snapshot, List<Build> readers) {
        long startNanos = System.nanoTime();
        retention.onChecking(snapshot.name());
        try {
            check(snapshot, readers);
            retention.update();
        } catch (IOException e) {
            onInconclusive(e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            retention.onChecking(null);
            long nowNanos = System.nanoTime();
            boolean isReplacing = refusals > 0 && refusals <= REPLACEMENTS_MAX;
            dueNanos = nowNanos + (isReplacing ? 0 : REST_FACTOR * (nowNanos - startNanos));
            if (wasInconclusive) {
                retries.onAttempt(startNanos, nowNanos);
            }
        }
    }

    private void check(SnapshotHandle snapshot, List<Build> readers) throws IOException, InterruptedException {
        SnapshotName name = snapshot.name();
        SnapshotMark mark = SnapshotMark.of(name.file(), store.identity());
        Map<String, String> reasons = new LinkedHashMap<>();
        for (Build reader : readers) {
            if (mark == null || isStopped || store.restores().readersOf(mark) >= retention.readersNeeded()) {
                break;
            }
            CheckResult result = process.run(reader, name);
            if (!retention.has(mark)) {
                return; // it was replaced or deleted under the reader
            }
            String variant = reader.provider().variant();
            switch (result.kind()) {
                case RESTORED -> onRestored(mark, variant);
                case REFUSED -> reasons.put(variant, result.reason());
                case INCONCLUSIVE -> onInconclusive(result.reason());
            }
        }
        if (mark != null && !reasons.isEmpty()) {
            onRefused(snapshot, mark, reasons);
        }
    }

    private void onRestored(SnapshotMark mark, String variant) {
        LOG.info("a snapshot has passed its check: index={}, variant={}", mark.index(), variant);
        store.restores().onRestored(mark, variant);
        refusals = 0;
    }

    private void onInconclusive(String reason) {
        wasInconclusive = true;
        if (!isStopped) {
            notice.log(
                    LOG,
                    Level.INFO,
                    "inconclusive",
                    "cannot check a snapshot, so it is not known to restore: " + reason);
        }
    }

    private void onRefused(SnapshotHandle snapshot, SnapshotMark mark, Map<String, String> reasons) throws IOException {
        LOG.error(
                "a snapshot does not restore; check writeSnapshot and restoreSnapshot: index={}, reasons={}",
                mark.index(),
                reasons);
        problems.onCheckFailed();
        if (!reasons.keySet().containsAll(snapshots.variants.own())) {
            return;
        }
        refused = snapshot;
        refusals++;
        reasons.keySet().forEach(variant -> store.restores().onRefused(mark, variant));
        // A single variant would only write the same bytes again.
        if (snapshots.variants.areSeveral() && refusals <= REPLACEMENTS_MAX && snapshot.equals(store.latest())) {
            snapshots.replaceUnrestorable(snapshot.name());
        }
    }

    @Override
    public void awaitCheck() {
        long startNanos = System.nanoTime();
        while (start(true)
                && System.nanoTime() - startNanos < BACKUP_WAIT_NANOS
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(this, POLL_NANOS);
        }
    }

    @Override
    public boolean isKnown(SnapshotName snapshot) {
        return retention.isKnown(snapshot);
    }

    @Override
    public OptionalLong fallbackIndex() {
        SnapshotHandle latest = store.latest();
        boolean isInDoubt =
                retention.isHolding() || store.isLatestRefused() || latest != null && latest.equals(refused);
        return isInDoubt ? retention.knownIndex() : OptionalLong.empty();
    }

    /** Kills the check in progress, and waits a bounded time for that. */
    public void stop() throws InterruptedException {
        isStopped = true;
        Thread running = thread;
        if (running != null) {
            running.join(Snapshots.STOP_MILLIS);
        }
    }
}
