package io.dsfm.ratis.peer;

/**
 * How firmly a group claims a node as its member. If two groups of one name claim a node, this decides which is the
 * established one. It travels in the handshake.
 *
 * @param sinceMillis {@link #ESTABLISHED}, {@link #NOT_LISTED}, or when the sender bootstrapped the group without ever
 *     having been in contact with the node, in milliseconds since the epoch
 * @param hasLeader whether the sender's group has a leader
 */
public record Claim(long sinceMillis, boolean hasLeader) {

    /** The node has been part of the group, or the sender did not bootstrap the group and so cannot doubt it. */
    public static final long ESTABLISHED = 0;
    /** The node is not a member, although the sender may be trying to add it. */
    public static final long NOT_LISTED = Long.MAX_VALUE;
    /** What an older node implies by connecting. */
    public static final Claim IMPLIED = new Claim(ESTABLISHED, false);

    /** Makes and receives claims. Called on the network's threads; must not block. */
    public interface Exchange {

        /** Claims every node, and ignores all claims. */
        Exchange NONE = new Exchange() {};

        default Claim claimOn(String node) {
            return IMPLIED;
        }

        /** A node of a group with this name and id claims this node, whether or not its handshake succeeds. */
        default void onClaim(String node, long identity, Claim claim) {}
    }
}
