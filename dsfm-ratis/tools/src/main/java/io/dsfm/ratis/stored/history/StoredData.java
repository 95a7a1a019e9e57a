package io.dsfm.ratis.stored.history;

import io.dsfm.ratis.config.ConfigException;
import io.dsfm.ratis.config.ConfigException.Problem;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.replica.SnapshotHeader;
import io.dsfm.ratis.raft.segment.OpenSegments;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.raft.storage.RetainedFiles;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.backup.LoggedDecisions;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.directory.SkipFile;
import io.dsfm.ratis.stored.results.NewestResult;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Read-only access to a node's data directory, or to a copy of one.
 *
 * <p>A running node may delete snapshots and segments, and truncate uncommitted entries. A listed snapshot may
 * therefore disappear, but the log's files are held open and stay readable.
 *
 * <p>Threading: one thread.
 *
 * <p>Failure: {@link ConfigException} if the path is not a data directory; {@link DamagedDataException} if it is
 * damaged.
 *
 * @param identity the node and group that the data belongs to
 * @param snapshots newest first, without the revoked ones
 * @param streamedSequence the last result that the node has stored, which it does only after the commit; 0 if there is none
 */
public record StoredData(
        Path directory, DataIdentity identity, List<SnapshotName> snapshots, StoredLog log, long streamedSequence)
        implements Closeable {

    /** A running node may rename a file between listing and opening, but rarely several times in a row. */
    private static final int OPEN_ATTEMPTS = 10;

    public static StoredData open(Path directory) throws IOException, ConfigException, DamagedDataException {
        return open(directory, false);
    }

    /** Also includes the {@link RetainedFiles}, which may reach back much further. */
    public static StoredData openWithRetained(Path directory)
            throws IOException, ConfigException, DamagedDataException {
        return open(directory, true);
    }

    private static StoredData open(Path directory, boolean withRetained)
            throws IOException, ConfigException, DamagedDataException {
        DataIdentity identity = identity(directory);
        RaftDirectory storage = storage(directory);
        // First, so that a running node cannot commit other entries than those that are opened here.
        long streamed = NewestResult.in(directory.resolve("stream"))
                .map(NewestResult::sequence)
                .orElse(0L);
        for (int attempt = 1; ; attempt++) {
            try {
                // List the snapshots first. The log then connects to at least one of them, even after a concurrent
                // purge.
                List<SnapshotName> snapshots = new ArrayList<>(snapshots(storage));
                RetainedFiles retained = new RetainedFiles(storage);
                if (withRetained) {
                    snapshots.addAll(retained.snapshots());
                }
                Skips skips = SkipFile.read(storage.path());
                OpenSegments segments =
                        withRetained ? OpenSegments.among(retained.wholeLog()) : OpenSegments.in(storage.segments());
                LoggedDecisions decisions = decisions(segments).with(skips);
                List<SnapshotName> valid = snapshots.stream()
                        .filter(each -> !decisions.revoke(each, identity))
                        .toList();
                return new StoredData(directory, identity, valid, new StoredLog(decisions, segments), streamed);
            } catch (NoSuchFileException e) {
                if (attempt == OPEN_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static LoggedDecisions decisions(OpenSegments segments) throws IOException {
        try {
            return LoggedDecisions.in(segments, StoredLog.BEGINNING, Long.MAX_VALUE);
        } catch (IOException e) {
            segments.close();
            throw e;
        }
    }

    private static DataIdentity identity(Path directory) throws IOException, ConfigException, DamagedDataException {
        if (!Files.exists(directory.resolve(DataIdentity.FILE))) {
            String found = Files.isDirectory(directory) ? "a directory without a file " + DataIdentity.FILE : "none";
            throw refused(directory, "found " + found);
        }
        DataIdentity identity = DataIdentity.read(directory);
        if (!identity.isReadable()) {
            throw refused(
                    directory,
                    "written by another version of DSFM, format version " + identity.formatVersion() + " instead of "
                            + DataIdentity.READABLE_FORMATS);
        }
        return identity;
    }

    private static ConfigException refused(Path directory, String found) {
        return new ConfigException(new Problem(
                directory.toString(), "", found, "the data-directory of a node, or a complete copy of one"));
    }

    /** Finds Ratis's storage directory for the node's only group. */
    private static RaftDirectory storage(Path directory) throws IOException, ConfigException {
        List<Path> groups = new ArrayList<>();
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory.resolve("raft"))) {
            found.forEach(groups::add);
        } catch (NoSuchFileException | NotDirectoryException e) {
            throw refused(directory, "a directory without a log: " + e.getFile());
        }
        groups.removeIf(path -> !Files.isDirectory(new RaftDirectory(path).segments()));
        if (groups.size() != 1) {
            throw refused(directory, "a directory with the logs of " + groups.size() + " groups");
        }
        return new RaftDirectory(groups.get(0));
    }

    /** Also looks in the directory that an interrupted snapshot installation leaves behind. */
    private static List<SnapshotName> snapshots(RaftDirectory storage) throws IOException {
        List<SnapshotName> installed =
                Files.isDirectory(storage.snapshots()) ? SnapshotName.in(storage.snapshots()) : List.of();
        return installed.isEmpty() ? storage.allSnapshots() : installed;
    }

    /** Returns the snapshots that the log continues from, newest first. Null stands for the initial state. */
    public List<@Nullable SnapshotName> startingPoints() {
        List<@Nullable SnapshotName> points = new ArrayList<>(snapshots);
        points.removeIf(snapshot -> !log.isEmpty() && log.firstIndex() > snapshot.index() + 1);
        if (log.isEmpty() ? snapshots.isEmpty() : log.firstIndex() == StoredLog.BEGINNING) {
            points.add(null);
        }
        return points;
    }

    /** Verifies a snapshot, and returns its header. */
    public SnapshotHeader header(SnapshotName snapshot) throws IOException {
        SnapshotHeader[] header = {null};
        var owner = SnapshotFile.Identity.of(identity);
        SnapshotFile.read(snapshot.file(), owner, (version, in) -> header[0] = SnapshotHeader.readFrom(in));
        return header[0];
    }

    /** Verifies a snapshot, and returns the application version that wrote it. */
    public int version(SnapshotName snapshot) throws IOException {
        int[] found = {0};
        SnapshotFile.read(snapshot.file(), SnapshotFile.Identity.of(identity), (version, in) -> found[0] = version);
        return found[0];
    }

    public long newestSnapshotIndex() {
        return snapshots.isEmpty() ? -1 : snapshots.get(0).index();
    }

    public static DamagedDataException damaged(Path file, String found) {
        return new DamagedDataException(
                file,
                found,
                "nothing was changed. Replay the directory of another node of the group, which holds the same inputs");
    }

    @Override
    public void close() throws IOException {
        log.close();
    }
}
