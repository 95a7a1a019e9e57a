package io.dsfm.ratis.raft.server;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.config.NodeConfig.Member;
import io.dsfm.ratis.raft.Durability;
import io.dsfm.ratis.raft.MemberList;
import io.dsfm.ratis.raft.rpc.PeerRpcType;
import io.dsfm.ratis.raft.storage.RaftDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** Translates a node's configuration into Ratis properties. */
public final class RatisSettings {

    /** Effectively infinite, so that Ratis's pause monitor never closes the server after the process was suspended. */
    private static final TimeDuration CLOSE_THRESHOLD = TimeDuration.valueOf(3_650, TimeUnit.DAYS);

    /** An upper bound on the bytes that Ratis adds to an entry. */
    private static final int ENTRY_OVERHEAD_BYTES = 4_096;

    /**
     * The size limit for a stored entry. It does not depend on the configuration, because the leader, or this node in
     * an earlier run, may have accepted larger inputs.
     */
    public static final int ENTRY_BYTES_MAX = NodeConfig.Limits.ENTRY_BYTES_MAX + ENTRY_OVERHEAD_BYTES;

    /** Takes one second at 1 Mbit/s, so that a follower on a slow link still hears from its leader between chunks. */
    private static final SizeInBytes SNAPSHOT_CHUNK = SizeInBytes.valueOf("128KB");

    private RatisSettings() {}

    public static RaftGroupId groupId(String group) {
        return RaftGroupId.valueOf(RaftDirectory.id(group));
    }

    /** The group's name in Ratis's log messages. */
    public static String label(String group) {
        return groupId(group).toString();
    }

    /** The Raft group of all configured members. */
    public static RaftGroup group(NodeConfig config) {
        return group(config, MemberList.ofConfiguration(config.members()), false);
    }

    /**
     * The Raft group with which a node starts. A configuration in its log takes precedence.
     *
     * @param isJoining whether this node is a non-voter until the log promotes it
     */
    public static RaftGroup group(NodeConfig config, MemberList members, boolean isJoining) {
        Member self = config.self();
        boolean isListener = isJoining || members.isObserver(self.node());
        Stream<RaftPeer> others = members.all()
                .filter(member -> !member.node().equals(self.node()))
                .map(member -> peer(member, members.isObserver(member.node())));
        return RaftGroup.valueOf(
                groupId(config.group()),
                Stream.concat(others, Stream.of(peer(self, isListener))).toList());
    }

    private static RaftPeer peer(Member member, boolean isListener) {
        return RaftPeer.newBuilder()
                .setId(RaftPeerId.valueOf(member.node()))
                .setAddress(member.raftAddress().toString())
                .setStartupRole(isListener ? RaftPeerRole.LISTENER : RaftPeerRole.FOLLOWER)
                .build();
    }

    public static RaftProperties properties(NodeConfig config, Path storage, Durability durability) {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(storage.toFile()));
        RaftConfigKeys.Rpc.setType(properties, new PeerRpcType());
        setTimeouts(properties, config.timeouts());
        setLog(properties, config);
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setLeaderHeartbeatCheckEnabled(properties, false); // see ReadQuorum
        // The node schedules its own snapshots.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);

        RaftServerConfigKeys.Write.setElementLimit(properties, PeerRpcType.UNFLUSHED_ENTRIES_MAX);
        RaftServerConfigKeys.setCloseThreshold(properties, CLOSE_THRESHOLD);
        setDurability(properties, durability);
        return properties;
    }

    /** Maps {@link Durability#RELAXED} to Ratis's unsafe flush, which DSFM's log also honors. */
    public static void setDurability(RaftProperties properties, Durability durability) {

        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, durability == Durability.RELAXED);
    }

    /**
     * Shortens the time for which a leader that lost its quorum waits before campaigning again. It may be the only node
     * that can win, since the others lack its newest entries.
     *
     * <p>Ratis also uses this setting as the longest JVM pause that a leader survives, which must stay as it is. So
     * call this after the server has read the setting and before the division does.
     */
    public static void shortenStepDownWait(RaftProperties properties, NodeConfig.Timeouts timeouts) {
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, duration(timeouts.electionMax()));
    }

    /**
     * Keeps a new division from campaigning until {@link RatisElections#startFirstElection}. A lone voter needs no other vote, so
     * nothing else stops it from electing itself before elections can be disabled.
     */
    public static void deferFirstElection(RaftProperties properties) {
        TimeDuration longest = TimeDuration.valueOf(20, TimeUnit.DAYS); // Ratis needs the milliseconds to fit an int
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, longest);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, longest);
    }

    /** Gives the first election the same timeout as any other. */
    static void resetFirstElection(RaftProperties properties) {
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(
                properties, RaftServerConfigKeys.Rpc.timeoutMin(properties));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(
                properties, RaftServerConfigKeys.Rpc.timeoutMax(properties));
    }

    private static void setTimeouts(RaftProperties properties, NodeConfig.Timeouts timeouts) {
        TimeDuration min = duration(timeouts.electionMin());
        TimeDuration max = duration(timeouts.electionMax());
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, min);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, max);
        resetFirstElection(properties);
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, TimeDuration.valueOf(3, TimeUnit.SECONDS));
    }

    private static void setLog(RaftProperties properties, NodeConfig config) {
        int entryBytes = config.limits().entryBytes() + ENTRY_OVERHEAD_BYTES;
        int segmentBytes = Math.max(config.snapshots().segmentBytes(), 2 * entryBytes);
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(segmentBytes));

        setEntryBytesMax(properties, NodeConfig.Limits.ENTRY_BYTES_MAX);
        RaftServerConfigKeys.Log.Appender.setWaitTimeMin(properties, TimeDuration.valueOf(0, TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(properties, SNAPSHOT_CHUNK);

        // Append on the receiving thread, so that no vote can come between the check of the term and the append.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);

        // Otherwise each commit would write a metadata entry.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
    }

    /** Sets the size of the largest entry that a leader appends, not counting Ratis's own fields. */
    public static void setEntryBytesMax(RaftProperties properties, int entryBytes) {
        int storedBytes = entryBytes + ENTRY_OVERHEAD_BYTES;
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(storedBytes));
    }

    /** Whether a server with these properties fsyncs an entry before it counts. */
    public static boolean isForced(RaftProperties properties) {
        return !RaftServerConfigKeys.Log.unsafeFlushEnabled(properties);
    }

    private static TimeDuration duration(Duration duration) {
        return TimeDuration.valueOf(duration.toNanos(), TimeUnit.NANOSECONDS);
    }
}
