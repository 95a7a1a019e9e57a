package io.dsfm.ratis.node.upgrade;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.jar.Machines;
import io.dsfm.ratis.application.version.Handover;
import io.dsfm.ratis.application.version.StateTransfer;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.machine.WatchedInput;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.base.replica.ReplicaObserver;
import io.dsfm.ratis.core.base.replica.StateDigests;
import io.dsfm.ratis.core.base.replica.Versions;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.ProcessReplicas;
import io.dsfm.ratis.node.instance.ReplicaStore;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.Transferable.Takeover;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link ReplicaStore} that holds an instance's builds, and follows the group from one version to the next. There are
 * four ways to switch, in order of preference:
 *
 * <ol>
 *   <li>in place, if the running build executes both versions;
 *   <li>to a standby of another build that executes both, which a {@link VersionTrial} has kept caught up;
 *   <li>by a {@link Handover} of the state to another build in this JVM, whose machine a trial has prepared;
 *   <li>by streaming the state into another build, during which the instance executes nothing.
 * </ol>
 *
 * <p>Threading: as for {@link ReplicaStore}. Any thread may ask about versions and start a trial.
 */
public final class VersionedReplicas implements ReplicaStore, Versions {

    private static final Logger LOG = LoggerFactory.getLogger(VersionedReplicas.class);

    private volatile List<BuildStore> builds;
    private volatile DeployedJars jars = DeployedJars.NONE;
    /** In a trial's copy, the build that runs although the log does not name it yet. */
    private @Nullable Build onTrial;
    /** The build that last ran each version. */
    private final Map<Integer, BuildStore> ran = new ConcurrentHashMap<>();

    private final NodeConfig config;
    private final SnapshotStore snapshots;
    private final StateDigests digests;
    private final AtomicReference<@Nullable VersionTrial> trial = new AtomicReference<>();
    /** The version of the log's first entry. */
    private volatile int first;

    private volatile int current;
    private volatile long conversionNanos;
    private volatile boolean isConverting;
    private volatile String refusal = "";
    private volatile Runnable onLost = () -> {};
    private ReplicaObserver observer = ReplicaObserver.NONE;
    private boolean isFirstCorrected;
    /** The latest replica, which is closed when another one replaces it. */
    private @Nullable Replica latest;
    /** The empty machine that a trial has prepared, between {@link #takeStandby} and {@link #convert}. */
    private @Nullable StateMachine prepared;

    /** Starts no host process. The builds are in order of preference, and {@code version} is that of the node's data. */
    public VersionedReplicas(
            List<Build> builds, int version, NodeConfig config, SnapshotStore snapshots, StateDigests digests) {
        this.config = config;
        this.snapshots = snapshots;
        this.builds = builds.stream().map(this::newStore).toList();
        this.first = version;
        this.current = first(this.builds, version).isPresent()
                ? version
                : builds.get(0).version();
        this.digests = digests;
    }

    private BuildStore newStore(Build build) {
        return new BuildStore(build, config, snapshots, () -> onLost.run());
    }

    private static Optional<BuildStore> first(List<BuildStore> among, int version) {
        return among.stream()
                .filter(each -> Builds.executes(each.provider(), version))
                .findFirst();
    }

    /** Replaces the builds. The running build stays in any case. */
    public synchronized void install(List<Build> next) {
        Map<Build, BuildStore> old = new HashMap<>();
        builds.forEach(store -> old.put(store.build(), store));
        builds = Stream.concat(next.stream(), Stream.of(build()))
                .distinct()
                .map(build -> old.containsKey(build) ? old.remove(build) : newStore(build))
                .toList();
        ran.values().removeAll(old.values());
        old.values().forEach(BuildStore::dispose);
    }

    /** Returns the jars that the log names, as far as the instance has executed it. */
    public DeployedJars jars() {
        return jars;
    }

    @Override
    public void onJars(DeployedJars deployed) {
        jars = deployed;
    }

