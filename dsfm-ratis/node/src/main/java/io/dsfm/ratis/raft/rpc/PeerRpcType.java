package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.PeerWiring;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;

/**
 * Makes Ratis send its messages through a {@link PeerNetwork}. Ratis instantiates this class by name and passes it the
 * server's {@link Parameters}.
 */
public final class PeerRpcType implements RpcType {

    /**
     * How many entries may wait for the disk before Ratis rejects appends or blocks the appending thread: twice a
     * leader's in-flight limit.
     */
    public static final int UNFLUSHED_ENTRIES_MAX = 2 * FollowerWindow.IN_FLIGHT_MAX;

    /** Called by Ratis through reflection. */
    public PeerRpcType() {}

    /** The parameters with which a server that uses this RPC type must be built. */
    public static Parameters parameters(PeerWiring wiring) {
        Parameters parameters = new Parameters();
        parameters.put(PeerWiring.class.getName(), wiring, PeerWiring.class);
        return parameters;
    }

    /** Makes a server of this type send nothing more as the leader of {@code term}. */
    public static void fallSilent(RaftServer server, long term) {
        ((PeerServerRpc) server.getServerRpc()).fallSilent(term);
    }

    @Override
    public String name() {
        return PeerRpcType.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        if (parameters == null) {
            throw new IllegalArgumentException("the server must be built with PeerRpcType.parameters");
        }
        return new PeerRpcFactory(this, parameters.getNonNull(PeerWiring.class.getName(), PeerWiring.class));
    }
}
