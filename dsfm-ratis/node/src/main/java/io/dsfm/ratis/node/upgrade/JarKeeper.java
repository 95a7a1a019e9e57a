package io.dsfm.ratis.node.upgrade;

import io.dsfm.ratis.application.jar.Build;
import io.dsfm.ratis.application.jar.Fingerprint;
import io.dsfm.ratis.application.jar.JarStore;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.raft.LogReader;
import io.dsfm.ratis.raft.storage.RetainedFiles;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.wire.RateLimitedWarning;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Gives the instances the jars that the log, the snapshots and a rollback need, and deletes the others.
 *
 * <p>Threading: the deployment's thread; any thread may call {@link #hold}.
 */
public final class JarKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(JarKeeper.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    final InstalledBuilds builds;
    final Execution execution;
    final SnapshotStore snapshots;
    final VersionArchive archive;
    final JarProtocol peers;
    private final LogReader log;
    private final JarStore store;
    /** For each instance, the last activation index at which it was restarted without its jar. */
    private final long[] retriedIndex;
    /** When a fetch from each node last failed. A jar that does not load here would otherwise be fetched nonstop. */
    private final Map<String, Long> failedNanos = new HashMap<>();

    private final RateLimitedWarning warning = new RateLimitedWarning();
    /** The jars whose activation may be on its way to this node, with the index of the activation before it. */
    private final Map<HeldJar, Long> held = new ConcurrentHashMap<>();

    private record HeldJar(int version, long fingerprint) {}

    public JarKeeper(
            InstalledBuilds builds,
            Execution execution,
            SnapshotStore snapshots,
            VersionArchive archive,
            JarProtocol peers,
            LogReader log) {
        this.builds = builds;
        this.execution = execution;
        this.snapshots = snapshots;
        this.archive = archive;
        this.peers = peers;
        this.log = log;
        this.retriedIndex = new long[builds.instances()];
        this.store = builds.stored();
    }

    /** Copies the configured jar, which the next build may overwrite while the log or a rollback still needs it. */
    void copyConfigured() throws InterruptedException {
        List<Path> files = builds.configured().stream()
                .flatMap(build -> Fingerprint.ofContents(build.provider()).keySet().stream())
                .distinct()
                .toList();
        int version = builds.configured().get(0).version();
        boolean isOneJar = files.size() == 1 && Files.isRegularFile(files.get(0));
        if (version == builds.version() && !store.hasDeployed(version) && isOneJar) {
            try {
                store.copy(files.get(0), builds.configured());
            } catch (IOException e) {
                LOG.warn(
                        "cannot keep a copy of the configured jar, so leave it in place: file={}, {}",
                        files.get(0),
                        e.getMessage());
            }
        }
    }

    /** Returns an instance's builds. Those whose files were overwritten come last. */
    List<Build> buildsOf(int instance) {
        Map<Boolean, List<Build>> byIntact =
                builds.of(instance).stream().collect(Collectors.partitioningBy(JarKeeper::isIntact));
        return Stream.concat(byIntact.get(true).stream(), byIntact.get(false).stream())
                .toList();
    }

    /** Whether a build's files still have the content that it was loaded from. Only the node writes a deployed jar. */
    private static boolean isIntact(Build build) {
        return VariantJar.isDeployed(build.provider())
                || Fingerprint.ofContents(build.provider()).entrySet().stream()
                        .allMatch(file -> Fingerprint.ofContent(file.getKey()) == file.getValue());
    }

    void install() {
        execution.instances().forEach(instance -> VersionedReplicas.of(instance).install(buildsOf(instance.ordinal())));
    }

    /** Keeps a jar until the next activation, even if another deploy replaces it. */
    void hold(int version, long jar) {
        held.put(new HeldJar(version, jar), builds.jars().lastIndex());
    }

    /** Fetches the jars that instances have stopped for, and lets them continue. */
    void fetchMissing() throws InterruptedException {
        for (Instance instance : execution.instances()) {
            VersionedReplicas replicas = VersionedReplicas.of(instance);
            int version = instance.faults().missingVersion();
            if (version != 0) {
                fetch(version, replicas.jars().jarOf(version));
                // The activation may also have been truncated, so that the jar is not needed after all.
                long index = replicas.jars().lastIndex();
                boolean isDecided = index > retriedIndex[instance.ordinal()] && index <= log.committedIndex();
                if (replicas.canExecute(version) || isDecided) {
                    retriedIndex[instance.ordinal()] = isDecided ? index : 0;
                    instance.faults().onVersionInstalled();
                    instance.allowAnySnapshot();
                }
            } else if (!instance.isTrusted()) {
                // It may run a configured copy of a deployed jar that the others have replaced.
                DeployedJars jars = replicas.jars();
                if (jars.jarOf(jars.active()) != DeployedJars.CONFIGURED) {
                    fetch(jars.active(), jars.jarOf(jars.active()));
                }
            }
        }
    }

    private void fetch(int version, long jar) throws InterruptedException {
        failedNanos.values().removeIf(nanos -> System.nanoTime() - nanos > RETRY_NANOS);
        if (store.find(version, jar).isPresent()) {
            return;
        }
        List<String> nodes = peers.connected().stream()
                .filter(node -> !failedNanos.containsKey(node))
                .toList();
        for (String node : peers.byLatestFix(nodes, version, jar)) {
            try {
                boolean isFetched = peers.tryFetch(node, version, jar);
                if (isFetched) {
                    LOG.info("fetched the jar of version {}: from={}", version, node);
                    hold(version, jar); // while the instances replay the log before its activation
                    install();
                    return;
                }
            } catch (IOException e) {
                failedNanos.put(node, System.nanoTime());
                warning.log(
                        LOG, Level.WARN, node, "cannot fetch the jar of version " + version + ": " + e.getMessage());
            }
        }
    }

    /** The log may start before the oldest snapshot. An archiver may still ask for that part, and for its jars. */
    private long purgedIndex() {
        return log.startIndex() < 0 ? Math.max(0, snapshots.latestIndex()) : Math.max(0, log.startIndex() - 1);
    }

    /** A fallback to the retained state executes the log from there, with the jars of that time. */
    private long retainedIndex() throws IOException {
        RetainedFiles retained = new RetainedFiles(snapshots.directory());
        LongStream ofSegments =
                retained.segments().stream().mapToLong(segment -> Math.max(0, segment.firstIndex() - 1));
        return LongStream.concat(ofSegments, retained.snapshots().stream().mapToLong(SnapshotName::index))
                .min()
                .orElse(RetainedFiles.NONE);
    }

    /** Returns the versions that executed the log that this node has, as far as it knows them. */
    Set<Integer> versionsOfLog() {
        return archive.spans().after(purgedIndex());
    }

    /** Fetches what is needed and deletes the rest. All instances must have caught up with {@code jars}. */
    void reconcile(DeployedJars jars, int running, JarStore.@Nullable Jar staged)
            throws IOException, InterruptedException {
        long oldestIndex = log.startIndex() == 0
                ? 0
                : snapshots.directory().allSnapshots().stream()
                        .mapToLong(SnapshotName::index)
                        .min()
                        .orElse(0);
        long keptIndex = Math.min(Math.min(oldestIndex, purgedIndex()), retainedIndex());
        Set<Integer> needed = new HashSet<>(jars.neededFrom(keptIndex));
        needed.addAll(archive.spans().after(keptIndex));
        needed.add(running);
        held.values().removeIf(index -> index < jars.lastIndex());
        for (JarStore.Jar jar : store.all()) {
            boolean isNeeded = needed.contains(jar.version()) && jar.is(jar.version(), jars.jarOf(jar.version()));
            boolean isHeld = held.keySet().stream().anyMatch(each -> jar.is(each.version(), each.fingerprint()));
            if (!isNeeded && !isHeld && !jar.equals(staged)) {
                store.remove(jar);
                install();
            }
        }
        for (int version : jars.neededFrom(oldestIndex)) {
            if (jars.jarOf(version) != DeployedJars.CONFIGURED
                    || builds.providers(version).isEmpty()) {
                fetch(version, jars.jarOf(version));
            }
        }
    }
}
