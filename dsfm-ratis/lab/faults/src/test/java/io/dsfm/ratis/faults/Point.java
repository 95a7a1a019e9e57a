package io.dsfm.ratis.faults;

/**
 * A message of a protocol, in terms that hold from run to run: nodes appear as their roles when the protocol began.
 *
 * @param nth the message goes to the n-th different receiver of that role, counted from 1
 */
record Point(Kind kind, String from, String to, int nth) {

    static final String LEADER = "leader";
    static final String FOLLOWER = "follower";
    /** The node that the protocol is about, such as the one that is promoted. */
    static final String SUBJECT = "subject";

    boolean isFromNode() {
        return isNode(from);
    }

    boolean isToNode() {
        return isNode(to);
    }

    boolean involvesLeader() {
        return from.equals(LEADER) || to.equals(LEADER);
    }

    private static boolean isNode(String role) {
        // If there are two groups, a role starts with its group.
        return role.endsWith(LEADER) || role.endsWith(FOLLOWER) || role.equals(SUBJECT);
    }
}
