package io.dsfm.ratis.stored.restore;

import io.dsfm.ratis.application.jar.Builds;
import io.dsfm.ratis.application.jar.FixedJar;
import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.application.jar.VariantJar;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.StoredVote;
import io.dsfm.ratis.stored.backup.RestorePoint;
import io.dsfm.ratis.stored.backup.format.BackupHeader;
import io.dsfm.ratis.stored.backup.format.BackupHeader.Origin;
import io.dsfm.ratis.stored.backup.format.BackupReader;
import io.dsfm.ratis.stored.backup.format.DamagedBackupException;
import io.dsfm.ratis.stored.directory.Ancestors;
import io.dsfm.ratis.stored.directory.CleanShutdownFile;
import io.dsfm.ratis.stored.directory.InheritedCallers;
import io.dsfm.ratis.stored.directory.JoinStateFile;
import io.dsfm.ratis.stored.directory.RestoredDirectory;
import io.dsfm.ratis.stored.history.History;
import io.dsfm.ratis.stored.replay.EntryListener;
import io.dsfm.ratis.stored.replay.GroupReplay;
import io.dsfm.ratis.stored.replay.LimitFailures;
import io.dsfm.ratis.stored.replay.ReplayEngine;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.support.disk.TemporaryDirectory;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOError;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates the data directory for one node of a new group from a backup. Restoring the same backup on every node gives
 * all of them the same snapshot and group id.
 *
 * <p>Threading: one thread.
 */
public final class Restore {

    /** A state on the heap may be this many times as large as its snapshot. */
    private static final int HEAP_PER_SNAPSHOT = 8;

    private final NodeConfig config;
    private final String where;
    private final StateMachineProvider provider;
    private final List<StateMachineProvider> configured;
    private final RestorePoint until;
    private List<StateMachineProvider> variants = List.of();
    private @Nullable StateComparison comparison;
    private JarFallback fallback = JarFallback.ofPipe();
    private boolean isStateChecked;

    /**
     * Creates a restore.
     *
     * @param where the name of the configuration file, for messages
     * @param provider the variant that replays the backup's log
     * @param others other versions, needed if the group changed versions after the backup's snapshot
     */
    public Restore(
            NodeConfig config,
            String where,
            StateMachineProvider provider,
            List<StateMachineProvider> others,
            RestorePoint until) {
        this.config = config;
        this.where = where;
        this.provider = provider;
        this.configured = Stream.concat(Stream.of(provider), others.stream()).toList();
        this.until = until;
    }

    /** Lets the node's other variants try the snapshot that this restore writes. Its writer always does. */
    public Restore checkingWith(List<StateMachineProvider> variantsOfNode) {
        variants = List.copyOf(variantsOfNode);
        return this;
    }

    /** Lets those variants replay the backup too, if it has no digest of the restored state. */
    public Restore rereading(Callable<InputStream> source) {
        comparison = new StateComparison(source, until, config.arbiter().stall());
        return this;
    }

    /** Says which jar runs a deployed version. */
    public Restore choosingJars(JarFallback jars) {
        fallback = jars;
        return this;
    }

    private record Written(Restored restored, WrittenSnapshot snapshot, long checkedSequence, boolean isDisputed) {}

    /**
     * Describes the restored state.
     *
     * @param digest the state digest that {@code dsfm status} shows at this sequence
     * @param identity the id of the new group
     */
    public record Restored(Origin origin, long index, long sequence, long timestampNanos, long digest, long identity) {}

    /**
     * Restores the backup in {@code stream}, which stays open. Messages call it {@code name}.
     *
     * @throws ConfigException if the configuration does not match the backup, or the directory is not empty
     */
    public Restored run(InputStream stream, Path name)
            throws IOException, ConfigException, DamagedDataException, RestoreException {
        try {
            return restore(new BackupReader(stream), name);
        } catch (DamagedBackupException e) {
            throw damaged(name, e, 0);
        }
    }

    /** After {@link #run}: whether the state is the snapshot's, leads to a recorded state digest, or is that of another variant too. */
    public boolean isStateChecked() {
        return isStateChecked;
    }

    private Restored restore(BackupReader backup, Path name)
            throws IOException, ConfigException, DamagedDataException, RestoreException {
        requireNewName(backup.header().origin());
        try (TemporaryDirectory temporary = TemporaryDirectory.create("jars");
                RestoredDirectory directory = RestoredDirectory.begin(config)) {
            Path jars = config.network().deploy() ? config.dataDirectory() : temporary.path();
            List<StateMachineProvider> builds = unpack(backup, jars);
            Written written = fallback.replay(jars, () -> writeAndCheck(backup, name, jars, builds));
            directory.finish(written.snapshot().identity().specificationVersion());
            return written.restored();
        }
    }

