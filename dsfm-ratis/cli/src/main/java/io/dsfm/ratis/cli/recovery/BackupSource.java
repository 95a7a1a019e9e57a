package io.dsfm.ratis.cli.recovery;

import io.dsfm.ratis.cli.connect.GroupLeader;
import io.dsfm.ratis.cli.connect.NodeAddress;
import io.dsfm.ratis.cli.connect.NodeAnswer;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.stored.backup.BackupDownload;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The node that a backup is taken from.
 *
 * @param throughIndex the log index that the backup must reach
 * @param notice a remark about the choice for the operator; empty for none
 */
record BackupSource(NodeAddress node, long throughIndex, String notice) {

    /**
     * Chooses the most up-to-date follower, or the leader if no follower is nearly caught up.
     *
     * @param states the nodes' statuses, one of which is the leader's
     * @param named the node that the user chose; null for any
     */
    static BackupSource of(List<NodeAnswer<Status>> states, @Nullable NodeAddress named) {
        NodeAnswer<Status> leader = GroupLeader.find(states).orElseThrow();
        Status leading = Objects.requireNonNull(leader.value());
        // Only the leader's indexes count: a partitioned node may have released results at 'local' that never commit.
        // At 'covered', a released result's checkpoint may be in any later entry.
        long throughIndex =
                Math.max(leading.getLastLogIndex(), Math.max(leading.getCommitIndex(), leading.getReleasedIndex()));
        if (named != null) {
            return new BackupSource(named, throughIndex, "");
        }
        NodeAddress chosen = null;
        long newestIndex = leading.getCommitIndex() - BackupDownload.BEHIND_MAX - 1;
        for (NodeAnswer<Status> state : states) {
            Status status = state.value();
            if (status != null
                    && status.getRole().equals("FOLLOWER")
                    && (status.getReady() || !leading.getReady())
                    && status.getGroupIdentity().equals(leading.getGroupIdentity())
                    && status.getCommitIndex() > newestIndex) {
                newestIndex = status.getCommitIndex();
                chosen = state.address();
            }
        }
        if (chosen != null) {
            return new BackupSource(chosen, throughIndex, "");
        }
        String notice = states.size() == 1
                ? ""
                : "Taking the backup from the leader, " + leader.address().node()
                        + ", because no follower is caught up.";
        return new BackupSource(leader.address(), throughIndex, notice);
    }

    /** The node that the user chose, when the group has no leader. */
    static BackupSource withoutLeader(NodeAddress named) {
        return new BackupSource(
                named,
                0,
                "The group has no leader: the backup holds what " + named.node()
                        + " knows to be committed, and may lack the latest released results.");
    }
}
