package io.dsfm.export;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The nodes that have answered within {@link #FRESH_MILLIS}. They may belong to several groups. */
record GroupView(List<NodeView> nodes) {

    /** The maximum age of an answer, measured from its request. */
    static final long FRESH_MILLIS = 2_500;

    /** Returns the nodes of one group. An empty name or id matches all, and so does a node without an id. */
    GroupView of(String group, String groupId) {
        return new GroupView(nodes.stream()
                .filter(node -> group.isEmpty() || node.group().equals(group))
                .filter(node -> groupId.isEmpty()
                        || node.groupId().isEmpty()
                        || node.groupId().equals(groupId))
                .toList());
    }

    /** Returns the node that has executed the most, or null if none has answered with a restored state. */
    @Nullable
    NodeView mostAdvanced() {
        return nodes.stream()
                .filter(node -> !node.isRestoring())
                .max(Comparator.comparingLong(NodeView::sequence))
                .orElse(null);
    }

    boolean hasLeader() {
        return nodes.stream().anyMatch(node -> !node.leader().isEmpty());
    }

    /** Returns the leader that a majority of the voters follow, or null. */
    @Nullable
    NodeView confirmedLeader() {
        for (NodeView leader : nodes) {
            long followers = of(leader.group(), leader.groupId()).nodes.stream()
                    .filter(node -> node.leader().equals(leader.node()))
                    .map(NodeView::node)
                    .filter(leader.voters()::contains)
                    .distinct()
                    .count();
            if (leader.leads() && followers > leader.voters().size() / 2) {
                return leader;
            }
        }
        return null;
    }

    /** Whether every member has answered and can serve its stream. */
    boolean isComplete() {
        return !nodes.isEmpty() && missing().isEmpty();
    }

    /** Returns the members that have not answered, or cannot serve their stream yet. */
    List<String> missing() {
        return nodes.stream()
                .flatMap(node -> node.members().stream())
                .distinct()
                .filter(member -> nodes.stream().noneMatch(node -> node.node().equals(member) && !node.isRestoring()))
                .toList();
    }
}
