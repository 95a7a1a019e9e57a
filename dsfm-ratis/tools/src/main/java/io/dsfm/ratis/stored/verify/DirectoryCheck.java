package io.dsfm.ratis.stored.verify;

import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.member.JoinStatus;
import io.dsfm.ratis.raft.segment.SegmentSurvey;
import io.dsfm.ratis.raft.storage.DamagedLogException;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.StoredVote;
import io.dsfm.ratis.raft.storage.SyncedEntryFile;
import io.dsfm.ratis.stored.directory.CleanShutdownFile;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.directory.EarlierVotes;
import io.dsfm.ratis.stored.directory.JoinStateFile;
import io.dsfm.ratis.stored.directory.RestoredDirectory;
import io.dsfm.ratis.stored.directory.SkipFile;
import io.dsfm.ratis.stored.results.NewestResult;
import io.dsfm.ratis.stored.results.StoredResults;
import io.dsfm.ratis.stored.snapshot.LocalSnapshotDirectory;
import io.dsfm.ratis.stored.snapshot.LocalSnapshotStore;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * Verifies a node's data directory, or a copy of one: every log and result record, every snapshot, and the identity and
 * membership files.
 *
 * <p>A running node writes, renames and deletes files during the check. Damage is therefore reported only if no file
 * changed during the pass, or if the previous pass found it too.
 *
 * <p>Threading: one thread.
 */
public final class DirectoryCheck {

    private static final int PASSES_MAX = 20;
    private static final long RETRY_NANOS = 100_000_000;

    /** The entries of a data directory besides the identity file. */
    private static final List<String> PARTS = List.of("raft", "stream", "membership");

    private final DataIdentity identity;
    private final Path directory;
    private final RaftDirectory group;
    private final List<String> parts = new ArrayList<>();
    private final List<Finding> damage = new ArrayList<>();

    private DirectoryCheck(DataIdentity identity, Path directory) {
        this.identity = identity;
        this.directory = directory;
        this.group = RaftDirectory.of(directory, identity.group());
    }

    /**
     * Verifies a directory.
     *
     * @throws ConfigException if it is not a data directory
     * @throws DamagedDataException if its identity file is missing or damaged
     */
    public static Findings of(Path directory) throws IOException, ConfigException, DamagedDataException {
        DataIdentity identity = identity(directory);
        List<Finding> before = List.of();
        for (int pass = 1; ; pass++) {
            try {
                DirectoryCheck check = new DirectoryCheck(identity, directory);
                SortedMap<Path, String> fingerprints = check.fingerprints();
                check.run();
                check.checkJars();
                List<Finding> lasting =
                        check.damage.stream().filter(before::contains).toList();
                if (fingerprints.equals(check.fingerprints())) {
                    return new Findings(describe(identity), check.parts, check.damage);
                }
                if (lasting.size() == check.damage.size() || pass == PASSES_MAX) {
                    return new Findings(describe(identity), check.parts, lasting);
                }
                before = check.damage;
            } catch (NoSuchFileException e) {
                if (pass == PASSES_MAX) {
                    throw e;
                }
            }
            LockSupport.parkNanos(RETRY_NANOS);
        }
    }

    private static DataIdentity identity(Path directory) throws IOException, ConfigException, DamagedDataException {
        if (Files.exists(directory.resolve(DataIdentity.FILE))) {
            return DataIdentity.read(directory);
        }
        if (RestoredDirectory.isUnfinished(directory)) {
            throw new ConfigException(new Problem(
                    directory.toString(),
                    "",
                    "found an incomplete restore",
                    "a completed restore: run 'dsfm restore' again, which starts over"));
        }
        if (PARTS.stream().anyMatch(part -> Files.exists(directory.resolve(part)))) {
            throw new DamagedDataException(
                    directory.resolve(DataIdentity.FILE),
                    "the file is missing, but the node's other data exists",
                    DataIdentity.REMEDY);
        }
        throw new ConfigException(new Problem(
                directory.toString(),
                "",
                "found a directory without a file " + DataIdentity.FILE,
                "the data-directory of a node, or a complete copy of one"));
    }

    private static String describe(DataIdentity identity) {
        return "node " + identity.node() + " of group " + identity.group() + ", application " + identity.application()
                + ", version " + identity.specificationVersion();
    }

    private void checkJars() throws IOException {
        for (StoredJar jar : StoredJar.in(directory)) {
            parts.add("jar: " + jar.name());
            if (!StoredJar.sha256(jar.file()).equals(jar.sha256())) {
                damage.add(new Finding(
                        jar.file() + " (SHA-256 mismatch)",
                        "no action needed if another node has the jar: this node fetches it again"));
            }
        }
    }

    private void run() throws IOException {
        boolean hasJoined = checkMembership();
        if (!Files.isDirectory(group.segments())) {
            if (hasJoined) {
                damage.add(new Finding(
                        directory.resolve("raft") + " (this node's log and vote are missing)",
                        "restore the directory, or mount the disk that holds it"));
            } else {
                parts.add("no data yet: the node has not joined its group");
            }
            return;
        }
        SnapshotsCheck snapshots = SnapshotsCheck.of(identity, group.snapshotDirectories());
        checkLog(group.segments(), snapshots);
        checkLocalSnapshot();
        checkResults();
        try {
            SkipFile.read(group.path());
            EarlierVotes.read(group.path());
        } catch (DamagedDataException e) {
            damage.add(new Finding(e.file() + " (" + e.found() + ")", e.remedy()));
        }
    }

