package io.dsfm.ratis.raft.storage;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.support.disk.BootId;
import io.dsfm.ratis.support.disk.MappedFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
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
 * <p>The file is memory-mapped, because a second fsync for each write would double the latency. After a power failure it may
 * therefore name an earlier entry, but never one that was not durable.
 *
 * <p>Threading: the starting thread, and then the log worker. A rejoining node discards the record in between.
 */
public final class SyncedEntryFile {
    private static final String FILE = "log-synced";

    /** The term, the index, and a stamp: a digest of the boot id, or one of the negative constants. */
    private static final int RECORD_BYTES = 3 * Long.BYTES;

    private static final int FILE_BYTES = RECORD_BYTES + Long.BYTES;
    private static final long CLOSED = -1;
    private static final long TORN = -2;
    private static final long NO_BOOT_ID = -3;

    private final Path path;
    private final long bootStamp = bootStamp();
    private final ByteBuffer record = ByteBuffer.allocate(FILE_BYTES);
    private final CRC32C checksum = new CRC32C();
    private @Nullable MappedByteBuffer file;
    private @Nullable EntryId synced;
    private @Nullable EntryId torn;

    /** What a recorded entry says about the log. */
    enum Kind {
        /** The log was closed without an error, and ended with the entry. */
        CLOSED,
        /** The machine has not restarted, so no later entry was acknowledged as durable. */
        EXACT,
        /** The log was durable through the entry, and perhaps further. */
        AT_LEAST,
        /** The node has dropped what looked like a torn write up to the entry, and has not caught up since. */
        TORN,
        /** The record is damaged, so the log may have been durable through any entry. */
        DAMAGED
    }

    record Found(EntryId entry, Kind kind) {
        static final Found NOTHING = new Found(new EntryId(0, -1), Kind.AT_LEAST);
        static final Found DAMAGED = new Found(NOTHING.entry(), Kind.DAMAGED);

        long syncedIndex() {
            return kind == Kind.TORN ? -1 : entry.index();
        }

        boolean isExact() {
            return kind == Kind.CLOSED || kind == Kind.EXACT;
        }
    }

    public SyncedEntryFile(Path dataDirectory) {
        this.path = dataDirectory.resolve(FILE);
    }

    /** Reads the previous run's record. One that is missing says nothing, like the zeros that a crash leaves in a new file. */
    Found read() {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(Files.readAllBytes(path));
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
        if (stamp == CLOSED || stamp == TORN) {
            return new Found(entry, stamp == CLOSED ? Kind.CLOSED : Kind.TORN);
        }
        return new Found(entry, stamp == bootStamp && stamp != NO_BOOT_ID ? Kind.EXACT : Kind.AT_LEAST);
    }

    /** Durably deletes a record that may be outdated. Call it only while the log takes no entries. */
    public void discard() throws IOException {
        file = null;
        synced = null;
        if (Files.deleteIfExists(path)) {
            DurableFile.force(Objects.requireNonNull(path.toAbsolutePath().getParent()));
        }
    }

    /** Returns an index through which the log was durable in the previous run, or -1. */
    public long syncedIndex() {
        return read().syncedIndex();
    }

    /** Whether the file exists, as it does in a directory in which version 1.2 or a later one has run. */
    public boolean exists() {
        return Files.exists(path);
    }

    /** Reads twice, because a running node may be writing the record. */
    public boolean isDamaged() {
        return Stream.generate(this::read).limit(2).allMatch(Found.DAMAGED::equals);
    }

    /** Whether the node has dropped a torn write, and has not caught up since. */
    public boolean isTorn() {
        return read().kind() == Kind.TORN;
    }

    /** Durably records the last entry of a torn write, and keeps that record until the log has passed the entry. */
    void onTorn(EntryId last) throws IOException {
        torn = last;
        write(last, TORN);
        force();
    }

    /** Call it after the fsync, and before the entry is acknowledged. */
    public void onSynced(EntryId last) throws IOException {
        if (torn == null || last.compareTo(torn) >= 0) {
            torn = null;
            synced = last;
            write(last, bootStamp);
        }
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
            file = MappedFiles.map(path, FILE_BYTES);
        }

        record.clear().putLong(entry.term()).putLong(entry.index()).putLong(stamp);
        file.put(0, record.putLong(checksumOf(record)), 0, FILE_BYTES);
    }

    private void force() throws IOException {
        try {
            if (file != null) {
                file.force();
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private long checksumOf(ByteBuffer bytes) {
        checksum.reset();
        checksum.update(bytes.slice(0, RECORD_BYTES));
        return checksum.getValue();
    }

    private static long bootStamp() {
        byte[] bootId = BootId.read();
        CRC32C digest = new CRC32C();
        digest.update(bootId);
        return bootId.length == 0 ? NO_BOOT_ID : digest.getValue();
    }
}