    @Override
    public int outputBytes(int version) {
        return of(version).provider().outputBytes(version);
    }

    @Override
    public boolean hasWrongJar(int version) {
        return !admitted(jars).contains(of(version));
    }

    private List<BuildStore> admitted(DeployedJars named) {
        return Builds.withoutReplaced(builds, BuildStore::provider).stream()
                .filter(each -> each.build().equals(onTrial) || Builds.isAdmitted(each.provider(), named))
                .toList();
    }

    private Optional<BuildStore> admitted(int version) {
        return first(admitted(jars), version);
    }

    public boolean canExecute(int version) {
        return admitted(version).isPresent();
    }

    /** Starts the host process, if the current build has one, without waiting for it. */
    public void open() throws IOException {
        running().open();
    }

    /** Returns an independent store with the same builds, which runs {@code preferred} wherever it can. */
    VersionedReplicas copy(Build preferred) {
        List<Build> order = builds.stream()
                .map(BuildStore::build)
                .sorted(Comparator.comparing(build -> !build.equals(preferred)))
                .toList();
        VersionedReplicas copy = new VersionedReplicas(order, first, config, snapshots, StateDigests.NONE);
        copy.jars = jars;
        copy.onTrial = preferred;
        return copy;
    }

    @Override
    public ReplicaStore spare() {
        VersionedReplicas spare = copy(build());
        spare.current = current;
        return spare;
    }

    BuildStore of(int version) {
        BuildStore known = ran.get(version); // first, since this runs for every entry and the lambda is an allocation
        if (known != null) {
            return known;
        }
        // Any build will do for the empty machine that waits for a snapshot, which then names the jar.
        return ran.computeIfAbsent(
                version,
                key -> admitted(version)
                        .or(() -> first(builds, version))
                        .orElseThrow(() -> new VersionException(version)));
    }

    BuildStore of(Build build) {
        return builds.stream()
                .filter(each -> each.build().equals(build))
                .findFirst()
                .orElseThrow();
    }

    BuildStore running() {
        return of(current);
    }

    /**
     * Returns the build that continues with version {@code to}.
     *
     * @throws VersionException if the version is not installed
     * @throws IOException if no build of it accepts the state of version {@code from}
     */
    private BuildStore successor(int from, int to, DeployedJars named) throws IOException {
        BuildStore next = canSwitchInPlace(from, to, named)
                ? of(from)
                : Builds.successor(admitted(named), BuildStore::provider, from, to);
        if (next == null) {
            throw new VersionException(to);
        }
        boolean isDowngrade = !Builds.continues(next.provider(), from, to) && Builds.executes(of(from).provider(), to);
        Builds.requireContinues((isDowngrade ? of(from) : next).provider(), from, to);
        return next;
    }

    @Override
    public Replica create() {
        closeLatest(); // first, so that two states never compete for memory
        int version = current;
        Replica replica =
                new Replica(of(version).machine(version), version, this, outputBytesMax(), snapshots.newKeyFile());
        replica.digests(digests);
        replica.observe(observer);
        latest = replica;
        return replica;
    }

    /** Observes the current replica and all later ones, but not those of a trial. Call it before the instance starts. */
    public void observe(ReplicaObserver next) {
        observer = next;
        if (latest != null) {
            latest.observe(next);
        }
    }

    void closeLatest() {
        if (latest != null) {
            latest.close();
            latest = null;
        }
    }

    @Override
    public void forgetLatest() {
        latest = null;
        builds.forEach(BuildStore::releaseClasses); // another thread continues in the forgotten machine
    }

    @Override
    public void attach(Replica replica) {
        closeLatest();
        latest = replica;
        replica.versions(this);
        replica.digests(digests);
        replica.observe(observer);
    }

    @Override
    public Replica restore(long index) throws IOException {
        return restore(index, UnaryOperator.identity());
    }

    @Override
    public Replica restore(long index, Runnable onStep) throws IOException {
        return restore(index, in -> new WatchedInput(in, bytes -> onStep.run()));
    }

