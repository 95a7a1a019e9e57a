package io.dsfm.ratis.raft.rpc;

import static io.dsfm.ratis.raft.rpc.VoterChange.lists;

import java.lang.reflect.Proxy;
import java.util.Comparator;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;

/**
 * Stands in for an appender that Ratis 3.3.1 wrongly creates for a leader that is elected during joint consensus. It has
 * an id that no member can have, and removes itself when the leader starts.
 *
 * <p>Such a leader moves straight to the new configuration, but creates appenders for both halves of the joint one:
 *
 * <ul>
 *   <li>A node that is being promoted gets two, as a voter and as a listener. The leader aborts because their ids are
 *       equal, and so does every later leader. Ratis counts only the second one's acknowledgements.
 *   <li>A node that is being removed keeps its appender. Adding that node again fails, and then so does every other
 *       change in that term.
 * </ul>
 *
 * <p>Threading: created and started under the division's lock. It has no thread.
 */
final class PlaceholderAppender extends LogAppenderBase {

    PlaceholderAppender(RaftServer.Division server, LeaderState leaderState, FollowerInfo follower) {
        super(server, leaderState, withId(follower, RaftPeerId.valueOf(follower.getId() + " (placeholder)")));
    }

    /** Whether a leader's first appender for this node must be a placeholder. */
    static boolean isNeeded(RaftConfiguration members, RaftPeerId node) {
        if (members.getPreviousPeers().isEmpty()) {
            return false;
        }
        return lists(members.getCurrentPeers(RaftPeerRole.FOLLOWER), node)
                ? lists(members.getPreviousPeers(RaftPeerRole.LISTENER), node)
                : !lists(members.getCurrentPeers(RaftPeerRole.LISTENER), node);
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
