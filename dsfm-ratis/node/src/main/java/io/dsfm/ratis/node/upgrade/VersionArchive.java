package io.dsfm.ratis.node.upgrade;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.application.jar.Fingerprint;
import io.dsfm.ratis.proto.HistoryRequest;
import io.dsfm.ratis.proto.VersionHistory;
import io.dsfm.ratis.proto.VersionSchema;
import io.dsfm.ratis.stored.directory.BuildsFile;
import io.dsfm.ratis.stored.snapshot.RefusedSnapshotException;
import io.dsfm.ratis.support.disk.DamagedFiles;
import io.dsfm.ratis.support.disk.SmallFile;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.dsfm.statemachine.SchemaChange;
import io.dsfm.statemachine.SchemaChange.Impact;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Remembers the {@link VersionSpans}, and the schema and fingerprint of each version that the node has run. Clients can
 * then decode old results without a jar, and the node notices if a version's jar changes.
 *
 * <p>The file holds a {@link VersionHistory}. It is not replicated, and the node also runs without it.
 *
 * <p>Threading: any thread.
 */
public final class VersionArchive {

    static final String FILE = SmallFile.VERSIONS.fileName();

    private static final Logger LOG = LoggerFactory.getLogger(VersionArchive.class);

    /** The fingerprint of a jar that diverged in its first run, and so may not be the one that wrote the log. */
    private static final long DOUBTFUL = -1;

    private final Path directory;
    private final InstalledBuilds builds;
    private final long startSnapshotIndex;
    private volatile boolean hasIncompatibleJar;
    private final VersionSpans spans;
    /** By version and deployed jar. */
    private final Map<Map.Entry<Integer, Long>, VersionSchema> installed = new ConcurrentHashMap<>();

    private final Map<Integer, VersionSchema> recorded = new ConcurrentSkipListMap<>();

    /** The versions whose jars an earlier run has recorded. */
    private final Set<Integer> pinned;

    private final RateLimitedWarning warning = new RateLimitedWarning();
    private volatile VersionHistory saved;
    private volatile @Nullable BuildsFile buildsFile;

    /** Loads the file. {@code snapshotIndex} is that of the newest snapshot, and not positive if there is none. */
    public VersionArchive(Path directory, InstalledBuilds builds, long snapshotIndex) {
        this.directory = directory;
        this.builds = builds;
        this.startSnapshotIndex = Math.max(0, snapshotIndex);
        this.saved = read(directory);
        this.spans = new VersionSpans(saved.getSpansList(), builds.version());
        saved.getSchemasList().forEach(schema -> recorded.put(schema.getVersion(), schema));
        this.pinned = recorded.values().stream()
                .filter(schema -> schema.getFingerprint() != DOUBTFUL)
                .map(VersionSchema::getVersion)
                .collect(Collectors.toSet());
        builds.versions().forEach(this::installed); // now, because a build may overwrite the jars later
    }

    private @Nullable VersionSchema installed(int version) {
        return installed.computeIfAbsent(
                Map.entry(version, builds.jars().jarOf(version)),
                key -> builds.providers(version).isEmpty()
                        ? null
                        : VersionSchema.newBuilder()
                                .setVersion(version)
                                .setSchema(ByteString.copyFrom(builds.schema(version)))
                                .setFingerprint(Fingerprint.of(builds.providers(version)))
                                .build());
    }

    /** Returns the schemas of the versions that this node remembers having run. */
    Stream<byte[]> schemas() {
        return recorded.values().stream().map(schema -> schema.getSchema().toByteArray());
    }

    /** Whether this node remembers that the version has executed inputs. */
    boolean hasRun(int version) {
        return recorded.containsKey(version);
    }

    /** Reads the file in a data directory. The result is empty if there is no intact one. */
    public static VersionHistory read(Path directory) {
        try {
            return VersionHistory.parseFrom(SmallFile.VERSIONS.readBytesOrIgnore(directory));
        } catch (IOException e) {
            LOG.warn("ignoring the version history, so this node lacks the earlier schemas: {}", e.toString());
            return VersionHistory.getDefaultInstance();
        }
    }

    public VersionSpans spans() {
        return spans;
    }