    /** Like {@link #restore(long)}, reading the snapshot through {@code filter}. */
    Replica restore(long index, UnaryOperator<InputStream> filter) throws IOException {
        SnapshotName newest = snapshots.newestStateThrough(index);
        int version = newest == null ? first : SnapshotFile.versionOf(newest.file());
        if (first(builds, version).isPresent()) {
            current = version;
        } else if (newest == null) { // a snapshot throws too, but first names the jar to fetch
            throw new VersionException(version);
        }
        Replica replica = create();
        if (newest != null) {
            SnapshotFile.read(
                    newest.file(),
                    snapshots.identity(),
                    (writtenBy, in) -> replica.restoreSnapshot(writtenBy, filter.apply(in)));
            onRestored(newest.file());
        }
        return replica;
    }

    @Override
    public void onRestored(Path snapshot) {
        snapshots.onRestored(snapshot, running().provider().variant());
    }

    @Override
    public void onRefused(Path snapshot) {
        StateMachineProvider provider = running().provider();
        if (!Builds.isService(provider)) { // DSFM writes a service's snapshots, so this node has the wrong jar
            snapshots.onRefused(snapshot, provider.variant());
        }
    }

    @Override
    public StateMachine create(int version) {
        if (hasWrongJar(version)) {
            BuildStore wrong = of(version);
            ran.put(version, admitted(version).orElseThrow(() -> new VersionException(version)));
            wrong.dispose();
        }
        return of(version).machine(version);
    }

    /**
     * A node that starts without data assumes its build's own version. But such a log is older than any build that executes
     * several versions, so it needs an earlier one. If that is not the oldest, the log's checkpoints show the difference.
     */
    @Override
    public int ofUnmarkedLog(int initial) {
        StateMachineProvider build = of(initial).provider();
        return initial == build.specificationVersion() ? build.minSpecificationVersion() : initial;
    }

    @Override
    public boolean canSwitchInPlace(int from, int to) {
        return canSwitchInPlace(from, to, jars);
    }

    private boolean canSwitchInPlace(int from, int to, DeployedJars named) {
        return Builds.switchesInPlace(of(from).provider(), from, to)
                && admitted(named).contains(of(from));
    }

    @Override
    public void onSwitchedInPlace(int version) {
        if (version != current) {
            ran.put(version, running());
            current = version;
            conversionNanos = 0;
        }
    }

    @Override
    public @Nullable StateMachine takeStandby(int to, EntryId activation, long chainDigest) {
        VersionTrial last = trial.getAndSet(null);
        if (last != null && admitted(jars).stream().map(BuildStore::build).noneMatch(last.target()::equals)) {
            last.end(); // the trial was for another jar
            last = null;
        }
        prepared = last == null ? null : last.takePrepared(current, to);
        VersionTrial.Standby standby = last == null ? null : last.take(to, activation, chainDigest);
        if (standby == null) {
            return null;
        }
        BuildStore next = of(standby.store().build());
        next.adopt(standby.store());
        next.onMachine(standby.machine());
        ran.put(to, next);
        conversionNanos = 0;
        LOG.info(
                "switched to the standby of another version: from={}, to={}, version {}",
                current,
                next.build().profile().label(),
                to);
        return standby.machine();
    }

    @Override
    public StateMachine convert(StateMachine present, int from, int to) throws IOException {
        isConverting = true;
        try {
            StateMachine next = transfer(present, from, successor(from, to, jars), to);
            refusal = "";
            return next;
        } catch (IOException e) {
            refusal = String.valueOf(e.getMessage());
            LOG.warn(
                    "the new version rejected the state on this node; the log decides which version continues: from={}, to={}, {}",
                    from,
                    to,
                    refusal);
            throw e;
        } finally {
            Machines.close(prepared); // unless it has taken over
            prepared = null;
            isConverting = false;
        }
    }

