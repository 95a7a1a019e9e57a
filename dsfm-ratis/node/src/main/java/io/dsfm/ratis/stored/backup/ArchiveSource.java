package io.dsfm.ratis.stored.backup;

import io.dsfm.ratis.application.jar.StoredJar;
import io.dsfm.ratis.config.DamagedDataException;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.EntryMark;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.race.UncommittedTail;
import io.dsfm.ratis.proto.ArchiveOffer;
import io.dsfm.ratis.proto.ArchivePosition;
import io.dsfm.ratis.proto.BackupRequest;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.raft.LogReader;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import io.dsfm.ratis.stored.backup.format.BackupEntry;
import io.dsfm.ratis.stored.backup.format.BackupHeader;
import io.dsfm.ratis.stored.backup.format.BackupWriter;
import io.dsfm.ratis.stored.directory.BuildsFile;
import io.dsfm.ratis.stored.directory.CompactedTerms;
import io.dsfm.ratis.stored.snapshot.SnapshotFile;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Gives an archiver this node's log, snapshots and jars.
 *
 * <p>Threading: any thread that may block.
 *
 * @param isRefused whether the snapshot with this last entry is known not to restore
 * @param finalThrough lowers an executed index to before the first call that the group may still fail or skip
 */
public record ArchiveSource(
        RaftDirectory group,
        Predicate<EntryId> isRefused,
        LogReader log,
        Supplier<Skips> skips,
        Supplier<Status> status,
        LongSupplier executedIndex,
        LongUnaryOperator finalThrough,
        ArchiveHolds holds,
        CompactedTerms compacted) {

    /** A chunk ends with the entry that reaches this size. */
    public static final int CHUNK_BYTES = 4 << 20;

    /** Returns the entry that a position names. */
    public static EntryMark mark(ArchivePosition position) {
        return new EntryMark(
                position.getIndex(), position.getTerm(), position.getTimestampNanos(), position.getEntryDigest());
    }

    /** Returns the position of an entry. */
    public static ArchivePosition.Builder position(EntryMark entry) {
        return ArchivePosition.newBuilder()
                .setIndex(entry.index())
                .setTerm(entry.term())
                .setTimestampNanos(entry.timestampNanos())
                .setEntryDigest(entry.digest());
    }

    ArchiveOffer offer(ArchivePosition position) {
        try {
            return compare(position);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ArchiveOffer compare(ArchivePosition position) throws IOException {
        long nowMillis = System.currentTimeMillis(); // first, so that the status covers all before it
        Status now = currentStatus();
        boolean isForeign = isForeign(position, now);
        if (!isForeign) {
            holds.onPosition(position);
        }
        long purgedIndex = Math.max(0, log.startIndex() < 0 ? now.getSnapshotIndex() : log.startIndex() - 1);
        if (purgedIndex == position.getIndex() && now.getAppliedIndex() > purgedIndex && !canCompare(position, now)) {
            purgedIndex++; // a gap of one entry, rather than an unchecked join
        }
        ArchiveOffer.Builder offer = ArchiveOffer.newBuilder();
        compacted.at(position.getIndex()).ifPresent(span -> offer.setTermStart(position(span.first())));
        return offer.setStatus(now.toBuilder().setCommitIndex(readyIndex(now))) // an archiver asks for no more
                .setTimeMillis(nowMillis)
                .setForeign(isForeign)
                .setPurgedIndex(purgedIndex)
                .setReproducedAfterIndex(Math.min(
                        BuildsFile.reproducedAfter(dataDirectory(), now.getSnapshotIndex()), now.getSnapshotIndex()))
                .addAllJars(StoredJar.in(dataDirectory()).stream()
                        .map(StoredJar::name)
                        .toList())
                .build();
    }

    /** Corrects the applied index, which may count a truncated entry, or the one in which an instance threw. */
    private Status currentStatus() {
        Status now = status.get();
        long finishedIndex = Math.min(now.getReleasedIndex(), now.getAppliedIndex() - 1); // even if none is trusted
        long index = Math.max(finishedIndex, executedIndex.getAsLong());
        return now.toBuilder().setAppliedIndex(index).build();
    }

    /**
     * The id is not enough, because two identical restores share it. Their terms differ (log matching, Raft §5.3). After a
     * disk was reverted, only the content of the entries does.
     */
    private boolean isForeign(ArchivePosition position, Status now) throws IOException {
        if (!position.getGroupIdentity().isEmpty()
                && !position.getGroupIdentity().equals(now.getGroupIdentity())) {
            return true;
        }
        long term = log.termAt(position.getIndex());
        if (position.getEntryDigest() != EntryMark.UNKNOWN && term == position.getTerm()) {
            boolean differs = digestAt(position.getIndex()) != position.getEntryDigest();
            return differs && log.termAt(position.getIndex()) == term; // unless it was purged meanwhile
        }
        if (position.getTerm() <= 0) {
            return false; // the archive is new, or knows only an index after a gap
        }
        if (position.getIndex() > now.getLastLogIndex()) {
            // A leader has every entry that was committed in its own term or earlier.
            return now.getLeaderReady() && now.getTerm() >= position.getTerm();
        }
        if (term == UncommittedTail.NO_TERM) {
            return compacted
                    .at(position.getIndex())
                    .filter(span -> span.contradicts(mark(position)))
                    .isPresent();
        }
        return position.getIndex() <= now.getCommitIndex() && term != position.getTerm();
    }

    private long digestAt(long index) throws IOException {
        InputBatch entry = log.read(index);
        return entry == null
                ? EntryMark.UNKNOWN
                : EntryMark.of(entry.term(), index, entry.bytes()).digest();
    }

    /** Whether this node still has the archive's last entry, or a snapshot that ends with it. */
    private boolean canCompare(ArchivePosition position, Status now) throws IOException {
        if (position.getEntryDigest() == EntryMark.UNKNOWN
                || log.termAt(position.getIndex()) != UncommittedTail.NO_TERM) {
            return true;
        }
        Path file = group.snapshot(new EntryId(position.getTerm(), position.getIndex()))
                .file();
        var identity = new SnapshotFile.Identity(now.getGroup(), now.getApplication(), now.getSpecificationVersion());
        try {
            return SnapshotFile.timestampOf(file, identity) == position.getTimestampNanos();
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    void write(BackupRequest request, BackupHeader.Origin origin, OutputStream out)
            throws IOException, DamagedDataException {
        Status now = currentStatus();
        if (isForeign(request.getArchive(), now)) {
            throw new IOException("this node has another history than the archive");
        }
        switch (request.getPartCase()) {
            case LOG -> {
                var header = new BackupHeader(link(request.getArchive(), now), 0, origin, BackupHeader.NO_SNAPSHOT);
                writeLog(request.getArchive().getIndex(), now, new BackupWriter(out, header));
            }
            case JAR ->
                Files.copy(
                        StoredJar.named(dataDirectory(), request.getJar())
                                .orElseThrow()
                                .file(),
                        out);
            default ->
                StoredBackup.writeSnapshot(
                        group,
                        SnapshotAndLog.Extent.of(request),
                        isRefused,
                        origin,
                        now.getCommitIndex(),
                        this::digestAt,
                        out);
        }
    }

    /** Returns the digest of the entry that a chunk follows. */
    private long link(ArchivePosition position, Status now) throws IOException {
        long digest = digestAt(position.getIndex());
        if (digest != EntryMark.UNKNOWN) {
            return digest;
        } else if (now.getAppliedIndex() > position.getIndex() && !canCompare(position, now)) {
            throw new IOException("the entry was compacted: index=" + position.getIndex());
        }
        return position.getEntryDigest();
    }

    /** An archived entry cannot change, so it must have its final results. */
    private long readyIndex(Status now) {
        return finalThrough.applyAsLong(Math.min(now.getCommitIndex(), now.getAppliedIndex()));
    }

    private void writeLog(long afterIndex, Status now, BackupWriter writer) throws IOException {
        long throughIndex = readyIndex(now);
        Skips known = skips.get();
        for (long index = afterIndex + 1, bytes = 0; index <= throughIndex && bytes < CHUNK_BYTES; index++) {
            InputBatch entry = log.read(index);
            if (entry != null) {
                writer.entry(
                        new BackupEntry(entry.term(), index, known.apply(entry).bytes()));
                bytes += entry.bytes().length;
            } else if (log.termAt(index) == UncommittedTail.NO_TERM) {
                throw new IOException("the entry was compacted: index=" + index);
            }
        }
        writer.end();
    }

    private Path dataDirectory() {
        return group.storage().resolve("..");
    }
}
