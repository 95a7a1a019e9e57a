package io.dsfm.ratis.raft.segment;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;

/** Segments made by hand, byte by byte, as Ratis writes them. */
public final class Records {

    /** With which a segment begins. */
    public static final byte[] HEADER = "RaftLog1".getBytes(US_ASCII);

    private Records() {}

    /** An entry of term 1 without anything in it. */
    public static byte[] record(long index) {
        return record(LogEntryProto.newBuilder().setTerm(1).setIndex(index).build());
    }

    /** An entry of term 1 with something in it. */
    public static byte[] record(long index, byte[] content) {
        return record(LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(content)))
                .build());
    }

    private static byte[] record(LogEntryProto entry) {
        byte[] bytes = entry.toByteArray();
        byte[] record = new byte[CodedOutputStream.computeUInt32SizeNoTag(bytes.length) + bytes.length];
        CodedOutputStream out = CodedOutputStream.newInstance(record);
        try {
            out.writeUInt32NoTag(bytes.length);
            out.writeRawBytes(bytes);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        CRC32C crc = new CRC32C();
        crc.update(record);
        return ByteBuffer.allocate(record.length + 4)
                .put(record)
                .putInt((int) crc.getValue())
                .array();
    }

    /** One behind the other. */
    public static byte[] join(byte[]... parts) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            out.writeBytes(part);
        }
        return out.toByteArray();
    }
}
