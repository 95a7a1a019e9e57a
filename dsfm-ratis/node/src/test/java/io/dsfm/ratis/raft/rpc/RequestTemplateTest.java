package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

final class RequestTemplateTest {

    private static final TermIndex PREVIOUS = TermIndex.valueOf(6, 10);
    private static final List<LogEntryProto> ENTRIES = List.of(entry(11));

    private final RequestTemplate template = new RequestTemplate();

    @Test
    void buildsRatisRequestWithoutTheCommitInfos() throws IOException {
        template.onBuilt(ofRatis(TermIndex.valueOf(5, 3), 2, 1), 0);

        assertThat(AppendEntriesRequestProto.parseFrom(
                        template.tryBuild(ENTRIES, PREVIOUS, 9, 0).toArray()))
                .isEqualTo(
                        ofRatis(PREVIOUS, 9, 1).toBuilder().clearCommitInfos().build());
    }

    @Test
    void neverCommitsBeyondTheRequestsLastEntry() {
        template.onBuilt(ofRatis(PREVIOUS, 9, 1), 0);

        assertThat(template.tryBuild(ENTRIES, PREVIOUS, 50, 0))
                .extracting(AppendRequest::commitIndex)
                .isEqualTo(11L);
    }

    @Test
    void leavesTheFirstRequestAndOneInEachPeriodToRatis() {
        assertThat(template.tryBuild(ENTRIES, PREVIOUS, 9, 0)).isNull();
        template.onBuilt(ofRatis(PREVIOUS, 9, 1), 0);

        assertThat(template.tryBuild(ENTRIES, PREVIOUS, 9, RequestTemplate.VALID_NANOS - 1))
                .isNotNull();
        assertThat(template.tryBuild(ENTRIES, PREVIOUS, 9, RequestTemplate.VALID_NANOS))
                .isNull();
    }

    @Test
    void leavesAFollowerThatIsBeingAddedToRatis() {
        template.onBuilt(
                ofRatis(PREVIOUS, 9, 1).toBuilder().setInitializing(true).build(), 0);

        assertThat(template.tryBuild(ENTRIES, PREVIOUS, 9, 0)).isNull();
    }

    private static AppendEntriesRequestProto ofRatis(TermIndex previous, long commitIndex, long callId) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8("n1"))
                        .setReplyId(ByteString.copyFromUtf8("n2"))
                        .setCallId(callId))
                .setLeaderTerm(7)
                .setPreviousLog(previous.toProto())
                .addEntries(entry(previous.getIndex() + 1))
                .setLeaderCommit(commitIndex)
                .addCommitInfos(CommitInfoProto.newBuilder().setCommitIndex(commitIndex))
                .build();
    }

    private static LogEntryProto entry(long index) {
        return LogEntryProto.newBuilder().setTerm(7).setIndex(index).build();
    }
}
