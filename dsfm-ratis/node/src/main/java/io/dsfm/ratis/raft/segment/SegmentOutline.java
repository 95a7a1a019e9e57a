package io.dsfm.ratis.raft.segment;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.support.disk.Reread;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;
import org.jspecify.annotations.Nullable;

/**
 * The index of a closed segment of ordinary inputs, read from the first bytes of each record. A log can be larger than the state, so a node
 * that starts from a checkpoint skims the segments before it in this way. Their checksums are verified later, by the scrubber and by each read.
 *
 * <p>No checksum covers most of what is read here. Instead, all records must have one term and consecutive indexes, and fill the file exactly.
 * A small record is verified, because damage could make an activation or a decision look like an ordinary input.
 *
 * <p>Threading: one thread.
 */
public final class SegmentOutline {

    /** A start verifies at least this much of the end of the log. */
    private static final long VERIFIED_BYTES = 64 << 20;

    private static final int INPUTS_TAG =
            LogEntryProto.STATEMACHINELOGENTRY_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private static final int DATA_TAG =
            StateMachineLogEntryProto.LOGDATA_FIELD_NUMBER << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    /** The start of any record fits into this, and so does the whole record of an activation or a decision. */
    private static final int PREFIX_BYTES = 256;

    /** One read covers several small records, and little of a large one. */
    private static final int READ_BYTES = 4 << 10;

    private final ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES).limit(0);
    private final List<Integer> recordBytes = new ArrayList<>();
    private long bufferPosition;
    private long term;

    private SegmentOutline() {}

    /**
     * Returns the index through which a start may skim a log, or -1.
     *
     * @param restoredIndex the last entry of the checkpoint that the node expects to start from
     */
    public static long skimmableThrough(Path directory, long restoredIndex) throws IOException {
        List<SegmentName> segments = SegmentName.in(directory);
        long laterBytes = 0;
        for (int i = segments.size() - 1; i >= 0; i--) {
            SegmentName segment = segments.get(i);
            if (laterBytes >= VERIFIED_BYTES && segment.endIndex() <= restoredIndex) {
                return segment.endIndex();
            }
            laterBytes += Files.size(segment.path());
        }
        return -1;
    }

    /** Returns null if the segment must be read in full, because it has any other kind of entry, or may be damaged. */
    public static @Nullable SegmentOutline tryRead(SegmentName name) {
        if (name.isOpen() || name.firstIndex() == name.endIndex()) { // no second record would confirm the term
            return null;
        }
        try (FileChannel file = FileChannel.open(name.path())) {
            SegmentOutline outline = new SegmentOutline();
            return outline.tryRead(file, name) ? outline : null;
        } catch (IOException e) {
            return null; // the full read reports it
        }
    }

    private boolean tryRead(FileChannel file, SegmentName name) throws IOException {
        byte[] header = RecordReader.HEADER.getBytes(US_ASCII);
        if (!Arrays.equals(header, prefixAt(file, 0).readRawBytes(header.length))) {
            return false;
        }
        long position = header.length;
        for (long index = name.firstIndex(); index <= name.endIndex(); index++) {
            CodedInputStream fields = prefixAt(file, position);
            int length = fields.readUInt32();
            int bytes = fields.getTotalBytesRead() + length + RecordReader.CRC_BYTES;
            if (length <= 0 || length > RecordReader.RECORD_BYTES_MAX || fields.readTag() != StoredEntry.TERM_TAG) {
                return false;
            }
            long ownTerm = fields.readUInt64();
            if (index == name.firstIndex()) {
                term = ownTerm;
            }
            if (ownTerm != term
                    || !hasInputsOf(index, fields)
                    || !areOrdinary(fields)
                    || isSmallAndDamaged(position, bytes)) {
                return false;
            }
            recordBytes.add(bytes);
            position += bytes;
        }
        return position == file.size();
    }

    private static boolean hasInputsOf(long index, CodedInputStream fields) throws IOException {
        return fields.readTag() == StoredEntry.INDEX_TAG
                && fields.readUInt64() == index
                && fields.readTag() == INPUTS_TAG;
    }

    /** A node must learn of each version marker and decision, even of one that its checkpoint covers. */
    private static boolean areOrdinary(CodedInputStream inputs) throws IOException {
        inputs.readUInt32(); // the length
        if (inputs.readTag() != DATA_TAG) {
            return false;
        }
        int length = Math.min(inputs.readUInt32(), InputBatchCodec.MARKER_PREFIX_BYTES);
        return !InputBatchCodec.hasMarkerOrDecision(inputs.readRawBytes(length));
    }

    private boolean isSmallAndDamaged(long position, int bytes) {
        int offset = (int) (position - bufferPosition);
        return bytes <= PREFIX_BYTES && !RecordReader.hasValidChecksum(buffer.array(), offset, bytes);
    }

    private CodedInputStream prefixAt(FileChannel file, long position) throws IOException {
        if (position + PREFIX_BYTES > bufferPosition + buffer.limit()) {
            bufferPosition = position;
            Reread.fill(file, position, buffer.clear());
        }
        int offset = (int) (position - bufferPosition);
        return CodedInputStream.newInstance(buffer.array(), offset, buffer.limit() - offset);
    }

    /** The term of every entry. */
    public long term() {
        return term;
    }

    /** The size of each record, in order. */
    public List<Integer> recordBytes() {
        return List.copyOf(recordBytes);
    }
}
