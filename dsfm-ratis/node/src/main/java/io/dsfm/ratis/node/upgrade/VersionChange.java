package io.dsfm.ratis.node.upgrade;

import io.dsfm.ratis.core.DeployedJars;
import io.dsfm.ratis.core.Input;
import io.dsfm.ratis.core.MachineLostException;
import io.dsfm.ratis.core.VersionException;
import io.dsfm.ratis.gateway.RefusedException;
import io.dsfm.ratis.node.input.InputPath;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.snapshot.SnapshotStore;
import io.dsfm.ratis.node.snapshot.job.DataVersion;
import io.dsfm.ratis.node.snapshot.job.Snapshots;
import io.dsfm.ratis.node.upgrade.replica.VersionTrial;
import io.dsfm.ratis.node.upgrade.replica.VersionedReplicas;
import io.dsfm.ratis.node.upgrade.shadow.Shadows;
import io.dsfm.ratis.proto.Activated;
import io.dsfm.ratis.proto.CommandProgress;
import io.dsfm.ratis.proto.HistoryRequest;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.SwitchMethod;
import io.dsfm.ratis.proto.VersionComparison;
import io.dsfm.ratis.proto.VersionHistory;
import io.dsfm.ratis.proto.VersionTried;
import io.dsfm.statemachine.SchemaChange;
import io.dsfm.statemachine.SchemaChange.Impact;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in an application version change: a dry run beforehand, the activation if it is the leader, and a
 * snapshot afterwards so that the old version is no longer needed.
 *
 * <p>Threading: one thread calls {@link #run} periodically; any thread may call the other methods. Nothing blocks.
 */
public final class VersionChange implements Runnable {

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How long a dry run waits for a shadow that has just started. */
    private static final long SHADOW_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long SHADOW_POLL_MILLIS = 50;

    private final Execution execution;
    private final Snapshots snapshots;
    private final SnapshotStore store;
    private final DataVersion stored;
    private final VersionArchive archive;
    private final InstalledBuilds builds;
    private final Path directory;
    private volatile @Nullable VersionTrial trial;
    private volatile boolean isSnapshotRequested;
    private volatile long snapshotRetryNanos = System.nanoTime();

    /**
     * Creates the component.
     *
     * @param stored the version of the node's data
     * @param directory the node's data directory
     */
    public VersionChange(
            Execution execution,
            Snapshots snapshots,
            SnapshotStore store,
            DataVersion stored,
            VersionArchive archive,
            InstalledBuilds builds,
            Path directory) {
        this.execution = execution;
        this.snapshots = snapshots;
        this.store = store;
        this.stored = stored;
        this.archive = archive;
        this.builds = builds;
        this.directory = directory;
        builds.follow(() -> VersionedReplicas.of(execution.mostAdvanced()).jars());
    }

    /** The version that this node runs. */
    public int version() {
        return execution.mostAdvanced().progress().version();
    }

    public VersionHistory history(HistoryRequest request) {
        return archive.answer(request, version());
    }

    /** Stores the history. Until the first input, any jar fits the data. */
    public void archive() {
        if (!execution.isRestoring() && execution.mostAdvanced().progress().sequence() > 0) {
            archive.save(store.latestIndex(), execution.alarm().count() > 0);
        }
    }

    /** A warning if the log needs a version that this node lacks; otherwise empty. */
    public String missing() {
        for (Instance instance : execution.instances()) {
            if (instance.faults().missingVersion() != 0) {
                return "the log continues with application version "
                        + instance.faults().missingVersion()
                        + ", which this node does not have: " + remedy(instance)
                        + " Until then the node stores the log but executes nothing after index "
                        + instance.progress().index();
            }
        }
        return "";
    }

    private String remedy(Instance instance) {
        if (VersionedReplicas.of(instance).jars().jarOf(instance.faults().missingVersion())
                == DeployedJars.CONFIGURED) {
            return "add a build of it to 'variants' and restart the node.";
        }
        return builds.stored().isEnabled()
                ? "it is fetching the deployed jar from the other nodes."
                : "restart the node with 'deploy: on', or with the deployed jar in 'variants' (a changed jar does not count).";
    }

    /** The jars that the log would name after an activation. */
    private DeployedJars jarsAfter(int version, long jar) {
        return builds.jars().after(new Input.Activate(version(), version, jar), 0);
    }

    /**
     * The dry run: the instances try the version one after another, each on a copy of its state. It first gives the
     * shadows of that version time to compare their first input.
     */
    public CompletableFuture<VersionTried> tryOut(int version, long jar, boolean keepStandby, Shadows shadows) {
        // A result can be released a few milliseconds before Ratis reports its commit.
        long index = Math.max(
                execution.feed().committed().index(),
                execution.release().released().index());
        long endNanos = System.nanoTime() + SHADOW_WAIT_NANOS;
        return when(() -> version() == version
                        || System.nanoTime() - endNanos >= 0
                        || shadows.agents().stream()
                                .noneMatch(agent -> agent.provider().specificationVersion() == version
                                        && agent.isAboutToCompare(index)))
                .thenCompose(ready -> tryOutNow(version, jar, keepStandby, shadows));
    }

    private static CompletableFuture<Void> when(BooleanSupplier condition) {
        return condition.getAsBoolean()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.runAsync(
                                () -> {}, CompletableFuture.delayedExecutor(SHADOW_POLL_MILLIS, TimeUnit.MILLISECONDS))
                        .thenCompose(later -> when(condition));
    }

    private CompletableFuture<VersionTried> tryOutNow(int version, long jar, boolean keepStandby, Shadows shadows) {
        VersionTried.Builder tried =
                VersionTried.newBuilder().setPresentVersion(version()).setJar(jar);
        if (version() == version) {
            return CompletableFuture.completedFuture(tried.build());
        }
        for (VersionComparison found : shadows.differences("").getComparisonsList()) {
            if (found.getLaterVersion() == version) {
                tried.setUnintended(Math.max(tried.getUnintended(), found.getUnintended()))
                        .setCompared(Math.max(tried.getCompared(), found.getCompared()))
                        .setLeftOut(Math.max(tried.getLeftOut(), found.getLeftOut()));
                if (!found.getTrouble().isEmpty()) {
                    tried.setTrouble(found.getLater() + ": " + found.getTrouble());
                } else if (found.getCompared() == 0 && !shadows.isDeployedIdle()) {
                    tried.setTrouble(found.getLater() + " has compared no input yet");
                }
            }
        }
        VersionTrial.Request request =
                new VersionTrial.Request(version, jarsAfter(version, jar), keepStandby, execution.feed(), directory);
        List<List<String>> stateWarnings = new ArrayList<>();
        CompletableFuture<?> all = CompletableFuture.completedFuture(null);
        for (Instance instance : execution.instances()) {
            all = all.thenCompose(before -> tryOut(instance, request, tried, stateWarnings));
        }
        return all.thenRunAsync(() -> addChanges(tried, version, stateWarnings))
                .handle((done, failure) -> failure == null
                        ? tried.build()
                        : tried.clearMethod()
                                .setProblem(problem(version, failure))
                                .build());
    }

    /** Adds what the version means for clients. {@code stateWarnings} has an element for each trial that saw a state. */
    private void addChanges(VersionTried.Builder tried, int version, List<List<String>> stateWarnings) {
        List<SchemaChange> changes =
                builds.changes(builds.schema(tried.getPresentVersion()), version, jarsAfter(version, tried.getJar()));
        tried.addAllBreakingChanges(VersionArchive.descriptions(changes, Impact.BREAKING))
                .addAllWarnings(VersionArchive.descriptions(changes, Impact.NOTICE))
                .addAllWarnings(
                        stateWarnings.isEmpty()
                                ? VersionArchive.descriptions(changes, Impact.UNUSED_STATE)
                                : stateWarnings.get(0));
    }

    private CompletableFuture<Void> tryOut(
            Instance instance,
            VersionTrial.Request request,
            VersionTried.Builder tried,
            List<List<String>> stateWarnings) {
        VersionTrial started;
        try {
            started = VersionedReplicas.of(instance).tryOut(instance, request);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        if (started == null) {
            add(tried, SwitchMethod.SWITCH_METHOD_IN_PLACE, 0);
            return CompletableFuture.completedFuture(null);
        }
        trial = started;
        return started.result().whenComplete((result, failure) -> trial = null).thenAccept(result -> {
            started.warnings().ifPresent(stateWarnings::add);
            add(
                    tried,
                    result.isStandby() ? SwitchMethod.SWITCH_METHOD_STANDBY : SwitchMethod.SWITCH_METHOD_CONVERSION,
                    result.pauseNanos());
        });
    }

    private static void add(VersionTried.Builder tried, SwitchMethod method, long pauseNanos) {
        tried.setMethodValue(Math.max(tried.getMethodValue(), method.getNumber()))
                .setPauseNanos(Math.max(tried.getPauseNanos(), pauseNanos));
    }

    private static String problem(int version, Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        if (cause instanceof VersionException missing) {
            return "it does not have version " + missing.version();
        }
        return cause instanceof IOException || cause instanceof MachineLostException
                ? String.valueOf(cause.getMessage())
                : "version " + version + " cannot load the state: " + cause;
    }

    /** The progress of the dry run. */
    public CommandProgress trialProgress() {
        VersionTrial running = trial;
        CommandProgress.Builder progress = CommandProgress.newBuilder()
                .setActivity("trying the version" + (running == null ? "" : ": " + running.phase()));
        return (running == null || running.isAdvancing() ? progress : progress.setRemaining(1)).build();
    }

    /** The progress of an activation. Waiting for the commit is not progress, since there may be no quorum. */
    public CommandProgress activationProgress() {
        boolean isConverting = execution.instances().stream()
                .anyMatch(instance -> VersionedReplicas.of(instance).isConverting());
        return isConverting
                ? CommandProgress.newBuilder()
                        .setActivity("converting the state")
                        .build()
                : CommandProgress.newBuilder()
                        .setActivity("waiting for the activation to commit")
                        .setRemaining(1)
                        .build();
    }

    /**
     * Changes the group's version. This node must be the leader and have completed the dry run.
     *
     * @return the outcome; the group keeps its version if the new one rejects the state at the activation entry
     */
    public CompletableFuture<Activated> activate(int version, long jar, InputPath path) {
        int before = version();
        if (before == version) {
            return CompletableFuture.failedFuture(refused("the group already runs version " + version));
        }
        if (execution.instances().stream()
                .anyMatch(instance -> !VersionedReplicas.of(instance).has(version, jarsAfter(version, jar)))) {
            return CompletableFuture.failedFuture(refused("the leader does not have version " + version
                    + ", or that version cannot read the state of version " + before));
        }
        return path.activate(version, jar)
                .thenCompose(index -> {
                    Instance instance = execution.mostAdvanced();
                    return instance.execute(index, replica -> {
                        Activated.Builder done = Activated.newBuilder()
                                .setFromVersion(before)
                                .setVersion(replica.version())
                                .setIndex(index);
                        if (VersionedReplicas.of(instance).jars().conflicts(version, jar)) {
                            throw refused("another jar was activated as version " + version + " first");
                        }
                        return replica.version() == version
                                ? done.setConversionNanos(
                                                VersionedReplicas.of(instance).conversionNanos())
                                        .build()
                                : done.setProblem("version " + version + " cannot load the state: "
                                                + VersionedReplicas.of(instance).refusal())
                                        .build();
                    });
                })
                .exceptionally(failure -> {
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    if (cause instanceof RefusedException refused) {
                        throw refused;
                    }
                    throw refused(String.valueOf(cause == null ? failure : cause.getMessage()));
                });
    }

    private static RefusedException refused(String why) {
        return new RefusedException(RefusalReason.FAILED, why);
    }

    /**
     * Takes a snapshot after a version change, because until then the node needs the old version to start, and records
     * the data's version.
     */
    @Override
    public void run() {
        archive();
        stored.update();
        boolean isDue = version() != stored.recordedVersion()
                && execution.isFit()
                && execution.mostAdvanced().progress().index() > 0
                && !snapshots.mightDelayResults();
        if (isDue && !isSnapshotRequested && System.nanoTime() - snapshotRetryNanos >= 0) {
            isSnapshotRequested = true;
            snapshots.take().whenComplete((taken, failure) -> {
                snapshotRetryNanos = System.nanoTime() + (failure == null ? 0 : RETRY_NANOS);
                isSnapshotRequested = false;
            });
        }
    }
}
