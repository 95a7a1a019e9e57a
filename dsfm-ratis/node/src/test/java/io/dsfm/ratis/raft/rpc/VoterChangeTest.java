package io.dsfm.ratis.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.junit.jupiter.api.Test;

final class VoterChangeTest {

    private static final long INDEX = 8;

    @Test
    void everyMajorityOfTheElectorsOverlapsEveryOldAndNewMajority() {
        for (int small = 1; small < 9; small++) {
            for (RaftConfiguration change : List.of(members(small, small + 1), members(small + 1, small))) {
                int electors = VoterChange.electors(change).size();

                assertThat(electors).isEqualTo(small);
                assertThat(majority(electors) + majority(small + 1)).isGreaterThan(small + 1);
            }
        }
    }

    @Test
    void allVotersAreElectorsUnlessExactlyOneChanges() {
        assertThat(VoterChange.electors(members(0, 1))).hasSize(1);
        assertThat(VoterChange.electors(members(0, 3))).hasSize(3);
        assertThat(VoterChange.electors(members(3, 3))).hasSize(3);
        assertThat(VoterChange.electors(members(3, 5))).hasSize(5);
    }

    @Test
    void aNodeGetsItsRemovalOnlyAfterAMajorityOfTheOthersHasStoredIt() {
        List<LogEntryProto> entries =
                List.of(LogEntryProto.newBuilder().setIndex(INDEX - 1).build(), entry(4, 3));

        assertThat(VoterChange.sendable(entries, id(4), 0, storedBy(1, 4))).hasSize(1);
        assertThat(VoterChange.sendable(entries, id(4), 0, storedBy(1, 2))).hasSize(2);
        assertThat(VoterChange.sendable(entries, id(4), INDEX, storedBy())).hasSize(2);
        assertThat(VoterChange.sendable(entries, id(3), 0, storedBy())).hasSize(2);
    }

    @Test
    void votesOfAnEarlierTermElectNoOne() {
        VoteTally tally = new VoteTally();
        tally.onGranted(id(2), 5);

        assertThat(tally.hasWon(id(1), 5, members(0, 3))).isTrue();
        assertThat(tally.hasWon(id(1), 6, members(0, 3))).isFalse();

        tally.onGranted(id(3), 6);
        tally.onGranted(id(2), 5);

        assertThat(tally.hasWon(id(1), 6, members(0, 5))).isFalse();
    }

    private static int majority(int voters) {
        return voters / 2 + 1;
    }

    private static VoterChange.Storage storedBy(Integer... nodes) {
        return (voter, index) -> Set.of(nodes).stream().map(VoterChangeTest::id).anyMatch(voter::equals);
    }

    /** The voters are the first {@code before} nodes, and then the first {@code after}. */
    static RaftConfiguration members(int before, int after) {
        return LogProtoUtils.toRaftConfiguration(entry(before, after));
    }

    private static LogEntryProto entry(int before, int after) {
        return LogEntryProto.newBuilder()
                .setIndex(INDEX)
                .setConfigurationEntry(RaftConfigurationProto.newBuilder()
                        .addAllOldPeers(peers(before))
                        .addAllPeers(peers(after)))
                .build();
    }

    private static List<RaftPeerProto> peers(int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(node -> RaftPeer.newBuilder().setId(id(node)).build().getRaftPeerProto())
                .toList();
    }

    private static RaftPeerId id(int node) {
        return RaftPeerId.valueOf("n" + node);
    }
}
