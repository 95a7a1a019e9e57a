package io.dsfm.ratis.raft;

import io.dsfm.ratis.config.NodeConfig.Member;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A point-in-time view of the Raft configuration in this node's log, committed or not, and the requests that change it.
 *
 * <p>Threading: any thread. A change waits for the replica's lock, so it must not be requested in a
 * {@link RaftListener} callback. It completes on a thread of its own.
 */
public interface Membership {

    /** The members, or {@code atStart} if the log has no membership change. */
    MemberList list(MemberList atStart);

    /** Whether the configuration comes from a log entry rather than from startup settings. */
    boolean areFromLog();

    /** Whether the configuration is committed, not joint, and still current. */
    boolean areInForce();

    /** Whether this is still the log's newest configuration. */
    boolean areCurrent();

    /** Whether the group is in joint consensus between two different sets of voters. */
    boolean areVotersChanging();

    /** The voters; during joint consensus, the old ones. */
    List<String> votersInForce();

    /** The voters; during joint consensus, the new ones. */
    List<String> votersNext();

    /** Whether the node is a member once any change in progress completes. */
    boolean willHave(String node);

    /** Whether the node is in the old or the new configuration. */
    boolean hasOrWillHave(String node);

    /**
     * Changes the members, provided that this node leads and the members are still these (compare-and-set). Completes
     * when the change is committed, by which time a new node has almost caught up. Fails with a
     * {@link java.util.concurrent.TimeoutException} if a new node makes no progress. After any failure, another leader may
     * still complete the change.
     */
    CompletableFuture<Void> change(List<Member> voters, List<Member> observers);

    /** Like {@link #change}, for the same nodes with other attributes, such as addresses. */
    CompletableFuture<Void> describe(List<Member> voters, List<Member> observers);
}
