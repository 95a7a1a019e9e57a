package io.dsfm.ratis.cli.group;

import io.dsfm.ratis.proto.MemberStatus;
import java.util.Optional;

/** The next step in replacing a member, derived from the current state of the old and the new node. */
enum ReplacementStep {
    /** Add the new node. */
    ADD,
    /** Promote the new node. */
    PROMOTE,
    /** Remove the old node. */
    REMOVE,
    /** The replacement is complete. */
    NONE;

    /**
     * Returns the next step. A reachable old node stays until the new node votes, so that fault tolerance never drops. An unreachable old node is
     * removed first, because during the promotion it would count towards the quorum that electing a new leader
     * requires.
     *
     * @param old the old node; empty if it is no longer a member
     * @param replacement the new node; empty if it is not a member yet
     * @param votes whether the old node was a voter
     */
    static ReplacementStep next(Optional<MemberStatus> old, Optional<MemberStatus> replacement, boolean votes) {
        if (replacement.isEmpty()) {
            return ADD;
        }
        boolean isPromoted = !votes || replacement.get().getVotes();
        if (old.isEmpty()) {
            return isPromoted ? NONE : PROMOTE;
        }
        boolean isOnlyOldAway = old.get().getAway() && !replacement.get().getAway();
        return isPromoted || isOnlyOldAway ? REMOVE : PROMOTE;
    }
}
