package io.dsfm.export;

import io.dsfm.ratis.proto.InstanceStatus;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.Status;
import java.util.List;

/**
 * The parts of a node's status that an exporter needs.
 *
 * @param groupId empty if the node has no data yet, or is too old to state it
 * @param leader the leader that the node knows; empty for none
 * @param leads whether the node is the leader and has executed all entries from earlier terms
 * @param sequence the last executed input
 * @param hasExecutedAll whether its log has no further input; false if the node is too old to state it
 */
record NodeView(
        String node,
        String group,
        String groupId,
        String application,
        int version,
        String leader,
        boolean leads,
        boolean isRestoring,
        long sequence,
        long commitIndex,
        long appliedIndex,
        boolean hasExecutedAll,
        List<String> members,
        List<String> voters) {

    static NodeView of(Status status) {
        return new NodeView(
                status.getNode(),
                status.getGroup(),
                status.getGroupIdentity(),
                status.getApplication(),
                status.getSpecificationVersion(),
                status.getLeader().getNode(),
                status.getLeaderReady() && !status.getRestoring(),
                status.getRestoring(),
                status.getInstancesList().stream()
                        .filter(instance -> !instance.hasCandidate())
                        .mapToLong(InstanceStatus::getSequence)
                        .max()
                        .orElse(0),
                status.getCommitIndex(),
                status.getAppliedIndex(),
                status.getExecutedAll(),
                status.getMembersList().stream().map(MemberStatus::getNode).toList(),
                status.getMembersList().stream()
                        .filter(MemberStatus::getVotes)
                        .map(MemberStatus::getNode)
                        .toList());
    }
}
