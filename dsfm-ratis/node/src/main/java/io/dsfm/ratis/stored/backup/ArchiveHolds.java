package io.dsfm.ratis.stored.backup;

import io.dsfm.ratis.proto.ArchivePosition;
import io.dsfm.ratis.raft.segment.SegmentName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps log compaction from overtaking the group's archives, within limits that protect the disk.
 *
 * <p>Threading: any thread.
 */
public final class ArchiveHolds {

    private static final long HELD_BYTES_MAX = 4L << 30;
    private static final int FREE_SPACE_DIVISOR = 10;
    private static final long SILENT_NANOS_MAX = TimeUnit.MINUTES.toNanos(30);
    private static final int ARCHIVES_MAX = 16;

    private final Path segments;
    private final LongSupplier freeBytes;
    private final LongSupplier nanoClock;
    private final Map<String, Hold> holds = new TreeMap<>();

    private record Hold(ArchivePosition position, long heardNanos) {}

    public ArchiveHolds(Path segments) {
        this(segments, segments.toFile()::getUsableSpace, System::nanoTime);
    }

    ArchiveHolds(Path segments, LongSupplier freeBytes, LongSupplier nanoClock) {
        this.segments = segments;
        this.freeBytes = freeBytes;
        this.nanoClock = nanoClock;
    }

    synchronized void onPosition(ArchivePosition position) {
        if (positions().size() < ARCHIVES_MAX || holds.containsKey(position.getLocation())) {
            holds.put(position.getLocation(), new Hold(position, nanoClock.getAsLong()));
        }
    }

    /** Returns the log time of the oldest data that the running archivers report, or {@link Long#MAX_VALUE}. */
    public long oldestNanos() {
        return positions().stream()
                .mapToLong(position -> TimeUnit.MILLISECONDS.toNanos(position.getOldestMillis()))
                .filter(nanos -> nanos > 0)
                .reduce(Long.MAX_VALUE, Math::min);
    }

    private synchronized List<ArchivePosition> positions() {
        holds.values().removeIf(hold -> nanoClock.getAsLong() - hold.heardNanos > SILENT_NANOS_MAX);
        return holds.values().stream().map(Hold::position).toList();
    }

    /**
     * Lowers the last index of a purge for the archives that are behind it, except for those that are too far behind. An
     * archive's last entry stays too, because only that entry proves that the log continues the archive.
     */
    public long purgeableThrough(long index) {
        return positions().stream()
                .mapToLong(ArchivePosition::getIndex)
                .filter(archived -> archived < index && isAffordable(archived, index))
                .map(archived -> Math.max(0, archived - 1))
                .reduce(index, Math::min);
    }

    private boolean isAffordable(long afterIndex, long throughIndex) {
        try {
            long bytes = SegmentName.in(segments).stream()
                    .filter(segment -> segment.endIndex() > afterIndex && segment.endIndex() <= throughIndex)
                    .mapToLong(segment -> segment.path().toFile().length())
                    .sum();
            return bytes <= Math.min(HELD_BYTES_MAX, freeBytes.getAsLong() / FREE_SPACE_DIVISOR);
        } catch (IOException e) {
            return false; // the purge reports what is wrong with the directory
        }
    }
}
