package io.dsfm.ratis.node.snapshot;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.raft.segment.DamagedSegmentException;
import io.dsfm.ratis.raft.segment.SegmentFile;
import io.dsfm.ratis.raft.segment.SegmentName;
import io.dsfm.ratis.raft.storage.RetainedFiles;
import io.dsfm.ratis.stored.directory.RestoredCalls;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import io.dsfm.ratis.stored.snapshot.SnapshotStore;
import io.dsfm.ratis.support.disk.DiskWatch;
import io.dsfm.ratis.support.disk.FileTree;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the log time of a node's oldest data of each kind.
 *
 * <p>Threading: any thread; reads the start of a few files.
 */
public record OldestData(SnapshotStore store, Execution execution, LongSupplier logTime) {

    static final long NONE = Long.MAX_VALUE;

    public void register(MetricRegistry metrics, DiskWatch disk, Callable<Long> archiveNanos) {
        Map<String, Callable<Long>> kinds = Map.of(
                "snapshots",
                this::snapshotNanos,
                "log",
                this::logNanos,
                "archive",
                archiveNanos,
                "results",
                execution.stream()::oldestNanos,
                "replies",
                () -> execution.mostAdvanced().progress().oldestReplyNanos(),
                "set-aside",
                () -> setAside().stream()
                        .map(OldestData::modifiedNanos)
                        .reduce(
                                Math.min(
                                        new EvidenceStore(store).oldestNanos(),
                                        restoredCalls().oldestNanos()),
                                Math::min));
        kinds.forEach((kind, oldest) -> metrics.register(
                "data.oldestMillis." + kind, (Gauge<@Nullable Long>) () -> disk.tryRead(() -> ageMillis(oldest))));
    }

    private long ageMillis(Callable<Long> oldest) throws Exception {
        return Math.max(0, logTime.getAsLong() - oldest.call()) / 1_000_000;
    }

    private long snapshotNanos() throws IOException {
        List<Path> files = new ArrayList<>(store.files());
        retained().snapshots().forEach(snapshot -> files.add(snapshot.file()));
        return files.isEmpty() ? NONE : SnapshotFile.timestampOf(files.get(files.size() - 1), store.identity());
    }

    private long logNanos() throws IOException, DamagedDataException, DamagedSegmentException {
        return firstEntryNanos(retained().wholeLog());
    }

    private RetainedFiles retained() {
        return new RetainedFiles(store.directory());
    }

    static long firstEntryNanos(List<SegmentName> all)
            throws IOException, DamagedDataException, DamagedSegmentException {
        long[] found = {NONE};
        for (int i = 0; i < all.size() && found[0] == NONE; i++) {
            try (SegmentFile segment = new SegmentFile(all.get(i))) {
                segment.read(entry -> {
                    found[0] = entry.hasInputs() ? entry.decode().timestampNanos() : NONE;
                    return !entry.hasInputs();
                });
            }
        }
        return found[0];
    }

    RestoredCalls restoredCalls() {
        return new RestoredCalls(Objects.requireNonNull(
                store.directory().storage().toAbsolutePath().getParent()));
    }

    /** Lists damaged files, and snapshots that have not arrived completely. */
    List<Path> setAside() throws IOException {
        List<Path> files = FileTree.list(store.directory().snapshots(), "*.{damaged,corrupt*}");
        files.addAll(store.directory().damagedFiles().files());
        for (Path transfer : FileTree.list(store.directory().temporary(), "snapshot-*")) {
            files.addAll(FileTree.files(transfer));
        }
        return files;
    }

    static long modifiedNanos(Path file) {
        long millis = file.toFile().lastModified();
        return millis == 0 ? NONE : millis * 1_000_000;
    }
}