    /** Returns why a changed jar would misread the log, or null. A snapshot's own version is checked by its restore. */
    public @Nullable String checkJars() {
        for (int version : spans.after(startSnapshotIndex)) {
            if (!hasChanged(version)) {
                continue;
            }
            LOG.info("the jar of version {} has changed since this node wrote its data", version);
            List<SchemaChange> changes =
                    builds.changes(recorded.get(version).getSchema().toByteArray(), version, builds.jars());
            List<String> conflicts = descriptions(changes, Impact.INCOMPATIBLE);
            boolean isCheckedByRestore = startSnapshotIndex > 0 && version == builds.version();
            if (!conflicts.isEmpty() && !isCheckedByRestore) {
                return "the log is intact, but the jar of version " + version
                        + " has changed incompatibly since the log was written: "
                        + String.join("; ", conflicts) + ". " + RefusedSnapshotException.ADVICE;
            }
            if (!conflicts.isEmpty()) {
                hasIncompatibleJar = true;
            }
            descriptions(changes, Impact.BREAKING)
                    .forEach(
                            change -> LOG.warn("the changed jar of version {} may break clients: {}", version, change));
        }
        return null;
    }

    /** Whether {@link #checkJars} has found a schema that would misread the log before the snapshot. */
    public boolean hasIncompatibleJar() {
        return hasIncompatibleJar;
    }

    /** Records the configured builds. Call it before any of them executes an input. */
    public void recordBuilds() throws IOException {
        buildsFile = BuildsFile.update(
                directory, builds.identities(), builds.version(), startSnapshotIndex, hasChanged(builds.version()));
    }

    /** Rewrites the record of the builds if it is damaged or missing, and returns whether it was. */
    public boolean repairBuilds() throws IOException {
        BuildsFile file = buildsFile;
        return file != null && file.repair();
    }

    /** Rewrites the version history if it is damaged or missing, and returns whether it was. */
    public boolean repairFile() throws IOException {
        if (read(directory).equals(saved)) {
            return false; // without the lock, which the tick thread needs even while the disk hangs
        }

        synchronized (this) {
            if (read(directory).equals(saved)) {
                return false;
            }
            new DamagedFiles(directory).keepCopy(directory.resolve(FILE));
            write(saved);
        }
        return true;
    }

    static List<String> descriptions(List<SchemaChange> changes, Impact impact) {
        return changes.stream()
                .filter(change -> change.impact() == impact)
                .map(SchemaChange::description)
                .toList();
    }

    private boolean hasChanged(int version) {
        return pinned.contains(version)
                && !builds.stored().hasDeployed(version)
                && installed(version) != null
                && !recorded.get(version).equals(installed(version));
    }

    /** Returns a likely cause for outputs that differ from the logged ones, or an empty string. */
    public String changedJar() {
        return spans.executed().stream()
                .filter(this::hasChanged)
                .findFirst()
                .map(version -> "the jar of version " + version + " has changed since this node wrote its data. "
                        + RefusedSnapshotException.ADVICE)
                .orElse("");
    }

    VersionHistory answer(HistoryRequest request, int active) {
        VersionHistory.Builder history = spans.describe().setActiveVersion(active);
        if (request.hasSchemaOf()) {
            int version = request.getSchemaOf() == 0 ? active : request.getSchemaOf();
            VersionSchema schema = schemaOf(version, active);
            if (schema != null) {
                history.addSchemas(schema.toBuilder().clearFingerprint());
            }
        }
        return history.build();
    }

    public @Nullable VersionSchema schemaOf(int version, int active) {
        // A shadow's jar may have been rebuilt since its version last ran.
        boolean isInUse = version == active || spans.executed().contains(version);
        return isInUse && installed(version) != null ? installed(version) : recorded.get(version);
    }

    /** Writes the file if anything is new. A changed jar is recorded only once there is a newer snapshot. */
    synchronized void save(long snapshotIndex, boolean hasDiverged) {
        boolean mayReplacePinned = !hasDiverged && snapshotIndex > startSnapshotIndex;
        for (int version : spans.executed()) {
            VersionSchema build = installed(version);
            if (build != null && (!pinned.contains(version) || mayReplacePinned)) {
                recorded.put(
                        version,
                        hasDiverged ? build.toBuilder().setFingerprint(DOUBTFUL).build() : build);
            }
        }
        VersionHistory history = spans.describe()
                .clearThroughIndex()
                .addAllSchemas(recorded.values())
                .build();
        if (history.equals(saved)) {
            return;
        }
        try {
            write(history);
            saved = history;
        } catch (IOException e) {
            warning.log(LOG, Level.WARN, FILE, "could not record the version history: " + e);
        }
    }

    private void write(VersionHistory history) throws IOException {
        SmallFile.VERSIONS.write(directory, history.toByteArray());
    }
}
