package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

class ProtoWriterTest {
    @Test
    void writesEachKindOfEntryAsTheGeneratedCodeDoes() {
        for (long number : new long[] {0, 1, 127, 128, 1L << 35, Long.MAX_VALUE, -1}) {
            for (int sizeBytes : new int[] {0, 1, 127, 128, 20_000}) {
                StateMachineLogEntryProto.Builder body = StateMachineLogEntryProto.newBuilder()
                        .setLogData(ByteString.copyFromUtf8("x".repeat(sizeBytes)))
                        .setClientId(ByteString.copyFromUtf8("client"))
                        .setCallId(number);
                LogEntryProto.Builder entry =
                        LogEntryProto.newBuilder().setTerm(number / 2).setIndex(number + 1);

                assertSameBytes(entry.setStateMachineLogEntry(body));
                assertSameBytes(entry.setStateMachineLogEntry(body.setTypeValue(1)));
                assertSameBytes(entry.setStateMachineLogEntry(body.clearCallId()));
                assertSameBytes(
                        entry.setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(number)));
            }
        }
    }

    private static void assertSameBytes(LogEntryProto.Builder entry) {
        byte[] expected =
                AppendEntriesRequestProto.newBuilder().addEntries(entry).build().toByteArray();
        ByteBuffer out = ByteBuffer.allocate(expected.length);
        ProtoWriter.writeEntry(out, AppendEntriesRequestProto.ENTRIES_FIELD_NUMBER, entry.build());
        assertThat(out.flip()).isEqualTo(ByteBuffer.wrap(expected));
    }
}
