package io.dsfm.ratis.stored.snapshot;

import io.dsfm.ratis.config.DurableFile;
import io.dsfm.ratis.core.base.replica.SnapshotHeader;
import io.dsfm.ratis.stored.directory.DataIdentity;
import io.dsfm.ratis.support.disk.Reread;
import io.dsfm.ratis.support.disk.StepwiseTruncation;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.LongConsumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot file format, big endian: a header (8-byte magic, group, application, specification version), the
 * content, and a trailer with the length (8 bytes) and CRC-32C (8 bytes) of everything before it.
 *
 * <p>Failure: a file that is truncated, corrupt, or from another group or application is rejected with an
 * {@link IOException} before any content is used.
 */
public final class SnapshotFile {

    private static final long MAGIC = 0x4453464d_534e4150L;
    static final int TRAILER_BYTES = 16;
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int VERIFIED_BYTES = 256 << 10;

    /** Whose state a snapshot holds. Reading checks the group and application, and passes the version to the reader. */
    public record Identity(String group, String application, int specificationVersion) {

        public static Identity of(DataIdentity data) {
            return new Identity(data.group(), data.application(), data.specificationVersion());
        }

        public Identity with(int version) {
            return new Identity(group, application, version);
        }
    }

    @FunctionalInterface
    public interface Writer {
        /** Writes the whole content, without closing the stream. */
        void writeTo(OutputStream out) throws IOException;
    }

    @FunctionalInterface
    public interface Reader {
        /**
         * Reads the content, at the end of which the stream ends.
         *
         * @param specificationVersion the application version that wrote it
         */
        void readFrom(int specificationVersion, InputStream in) throws IOException;
    }

    private SnapshotFile() {}

    /** Writes a new file and fsyncs it. */
    public static void write(Path file, Identity identity, Writer content) throws IOException {
        writeUnforced(file, identity, content, new WriteControl(false));
        DurableFile.force(file);
    }