    private Written writeAndCheck(BackupReader backup, Path name, Path jars, List<StateMachineProvider> builds)
            throws IOException, DamagedDataException, RestoreException {
        Written written = replayAndWrite(backup, name, jars, builds);
        List<StateMachineProvider> readers = readersOf(written.snapshot(), jars);
        written.snapshot().requireRestores(readers, config.arbiter().stall());
        isStateChecked = isStateChecked || isConfirmedBy(readers, written, jars);
        return written;
    }

    /** The replayed state is garbage afterwards, so that the trial needs no more memory. */
    private Written replayAndWrite(BackupReader backup, Path name, Path jars, List<StateMachineProvider> builds)
            throws IOException, DamagedDataException, RestoreException {
        Path directory = config.dataDirectory();
        boolean prefersDeployed = fallback.prefersDeployed(jars);
        try (BackupReplay replay = new BackupReplay(backup, jars, builds, until).preferDeployed(prefersDeployed)) {
            Replica replica;
            try (CallKeeper calls = new CallKeeper(directory)) {
                replica = replay.run(calls);
                calls.finish();
            } catch (DamagedBackupException | IllegalArgumentException e) {
                throw damaged(name, e, replay.sequence());
            }

            // Without deployment, a stored jar may bridge the log, but the new group needs a configured build.
            if (!config.network().deploy() && !executes(configured, replica.version())) {
                throw BackupReplay.missing(new VersionException(replica.version()));
            }
            long identity = identity(backup.header(), replica);
            WrittenSnapshot snapshot =
                    new WrittenSnapshot(snapshotFile(config, replica), identityOf(config, replica), replay.build());
            try {
                write(config, replica, identity);
            } catch (UncheckedIOException | IOError e) {
                throw e;
            } catch (RuntimeException | Error e) {
                throw RestoreException.ofWriter(replay.build(), "it throws " + e + LimitFailures.advice(e));
            }
            Origin origin = backup.header().origin();
            Ancestors.ofRestored(identity, origin.identity(), origin.ancestors())
                    .write(directory);
            if (replica.hasSeenCaller()) {
                InheritedCallers.onRestoredWithCallers(directory);
            }
            LostHistory.onRestored(config, replica);
            Restored restored = describe(backup, replica, identity);
            replay.requireConfirmed("--until");
            replay.requireUndisputed(restored.sequence());
            replay.warnOfUnchecked(restored.sequence());
            boolean isDisputed = replay.isDisputed(restored.sequence());
            isStateChecked = replay.checkState(restored.sequence());
            return new Written(restored, snapshot, replay.checkedSequence(), isDisputed);
        }
    }

    /** An operator who has named a disputed sequence knows that the variants differ. */
    private boolean isConfirmedBy(List<StateMachineProvider> readers, Written written, Path jars)
            throws IOException, RestoreException {
        if (comparison == null || written.isDisputed()) {
            return false;
        }
        List<List<StateMachineProvider>> others = new ArrayList<>();
        for (StateMachineProvider reader : readers) {
            List<StateMachineProvider> given = Stream.concat(variants.stream(), configured.stream())
                    .filter(build -> build.variant().equals(reader.variant()))
                    .toList();
            others.add(buildsOf(reader.variant(), given, jars));
        }
        return comparison.confirms(
                written.snapshot().writer().variant(), written.restored().digest(), written.checkedSequence(), others);
    }

    /** Returns a build of each other variant that executes the snapshot's version. */
    private List<StateMachineProvider> readersOf(WrittenSnapshot snapshot, Path jars) throws IOException {
        List<StateMachineProvider> readers = new ArrayList<>();
        Set<String> seen = new HashSet<>(Set.of(snapshot.writer().variant()));
        for (StateMachineProvider variant : variants) {
            if (seen.add(variant.variant())) {
                buildsOf(variant.variant(), List.of(variant), jars).stream()
                        .filter(build ->
                                Builds.executes(build, snapshot.identity().specificationVersion()))
                        .findFirst()
                        .ifPresent(readers::add);
            }
        }
        return readers;
    }

    /** Returns the given builds and the variant's in the unpacked jars, those of deployed jars first. */
    private List<StateMachineProvider> buildsOf(String variant, List<StateMachineProvider> given, Path jars)
            throws IOException {
        List<StateMachineProvider> builds = new ArrayList<>(given);
        builds.addAll(StoredJar.providers(jars, config.application(), variant));
        builds.sort(Comparator.comparing(build -> !VariantJar.isDeployed(build)));
        return builds;
    }

    /** Replays a whole backup on its own jars, or else on the given builds, and writes nothing. */
    public static Restored dryRun(InputStream stream, List<StateMachineProvider> installed)
            throws IOException, RestoreException {
        return dryRun(stream, installed, OptionalLong.empty(), JarFallback.none());
    }

