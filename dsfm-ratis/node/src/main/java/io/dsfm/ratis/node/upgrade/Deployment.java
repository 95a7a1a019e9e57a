package io.dsfm.ratis.node.upgrade;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.jar.Fingerprint;
import io.dsfm.ratis.application.jar.JarStore;
import io.dsfm.ratis.application.jar.OfflineJar;
import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.ProcessOptions;
import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.network.gateway.RefusedException;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.preflight.ExposureCheck;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.node.release.FinalEntries;
import io.dsfm.ratis.node.snapshot.Snapshots;
import io.dsfm.ratis.node.upgrade.shadow.ShadowAgent;
import io.dsfm.ratis.node.upgrade.shadow.Shadows;
import io.dsfm.ratis.proto.DeployReply;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.proto.RefusalReason;
import io.dsfm.ratis.support.disk.DiskFault;
import io.dsfm.ratis.support.disk.SmallFile;
import io.dsfm.ratis.support.thread.Daemons;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * This node's part in {@code dsfm deploy}. It receives a jar and <em>stages</em> it: the jar runs as a shadow and can be
 * tried, until the next activation, or until it is replaced or abandoned. Staging is local to a node. Only the
 * activation in the log decides which jar executes a version; see {@link DeployedJars}.
 *
 * <p>Threading: any thread may call it. The work runs on its own thread, which exists only if deployment is enabled.
 */
public final class Deployment {

    static final String DISABLED = "deployment is off; set 'deploy: on' in every node's configuration";

    private static final Logger LOG = LoggerFactory.getLogger(Deployment.class);
    private static final long TICK_MILLIS = 200;
    private static final int WAITING_MAX = 32;

