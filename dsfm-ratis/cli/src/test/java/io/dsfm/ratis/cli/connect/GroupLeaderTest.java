package io.dsfm.ratis.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.proto.Status;
import org.junit.jupiter.api.Test;

final class GroupLeaderTest {

    @Test
    void aLeaderThatIsReadyForRaftMayStillBeReplayingItsLog() {
        Status replaying = Status.newBuilder()
                .setLeaderReady(true)
                .setReady(true)
                .setAppliedIndex(7)
                .build();
        Status idle = replaying.toBuilder().setExecutedAll(true).build();

        assertThat(GroupLeader.hasExecuted(replaying, 8)).isFalse();
        assertThat(GroupLeader.hasExecuted(replaying, 7)).isTrue();
        assertThat(GroupLeader.hasExecuted(idle, 8)).isTrue();
    }
}
