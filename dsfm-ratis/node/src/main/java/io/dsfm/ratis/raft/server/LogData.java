package io.dsfm.ratis.raft.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteOutput;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/** Gets an entry's bytes out of Ratis, without a copy if they fill an array of their own. */
final class LogData {

    private LogData() {}

    /** The entry's bytes. Ratis may still write or send the array, so it must not be modified. */
    static byte[] of(StateMachineLogEntryProto entry) {
        ByteString data = entry.getLogData();
        WholeArray found = new WholeArray(data.size());
        try {
            UnsafeByteOperations.unsafeWriteTo(data, found);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return found.array == null ? data.toByteArray() : found.array;
    }

    /** Keeps an array that holds exactly the data. Only a lazy write permits that, so all others are ignored. */
    private static final class WholeArray extends ByteOutput {

        private final int sizeBytes;
        private byte @Nullable [] array;

        WholeArray(int sizeBytes) {
            this.sizeBytes = sizeBytes;
        }

        @Override
        public void writeLazy(byte[] value, int offset, int length) {
            if (length == sizeBytes && value.length == sizeBytes) {
                array = value;
            }
        }

        @Override
        public void writeLazy(ByteBuffer value) {}

        @Override
        public void write(byte value) {}

        @Override
        public void write(byte[] value, int offset, int length) {}

        @Override
        public void write(ByteBuffer value) {}
    }
}
