package io.dsfm.ratis.stored.directory;

import io.dsfm.ratis.proto.LoggedInputs;
import io.dsfm.ratis.proto.RestoredCall;
import io.dsfm.ratis.stream.ResultCodec;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;

/**
 * The file with the calls between groups that a restore has found in its backup's log. The new group has neither that log nor its
 * results, but {@code dsfm calls} needs them if a peer is restored to an earlier time.
 *
 * <p>Each record is a length, a CRC-32C and a {@link RestoredCall}. The file never changes, and the node runs without it.
 *
 * <p>Threading: immutable.
 */
public record RestoredCalls(Path dataDirectory) {
    static final String FILE = "restored-calls";

    private static final int HEADER_BYTES = 2 * Integer.BYTES;

    /** Exceeds a call plus the largest output. */
    private static final int RECORD_BYTES_MAX = 17 << 20;

    public Path file() {
        return dataDirectory.resolve(FILE);
    }

    /** Appends a record. */
    public static void write(DataOutputStream out, RestoredCall call) throws IOException {
        byte[] bytes = call.toByteArray();
        out.writeInt(bytes.length);
        out.writeInt(checksum(bytes));
        out.write(bytes);
    }

    /** Reads records until they have {@code pageBytes}. Returns none at the end, or if there is no file. */
    public LoggedInputs read(long offset, int pageBytes) throws IOException {
        LoggedInputs.Builder page = LoggedInputs.newBuilder();
        try (FileChannel channel = FileChannel.open(file())) {
            var in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel.position(offset))));
            long end = channel.size();
            long next = offset;
            while (next < end && next - offset < pageBytes) {
                byte[] bytes = readRecord(in, next, end);
                page.addRestoredCalls(RestoredCall.parseFrom(bytes));
                next += HEADER_BYTES + bytes.length;
            }
            return page.setNextRestoredOffset(next).build();
        } catch (NoSuchFileException e) {
            return page.build();
        }
    }

    private byte[] readRecord(DataInputStream in, long offset, long end) throws IOException {
        int length = end - offset < HEADER_BYTES ? 0 : in.readInt();
        if (length > 0 && length <= RECORD_BYTES_MAX) {
            int expected = in.readInt();
            byte[] bytes = in.readNBytes(length);
            if (checksum(bytes) == expected) {
                return bytes;
            }
        }
        throw new IOException("the restored calls are damaged; copy the file from another node, or delete it: file="
                + file() + ", offset=" + offset);
    }

    /**
     * Returns the log time of the oldest call; {@link Long#MAX_VALUE} if there is none. If that call is damaged, returns the time of the
     * restore, so that the file is still erased.
     */
    public long oldestNanos() throws IOException {
        List<RestoredCall> first;
        try {
            first = read(0, 1).getRestoredCallsList();
        } catch (IOException e) {
            return Files.getLastModifiedTime(file()).to(TimeUnit.NANOSECONDS);
        }
        return first.isEmpty()
                ? Long.MAX_VALUE
                : ResultCodec.timestampNanos(first.get(0).getResult().toByteArray());
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
