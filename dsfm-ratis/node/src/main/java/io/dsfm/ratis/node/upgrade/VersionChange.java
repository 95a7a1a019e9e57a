package io.dsfm.ratis.node.upgrade;

import io.dsfm.ratis.application.jar.AudienceScan;
import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.preflight.ReplyHandlerCheck;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.FinalEntries;
import io.dsfm.ratis.node.request.input.InputPath;
import io.dsfm.ratis.node.snapshot.DataVersion;
import io.dsfm.ratis.node.snapshot.Snapshots;
import io.dsfm.ratis.node.upgrade.shadow.Shadows;
import io.dsfm.ratis.proto.Activated;
import io.dsfm.ratis.proto.CommandProgress;
import io.dsfm.ratis.proto.HistoryRequest;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.proto.SwitchMethod;
import io.dsfm.ratis.proto.VersionComparison;
import io.dsfm.ratis.proto.VersionHistory;
import io.dsfm.ratis.proto.VersionTried;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.statemachine.SchemaChange;
import io.dsfm.statemachine.SchemaChange.Impact;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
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

    private static final long SHADOW_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Execution execution;
    private final Snapshots snapshots;
    private final SnapshotStore store;
    private final DataVersion stored;
    private final VersionArchive archive;
    private final InstalledBuilds builds;
    private final Path directory;
    private final ThreadFactory threads = Daemons.named("dry-run");
    private volatile @Nullable VersionTrial trial;
    private volatile boolean isSnapshotRequested;
    private volatile long snapshotRetryNanos = System.nanoTime();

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
            int version = instance.faults().missingVersion();
            if (version != 0) {
                return "the log continues with application version " + version + ", which this node does not have: "
                        + remedy(instance, version)
                        + " Until then the node stores the log but executes nothing after index "
                        + instance.progress().index();
            }
        }
        return "";
    }

    private String remedy(Instance instance, int version) {
        if (VersionedReplicas.of(instance).jars().jarOf(version) == DeployedJars.CONFIGURED) {
            return "add a build of it to 'variants' and restart the node.";
        }
        return builds.stored().isEnabled()
                ? "it is fetching the deployed jar from the other nodes."
                : "restart the node with 'deploy: on', or with the deployed jar in 'variants' (a changed jar needs 'dsfm replace-jar').";
    }

    /** The jars that the log would name after an activation. */
    private DeployedJars jarsAfter(int version, long jar) {
        return builds.jars().after(new Input.Activate(version(), version, jar), 0);
    }

    /**
     * Checks that every member's version of DSFM can execute a version. Going back is never refused, since it is the way out.
     *
     * @param whyNoAudiences names a member that may lack audiences; null if there is none
     * @return why the version must wait for that member's upgrade; empty if it need not
     */
    public CompletableFuture<String> whyUnsupported(int version, long jar, @Nullable String whyNoAudiences) {
        if (whyNoAudiences == null || version <= version()) {
            return CompletableFuture.completedFuture("");
        }
        List<StateMachineProvider> next = builds.providers(version, jarsAfter(version, jar));
        String problem = "version " + version + " is in a build that uses audiences, but " + whyNoAudiences;
        return CompletableFuture.supplyAsync(
                () -> next.stream().anyMatch(AudienceScan::usesAudiences) ? problem : "",
                task -> threads.newThread(task).start());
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
        return CompletableFuture.supplyAsync(
                () -> {
                    awaitShadows(shadows, version, index);
                    return tryOutNow(version, jar, keepStandby, shadows);
                },
                task -> threads.newThread(task).start());
    }

    private void awaitShadows(Shadows shadows, int version, long index) {
        long endNanos = System.nanoTime() + SHADOW_WAIT_NANOS;
        while (version() != version
                && System.nanoTime() - endNanos < 0
                && shadows.agents().stream().anyMatch(agent -> agent.isAboutToCompare(version, index))) {
            LockSupport.parkNanos(SHADOW_POLL_NANOS);
        }
    }

    private VersionTried tryOutNow(int version, long jar, boolean keepStandby, Shadows shadows) {
        VersionTried.Builder tried =
                VersionTried.newBuilder().setPresentVersion(version()).setJar(jar);
        if (version() == version) {
            return tried.build();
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
        DeployedJars jars = jarsAfter(version, jar);
        try {
            tryInstances(
                    new VersionTrial.Request(
                            version,
                            jars,
                            keepStandby,
                            execution.feed(),
                            new FinalEntries(execution)::index,
                            directory),
                    tried);
        } catch (IOException | RuntimeException | Error e) {
            tried.clearMethod().setProblem(problem(version, e));
        }
        return tried.build();
    }

    /** Adds how the instances would switch, and what the version means for clients. */
    private void tryInstances(VersionTrial.Request request, VersionTried.Builder tried) throws IOException {
        Optional<List<String>> stateWarnings = Optional.empty();
        tried.setMethod(SwitchMethod.SWITCH_METHOD_IN_PLACE);
        for (Instance instance : execution.instances()) {
            VersionTrial started = VersionedReplicas.of(instance).tryOut(instance, request);
            if (started != null) {
                trial = started;
                VersionTrial.Result result = started.result()
                        .whenComplete((done, failure) -> trial = null)
                        .join();
                stateWarnings = stateWarnings.or(started::warnings);
                int method = result.isStandby()
                        ? SwitchMethod.SWITCH_METHOD_STANDBY_VALUE
                        : SwitchMethod.SWITCH_METHOD_CONVERSION_VALUE;
                // The methods are numbered by their cost, and the node reports its costliest.
                tried.setMethodValue(Math.max(tried.getMethodValue(), method))
                        .setPauseNanos(Math.max(tried.getPauseNanos(), result.pauseNanos()));
            }
        }
        List<SchemaChange> changes =
                builds.changes(builds.schema(tried.getPresentVersion()), request.version(), request.jars());
        tried.addAllBreakingChanges(VersionArchive.descriptions(changes, Impact.BREAKING))
                .addAllBreakingChanges(ReplyHandlerCheck.warnings(builds.providers(request.version(), request.jars())))
                .addAllWarnings(VersionArchive.descriptions(changes, Impact.NOTICE))
                .addAllWarnings(stateWarnings.orElse(VersionArchive.descriptions(changes, Impact.UNUSED_STATE)));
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
        CommandProgress.Builder progress = CommandProgress.newBuilder()
                .setActivity(isConverting ? "converting the state" : "waiting for the activation to commit");
        return (isConverting ? progress : progress.setRemaining(1)).build();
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
                .thenCompose(index -> outcome(before, version, jar, index))
                .exceptionally(failure -> {
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    throw cause instanceof RefusedException refused
                            ? refused
                            : refused(String.valueOf(cause.getMessage()));
                });
    }

    private CompletableFuture<Activated> outcome(int before, int version, long jar, long index) {
        Instance instance = execution.mostAdvanced();
        VersionedReplicas replicas = VersionedReplicas.of(instance);
        Activated.Builder done = Activated.newBuilder().setFromVersion(before).setIndex(index);
        return instance.execute(index, replica -> {
            if (replicas.jars().conflicts(version, jar)) {
                throw refused("another jar was activated as version " + version + " first");
            } else if (replica.version() == version) {
                done.setConversionNanos(replicas.conversionNanos())
                        .setFirstSequence(replica.sequenceAfterActivation(index));
            } else {
                done.setProblem("version " + version + " cannot load the state: " + replicas.refusal());
            }
            return done.setVersion(replica.version()).build();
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
        boolean mayRequest = !isSnapshotRequested && System.nanoTime() - snapshotRetryNanos >= 0;
        if (isDue && mayRequest) {
            isSnapshotRequested = true;
            snapshots.take().whenComplete((taken, failure) -> {
                snapshotRetryNanos = System.nanoTime() + (failure == null ? 0 : RETRY_NANOS);
                isSnapshotRequested = false;
            });
        }
    }
}
