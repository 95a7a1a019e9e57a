package io.dsfm.ratis.embedded;

/**
 * Tells a program when its node gains or loses leadership, for example to run a background job only on the leader.
 *
 * <p><b>Leadership is not a lock.</b> A leader that is paused or cut off learns of its loss late, so another node's program
 * may already have gained leadership. If two programs must never act at once, pass the term to the system that they write
 * to, as a fencing token, and have that system reject a term lower than the highest that it has seen.
 *
 * <p>Invariants: calls alternate, and start with a gain. A loss has the term of the preceding gain. Each term has at most
 * one leader in the group, and a later leader has a higher term. A term that begins and ends during a call, or lasts only
 * milliseconds, may be left out.
 *
 * <p>Threading: calls come one at a time, on a daemon thread that does nothing else, so the node keeps serving during a slow
 * call. The loss waits for the gain's call to return, so run a long job on another thread. A call may use any method of
 * the node, including {@link EmbeddedNode#close}.
 *
 * <p>Failure: an exception is logged, and the calls continue.
 */
public interface LeadershipListener {

    /** The node has become the leader, and serves clients. {@link NodeBuilder#start} may not have returned yet. */
    void onLeadershipGained(EmbeddedNode node, long term);

    /**
     * The node no longer leads in this term: it was deposed, lost its quorum, failed, was removed, or is being closed.
     * {@link EmbeddedNode#close} waits up to 5 seconds for this call before it transfers leadership.
     */
    void onLeadershipLost(EmbeddedNode node, long term);
}
