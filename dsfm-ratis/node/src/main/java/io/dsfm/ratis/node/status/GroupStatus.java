package io.dsfm.ratis.node.status;

import io.dsfm.ratis.config.NodeConfig;
import io.dsfm.ratis.node.coordination.CatchUpProtocol;
import io.dsfm.ratis.node.membership.MemberChanges;
import io.dsfm.ratis.node.membership.Members;
import io.dsfm.ratis.proto.MemberStatus;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.raft.MemberList;
import io.dsfm.ratis.raft.RaftStatus;
import java.util.Objects;

/** Reports a node's view of its group: its role, the leader and the members. */
public record GroupStatus(
        NodeConfig config,
        RaftStatus log,
        Members members,
        MemberChanges changes,
        CatchUpProtocol catchUp,
        LearnerProgress learners) {

    public void describe(Status.Builder status) {
        status.setGroup(config.group())
                .setNode(config.node())
                .setApplication(config.application())
                .setRole(log.role().name())
                .setLeaderReady(log.isLeaderReady())
                .setTerm(log.term())
                .setLeader(members.leader(catchUp.leaderId()))
                .setVotersChanging(changes.areVotersChanging());
        String difference = members.difference(config.node());
        if (difference != null) {
            status.addWarnings(difference);
        }
        MemberList list = members.list();
        list.all()
                .map(member -> MemberStatus.newBuilder()
                        .setNode(member.node())
                        .setRaftAddress(member.raftAddress().toString())
                        .setClientAddress(member.clientAddress().toString())
                        .setVotes(!list.isObserver(member.node()))
                        .setObserver(member.role() == NodeConfig.Role.OBSERVER)
                        .setAway(changes.isUnavailable(member.node()))
                        .setHttpAddress(Objects.toString(member.httpAddress(), "")))
                .forEach(status::addMembers);
        status.addAllFormerMembers(members.former());
        changes.adding().map(learners::of).ifPresent(status::setAdding);
        for (MemberStatus.Builder member : status.getMembersBuilderList()) {
            if (log.isLeader() && !member.getVotes() && !member.getObserver()) {
                member.setCatchUp(learners.of(member.getNode()));
            }
        }
    }
}