    /** Checks the membership file and returns whether the node has ever joined its group. */
    private boolean checkMembership() throws IOException {
        try {
            return JoinStateFile.find(directory)
                    .map(kept -> kept.status() != JoinStatus.NEW)
                    .orElse(false);
        } catch (IllegalArgumentException e) {
            damage.add(new Finding(
                    directory.resolve("membership") + " (" + e.getMessage() + ")",
                    "the file records this node's membership: restore an intact copy, or else " + resyncRemedy()));
            return true;
        }
    }

    private void checkLog(Path segments, SnapshotsCheck snapshots) throws IOException {
        try {
            StoredVote.read(segments);
        } catch (DamagedLogException e) {
            damage.add(new Finding(String.valueOf(e.getMessage()), resyncRemedy()));
        }
        // read before the log, which may grow meanwhile
        Optional<NewestResult> newest = NewestResult.in(directory.resolve("stream"));
        // An earlier version writes neither the join state's checksum nor this record.
        long syncedIndex = JoinStateFile.isIntact(directory) ? new SyncedEntryFile(directory).syncedIndex() : -1;
        if (!isSingleNode() && JoinStateFile.isIntact(directory) && new SyncedEntryFile(directory).isDamaged()) {
            damage.add(new Finding(
                    directory.resolve("log-synced") + " (checksum mismatch)", "start the node: it rejoins its group"));
        }
        SegmentSurvey log = SegmentSurvey.of(segments, snapshots.newestIndex());
        log.damage().forEach(found -> damage.add(new Finding(found, resyncRemedy())));
        long reached = Math.max(log.lastIndex(), snapshots.newestIndex());
        if (log.damage().isEmpty() && newest.isPresent() && newest.get().index() > reached) {
            damage.add(new Finding(
                    segments + " (entries " + (reached + 1) + " to "
                            + newest.get().index()
                            + " are missing at the end of the log, although their results were released)",
                    isSingleNode() ? resyncRemedy() : "start the node: it fetches them from the leader"));
        } else if (log.damage().isEmpty() && syncedIndex > reached) {
            damage.add(new Finding(
                    segments + " (entries " + (reached + 1) + " to " + syncedIndex
                            + " are missing at the end of the log, although they were stored, according to the file"
                            + " 'log-synced')",
                    resyncRemedy()));
        }
        String remedy = log.damage().isEmpty() ? snapshotRemedy(snapshots) : resyncRemedy();
        snapshots.damaged().forEach(found -> damage.add(new Finding(found, remedy)));
        parts.add("snapshots: " + snapshots.describe());
        if (log.lastIndex() >= 0) {
            boolean isIntact = log.damage().isEmpty() && syncedIndex <= reached;
            parts.add("log: " + (isIntact ? "intact" : "readable") + " through entry " + log.lastIndex()
                    + (log.tornWrite() == null
                            ? ""
                            : ", followed by an incomplete write: either the node is running, or it lost power and will"
                                    + " truncate the write at startup"));
        } else {
            parts.add("log: no entries");
        }
    }

    /**
     * The remedy for a damaged snapshot when the log is intact. Without another snapshot, an intact log starts at index
     * 0.
     */
    private static String snapshotRemedy(SnapshotsCheck snapshots) {
        return "no action needed: the node starts from "
                + (snapshots.newestIndex() < 0 ? "its log alone" : "another snapshot") + " and takes new snapshots";
    }

    /** A local snapshot is only a cache, which a power failure may tear on a healthy node, so it is not checked. */
    private void checkLocalSnapshot() throws IOException {
        LocalSnapshotDirectory local = new LocalSnapshotStore(group, SnapshotFile.Identity.of(identity)).peek();
        if (local != null) {
            parts.add("local snapshot: through entry " + local.entry().index()
                    + ", not checked; a node that cannot restore it uses a portable snapshot and its log");
        }
    }

    private void checkResults() throws IOException {
        StoredResults results = StoredResults.in(directory.resolve("stream"), CleanShutdownFile.exists(directory));
        for (Path file : results.damaged()) {
            damage.add(
                    new Finding(
                            file + " (damaged record in the result stream)",
                            "no action needed: the node keeps the intact results, and refills the others from its log if it can"));
        }
        parts.add("results: "
                + (results.oldestSequence() > results.newestSequence()
                        ? "none"
                        : results.oldestSequence() + " to " + results.newestSequence())
                + results.gaps().stream().map(gap -> ", without " + gap).collect(Collectors.joining()));
    }

    private boolean isSingleNode() {
        return !identity.members().isEmpty() && !identity.members().contains(",");
    }

    private String resyncRemedy() {
        return isSingleNode()
                ? "no other node has this data: restore an intact copy"
                : "start the node: it repairs this from the other nodes, if a majority is intact";
    }

    /** Returns the size and modification time of each log and snapshot file, to detect concurrent changes. */
    private SortedMap<Path, String> fingerprints() throws IOException {
        SortedMap<Path, String> fingerprints = new TreeMap<>();
        List<Path> directories = group.snapshotDirectories();
        if (Files.isDirectory(group.segments())) {
            directories.add(group.segments());
        }
        for (Path each : directories) {
            for (Path file : FileTree.list(each, "*")) {
                fingerprints.put(file, Files.size(file) + " " + Files.getLastModifiedTime(file));
            }
        }
        return fingerprints;
    }
}
