package io.dsfm.ratis.peer;

import java.lang.reflect.Proxy;
import java.util.Comparator;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;

/**
 * Works around a bug in Ratis 3.3.0 that leaves a group without a leader for good.
 *
 * <p>During a promotion, the joint configuration lists the node as a listener in its old half and as a voter in its new
 * half. A leader that is elected then creates an appender for each, and aborts because their ids are equal. So does
 * every later leader. This class stands in for the first of the two, which Ratis does not use to count acknowledgements.
 * It has an id that no member can have, and removes itself when the leader starts.
 *
 * <p>Threading: created and started under the division's lock. It has no thread.
 */
final class PlaceholderAppender extends LogAppenderBase {

    PlaceholderAppender(RaftServer.Division server, LeaderState leaderState, FollowerInfo follower) {
        super(server, leaderState, withId(follower, RaftPeerId.valueOf(follower.getId() + " (placeholder)")));
    }

    /** Whether the configuration lists the node both as a voter and as a listener. */
    static boolean isListedTwice(RaftConfiguration members, RaftPeerId node) {
        return Stream.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)
                .allMatch(role ->
                        members.getAllPeers(role).stream().map(RaftPeer::getId).anyMatch(node::equals));
    }

    private static FollowerInfo withId(FollowerInfo follower, RaftPeerId id) {
        return (FollowerInfo) Proxy.newProxyInstance(
                FollowerInfo.class.getClassLoader(),
                new Class<?>[] {FollowerInfo.class},
                (proxy, method, args) -> method.getName().equals("getId") ? id : method.invoke(follower, args));
    }

    /** Ratis removes an appender that asks for a restart, and replaces it only if its id is a member's. */
    @Override
    public void start() {
        getLeaderState().restart(this);
    }

    @Override
    public void run() {
        throw new IllegalStateException("a placeholder is never started: " + this);
    }

    @Override
    public long getCallId() {
        return 0;
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Comparator.naturalOrder();
    }
}
