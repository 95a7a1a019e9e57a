package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.raft.AppendGate;
import io.dsfm.ratis.raft.ElectionGuard;
import io.dsfm.ratis.raft.GroupTime;
import io.dsfm.ratis.raft.LeaderLease;
import io.dsfm.ratis.raft.PeerListener;
import io.dsfm.ratis.raft.PeerWiring;
import io.dsfm.ratis.raft.ReplicationDelay;
import io.dsfm.ratis.raft.SnapshotListener;
import java.lang.reflect.Proxy;
import java.util.concurrent.Semaphore;

/** Wiring without a clock, which withholds every snapshot. */
public final class TestWiring {

    private TestWiring() {}

    public static PeerWiring of(
            PeerNetwork network,
            ElectionGuard guard,
            LeaderLease lease,
            PeerListener listener,
            ReplicationDelay delay,
            AppendGate gate) {
        return new PeerWiring(
                network,
                guard,
                lease,
                listener,
                delay,
                gate,
                idle(SnapshotListener.class),
                idle(GroupTime.class),
                0,
                new Semaphore(1));
    }

    private static <T> T idle(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> switch (method.getName()) {
                    case "now" -> GroupTime.UNKNOWN;
                    case "maySend" -> false;
                    default -> null;
                }));
    }
}
