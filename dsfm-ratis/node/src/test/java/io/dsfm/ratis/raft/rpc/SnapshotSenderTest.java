package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.raft.ReplicationDelay;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.junit.jupiter.api.Test;

final class SnapshotSenderTest {

    /** Ratis writes the node's current term, in which a deposed leader is not the leader. */
    @Test
    void aChunkCarriesTheTermInWhichTheSenderWasElected() {
        try (AppenderFixture leader = new AppenderFixture(ReplicationDelay.NONE)) {
            long elected = leader.appender.term();

            leader.snapshotSender()
                    .send(InstallSnapshotRequestProto.newBuilder()
                            .setLeaderTerm(elected + 1)
                            .build());

            assertThat(leader.chunks)
                    .extracting(InstallSnapshotRequestProto::getLeaderTerm)
                    .containsExactly(elected);
        }
    }
}
