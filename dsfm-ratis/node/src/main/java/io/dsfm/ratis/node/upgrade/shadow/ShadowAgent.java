package io.dsfm.ratis.node.upgrade.shadow;

import io.dsfm.ratis.application.host.CounterexampleSearch;
import io.dsfm.ratis.application.host.JointHost;
import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.version.ComparedVersions;
import io.dsfm.ratis.application.version.Comparison;
import io.dsfm.ratis.application.version.Comparison.Progress;
import io.dsfm.ratis.application.version.Findings;
import io.dsfm.ratis.application.version.FindingsRecorder;
import io.dsfm.ratis.application.version.MinimalCounterexample;
import io.dsfm.ratis.application.version.SearchMain;
import io.dsfm.ratis.config.InstanceProfile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.node.instance.feed.EntryFeed;
import io.dsfm.ratis.node.instance.feed.LogPins;
import io.dsfm.ratis.proto.CandidateStatus;
import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.VersionComparison;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs one shadow. It executes the committed log at its own pace on both the group's version and the shadow's version,
 * and compares their outputs. It pins the log during a restore. If the log it needs was later
 * purged, it skips to the newest snapshot.
 *
 * <p>Both versions run in a {@link JointHost} if they can, and otherwise on {@link SeparateHosts}.
 *
 * <p>Threading: a dedicated thread; any thread may stop it and read its findings.
 *
 * <p>Failure: never affects the node. Errors are reported in {@link #status} and retried.
 */
public final class ShadowAgent {

    private static final Logger LOG = LoggerFactory.getLogger(ShadowAgent.class);
    /** How often an idle shadow checks for new entries. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long RETRY_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);
    private static final long STOP_MILLIS = 5_000;
    /** How often findings are saved. Later inputs are compared again after a restart. */
    private static final long SAVE_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** The save interval after a new difference. Short, because a restart from a newer snapshot would miss it. */
    private static final long SAVE_DIFFERENCE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** An entry that takes this long is reported as hung. State machine calls have their own, shorter timeout. */
    private static final long HANGING_NANOS = TimeUnit.MINUTES.toNanos(2);

    /** Waiting entries are passed on together, up to about this size. */
    private static final int RUN_BYTES = 512 << 10;

    private final NodeConfig config;
    private final Build next;
    private final String label;
    private final List<Build> installed;
    private final EntryFeed feed;
    private final LongSupplier finalIndex;
    private final SnapshotStore store;
    private final CounterexampleSearch search;
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private final Thread thread;
    private volatile boolean isStopped;

    /** Whether the group now runs the shadow's version, so that there is nothing left to compare. */
    private volatile boolean isInUse;
    /** The findings against the group's current version. */
    private volatile Findings findings;

    private InstanceProfile baseline;
    private ComparedVersions versions;
    private volatile @Nullable Comparison running;
    private volatile FindingsRecorder recorder;
    /** Whether the versions have failed to run in one process, for example because both load a native library. */
    private boolean needsSeparateHosts;

    private volatile Cursor cursor = new Cursor(0, 0, 0);
    private volatile String problem = "";
    /** The commit index at which the shadow last had nothing left to compare; -1 before that. */
    private volatile long caughtUpIndex = -1;
    /** When the current entry started executing; 0 between entries. */
    private volatile long busySinceNanos;

    /** A version change that the shadow has found in the log. It can start over only from a later snapshot. */
    private int switchedTo;

    private long switchedAfterSnapshot = Long.MIN_VALUE;

    private volatile @Nullable FindingsFile file;
    private long savedNanos = System.nanoTime();
    private VersionComparison saved = VersionComparison.getDefaultInstance();

    /** The last compared or skipped entry, and the shadow's heap usage at that point. */
    private record Cursor(long index, long sequence, int heapPercent) {}

    /**
     * Creates a shadow of {@code next}, which is compared with whichever of the {@code installed} builds the group
     * runs.
     */
    public ShadowAgent(
            NodeConfig config,
            Build next,
            List<Build> installed,
            EntryFeed feed,
            LongSupplier finalIndex,
            SnapshotStore store) {
        this.config = config;
        this.next = next;
        this.installed = installed;
        this.feed = feed;
        this.finalIndex = finalIndex;
        this.store = store;
        this.label = next.profile().label();
        this.search = new CounterexampleSearch(next.profile());
        this.thread = Daemons.named("shadow-" + label).newThread(this::run);
        compareWith(installed.get(0), installed.get(0).version());
    }

    /** The shadow runs its own copy of the baseline, with its own process options unless either is an external program. */
    private void compareWith(Build build, int version) {
        ProcessOptions options = next.profile().hasProgram()
                ? ProcessOptions.DEFAULT
                : next.profile().process();
        baseline = (build.profile().hasProgram()
                        ? build.profile()
                        : build.profile().in(options))
                .asShadow();
        versions = new ComparedVersions(build.provider(), build.profile().label(), version, next.provider(), label);
        findings = new Findings(versions);
        recorder = new FindingsRecorder(findings, this::onNewKind);
    }

    /** Starts the shadow. The log must be readable. */
    void start() {
        thread.start();
    }

    /** Kills the shadow's processes and waits a bounded time for its thread. */
    void stop() throws InterruptedException {
        isStopped = true;
        search.stop();
        Comparison comparison = running;
        if (comparison != null) {
            comparison.stop();
        }
        LockSupport.unpark(thread);
        thread.join(STOP_MILLIS);
    }

    /** Stops the shadow permanently, and deletes its findings, which quote users' inputs. */
    void discard() throws IOException, InterruptedException {
        stop();
        if (file != null) {
            file.delete();
        }
    }

    private void run() {
        long backoffNanos = RETRY_NANOS_MIN;
        resume();
        while (!isStopped) {
            long before = cursor.sequence();
            try {
                if (chooseBaseline()) {
                    compare();
                }
            } catch (VersionException e) {
                LOG.info(
                        "the group switched versions, restarting the shadow: shadow={}, version={}",
                        label,
                        e.version());
                switchedTo = e.version();
                switchedAfterSnapshot = store.latestIndex();
            } catch (IOException | RuntimeException | Error e) { // an uncaught exception would stop the node
                if (!isStopped) {
                    problem = "restarting the comparison: " + e.getMessage();
                    warning.log(LOG, Level.WARN, "restart", "shadow=" + label + ", " + problem);
                }
            } finally {
                busySinceNanos = 0;
                save();
            }
            backoffNanos = cursor.sequence() > before ? RETRY_NANOS_MIN : Math.min(2 * backoffNanos, RETRY_NANOS_MAX);
            pause(backoffNanos);
        }
    }

    /** Loads the findings saved before the node restarted. */
    private void resume() {
        try {
            FindingsFile stored = new FindingsFile(config.dataDirectory(), next.profile(), next.provider());
            VersionComparison before = stored.read(versions.earlierVersion());
            findings.resume(before);
            cursor = new Cursor(0, Math.max(cursor.sequence(), before.getLastSequence()), 0);
            file = stored;
        } catch (IOException | NoSuchAlgorithmException | RuntimeException e) {
            LOG.warn("cannot load the shadow's saved findings: shadow={}", label, e);
        }
    }

    private void save() {
        savedNanos = System.nanoTime();
        VersionComparison found = findings.report();
        FindingsFile kept = file;
        if (kept == null || found.getLastSequence() == 0 || found.equals(saved)) {
            return;
        }
        saved = found;
        try {
            kept.write(config.snapshots().erasure() == null ? found : FindingsFile.countsOf(found));
        } catch (IOException e) {
            warning.log(LOG, Level.WARN, "not saved", "cannot save the shadow's findings: " + e);
        }
    }

    /**
     * Selects the baseline from the group's version at the starting point, and returns whether a comparison is
     * possible.
     */
    private boolean chooseBaseline() throws IOException {
        SnapshotName newest = store.newestThrough(feed.committed().index());
        int version = newest == null ? store.identity().specificationVersion() : SnapshotFile.versionOf(newest.file());
        boolean isOutdated = version != switchedTo && store.latestIndex() == switchedAfterSnapshot;
        isInUse = (isOutdated ? switchedTo : version) == next.version() && !isRetest();
        if (isOutdated) {
            problem = isInUse ? "" : "waiting for a snapshot of version " + switchedTo + ", which the group runs";
            return false;
        }
        Build build = installed.stream()
                .filter(each -> Builds.executes(each.provider(), version))
                .findFirst()
                .orElse(null);
        if (build == null || isInUse) {
            problem = isInUse ? "" : "the node does not have version " + version + ", which the group runs";
            return false;
        }
        if (version != versions.earlierVersion()) {
            compareWith(build, version);
            resume();
        }
        if (!versions.isReadable()) {
            problem = "the shadow cannot read the state of version " + version + ", which the group runs";
            return false;
        }
        return true;
    }

    /** Whether the shadow is another build of the version that the node's instances implement. */
    private boolean isRetest() {
        Build own = installed.get(0);
        boolean isSameBuild = own.profile().variant().equals(next.profile().variant())
                && Objects.equals(own.profile().jar(), next.profile().jar())
                && own.profile().settings().equals(next.profile().settings());
        boolean isUpgrade = next.provider().minSpecificationVersion() < next.version();
        return own.version() == next.version() && !(isSameBuild && isUpgrade);
    }

    private void pause(long nanos) {
        long endNanos = System.nanoTime() + nanos;
        for (long left = nanos; left > 0 && !isStopped; left = endNanos - System.nanoTime()) {
            LockSupport.parkNanos(this, left);
        }
    }

    /** Compares entries until the shadow is stopped or something fails. */
    private void compare() throws IOException {
        recorder = new FindingsRecorder(findings, this::onNewKind);
        long startIndexMax = Long.MAX_VALUE;
        while (!isStopped) {
            boolean isJoint = !needsSeparateHosts && JointHost.canRun(baseline, next.profile());
            try (Comparison comparison = isJoint
                    ? new JointHost(versions, baseline, next.profile(), jointOptions(), recorder)
                    : new SeparateHosts(versions, baseline, next.profile(), config, store, recorder)) {
                running = comparison;
                if (!isStopped) { // stop() may have run before the comparison was published
                    compare(comparison, startIndexMax);
                }
            } catch (MachineLostException e) {
                if (!isJoint || isStopped) {
                    throw e;
                }
                onJointHostLost(e);
                startIndexMax = cursor.index() > 0 ? cursor.index() : startIndexMax;
            } finally {
                running = null;
            }
        }
    }

    private JointHost.Options jointOptions() {
        return new JointHost.Options(
                config.limits().outputBytes(),
                config.arbiter().stall(),
                store.directory().temporary());
    }

    /** A second loss before the same call would recur for ever, and may be the earlier version's fault. */
    private void onJointHostLost(MachineLostException lost) {
        busySinceNanos = 0;
        if (recorder.isComparing() && !recorder.hasUnattributedLoss()) {
            recorder.onLost(lost);
            pause(RETRY_NANOS_MIN);
        } else {
            LOG.info("the shadow continues with one process per version, which is slower: {}", lost.getMessage());
            needsSeparateHosts = true;
            recorder.forgetUnattributedLoss();
        }
    }

    /** Starts from a snapshot up to {@code startIndexMax} if the log continues from there, so that no input is skipped. */
    private void compare(Comparison comparison, long startIndexMax) throws IOException {
        comparison.open();
        recorder.recordLastLoss(); // before the restore, during which the version could be activated
        save();
        for (long indexMax = startIndexMax; !isStopped; indexMax = Long.MAX_VALUE) {
            try (LogPins.Pin pin = feed.pins().pin()) {
                RestorePin restorePin = new RestorePin(pin, System.nanoTime());
                compareRetained(comparison, restore(comparison, indexMax), restorePin);
            }
        }
    }

    /** Compares the entries after {@code restoredIndex} until the shadow is stopped, or the log that it needs is purged. */
    private void compareRetained(Comparison comparison, long restoredIndex, RestorePin pin) throws IOException {
        for (long index = restoredIndex; !isStopped; ) {
            pin.moveTo(index);
            long decided = finalIndex.getAsLong();
            List<InputBatch> entries;
            try {
                entries = readRun(index, decided);
            } catch (IOException e) {
                if (store.latestIndex() > index) {
                    return;
                }
                throw e;
            }
            if (entries.isEmpty()) {
                caughtUpIndex = decided;
                pin.onCaughtUp(recorder.isComparing());
                LockSupport.parkNanos(this, POLL_NANOS);
            } else {
                busySinceNanos = System.nanoTime();
                comparison.execute(entries, progress -> {
                    onExecuted(progress, comparison.heapPercent());
                    pin.onExecuted(recorder.isComparing(), System.nanoTime());
                });
                busySinceNanos = 0;
                index = cursor.index();
            }
        }
    }

    /** Reads the entries after {@code executedIndex}, up to {@code decidedIndex} and {@link #RUN_BYTES}. */
    private List<InputBatch> readRun(long executedIndex, long decidedIndex) throws IOException {
        List<InputBatch> entries = new ArrayList<>();
        long index = executedIndex;
        for (long bytes = 0; index < decidedIndex && bytes < RUN_BYTES; ) {
            InputBatch entry = feed.read(index, decidedIndex);
            if (entry == null) {
                break;
            }
            entries.add(entry);
            index = entry.index();
            bytes += entry.bytes().length;
        }
        return entries;
    }

    private void onExecuted(Progress progress, int heapPercent) {
        long nowNanos = System.nanoTime();
        busySinceNanos = nowNanos;
        cursor = new Cursor(progress.index(), progress.sequence(), heapPercent);
        problem = "";
        long sinceSaved = nowNanos - savedNanos;
        if (sinceSaved > SAVE_NANOS
                || sinceSaved > SAVE_DIFFERENCE_NANOS && findings.unintended() > saved.getUnintended()) {
            save();
        }
    }

    private void onNewKind(String kind, List<String> recording) {
        Findings current = findings;
        var wanted = new MinimalCounterexample(versions, config.limits().outputBytes(), kind);
        String request =
                SearchMain.request(wanted, baseline.jar(), next.profile().jar(), recording);
        search.offer(request, found -> current.onCounterexample(kind, found));
    }

    /** Restores the baseline, and returns the index of its last entry. */
    private long restore(Comparison comparison, long indexMax) throws IOException {
        long committedIndex = feed.committed().index();
        SnapshotName snapshot = store.newestThrough(Math.min(indexMax, committedIndex));
        if (indexMax < committedIndex && !feed.continuesFrom(snapshot == null ? 0 : snapshot.index())) {
            snapshot = store.newestThrough(committedIndex);
        }
        if (snapshot != null) {
            SnapshotFile.read(snapshot.file(), store.identity(), comparison::restoreSnapshot);
        }
        // The cursor lags behind the findings after a failure within an entry, or during a replay.
        long countedThrough = Math.max(recorder.sequence(), findings.report().getLastSequence());
        long comparedThrough = Math.max(cursor.sequence(), countedThrough);
        Progress restored = comparison.start(comparedThrough);
        if (restored.sequence() > comparedThrough) {
            findings.onSkipped(comparedThrough == 0 ? 0 : restored.sequence() - comparedThrough);
            cursor = new Cursor(restored.index(), restored.sequence(), 0); // the log may end at the snapshot
        }
        return restored.index();
    }

    public InstanceProfile profile() {
        return next.profile();
    }

    /** Whether the shadow has compared nothing yet, but is still working through the log up to {@code index}. */
    public boolean isAboutToCompare(int version, long index) {
        VersionComparison found = differences();
        boolean isStarting = found.getCompared() == 0 && found.getTrouble().isEmpty() && caughtUpIndex < index;
        return isStarting && next.version() == version && !isStopped && !isInUse;
    }

    public boolean isWorkingTowards(long index) {
        return Math.max(index(), caughtUpIndex) < index && status().getTrouble().isEmpty();
    }

    boolean hasCaughtUp() {
        return caughtUpIndex >= 0;
    }

    /** Returns the index of the last executed entry. */
    public long index() {
        return cursor.index();
    }

    /** Returns the sequence of the last executed input. */
    public long sequence() {
        return cursor.sequence();
    }

    private String stateText(CandidateStatus status) {
        if (isInUse) {
            return "in use";
        }
        return status.getTrouble().isEmpty() ? "compared" : "in trouble";
    }

    InstanceStatus describe(int ordinal, long reachedSequence) {
        CandidateStatus status = status();
        Comparison comparison = running;
        return InstanceStatus.newBuilder()
                .setOrdinal(ordinal)
                .setVariant(next.profile().variant())
                .setName(label)
                .setSpecificationVersion(next.version())
                .setProcessId(comparison == null ? 0 : comparison.processId())
                .setState(stateText(status))
                .setAppliedIndex(index())
                .setSequence(sequence())
                .setBehindInputs(Math.max(0, reachedSequence - sequence()))
                .setCandidate(status)
                .build();
    }

    public CandidateStatus status() {
        VersionComparison found = findings.report();
        Comparison comparison = running;
        return CandidateStatus.newBuilder()
                .setCompared(found.getCompared())
                .setLeftOut(found.getLeftOut())
                .setUnintended(found.getUnintended())
                .setIntended(found.getIntended())
                .setProcessorMillis(comparison == null ? 0 : comparison.cpuMillis())
                .setHeapPercent(cursor.heapPercent())
                .setTrouble(problem(found))
                .build();
    }

    public VersionComparison differences() {
        VersionComparison found = findings.report();
        return found.toBuilder().setTrouble(problem(found)).build();
    }

    private String problem(VersionComparison found) {
        long since = busySinceNanos;
        if (since != 0 && System.nanoTime() - since > HANGING_NANOS) {
            return recorder.isRestoring()
                    ? "still restoring the state after " + TimeUnit.NANOSECONDS.toMinutes(System.nanoTime() - since)
                            + " minutes"
                    : "stuck on one input: the text format or 'intentOf' may be hanging";
        }
        return problem.isEmpty() ? found.getTrouble() : problem;
    }
}