    /** Like {@link #dryRun(InputStream, List)}. Reaching the digest of the group's own state confirms every result. */
    public static Restored dryRun(
            InputStream stream, List<StateMachineProvider> installed, OptionalLong groupDigest, JarFallback fallback)
            throws IOException, RestoreException {
        BackupReader backup = new BackupReader(stream);
        try (TemporaryDirectory jars = TemporaryDirectory.create("jars")) {
            Path temporary = jars.path();
            backup.jars(temporary.resolve(StoredJar.FOLDER));
            fallback.storeIn(temporary);
            List<StateMachineProvider> builds = builds(History.of(backup, temporary), installed);
            return fallback.replay(temporary, () -> {
                try (BackupReplay replay =
                        new BackupReplay(backup, temporary, builds, RestorePoint.END).preferDeployed(true)) {
                    Restored replayed = describe(backup, replay.run(new EntryListener() {}), 0);
                    if (!groupDigest.equals(OptionalLong.of(replayed.digest()))) {
                        replay.requireConfirmed("");
                    }
                    return replayed;
                }
            });
        } catch (DamagedDataException e) {
            throw new IllegalStateException("only a data directory reports damage in this way", e);
        }
    }

    /**
     * Restores the snapshot from which a node would start, on the directory's jars or else the given builds, and writes nothing.
     *
     * @return a description of what was restored
     */
    public static String trySnapshot(Path directory, List<StateMachineProvider> installed, JarFallback fallback)
            throws IOException, ConfigException, DamagedDataException, RestoreException {
        try (History history = History.open(directory.toString(), RestorePoint.END, RestorePoint.END)) {
            if (!history.hasSnapshot()) {
                return "nothing, because there is no usable snapshot";
            }
            List<StateMachineProvider> builds = fallback.withoutReplaced(builds(history, installed));
            return fallback.replay(directory, () -> {
                try (GroupReplay replay =
                        new GroupReplay(history, builds, RestorePoint.END, ReplayEngine.Extent.COMMITTED)) {
                    restoreSnapshot(replay.preferDeployed(true), history, "the newest snapshot in " + directory);
                    return "the newest snapshot, variant=" + replay.build().variant() + ", " + replay.position();
                }
            });
        }
    }

    /** Restores the snapshot of a data directory. Messages call it {@code name}. */
    static void restoreSnapshot(GroupReplay replay, History history, String name) throws IOException, RestoreException {
        try {
            replay.restoreSnapshot();
        } catch (FileSystemException e) {
            throw e; // a running node may have deleted the file
        } catch (IOException | RuntimeException | Error e) {
            throw RestoreException.ofSnapshot(replay.build(), name, history.snapshotBytes(), e);
        }
    }

    /** Returns a history's own builds, and then the installed ones. */
    private static List<StateMachineProvider> builds(History history, List<StateMachineProvider> installed)
            throws IOException, RestoreException {
        String application = history.identity().application();
        int version = history.identity().specificationVersion();
        List<StateMachineProvider> builds = new ArrayList<>(onDiskIfLarge(history));
        String variant = installed.stream()
                .filter(build -> build.application().equals(application))
                .map(StateMachineProvider::variant)
                .findFirst()
                .orElse("");
        builds.addAll(StoredJar.providers(history.directory(), application, "", variant));
        builds.sort(Comparator.comparing(build -> !VariantJar.isDeployed(build)));
        installed.stream()
                .filter(build -> build.application().equals(application))
                .forEach(builds::add);
        if (!executes(builds, version)) {
            throw new RestoreException(
                    RestoreException.Kind.NOT_THERE,
                    "the replay needs version " + version + " of " + application + " in DSFM_CLASSPATH");
        }
        return builds;
    }

    /** Returns the disk variant of each stored jar that has one, if the state may not fit into the heap. */
    private static List<StateMachineProvider> onDiskIfLarge(History history) throws IOException {
        return mayExceedHeap(history.snapshotBytes())
                ? StoredJar.providers(history.directory(), history.identity().application(), "disk")
                : List.of();
    }

    static boolean mayExceedHeap(long snapshotBytes) {
        return snapshotBytes > Runtime.getRuntime().maxMemory() / HEAP_PER_SNAPSHOT;
    }

    private static Restored describe(BackupReader backup, Replica replica, long identity) {
        return new Restored(
                backup.header().origin(),
                replica.lastIndex(),
                replica.sequence(),
                replica.timestampNanos(),
                replica.resultDigest(),
                identity);
    }

    private static DamagedDataException damaged(Path name, Exception failure, long intactSequence) {
        String part =
                intactSequence == 0 ? "" : ", or restore the intact part of this one with --until " + intactSequence;
        return new DamagedDataException(name, String.valueOf(failure.getMessage()), "use another backup" + part);
    }

