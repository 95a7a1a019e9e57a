package io.dsfm.ratis.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.raft.rpc.Stub;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;

/** Whether the members that the log names count for good. */
final class RatisMembersTest {

    @Test
    void membersWhoseEntryIsCommittedAreInForce() throws IOException {
        assertThat(areInForce(false)).isTrue();
    }

    @Test
    void membersWhoseEntryIsTruncatedWhileOthersAreCommittedAreNot() throws IOException {
        assertThat(areInForce(true)).isFalse();
    }

    private static boolean areInForce(boolean isTruncated) throws IOException {
        RaftConfiguration named = Stub.of(
                RaftConfiguration.class,
                Map.of(
                        "getPreviousPeers", none -> List.of(),
                        "getLogEntryIndex", none -> 7L,
                        "equals", other -> !isTruncated));
        RaftConfiguration earlier = Stub.of(RaftConfiguration.class, Map.of());
        AtomicReference<RaftConfiguration> conf = new AtomicReference<>(named);
        RaftLog log = Stub.of(RaftLog.class, Map.of("getLastCommittedIndex", none -> {
            conf.set(isTruncated ? earlier : named);
            return 9L;
        }));
        RaftServer.Division division = Stub.of(
                RaftServer.Division.class, Map.of("getRaftConf", none -> conf.get(), "getRaftLog", none -> log));
        return new RatisMembers(null, division).areInForce();
    }
}
