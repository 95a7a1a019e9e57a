package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.util.Arrays;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AppendReplyTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 99})
    void readsWhatRatisWrites(int result) throws IOException {
        AppendEntriesReplyProto reply = AppendEntriesReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder().setCallId(5).setSuccess(true))
                .setResultValue(result)
                .setTerm(7)
                .setNextIndex(1L << 40)
                .setMatchIndex(-1)
                .setFollowerCommit(300)
                .setIsHearbeat(true)
                .build();
        byte[] bytes = reply.toByteArray();

        assertThat(AppendReply.parse(bytes)).isEqualTo(new AppendReply(reply.getResult(), 7, 1L << 40, -1, 300));
        assertThatIOException().isThrownBy(() -> AppendReply.parse(Arrays.copyOf(bytes, bytes.length - 1)));
    }
}
