package io.dsfm.ratis.stored.backup.format;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Writes a backup: an 8-byte magic number followed by records, all big-endian. A record has a kind (1 byte), a content
 * length (4), the content, and a CRC-32C (4). The checksum is cumulative over all preceding bytes except checksums, so
 * it also detects a missing record or one from another backup.
 *
 * <p>Threading: one thread.
 */
public final class BackupWriter {

    static final byte[] MAGIC = "DSFMBKUP".getBytes(StandardCharsets.US_ASCII);
    static final int FORMAT = 1;
    static final int FORMAT_WITH_JARS = 2;

    private static final int CHUNK_BYTES = 64 << 10;

    private final OutputStream out;
    private final CRC32C crc = new CRC32C();
    private long entries;

    /** Writes the header. This class never flushes or closes {@code out}. */
    public BackupWriter(OutputStream out, BackupHeader header) throws IOException {
        this(out, header, List.of());
    }

    public BackupWriter(OutputStream out, BackupHeader header, List<Path> jars) throws IOException {
        this.out = out;
        write(MAGIC);
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        DataOutputStream fields = new DataOutputStream(content);
        fields.writeInt(jars.isEmpty() ? FORMAT : FORMAT_WITH_JARS);
        fields.writeLong(header.id());
        fields.writeLong(header.takenMillis());
        fields.writeUTF(header.origin().group());
        fields.writeLong(header.origin().identity());
        fields.writeUTF(header.origin().node());
        fields.writeUTF(header.origin().application());
        fields.writeInt(header.origin().specificationVersion());
        fields.writeLong(header.snapshotBytes());
        for (long ancestor : header.origin().ancestors()) { // last, so that versions up to 1.1 ignore them
            fields.writeLong(ancestor);
        }
        if (header.isKnownToRestore()) { // too short for an ancestor, so version 1.2 ignores it too
            fields.writeBoolean(true);
        }
        record(RecordKind.HEADER, content.toByteArray());
        for (Path jar : jars) {
            try (InputStream in = Files.newInputStream(jar)) {
                for (byte[] chunk = in.readNBytes(CHUNK_BYTES); chunk.length > 0; chunk = in.readNBytes(CHUNK_BYTES)) {
                    content.reset();
                    fields.writeUTF(String.valueOf(jar.getFileName()));
                    fields.write(chunk);
                    record(RecordKind.JAR, content.toByteArray());
                }
            }
        }
        if (!jars.isEmpty()) {
            record(RecordKind.JAR, new byte[0]);
        }
    }

    /** Copies {@code bytes} bytes of the snapshot file, which must be the size given in the header. */
    public void snapshot(InputStream file, long bytes) throws IOException {
        for (long left = bytes; left > 0; ) {
            byte[] chunk = file.readNBytes((int) Math.min(CHUNK_BYTES, left));
            if (chunk.length == 0) {
                throw new IOException("the snapshot file ended early: missingBytes=" + left);
            }
            record(RecordKind.SNAPSHOT, chunk);
            left -= chunk.length;
        }
    }

    /** Writes an entry. Indices must increase. */
    public void entry(BackupEntry entry) throws IOException {
        ByteBuffer content = ByteBuffer.allocate(2 * Long.BYTES + entry.inputs().length);
        content.putLong(entry.term()).putLong(entry.index()).put(entry.inputs());
        record(RecordKind.ENTRY, content.array());
        entries++;
    }

    /** Writes the end record. */
    public void end() throws IOException {
        record(RecordKind.END, ByteBuffer.allocate(Long.BYTES).putLong(entries).array());
    }

    private void record(RecordKind kind, byte[] content) throws IOException {
        ByteBuffer head = ByteBuffer.allocate(1 + Integer.BYTES);
        write(head.put((byte) kind.code()).putInt(content.length).array());
        write(content);
        out.write(
                ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array());
    }

    private void write(byte[] bytes) throws IOException {
        crc.update(bytes);
        out.write(bytes);
    }
}
