package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.raft.segment.DamagedSegmentException;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.storage.SnapshotName;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.stored.directory.SkipFile;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.stored.snapshot.WriteControl;
import io.dsfm.ratis.support.disk.FileTree;
import io.dsfm.ratis.support.disk.StepwiseTruncation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The records of lost disputes. Each is a partial copy of the data directory, which {@code dsfm replay} can read. Its name has
 * the time of its oldest data, so that even an incomplete record is erased in time.
 *
 * <p>Threading: one thread at a time creates a record; any thread may call the rest.
 */
final class EvidenceStore {

    private static final int RECORDS_MAX = 3;
    private static final Pattern NAME = Pattern.compile("index-(\\d{1,18})-since-(\\d{1,18})");

    private final SnapshotStore snapshots;
    private final Path data;
    private final Path directory;

    private record Kept(Path path, long index, long oldestNanos) {}

    EvidenceStore(SnapshotStore snapshots) {
        this.snapshots = snapshots;
        this.data = Objects.requireNonNull(
                snapshots.directory().storage().toAbsolutePath().getParent());
        this.directory = data.resolve("disputes");
    }

    /**
     * Copies a snapshot from before {@code disputedIndex}, and the log from there through {@code lastIndex}.
     *
     * @param states the number of states that the caller will add, which need room too
     * @return the record's directory
     */
    Path create(long disputedIndex, long lastIndex, int states, WriteControl control)
            throws IOException, DamagedDataException, DamagedSegmentException {
        SnapshotName start = snapshots.newestThrough(disputedIndex - 1);
        long startIndex = start == null ? 0 : start.index();
        List<SegmentName> segments = SegmentName.in(snapshots.directory().segments()).stream()
                .filter(each -> each.endIndex() >= startIndex && each.firstIndex() <= lastIndex)
                .toList();
        long oldestNanos = OldestData.firstEntryNanos(segments);
        Deque<Path> files = new ArrayDeque<>();
        segments.forEach(each -> files.addFirst(each.path())); // the open one first, before it is renamed
        if (start != null) {
            files.add(start.file());
            oldestNanos = Math.min(oldestNanos, SnapshotFile.timestampOf(start.file(), snapshots.identity()));
        }
        if (oldestNanos == OldestData.NONE) {
            throw new IOException("the node has no snapshot or log from before the dispute");
        }
        Path record = directory.resolve("index-" + lastIndex + "-since-" + TimeUnit.NANOSECONDS.toMillis(oldestNanos));
        if (Files.exists(record.resolve(DataIdentity.FILE))) {
            return record; // an instance that has lost a tie loses again in the replay of the same log
        }
        FileTree.delete(record); // a crash may have left part of it
        StoredJar.in(data).forEach(jar -> files.add(jar.file()));
        makeRoom(files.stream().mapToLong(file -> file.toFile().length()).sum() + states * snapshots.latestBytes());

        Files.createDirectories(directory);
        Files.createDirectory(record);
        try {
            for (Path file : files) {
                copy(file, record, control);
            }
            Path group = snapshots.directory().path();
            SkipFile.write(pathIn(record, group), SkipFile.read(group));
            copy(data.resolve(DataIdentity.FILE), record, control); // last, since it makes the record readable
            return record;
        } catch (IOException e) {
            FileTree.delete(record);
            throw e;
        }
    }

    private void makeRoom(long neededBytes) throws IOException {
        for (Kept old : list().stream().skip(RECORDS_MAX - 1).toList()) {
            FileTree.delete(old.path());
        }
        if (neededBytes > Files.getFileStore(data).getUsableSpace() / 4) {
            throw new IOException("it would take over a quarter of the free disk space: bytes=" + neededBytes);
        }
    }

    private Path pathIn(Path record, Path original) {
        return record.resolve(data.relativize(original.toAbsolutePath()));
    }

    /** A hard link would not do, because the node truncates the files that it deletes. */
    private void copy(Path file, Path record, WriteControl control) throws IOException {
        Path target = pathIn(record, file);
        Files.createDirectories(target.getParent());
        try (InputStream in = Channels.newInputStream(StepwiseTruncation.openForReading(file));
                FileChannel out = FileChannel.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            in.transferTo(control.to(out));
        }
    }

    /** Returns the log time of the oldest data in any record. */
    long oldestNanos() throws IOException {
        return list().stream().mapToLong(Kept::oldestNanos).min().orElse(OldestData.NONE);
    }

    void deleteOlderThan(long logTimeNanos) throws IOException {
        for (Kept each : list()) {
            if (each.oldestNanos() < logTimeNanos) {
                FileTree.delete(each.path());
            }
        }
    }

    /** Lists the records, newest first. */
    private List<Kept> list() throws IOException {
        List<Kept> all = new ArrayList<>();
        for (Path path : Files.isDirectory(directory) ? FileTree.list(directory, "*") : List.<Path>of()) {
            Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
            if (name.matches()) {
                all.add(new Kept(
                        path,
                        Long.parseLong(name.group(1)),
                        TimeUnit.MILLISECONDS.toNanos(Long.parseLong(name.group(2)))));
            }
        }
        all.sort(Comparator.comparingLong(Kept::index).reversed());
        return all;
    }
}
