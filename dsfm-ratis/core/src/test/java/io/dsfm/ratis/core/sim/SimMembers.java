package io.dsfm.ratis.core.sim;

/**
 * Who votes, by an entry of the log: bits of nodes.
 *
 * @param voters those that do
 * @param before while they are being changed, those that did, of whom a majority is needed too; else 0
 */
record SimMembers(int voters, int before) {

    static SimMembers of(int voters) {
        return new SimMembers(voters, 0);
    }

    boolean isJoint() {
        return before != 0;
    }

    int all() {
        return voters | before;
    }

    /** By whom results may have been covered, as far as a log with this entry tells. */
    int lastInForce() {
        return isJoint() ? before : voters;
    }

    /** Whether one who asks all of these has asked those too, as nodes can tell by a digest. */
    boolean hasAsked(int others) {
        return others == voters || others == before || others == all();
    }

    boolean isMajority(long nodes) {
        return isMajority(nodes, voters) && (before == 0 || isMajority(nodes, before));
    }

    static boolean isMajority(long nodes, int voters) {
        return Long.bitCount(nodes & voters) > Integer.bitCount(voters) / 2;
    }

    /** The place of a node among some, from 0; -1 if it is none of them. */
    static int place(int nodes, int node) {
        return (nodes >> node & 1) == 0 ? -1 : Integer.bitCount(nodes & (1 << node) - 1);
    }
}
