package io.dsfm.ratis.stored.backup.format;

import io.dsfm.ratis.stored.backup.format.BackupHeader.Origin;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads the format of {@link BackupWriter}. It returns only data whose checksum it has verified.
 *
 * <p>Threading: one thread.
 *
 * <p>Failure: throws {@link DamagedBackupException} for corrupt data, and propagates the stream's exceptions.
 */
public final class BackupReader {

    /** The length of the magic number. */
    public static final int MARK_BYTES = Long.BYTES;

    /** Upper bound on the size of an entry, and therefore of a record. */
    private static final int CONTENT_BYTES_MAX = 65 << 20;

    private final InputStream in;
    private final CRC32C crc = new CRC32C();
    private final BackupHeader header;
    private final SnapshotStream snapshot;
    /** The offset after the last record read. */
    private long position;
    /** The index of the last entry read, or 0. */
    private long lastIndex;

    private long entries;
    private boolean isEnded;
    private boolean isBroken;
    private boolean hasUnreadJars;

    /** Whether a stream starts with the magic number. Consumes up to {@link #MARK_BYTES} bytes. */
    public static boolean isBackup(InputStream stream) throws IOException {
        return Arrays.equals(stream.readNBytes(MARK_BYTES), BackupWriter.MAGIC);
    }

    /** Reads the header. */
    public BackupReader(InputStream stream) throws IOException {
        in = stream;
        if (!isBackup(in)) {
            throw new DamagedBackupException("not a backup file");
        }
        crc.update(BackupWriter.MAGIC);
        position = MARK_BYTES;
        header = readHeader(content(RecordKind.HEADER));
        snapshot = new SnapshotStream();
    }

    private BackupHeader readHeader(byte[] content) throws IOException {
        DataInputStream fields = new DataInputStream(new ByteArrayInputStream(content));
        int format = fields.readInt();
        hasUnreadJars = format == BackupWriter.FORMAT_WITH_JARS;
        if (format != BackupWriter.FORMAT && !hasUnreadJars) {
            throw new DamagedBackupException("it was written by a newer version of this program: format=" + format
                    + ", accepted: 1 to " + BackupWriter.FORMAT_WITH_JARS);
        }
        long id = fields.readLong();
        long takenMillis = fields.readLong();
        String group = fields.readUTF();
        long groupId = fields.readLong();
        String node = fields.readUTF();
        String application = fields.readUTF();
        int version = fields.readInt();
        long snapshotBytes = fields.readLong();
        List<Long> ancestors = new ArrayList<>();
        while (fields.available() >= Long.BYTES) {
            ancestors.add(fields.readLong());
        }
        boolean isKnownToRestore = fields.available() > 0 && fields.readBoolean();
        Origin origin = new Origin(group, groupId, node, application, version, ancestors);
        return new BackupHeader(id, takenMillis, origin, snapshotBytes, isKnownToRestore);
    }

    public BackupHeader header() {
        return header;
    }

    /**
     * Reads the application's jars, and returns their names. They are skipped unless this is the first call.
     *
     * @param folder a new directory for them, or null to verify them only
     */
    public Set<String> jars(@Nullable Path folder) throws IOException {
        if (!hasUnreadJars) {
            return Set.of();
        }
        hasUnreadJars = false;
        Set<String> names = new LinkedHashSet<>();
        for (byte[] chunk = content(RecordKind.JAR); chunk.length > 0; chunk = content(RecordKind.JAR)) {
            DataInputStream fields = new DataInputStream(new ByteArrayInputStream(chunk));
            String name = fields.readUTF();
            if (!name.matches("[\\w-]+\\.jar")) {
                throw damaged("invalid name of a jar");
            }
            names.add(name);
            if (folder != null) {
                Files.write(
                        Files.createDirectories(folder).resolve(name),
                        fields.readAllBytes(),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND);
            }
        }
        return names;
    }

    /** Returns the snapshot file, which is empty if there is none. Read it to its end before calling {@link #next}. */
    public InputStream snapshot() {
        return snapshot;
    }

    /** Returns the next entry, or null after verifying the end record. */
    public @Nullable BackupEntry next() throws IOException {
        if (isEnded) {
            return null;
        }
        if (snapshot.left > 0) {
            throw new IllegalStateException("the snapshot was not read: bytesLeft=" + snapshot.left);
        }
        Content next = record();
        DataInputStream fields = new DataInputStream(new ByteArrayInputStream(next.bytes()));
        if (next.code() == RecordKind.ENTRY.code() && next.bytes().length >= 2 * Long.BYTES) {
            BackupEntry entry = new BackupEntry(fields.readLong(), fields.readLong(), fields.readAllBytes());
            lastIndex = entry.index();
            entries++;
            return entry;
        }
        if (next.code() == RecordKind.END.code() && next.bytes().length == Long.BYTES && fields.readLong() == entries) {
            if (in.read() >= 0) {
                throw damaged("trailing bytes after the end record");
            }
            isEnded = true;
            return null;
        }
        throw damaged("unexpected record");
    }

    public List<BackupEntry> entries() throws IOException {
        List<BackupEntry> all = new ArrayList<>();
        for (BackupEntry entry = next(); entry != null; entry = next()) {
            all.add(entry);
        }
        return all;
    }

    private byte[] content(RecordKind kind) throws IOException {
        Content next = record();
        if (next.code() != kind.code()) {
            throw damaged("unexpected record");
        }
        return next.bytes();
    }

    /** Whether a read has failed. This distinguishes a bad backup from a failure in the code that consumes it. */
    public boolean isBroken() {
        return isBroken;
    }

    private record Content(int code, byte[] bytes) {}

    private Content record() throws IOException {
        jars(null);
        isBroken = true; // reset on success
        byte[] head = read(1 + Integer.BYTES);
        int length = ByteBuffer.wrap(head).getInt(1);
        if (length < 0 || length > CONTENT_BYTES_MAX) {
            throw damaged("invalid record length");
        }
        byte[] content = read(length);
        crc.update(head);
        crc.update(content);
        if (ByteBuffer.wrap(read(Integer.BYTES)).getInt() != (int) crc.getValue()) {
            throw damaged("checksum mismatch");
        }
        position += head.length + length + Integer.BYTES;
        isBroken = false;
        return new Content(head[0], content);
    }

    private byte[] read(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        if (bytes.length < length) {
            throw damaged("the backup is truncated");
        }
        return bytes;
    }

    private DamagedBackupException damaged(String what) {
        isBroken = true;
        String whole = lastIndex == 0 ? "" : "; it is intact through entry " + lastIndex;
        return new DamagedBackupException(what + ", after byte " + position + whole);
    }

    private final class SnapshotStream extends InputStream {
        /** The bytes after the current chunk. */
        private long left = header.snapshotBytes();

        private ByteBuffer chunk = ByteBuffer.allocate(0);

        @Override
        public int read() throws IOException {
            return fill() ? chunk.get() & 0xff : -1;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (length > 0 && !fill()) {
                return -1;
            }
            int count = Math.min(length, chunk.remaining());
            chunk.get(bytes, offset, count);
            return count;
        }

        /** Loads the next chunk if needed. Returns false at the end of the snapshot. */
        private boolean fill() throws IOException {
            if (left > 0 && !chunk.hasRemaining()) {
                byte[] next = content(RecordKind.SNAPSHOT);
                if (next.length == 0 || next.length > left) {
                    throw damaged("invalid snapshot chunk length");
                }
                left -= next.length;
                chunk = ByteBuffer.wrap(next);
            }
            return chunk.hasRemaining();
        }
    }
}
