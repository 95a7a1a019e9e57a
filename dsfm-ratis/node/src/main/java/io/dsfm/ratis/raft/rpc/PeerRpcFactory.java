package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.raft.PeerWiring;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;

/** Creates a Ratis server's RPC layer and log appenders. */
final class PeerRpcFactory implements ServerFactory {

    private final PeerRpcType type;
    private final PeerWiring wiring;
    /** For each follower, the leadership for which its latest appender was created. */
    private final Map<RaftPeerId, LeaderState> leaderships = new ConcurrentHashMap<>();

    /** The latest leadership whose election was checked. */
    private volatile @Nullable LeaderState leadership;

    PeerRpcFactory(PeerRpcType type, PeerWiring wiring) {
        this.type = type;
        this.wiring = wiring;
    }

    @Override
    public RpcType getRpcType() {
        return type;
    }

    @Override
    public RaftServerRpc newRaftServerRpc(RaftServer server) {
        return new PeerServerRpc(type, server, wiring);
    }

    @Override
    public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
        if (!state.equals(leadership)) {
            ((PeerServerRpc) server.getRaftServer().getServerRpc()).requireElected(server);
            leadership = state;
        }
        boolean isFirst = !state.equals(leaderships.put(follower.getId(), state));
        return isFirst && PlaceholderAppender.isNeeded(server.getRaftConf(), follower.getId())
                ? new PlaceholderAppender(server, state, follower)
                : new PipelinedLogAppender(server, state, follower);
    }
}
