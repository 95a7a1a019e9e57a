package io.dsfm.ratis.node.coordination;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.join.JoinCoordinator;
import io.dsfm.ratis.node.lifecycle.NodeState;
import io.dsfm.ratis.node.membership.Members;
import io.dsfm.ratis.node.recovery.RecoveryState;
import io.dsfm.ratis.node.release.Execution;
import io.dsfm.ratis.raft.MemberList;
import io.dsfm.ratis.raft.RaftStatus;

/** Derives the node's current state from the components that decide it. */
public record RoleSampler(
        NodeConfig.Member self,
        Members members,
        JoinCoordinator join,
        RecoveryState recovery,
        Execution execution,
        RaftStatus log) {

    public NodeState sample() {
        if (!join.isParticipating()) {
            return NodeState.JOINING;
        }
        if (execution.isRestoring()) {
            return NodeState.RESTORING;
        }
        if (recovery.isRecovering()) {
            return NodeState.RECOVERING;
        }
        MemberList list = members.list();
        if (join.isNew() || list.isObserver(self.node())) {
            NodeConfig.Member listed = list.find(self.node()).orElse(self);
            return listed.role() == NodeConfig.Role.OBSERVER ? NodeState.OBSERVER : NodeState.LEARNER;
        }
        return switch (log.role()) {
            case LEADER -> NodeState.LEADER;
            case CANDIDATE -> NodeState.CANDIDATE;
            default -> NodeState.FOLLOWER;
        };
    }
}
