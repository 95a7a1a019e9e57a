package io.dsfm.ratis.raft.server;

import static io.dsfm.ratis.network.gateway.FakeGroup.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.peer.MemoryNetwork;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.AppendGate;
import io.dsfm.ratis.raft.ElectionGuard;
import io.dsfm.ratis.raft.LeaderLease;
import io.dsfm.ratis.raft.PeerListener;
import io.dsfm.ratis.raft.ReplicationDelay;
import io.dsfm.ratis.raft.log.LogFiles;
import io.dsfm.ratis.raft.rpc.PeerRpcType;
import io.dsfm.ratis.raft.rpc.RatisState;
import io.dsfm.ratis.raft.rpc.Stub;
import io.dsfm.ratis.raft.rpc.TestWiring;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks on real servers that the transport hears of each fsync. */
@Tag("slow")
@Timeout(120)
final class AfterFlushTest {

    @TempDir
    private Path directory;

    private static final TimeDuration NEVER = TimeDuration.valueOf(1, TimeUnit.HOURS);
    /** The first entry after the leader's configuration entry. */
    private static final long INDEX = 1;

    private final RaftGroup group = RaftGroup.valueOf(
            RaftGroupId.randomId(),
            RaftPeer.newBuilder().setId("n1").build(),
            RaftPeer.newBuilder().setId("n2").build());
    private final MemoryNetwork.Hub hub = new MemoryNetwork.Hub();
    private final CompletableFuture<Long> durable = new CompletableFuture<>();

    @Test
    void theLeadersOwnFsyncTriggersTheEarlyCommit() throws Exception {
        CompletableFuture<Void> leadersDisk = new CompletableFuture<>();
        try (RaftServer follower = start("n2", NEVER, CompletableFuture.completedFuture(null));
                RaftServer leader = start("n1", TimeDuration.valueOf(100, TimeUnit.MILLISECONDS), leadersDisk)) {
            DivisionInfo info = leader.getDivision(group.getGroupId()).getInfo();
            try {
                while (!info.isLeaderReady()) {
                    Thread.sleep(10);
                }
                leader.submitClientRequestAsync(RaftClientRequest.newBuilder()
                        .setClientId(ClientId.randomId())
                        .setServerId(leader.getId())
                        .setGroupId(group.getGroupId())
                        .setType(RaftClientRequest.writeRequestType())
                        .setMessage(Message.valueOf("input"))
                        .build());
                while (info.getFollowerMatchIndices()[0] < INDEX) {
                    Thread.sleep(10);
                }
                assertThat(follower.getDivision(group.getGroupId()).getRaftLog().getFlushIndex())
                        .isEqualTo(INDEX);
                assertThat(durable).isNotDone();
            } finally {
                leadersDisk.complete(null);
            }

            assertThat(durable.get(60, TimeUnit.SECONDS)).isEqualTo(INDEX);
        }
    }

    /** Starts a server that campaigns only once, and whose fsync of {@link #INDEX} waits for {@code disk}. */
    private RaftServer start(String node, TimeDuration firstElection, CompletableFuture<Void> disk) throws IOException {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new PeerRpcType());
        RaftServerConfigKeys.setStorageDir(
                properties, List.of(directory.resolve(node).toFile()));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, NEVER);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, NEVER);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, firstElection);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, firstElection);
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        PeerNetwork network = hub.network(node, List.of("n1", "n2"));
        // Ratis starts its election timer before the network, and a vote request without a link loses the election.
        Stub.Method onceConnected = args -> {
            eventually(() -> network.isConnected("n2"));
            return 0L;
        };
        ElectionGuard guard = Stub.of(
                ElectionGuard.class,
                Map.of("appliedIndex", onceConnected, "judge", args -> ElectionGuard.GRANTED, "onVoted", args -> null));
        PeerListener listener = Stub.of(
                PeerListener.class,
                Map.of(
                        "onEntriesFrom", args -> null,
                        "onDurable", args -> durable.complete((Long) args[1])));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(RaftPeerId.valueOf(node))
                .setGroup(group)
                .setProperties(properties)
                .setParameters(PeerRpcType.parameters(TestWiring.of(
                        network, guard, new LeaderLease(1), listener, ReplicationDelay.NONE, new AppendGate().open())))
                .setStateMachine(new SlowDisk(disk))
                .setOption(RaftStorage.StartupOption.FORMAT)
                .build();
        RatisState.replaceLog(server.getDivision(group.getGroupId()), LogFiles.in(directory));
        server.start();
        return server;
    }

    private static final class SlowDisk extends BaseStateMachine {

        private final CompletableFuture<Void> disk;

        SlowDisk(CompletableFuture<Void> disk) {
            this.disk = disk;
        }

        @Override
        public CompletableFuture<Void> flush(long writtenIndex) {
            return writtenIndex < INDEX ? CompletableFuture.completedFuture(null) : disk;
        }
    }
}
