package io.dsfm.ratis.core.base.member;

import io.dsfm.ratis.core.base.log.EntryId;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A node's persistent record of how it joined its group. At startup it shows whether the node may have lost data.
 *
 * @param directoryId a random id drawn when the data directory was first used
 * @param identity the group id, or {@link #NO_IDENTITY}
 * @param founders directory ids of the empty nodes with which this node bootstrapped the group; empty if it joined
 *     later
 * @param admittedAt the leader's last entry when it admitted this node as a new member; null once the node has seen its
 *     own addition committed. Configuration entries before it are stale: they may list this node from an earlier
 *     membership that has ended
 */
public record JoinState(
        JoinStatus status,
        long directoryId,
        long identity,
        Set<Long> founders,
        @Nullable EntryId admittedAt) {

    /** The group has no id yet, or this node does not know it. */
    public static final long NO_IDENTITY = 0;
    /** The id of every group that was created before group ids existed. */
    public static final long FIRST_FORMAT = 1;

    public JoinState {
        founders = Set.copyOf(founders);
    }

    /** Creates the state of a node that is not being added to a running group. */
    public JoinState(JoinStatus status, long directoryId, long identity, Set<Long> founders) {
        this(status, directoryId, identity, founders, null);
    }

    public static JoinState empty(long directoryId) {
        return new JoinState(JoinStatus.NEW, directoryId, NO_IDENTITY, Set.of());
    }

    public JoinState withIdentity(long group) {
        return new JoinState(status, directoryId, group, founders, admittedAt);
    }

    public JoinState withStatus(JoinStatus other) {
        return new JoinState(other, directoryId, identity, founders, admittedAt);
    }

    /** Returns a copy for a node that has seen its own addition committed. */
    public JoinState added() {
        return new JoinState(status, directoryId, identity, founders);
    }

    /** Whether two group ids are compatible: equal, or at least one unknown. */
    public static boolean isSameGroup(long one, long other) {
        return one == other || one == NO_IDENTITY || other == NO_IDENTITY;
    }
}
