package io.dsfm.ratis.peers.jgroups;

import io.dsfm.ratis.peers.Cluster;
import io.dsfm.ratis.peers.ClusterClient;
import io.dsfm.ratis.peers.CountingStateMachine;
import io.dsfm.ratis.peers.Node;
import io.dsfm.ratis.peers.Server;
import io.dsfm.ratis.peers.Setup;
import io.dsfm.ratis.peers.Setup.Durability;
import io.dsfm.ratis.peers.Setup.Extent;
import io.dsfm.ratis.peers.SystemUnderTest;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jgroups.JChannel;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.FD_SOCK2;
import org.jgroups.protocols.FRAG4;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.MFC;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.UFC;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;
import org.jgroups.protocols.raft.ELECTION;
import org.jgroups.protocols.raft.NO_DUPES;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.REDIRECT;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;

/**
 * jgroups-raft over TCP. It has no external client, so each node runs a {@link FrontServer}.
 *
 * <p>Options: {@code fsync}; {@code tcpNoDelay}; {@code verifySuspectMillis}, the time before a disconnected node is declared failed;
 * {@code heartbeatTimeoutMillis}, after which the nodes suspect a silent one, and the client leaves it;
 * {@code resendMillis}, how long the leader must be idle before it resends entries to a follower;
 * {@code maxLogMebibytes}, the log size that triggers a snapshot.
 */
public final class JGroupsSystem implements SystemUnderTest {

    private static final Map<String, String> FSYNC = Map.of("fsync", "true");
    private static final Map<String, String> NO_DELAY = Map.of("tcpNoDelay", "true");
    /**
     * The leader resends missing entries only when idle. With the default of 1,000 ms, a restarted node never catches
     * up under a steady load.
     */
    private static final Map<String, String> RESEND = Map.of("resendMillis", "1");
    /** The default would write the whole state after every megabyte of log, instead of on the scenario's schedule. */
    private static final Map<String, String> LARGE_STATE = Setup.merge(RESEND, Map.of("maxLogMebibytes", "1024"));

    private static final Map<String, String> SHORT_TIMEOUT = Map.of("verifySuspectMillis", "150");
    private static final Map<String, String> SHORT_HEARTBEAT = Map.of("heartbeatTimeoutMillis", "300");
    private static final int HEARTBEATS_PER_TIMEOUT = 5;

    @Override
    public String name() {
        return "jgroups";
    }

    @Override
    public List<Setup> setups() {
        return List.of(
                Setup.load("file log", "page cache (default)", Map.of())
                        .in(Extent.QUICK)
                        .comparedAt(Durability.MEMORY),
                Setup.load("file log, fsync", "fsync", FSYNC).comparedAt(Durability.DISK),
                Setup.load("file log, TCP_NODELAY", "page cache (default)", NO_DELAY)
                        .comparedAt(Durability.MEMORY),
                Setup.load("file log, fsync, TCP_NODELAY", "fsync", Setup.merge(FSYNC, NO_DELAY))
                        .comparedAt(Durability.DISK),
                Setup.network("file log, fsync", Durability.DISK, FSYNC),
                Setup.network("file log, fsync, TCP_NODELAY", Durability.DISK, Setup.merge(FSYNC, NO_DELAY)),
                Setup.network("file log", Durability.MEMORY, Map.of()),
                Setup.network("file log, TCP_NODELAY", Durability.MEMORY, NO_DELAY),
                Setup.race("fsync", Setup.merge(Setup.merge(FSYNC, NO_DELAY), LARGE_STATE)),
                Setup.failover("verify suspect 1000 ms (default)", "page cache (default)", RESEND),
                Setup.failover(
                                "verify suspect 150 ms, heartbeat timeout 300 ms",
                                "page cache (default)",
                                Setup.merge(Setup.merge(RESEND, SHORT_TIMEOUT), SHORT_HEARTBEAT))
                        .in(Extent.QUICK),
                Setup.operations("defaults", "page cache (default)", LARGE_STATE),
                Setup.operations("short timeouts", "page cache (default)", Setup.merge(LARGE_STATE, SHORT_TIMEOUT))
                        .in(Extent.ON_REQUEST));
    }

