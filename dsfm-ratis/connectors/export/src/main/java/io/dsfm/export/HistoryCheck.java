package io.dsfm.export;

import org.jspecify.annotations.Nullable;

/**
 * Notices a group that cannot continue an export: it has another name or id, or has fewer results. The stream alone would
 * wait in silence, for a node with the old id or for the group to grow past the position.
 *
 * <p>Only a leader with a majority counts, so a lagging follower, a deposed leader or a group that is down raises no
 * alarm. A suspicion must also outlast the answers that raised it, which may be older than the position.
 *
 * <p>Threading: one thread.
 */
final class HistoryCheck {

    static final long CONFIRM_MILLIS = GroupView.FRESH_MILLIS + 500;

    private @Nullable Suspicion suspicion;
    private String unconfirmed = "";

    /** The start of a suspicion, with the position and the leader's commit index at that time. */
    private record Suspicion(long sinceMillis, long sequence, long commitIndex) {}

    /**
     * Returns how the group differs, or null unless that is certain.
     *
     * @param sequence a result that the group must have
     */
    @Nullable
    String difference(GroupView all, String group, String groupId, long sequence, long nowMillis) {
        NodeView leader = all.confirmedLeader();
        String difference = leader == null ? null : suspect(all, leader, group, groupId, sequence);
        unconfirmed = "";
        if (leader == null || difference == null) {
            suspicion = null;
            return null;
        }
        if (suspicion == null || suspicion.sequence() != sequence) {
            suspicion = new Suspicion(nowMillis, sequence, leader.commitIndex());
        }
        if (nowMillis - suspicion.sinceMillis() < CONFIRM_MILLIS) {
            return null;
        }
        // A follower may have streamed results that a slow leader has committed but not executed. The applied index
        // alone is not enough: in an idle group, it stays before the first entry of the leader's term.
        boolean isOtherGroup = !all.of(group, groupId).nodes().contains(leader);
        if (isOtherGroup || leader.hasExecutedAll() || leader.appliedIndex() >= suspicion.commitIndex()) {
            return difference;
        }
        unconfirmed = "waiting for the leader to execute its log, because " + difference;
        return null;
    }

    /** Describes a suspicion that has lasted but is not certain; empty for none. */
    String unconfirmed() {
        return unconfirmed;
    }

    boolean isSuspicious() {
        return suspicion != null;
    }

    private static @Nullable String suspect(
            GroupView all, NodeView leader, String group, String groupId, long sequence) {
        GroupView own = all.of(group, groupId);
        if (!own.nodes().contains(leader)) {
            return own.hasLeader()
                    ? null
                    : "the nodes belong to another group: group=" + leader.group() + ", groupId=" + leader.groupId()
                            + ", expected: " + (group + " " + groupId).strip();
        }
        return own.nodes().stream().anyMatch(node -> node.sequence() >= sequence)
                ? null
                : "the group has fewer results: newest=" + leader.sequence() + ", expected: at least " + sequence;
    }
}
