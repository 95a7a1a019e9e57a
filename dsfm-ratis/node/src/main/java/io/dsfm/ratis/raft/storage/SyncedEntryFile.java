package io.dsfm.ratis.raft.storage;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.support.disk.RecordFile;
import io.dsfm.ratis.support.disk.Reread;
import io.dsfm.ratis.support.disk.SmallFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Records how far the log has been fsynced, so that a starting node can tell a damaged end from a torn write.
 *
 * <p>The file is not fsynced, because a second fsync for each write would double the latency. After a power failure it may
 * therefore name an earlier entry, but never one that was not durable.
 *
 * <p>Threading: the starting thread, and then the log worker. A rejoining node discards the record in between.
 */
public final class SyncedEntryFile {

    /** The term, the index, and one of the stamps below. */
    private static final int RECORD_BYTES = 3 * Long.BYTES;

    private static final int FILE_BYTES = RECORD_BYTES + Long.BYTES;

    /** Any unknown stamp means the same. Version 1.2 writes a digest of the boot id. */
    private static final long OPEN = 0;

    private static final long CLOSED = -1;

    /** Version 1.2 writes it with the last entry of a torn write, which was not durable. */
    private static final long TORN = -2;

    private final Path path;
    private final ByteBuffer record = ByteBuffer.allocate(FILE_BYTES);
    private final CRC32C checksum = new CRC32C();
    private @Nullable RecordFile file;
    private @Nullable EntryId synced;

    /** What a recorded entry says about the log. */
    enum Kind {
        /** The log was closed without an error, and ended with the entry. */
        CLOSED,
        /** The log was durable through the entry, and perhaps further. */
        AT_LEAST,
        /** The record is damaged, so the log may have been durable through any entry. */
        DAMAGED
    }

    record Found(EntryId entry, Kind kind) {
        static final Found NOTHING = new Found(new EntryId(0, -1), Kind.AT_LEAST);
        static final Found DAMAGED = new Found(NOTHING.entry(), Kind.DAMAGED);
    }

    public SyncedEntryFile(Path dataDirectory) {
        this.path = SmallFile.SYNCED_ENTRY.in(dataDirectory);
    }

    /** Reads the previous run's record. One that is missing says nothing, like the zeros that a crash leaves in a new file. */
    Found read() {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(Reread.allBytes(path));
        } catch (NoSuchFileException e) {
            return Found.NOTHING;
        } catch (IOException e) {
            return Found.DAMAGED;
        }
        if (bytes.equals(ByteBuffer.allocate(bytes.limit()))) {
            return Found.NOTHING;
        }
        if (bytes.limit() < FILE_BYTES || bytes.getLong(RECORD_BYTES) != checksumOf(bytes)) {
            return Found.DAMAGED;
        }

        EntryId entry = new EntryId(bytes.getLong(), bytes.getLong());
        long stamp = bytes.getLong();
        return stamp == TORN ? Found.NOTHING : new Found(entry, stamp == CLOSED ? Kind.CLOSED : Kind.AT_LEAST);
    }

    /** Durably deletes a record that may be outdated. Call it only while the log takes no entries. */
    public void discard() throws IOException {
        close();
        synced = null;
        if (Files.deleteIfExists(path)) {
            DurableFile.force(Objects.requireNonNull(path.toAbsolutePath().getParent()));
        }
    }

    /** Returns an index through which the log was durable in the previous run, or -1. */
    public long syncedIndex() {
        return read().entry().index();
    }

    /** Whether the file exists, as it does in a directory in which version 1.2 or a later one has run. */
    public boolean exists() {
        return Files.exists(path);
    }

    /** Reads twice, because a running node may be writing the record. */
    public boolean isDamaged() {
        return Stream.generate(this::read).limit(2).allMatch(Found.DAMAGED::equals);
    }

    /** Call it after the fsync, and before the entry is acknowledged. */
    public void onSynced(EntryId last) throws IOException {
        synced = last;
        write(last, OPEN);
    }

    /** Durably records where the log ends, at startup or before it is truncated. */
    public void resetTo(EntryId last) throws IOException {
        onSynced(last);
        force();
    }

    /** Records that the log was closed, and that every write has succeeded. */
    public void onClosed() throws IOException {
        if (synced != null) {
            write(synced, CLOSED);
            force();
        }
    }

    private void write(EntryId entry, long stamp) throws IOException {
        if (file == null) {
            file = RecordFile.open(path, FILE_BYTES);
        }

        record.clear().putLong(entry.term()).putLong(entry.index()).putLong(stamp);
        file.write(0, record.putLong(checksumOf(record)).array());
    }

    private void force() throws IOException {
        if (file != null) {
            file.force();
        }
    }

    /** Releases the file. A later write opens it again. */
    public void close() throws IOException {
        if (file != null) {
            file.close();
            file = null;
        }
    }

    private long checksumOf(ByteBuffer bytes) {
        checksum.reset();
        checksum.update(bytes.slice(0, RECORD_BYTES));
        return checksum.getValue();
    }
}