    @Override
    public AutoCloseable startServer(Node node, CountingStateMachine machine) throws Exception {
        Cluster cluster = node.cluster();
        InetAddress host = InetAddress.getByName(node.host());
        RAFT raft = new RAFT()
                .members(cluster.nodes().stream().map(JGroupsSystem::raftId).toList())
                .raftId(raftId(node))
                .logDir(node.directory().toString())
                .logUseFsync(cluster.option("fsync", false));
        raft.resendInterval(cluster.option("resendMillis", (int) raft.resendInterval()));
        long maxLogMebibytes = cluster.option("maxLogMebibytes", 0);
        if (maxLogMebibytes > 0) {
            raft.maxLogSize(maxLogMebibytes << 20);
        }
        TCP transport = new TCP();
        transport.setBindAddress(host).setBindPort(node.port(1)).setPortRange(0);
        transport.tcpNodelay(cluster.option("tcpNoDelay", transport.tcpNodelay()));
        VERIFY_SUSPECT2 verifySuspect = new VERIFY_SUSPECT2();
        verifySuspect.setTimeout(cluster.option("verifySuspectMillis", (int) verifySuspect.getTimeout()));
        FD_ALL3 heartbeats = new FD_ALL3();
        heartbeats.setTimeout(cluster.option("heartbeatTimeoutMillis", (int) heartbeats.getTimeout()));
        heartbeats.setInterval(heartbeats.getTimeout() / HEARTBEATS_PER_TIMEOUT);
        // One thread sends to all nodes, so a connection attempt to a silent host delays the heartbeats.
        transport.setSockConnTimeout((int) Math.min(transport.getSockConnTimeout(), heartbeats.getInterval()));
        JChannel channel = new JChannel(
                transport,
                new TCPPING()
                        .initialHosts(cluster.nodes().stream()
                                .map(member -> new InetSocketAddress(member.host(), member.port(1)))
                                .toList())
                        .portRange(0),
                new MERGE3(),
                new FD_SOCK2().setOffset(1).setPortRange(1),
                heartbeats,
                verifySuspect,
                new NAKACK2().useMcastXmit(false),
                new UNICAST3(),
                new STABLE(),
                new NO_DUPES(),
                new GMS().setJoinTimeout(2000),
                new UFC(),
                new MFC(),
                new FRAG4(),
                new ELECTION(),
                raft,
                new REDIRECT());
        channel.setName(raftId(node));
        RaftHandle handle = new RaftHandle(channel, new Machine(machine));
        channel.connect("bench-peers");
        FrontServer front = new FrontServer(host, node.port(0), handle);
        return new Server() {
            @Override
            public void snapshot() throws Exception {
                handle.snapshot();
            }

            /** Leaving the view starts an election immediately. There is no leadership transfer. */
            @Override
            public void close() throws IOException {
                front.close();
                channel.close();
            }
        };
    }

    private static String raftId(Node node) {
        return "n" + node.index();
    }

    @Override
    public ClusterClient connect(Cluster cluster) {
        return new FrontClient(
                cluster.nodes().stream()
                        .map(node -> new InetSocketAddress(node.host(), node.port(0)))
                        .toList(),
                cluster.option("heartbeatTimeoutMillis", (int) new FD_ALL3().getTimeout()));
    }

    private record Machine(CountingStateMachine machine) implements StateMachine {

        @Override
        public byte[] apply(byte[] data, int offset, int length, boolean serializeResponse) {
            return machine.apply(ByteBuffer.wrap(data, offset, length));
        }

        @Override
        public void readContentFrom(DataInput in) throws IOException {
            machine.restoreSnapshot(in);
        }

        @Override
        public void writeContentTo(DataOutput out) throws IOException {
            machine.writeSnapshot(out);
        }
    }
}