    private final NodeConfig config;
    private final JarKeeper keeper;
    private final JarRepair repair;
    private final InstalledBuilds builds;
    private final JarStore store;
    private final Execution execution;
    private final Snapshots snapshots;
    private final BooleanSupplier isCaughtUp;
    private final BooleanSupplier isReturning;
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1, Daemons.named("deploy"));
    private final RateLimitedWarning warning = new RateLimitedWarning();
    private volatile Shadows shadows = Shadows.NONE;
    /** The snapshot that was last requested for a shadow to start from. */
    private CompletableFuture<?> snapshot = CompletableFuture.completedFuture(null);

    private volatile @Nullable Staged staged;
    /** The index of the last committed activation that a tick has seen. */
    private long settledIndex;

    /** A jar that was staged when the log ended at {@code index}. */
    private record Staged(JarStore.Jar jar, long index, boolean hasShadow) {
        boolean isBeforeActivationIn(DeployedJars jars) {
            return jars.lastIndex() > index;
        }
    }

    public Deployment(
            NodeConfig config,
            JarKeeper keeper,
            Snapshots snapshots,
            BooleanSupplier isCaughtUp,
            BooleanSupplier isReturning) {
        this.config = config;
        this.keeper = keeper;
        this.repair = new JarRepair(config.dataDirectory(), keeper.builds, keeper.peers);
        this.builds = keeper.builds;
        this.store = builds.stored();
        this.execution = keeper.execution;
        this.snapshots = snapshots;
        this.isCaughtUp = isCaughtUp;
        this.isReturning = isReturning;
    }

    public void start(Shadows running) {
        shadows = running;
        if (store.isEnabled()) {
            thread.execute(() -> logFailure(this::resume));
            Future<?> unused =
                    thread.scheduleWithFixedDelay(() -> logFailure(this::tick), 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            thread.execute(() -> logFailure(this::keepOfflineJars));
        }
    }

    private void keepOfflineJars() throws IOException {
        List<StateMachineProvider> all = Stream.concat(builds.configured().stream(), builds.shadows().stream())
                .map(Build::provider)
                .toList();
        OfflineJar.keep(all, keeper.versionsOfLog(), config.dataDirectory());
    }

    /** Rereads the stored jars on the caller's thread, has the damaged ones replaced, and returns their number. */
    public int scrub(LongConsumer onRead) throws IOException {
        int damaged = 0;
        for (StoredJar jar : repair.jars()) {
            if (repair.isDamaged(jar)) {
                damaged++;
                thread.execute(() -> logFailure(() -> replace(jar)));
            }
            onRead.accept(jar.file().toFile().length());
        }
        return damaged;
    }

    private void replace(StoredJar damaged) throws IOException, InterruptedException {
        repair.repair(damaged);
        if (!store.isEnabled()) {
            keepOfflineJars();
        }
    }

    public void stop() throws InterruptedException {
        thread.shutdownNow();
        thread.awaitTermination(5, TimeUnit.SECONDS);
    }

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private void logFailure(Step step) {
        try {
            step.run();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException | Error e) { // or the executor would silently end the ticks
            warning.log(LOG, Level.WARN, "jars", DiskFault.explain("cannot maintain the stored jars", e));
        }
    }

    private void resume() throws IOException, InterruptedException {
        logFailure(repair::setAsideUnloaded);
        keeper.copyConfigured();
        String[] fields =
                SmallFile.STAGED_JAR.readOrIgnore(config.dataDirectory()).split(" ", -1);
        if (fields.length > 2) {
            boolean hasShadow = !fields[2].equals("false"); // so that damage cannot waive the comparison
            staged = store.find(fields[0])
                    .map(jar -> new Staged(jar, Long.parseLong(fields[1]), hasShadow))
                    .orElse(null);
        }
    }

    /** Returns the jar with which this node would activate a version. */
    public long jarFor(int version, boolean isAboutToActivate) {
        Staged now = staged;
        boolean isNew = now != null && now.jar().version() == version && !hasRun(version);
        long jar = isNew ? now.jar().fingerprint() : builds.jars().jarOf(version);
        if (isAboutToActivate && store.find(version, jar).isPresent()) {
            keeper.hold(version, jar);
        }
        return jar;
    }

    /** Whether the shadow of this version has yet to start, so that nothing says whether it differs. */
    public boolean isShadowPending(int version) {
        Staged now = staged;
        return now != null && now.hasShadow() && now.jar().version() == version && shadows.deployed() == null;
    }

    /** Carries out one step for an authorized caller, whom {@code sender} describes. */
    public CompletableFuture<DeployReply> onRequest(DeployRequest request, String sender) {
        if (!store.isEnabled() || thread.getQueue().size() > WAITING_MAX) {
            return CompletableFuture.failedFuture(new RefusedException(
                    RefusalReason.FAILED, store.isEnabled() ? "too many concurrent deploys" : DISABLED));
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return handle(request, sender).build();
                    } catch (IOException | InterruptedException e) {
                        LOG.warn("refused to deploy: {}, {}", sender, e.getMessage());
                        throw new RefusedException(RefusalReason.FAILED, String.valueOf(e.getMessage()));
                    }
                },
                thread);
    }

    private DeployReply.Builder handle(DeployRequest request, String sender) throws IOException, InterruptedException {
        DeployReply.Builder reply = DeployReply.newBuilder();
        Optional<JarStore.Jar> known = store.find(request.getSha256());
        switch (request.getAction()) {
            case DEPLOY_UPLOAD -> {
                return reply.setOffset(known.isPresent() ? request.getSizeBytes() : store.append(request));
            }
            case DEPLOY_STAGE -> {
                if (!ExposureCheck.hasPermissions(config)) {
                    keeper.peers.requireAllEnabled(); // or a member that listens publicly could tunnel anybody to here
                }
                JarStore.Jar jar = known.isPresent() ? known.get() : store.complete(request.getSha256(), true);
                LOG.info("received the jar of version {}: sha256={}, {}", jar.version(), request.getSha256(), sender);
                keeper.install();
                requireUnchanged(jar);
                if (jar.version() != version()) {
                    stage(new Staged(jar, execution.feed().lastIndex(), !request.getWithoutShadow()));
                }
                reply.setVersion(jar.version()).setJar(jarFor(jar.version(), false));
            }
            case DEPLOY_ABANDON -> {
                Staged now = staged;
                reply.setVersion(now == null ? 0 : now.jar().version());
                LOG.info("abandoning the staged jar: version={}, {}", reply.getVersion(), sender);
                stage(null);
            }
            case DEPLOY_STATUS, UNRECOGNIZED -> keeper.install(); // notices an overwritten jar before a rollback
        }
        Staged now = staged;
        ShadowAgent shadow = shadows.deployed();
        // A node that has just started serves clients a moment before it counts as caught up.
        if (now != null && now.hasShadow() && (isReturning.getAsBoolean() || isCaughtUp.getAsBoolean())) {
            long index = Math.min(now.index(), execution.feed().committed().index());
            reply.setComparing(shadow == null ? !snapshot.isCompletedExceptionally() : shadow.isWorkingTowards(index))
                    .setCompared(shadow == null ? 0 : shadow.status().getCompared());
        }
        return reply.setActiveVersion(version())
                .setPreviousVersion(builds.jars().running(version()).previous());
    }

    private int version() {
        return execution.mostAdvanced().progress().version();
    }

    private boolean hasRun(int version) {
        return version == version() || builds.jars().versions().containsKey(version) || keeper.archive.hasRun(version);
    }

    private void requireUnchanged(JarStore.Jar jar) throws IOException {
        int version = jar.version();
        if (execution.isRestoring()) {
            throw new IOException("the node is still restoring its state; try again when it is ready");
        }
        boolean isKnown = hasRun(version) || builds.shadows().stream().anyMatch(shadow -> shadow.version() == version);
        boolean isSame = jar.is(version, builds.jars().jarOf(version))
                || builds.providers(version).stream()
                        .anyMatch(build -> Fingerprint.ofContents(build).containsValue(jar.fingerprint()));
        if (isKnown && !isSame) {
            throw needsHigherVersion("the group already knows version " + version + " with a different jar", version);
        }
        if (!isKnown && version < version()) {
            throw needsHigherVersion("version " + version + " is below the active version", version);
        }
    }

    private IOException needsHigherVersion(String problem, int version) {
        int highest = builds.jars().versions().keySet().stream().reduce(Math.max(version, version()), Math::max);
        return new IOException(
                problem + "; raise 'version' to " + (highest + 1)
                        + " and build again. A fix of a deployed version that changes no earlier result can use 'dsfm replace-jar' instead");
    }

    private void stage(@Nullable Staged next) throws IOException, InterruptedException {
        Staged last = staged;
        if (next == null) {
            SmallFile.STAGED_JAR.delete(config.dataDirectory());
        } else {
            String text = next.jar().file().sha256() + " " + next.index() + " " + next.hasShadow();
            SmallFile.STAGED_JAR.write(config.dataDirectory(), text);
        }
        if (!isShadowStillValid(last, next)) {
            shadows.deploy(null);
        }
        staged = next;
        if (snapshot.isDone()) {
            snapshot = CompletableFuture.completedFuture(null); // forgets a failure, which allows one more attempt
        }
    }

    /** A repeated deploy keeps the shadow and its findings, unless an activation has changed what it is compared with. */
    private boolean isShadowStillValid(@Nullable Staged last, @Nullable Staged next) {
        if (last == null || next == null) {
            return false;
        }
        boolean isRepeated = next.hasShadow() && next.jar().equals(last.jar());
        return isRepeated && !last.isBeforeActivationIn(builds.jars());
    }

    private void tick() throws IOException, InterruptedException {
        keeper.fetchMissing();
        store.removeStalePartials();
        DeployedJars jars = builds.jars();
        int version = version();
        if (!isSettled(jars)) {
            return;
        }
        settledIndex = jars.lastIndex();
        Staged now = staged;
        if (now != null && isOver(now, jars, version)) {
            stage(null);
        } else if (now != null && isShadowPending(now.jar().version()) && snapshot.isDone()) {
            startShadow(now.jar(), jars, version);
        }
        if (execution.instances().stream().allMatch(Instance::isTrusted)) { // a rebuild may need any jar
            keeper.reconcile(jars, version, now == null ? null : now.jar());
        }
    }

    /** Whether these jars are the group's present ones, so that it is safe to delete files by them. */
    private boolean isSettled(DeployedJars jars) {
        if (!isCaughtUp.getAsBoolean() || !execution.mostAdvanced().isTrusted()) {
            return false;
        }
        boolean mayBeUndone = jars.lastIndex() > execution.feed().committed().index();
        boolean isReplayingOldState = jars.lastIndex() < settledIndex;
        return !mayBeUndone && !isReplayingOldState;
    }

    /** Whether an activation has ended the staging. {@code version} is the active one, read after {@code jars}. */
    private boolean isOver(Staged now, DeployedJars jars, int version) {
        if (now.isBeforeActivationIn(jars)) {
            return true;
        }
        // Until the first deployed jar is activated, the jars record no activation, and only the version shows one.
        boolean runsFromConfiguredJar = jars.versions().isEmpty() && now.jar().version() == version;
        // If the jars have changed since they were read, the activation may be this jar's own, and not yet committed.
        return runsFromConfiguredJar && builds.jars().equals(jars);
    }

    /** Whether the version has changed since the newest snapshot, or since the log's start if there is none. */
    private boolean hasSwitchedSinceSnapshot(DeployedJars jars, int version) {
        long snapshotIndex = Math.max(0, keeper.snapshots.latestIndex());
        boolean hasLaterActivation = jars.lastIndex() > snapshotIndex;
        boolean hasOtherVersion =
                !Set.of(version).containsAll(keeper.archive.spans().after(snapshotIndex));
        boolean startsWithOtherVersion = snapshotIndex == 0 && builds.version() != version;
        return hasLaterActivation || hasOtherVersion || startsWithOtherVersion;
    }

    private void startShadow(JarStore.Jar jar, DeployedJars jars, int version)
            throws IOException, InterruptedException {
        if (hasSwitchedSinceSnapshot(jars, version)) {
            // A shadow starts at the newest snapshot, and cannot pass a version change.
            if (!snapshot.isCompletedExceptionally()) {
                snapshot = snapshots.take();
            }
            return;
        }
        Build own = jar.builds().get(0);
        Build next = new Build(
                own.profile().named("deployed").in(ProcessOptions.DEFAULT).asShadow(), own.provider());
        List<Build> baselines = keeper.buildsOf(0).stream()
                .filter(build ->
                        Builds.executes(build.provider(), version) && Builds.isAdmitted(build.provider(), jars))
                .toList();
        shadows.deploy(new ShadowAgent(
                config, next, baselines, execution.feed(), new FinalEntries(execution)::index, keeper.snapshots));
    }
}