    /** Writes a new file, which is not durable until it is fsynced. */
    public static void writeUnforced(Path file, Identity identity, Writer content, WriteControl control)
            throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            CRC32C crc = new CRC32C();
            OutputStream buffered = new BufferedOutputStream(control.to(channel), BUFFER_BYTES);
            DataOutputStream out = new DataOutputStream(new CheckedOutputStream(buffered, crc));
            out.writeLong(MAGIC);
            out.writeUTF(identity.group());
            out.writeUTF(identity.application());
            out.writeInt(identity.specificationVersion());
            OutputStream body = new BufferedOutputStream(out, BUFFER_BYTES);
            content.writeTo(body);
            body.flush();
            out.flush();
            DataOutputStream trailer = new DataOutputStream(buffered);
            trailer.writeLong(channel.position());
            trailer.writeLong(crc.getValue());
            trailer.flush();
        }
    }

    /** Checks the whole file against its trailer. */
    public static void verify(Path file) throws IOException {
        verify(file, bytes -> {});
    }

    /** Like {@link #verify}, but throws only if the file cannot be opened or the reader is interrupted. */
    static boolean isDamaged(Path file, LongConsumer onRead) throws IOException {
        try {
            verify(file, onRead);
            return false;
        } catch (FileSystemException | ClosedByInterruptException e) {
            throw e;
        } catch (IOException e) {
            return true;
        }
    }

    /** A read may return wrong bytes, and a snapshot of the same entry may replace the file during a slow read. */
    private static void verify(Path file, LongConsumer onRead) throws IOException {
        try {
            verifyOnce(file, onRead);
        } catch (NoSuchFileException | ClosedByInterruptException e) {
            throw e;
        } catch (IOException e) {
            verifyOnce(file, onRead);
        }
    }

    private static void verifyOnce(Path file, LongConsumer onRead) throws IOException {
        long contentBytes = Files.size(file) - TRAILER_BYTES;
        if (contentBytes < 0) {
            throw new IOException("truncated: bytes=" + (contentBytes + TRAILER_BYTES));
        }
        CRC32C crc = new CRC32C();
        try (FileChannel channel = StepwiseTruncation.openForReading(file)) {
            ByteBuffer step = ByteBuffer.allocate((int) Math.min(VERIFIED_BYTES, contentBytes));
            for (long at = 0; at < contentBytes; at += step.capacity()) {
                step.clear().limit((int) Math.min(step.capacity(), contentBytes - at));
                crc.update(Reread.fill(channel, at, step));
                onRead.accept(step.limit());
            }
            ByteBuffer trailer = Reread.fill(channel, contentBytes, ByteBuffer.allocate(TRAILER_BYTES));
            if (trailer.limit() < TRAILER_BYTES) {
                throw new IOException("truncated while being read");
            }
            long writtenBytes = trailer.getLong();
            long writtenCrc = trailer.getLong();
            if (writtenBytes != contentBytes || writtenCrc != crc.getValue()) {
                throw new IOException("checksum mismatch: bytes=" + contentBytes + ", bytesWritten="
                        + writtenBytes + ", crc=" + Long.toHexString(crc.getValue()) + ", crcWritten="
                        + Long.toHexString(writtenCrc));
            }
        }
    }

    public static boolean isIntact(Path file) throws IOException {
        return !isDamaged(file, bytes -> {});
    }

    /** Whether the header names this group and application, and the trailer has the file's length. Reads only these. */
    static boolean looksIntact(Path file, Identity identity) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            long bytes = channel.size();
            InputStream in = Reread.stream(channel);
            readVerified(in, bytes, identity, (version, content) -> {});
            channel.position(bytes - TRAILER_BYTES);
            return new DataInputStream(in).readLong() == bytes - TRAILER_BYTES;
        } catch (IOException e) {
            return false; // verification reports the problem
        }
    }

    public static int versionOf(Path file) throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Reread.stream(FileChannel.open(file))))) {
            in.readLong();
            in.readUTF();
            in.readUTF();
            return in.readInt();
        }
    }

    /** Returns a snapshot's log time without verifying the file, or 0 if its header is damaged. */
    public static long timestampOf(Path file, Identity identity) throws IOException {
        SnapshotHeader header = headerOf(file, identity);
        return header == null ? 0 : header.timestampNanos();
    }

    /** Returns the sequence of a snapshot's last result without verifying the file, or 0 if its header is damaged. */
    public static long sequenceOf(Path file, Identity identity) throws IOException {
        SnapshotHeader header = headerOf(file, identity);
        return header == null ? 0 : header.sequence();
    }

    /** Returns a snapshot's header without verifying the file, or null if it is damaged. */
    static @Nullable SnapshotHeader headerOf(Path file, Identity identity) throws IOException {
        SnapshotHeader[] header = new SnapshotHeader[1];
        InputStream stream = new BufferedInputStream(Reread.stream(FileChannel.open(file)));
        try (stream) {
            readVerified(stream, Long.MAX_VALUE, identity, (version, in) -> header[0] = SnapshotHeader.readFrom(in));
        } catch (IOException e) {
            return null;
        }
        return header[0];
    }

    /** Verifies the file, then reads its content. */
    public static void read(Path file, Identity identity, Reader content) throws IOException {
        verify(file);
        try (InputStream stream = open(file)) {
            readVerified(stream, Files.size(file), identity, content);
        }
    }

    private static InputStream open(Path file) throws IOException {
        return new BufferedInputStream(Reread.stream(StepwiseTruncation.openForReading(file)), BUFFER_BYTES);
    }

    /**
     * Reads the content of a snapshot that has already been verified.
     *
     * @param file the file's bytes from the start; the trailer is left unread
     */
    public static void readVerified(InputStream file, long fileBytes, Identity identity, Reader content)
            throws IOException {
        DataInputStream in = new DataInputStream(new Bounded(file, fileBytes - TRAILER_BYTES));
        long magic = in.readLong();
        if (magic != MAGIC) {
            throw new IOException("not a snapshot: magic=" + Long.toHexString(magic));
        }
        Identity found = new Identity(in.readUTF(), in.readUTF(), in.readInt());
        if (!found.with(identity.specificationVersion()).equals(identity)) {
            throw new IOException(
                    "snapshot belongs to another group or application: found=" + found + ", expected=" + identity);
        }
        content.readFrom(found.specificationVersion(), in);
    }

    private static final class Bounded extends FilterInputStream {
        /** A state machine that waits for a missing terminator would otherwise seem to make progress forever. */
        private static final int READS_AT_END_MAX = 10_000_000;

        private long left;
        private int readsAtEnd;

        Bounded(InputStream in, long bytes) {
            super(in);
            left = bytes;
        }

        @Override
        public int read() throws IOException {
            return left-- > 0 ? super.read() : end();
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (left <= 0 && length > 0) {
                return end();
            }
            int count = super.read(bytes, offset, (int) Math.min(length, left));
            left -= Math.max(count, 0);
            return count;
        }

        private int end() throws EOFException {
            if (readsAtEnd == READS_AT_END_MAX) {
                throw new EOFException("the state machine keeps reading after the end of its snapshot");
            }
            readsAtEnd++;
            return -1;
        }

        @Override
        public boolean markSupported() {
            return false;
        }
    }
}
