package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.junit.jupiter.api.Test;

final class CommitBoundTest {

    private static final long COMMITTED = 49;

    @Test
    void aHeartbeatThatComparesNothingCommitsNothing() {
        assertThat(CommitBound.apply(request(0)).getLeaderCommit()).isEqualTo(-1);
    }

    @Test
    void theFirstEntriesOfALogCommitNothingBehindThem() {
        assertThat(CommitBound.apply(request(3)).getLeaderCommit()).isEqualTo(2);
        assertThat(CommitBound.apply(request(60)).getLeaderCommit()).isEqualTo(COMMITTED);
    }

    @Test
    void whatIsComparedIsLeftToRatis() {
        AppendEntriesRequestProto request = request(0).toBuilder()
                .setPreviousLog(TermIndexProto.newBuilder().setTerm(1).setIndex(7))
                .build();

        assertThat(CommitBound.of(request)).isEqualTo(7);
        assertThat(CommitBound.apply(request)).isSameAs(request);
    }

    private static AppendEntriesRequestProto request(int entries) {
        AppendEntriesRequestProto.Builder request =
                AppendEntriesRequestProto.newBuilder().setLeaderCommit(COMMITTED);
        for (int index = 0; index < entries; index++) {
            request.addEntries(LogEntryProto.newBuilder().setIndex(index));
        }
        return request.build();
    }
}