    private StateMachine transfer(StateMachine present, int from, BuildStore target, int to) throws IOException {
        long startNanos = System.nanoTime();
        StateMachine next = prepared == null ? target.machine(to) : prepared;
        prepared = next;
        Takeover takeover;
        try {
            takeover = Handover.run(present, from, target.provider(), next, to);
        } catch (StateTransfer.SourceException e) {
            throw new MachineLostException(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            target.dispose();
            throw e;
        }
        prepared = null;
        target.onMachine(next);
        ran.put(to, target);
        long elapsedNanos = System.nanoTime() - startNanos;
        conversionNanos = takeover == Takeover.INSTANT ? 0 : elapsedNanos;
        LOG.info(
                "switched to another version: from={}, to={}, {}Millis={}",
                from,
                target.build().profile().label() + ", version " + to,
                takeover == Takeover.UNSUPPORTED ? "conversion" : "handover",
                elapsedNanos / 1_000_000);
        return next;
    }

    /** Whether the instance can switch to this version: it is installed and accepts the current version's state. */
    public boolean has(int version, DeployedJars named) {
        int from = current;
        return admitted(named).stream().anyMatch(build -> Builds.continues(build.provider(), from, version));
    }

    public boolean isConverting() {
        return isConverting;
    }

    /** Returns how long the latest version change spent converting the state, or 0. */
    public long conversionNanos() {
        return conversionNanos;
    }

    /** Returns why the latest conversion was refused, or an empty string if it succeeded. */
    public String refusal() {
        return refusal;
    }

    /**
     * Starts the dry run of a version change, or joins the one that is running.
     *
     * @param instance the instance that runs this store's replica
     * @return null if the instance switches in place, so that there is nothing to try
     * @throws VersionException if the version is not installed
     * @throws IOException if it does not accept the current version's state
     */
    public synchronized @Nullable VersionTrial tryOut(Instance instance, VersionTrial.Request request)
            throws IOException {
        int from = current;
        if (canSwitchInPlace(from, request.version(), request.jars())) {
            return null;
        }
        Build target = successor(from, request.version(), request.jars()).build();
        VersionTrial last = trial.get();
        if (last != null && last.target().equals(target) && last.tryRenew(request)) {
            return last;
        }
        endTrial();
        VersionTrial next = new VersionTrial(instance, this, from, target, request);
        next.start();
        trial.set(next);
        return next;
    }

    private void endTrial() {
        VersionTrial last = trial.getAndSet(null);
        if (last != null) {
            last.end();
        }
    }

    /** Returns the store of an instance that was created with this class, as all of a node's instances are. */
    public static VersionedReplicas of(Instance instance) {
        return (VersionedReplicas) instance.store();
    }

    @Override
    public void onUsed(int version) {
        current = version;
    }

    @Override
    public void discard(StateMachine machine, int version) {
        BuildStore store = ran.get(version);
        if (store != null && store != running()) {
            store.retire();
        }
    }

    @Override
    public void close(StateMachine machine) {
        Machines.close(machine);
    }

    int outputBytesMax() {
        return config.limits().outputBytes();
    }

    @Override
    public boolean tryBeginWith(int version) {
        if (isFirstCorrected || jars.jarOf(version) != DeployedJars.CONFIGURED || !canExecute(version)) {
            return false;
        }
        isFirstCorrected = true;
        first = version;
        current = version;
        return true;
    }

    @Override
    public Build build() {
        return running().build();
    }

    @Override
    public @Nullable ProcessReplicas process() {
        return running().opened();
    }

    @Override
    public void onLost(Runnable lost) {
        onLost = lost;
    }

    @Override
    public void abandon(String why) {
        builds.stream().map(BuildStore::opened).filter(Objects::nonNull).forEach(host -> host.abandon(why));
    }

    @Override
    public void close() {
        endTrial();
        builds.forEach(BuildStore::close);
    }

    @Override
    public void dispose() {
        endTrial();
        closeLatest();
        builds.forEach(BuildStore::dispose);
    }
}