    /** Unpacks the backup's jars into a directory, and returns the builds for the replay. */
    private List<StateMachineProvider> unpack(BackupReader backup, Path directory)
            throws IOException, ConfigException, RestoreException {
        Path folder = directory.resolve(StoredJar.FOLDER);
        for (String jar : backup.jars(folder)) {
            DurableFile.force(folder.resolve(jar));
            DurableFile.force(folder);
        }
        fallback.storeIn(directory);
        if (!config.network().deploy()) {
            keepFixes(directory);
        }
        for (StoredJar jar : StoredJar.in(directory)) {
            // Without deployment, a jar runs only to bridge a version that the configuration lacks.
            boolean isBridge = !jar.isDeployed() && !executes(configured, jar.version());
            if (!config.network().deploy() && !isBridge) {
                Files.delete(jar.file());
            }
        }
        List<StateMachineProvider> builds = buildsOf(provider.variant(), configured, directory);
        requireCompatible(backup.header().origin(), builds);
        return builds;
    }

    /** A node without deployment needs a fix as the record that its configured copy may run. */
    private void keepFixes(Path unpacked) throws IOException {
        for (StoredJar jar : StoredJar.inUse(unpacked)) {
            if (jar.fix() != null) {
                new FixedJar(jar.file(), jar.version()).storeIn(config.dataDirectory(), jar.fingerprint());
            }
        }
    }

    private static boolean executes(List<StateMachineProvider> builds, int version) {
        return builds.stream().anyMatch(build -> Builds.executes(build, version));
    }

    private void requireCompatible(Origin origin, List<StateMachineProvider> builds) throws ConfigException {
        if (!origin.application().equals(config.application()) || !executes(builds, origin.specificationVersion())) {
            throw new ConfigException(new Problem(
                    where,
                    "application",
                    "found '" + config.application() + "', version " + provider.specificationVersion(),
                    "that of the backup: '" + origin.application() + "', version " + origin.specificationVersion()
                            + "; a deployed version needs 'deploy: on'"));
        }
    }

    private void requireNewName(Origin origin) throws ConfigException {
        if (origin.group().equals(config.group())) {
            throw new ConfigException(new Problem(
                    where,
                    "group",
                    "found '" + config.group() + "', which is the name of the backed-up group",
                    "a new name, so that clients and nodes of the old group are rejected"));
        }
    }

    /**
     * Derives the group id from the backup, the restore point, the restored state and the group name, so that all nodes
     * compute the same id. Repeating an identical restore also yields the same id.
     */
    private long identity(BackupHeader header, Replica replica) {
        long identity = Digest64.append(Digest64.append(Digest64.EMPTY, header.id()), replica.lastIndex());
        identity = Digest64.append(identity, replica.sequence());
        identity = Digest64.append(identity, replica.resultDigest());
        for (char letter : config.group().toCharArray()) {
            identity = Digest64.append(identity, letter);
        }
        return identity == JoinState.NO_IDENTITY || identity == JoinState.FIRST_FORMAT ? ~identity : identity;
    }

    /** Writes a state and a group id into the configured data directory, which must be a {@link RestoredDirectory}. */
    public static void write(NodeConfig config, Replica replica, long identity) throws IOException {
        Path directory = config.dataDirectory();
        RaftDirectory group = RaftDirectory.of(directory, config.group());
        Path snapshots = Files.createDirectories(group.snapshots());
        Path segments = Files.createDirectories(group.segments());
        if (replica.lastIndex() > 0) {
            SnapshotFile.write(snapshotFile(config, replica), identityOf(config, replica), replica::writeSnapshot);
        }
        new StoredVote(firstTerm(replica), StoredVote.NO_VOTE).write(segments);
        JoinStateFile.write(
                directory, new JoinState(JoinStatus.FULL, JoinStateFile.newDirectoryId(), identity, Set.of()));
        CleanShutdownFile.write(directory, new Watermark(replica.lastTerm(), replica.lastIndex(), replica.sequence()));
        for (Path path : new Path[] {snapshots, segments, group.path(), group.storage()}) {
            DurableFile.force(path);
        }
    }

    private static Path snapshotFile(NodeConfig config, Replica replica) {
        return RaftDirectory.of(config.dataDirectory(), config.group())
                .snapshot(new EntryId(replica.lastTerm(), replica.lastIndex()))
                .file();
    }

    private static SnapshotFile.Identity identityOf(NodeConfig config, Replica replica) {
        return new SnapshotFile.Identity(config.group(), config.application(), replica.version());
    }

    /**
     * Starts the new group's terms at the current time. If a restore is repeated under the same name while one node
     * keeps its data from the first restore, different entries must not share a term and index.
     */
    private static long firstTerm(Replica replica) {
        return Math.max(replica.lastTerm(), TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis()));
    }
}
