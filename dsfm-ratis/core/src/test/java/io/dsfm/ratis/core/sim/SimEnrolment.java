package io.dsfm.ratis.core.sim;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.member.JoinRule;
import io.dsfm.ratis.core.base.member.JoinRule.Bootstrap;
import io.dsfm.ratis.core.base.member.JoinRule.Decision;
import io.dsfm.ratis.core.base.member.JoinRule.Rejoin;
import io.dsfm.ratis.core.base.member.JoinRule.Reply;
import io.dsfm.ratis.core.base.member.JoinState;
import io.dsfm.ratis.core.base.member.JoinStatus;

/** How a node without data comes to take part, as a real one does it: it is on the disk before the node acts on it. */
final class SimEnrolment {

    private final SimNode node;
    private final Disk disk;
    private final JoinRule admission;
    private boolean isTakingPart;

    SimEnrolment(SimNode node, Disk disk) {
        this.node = node;
        this.disk = disk;
        Rules rules = node.scenario.rules;
        admission = rules.admission(node.scenario.nodes, node.id, disk.membership, disk.starts << 20);
        if (!rules.asksBeforeItTakesPart()) {
            disk.membership = disk.membership.withStatus(JoinStatus.FULL);
        }
        isTakingPart = disk.membership.status() == JoinStatus.FULL;
    }

    /** Whether it votes, stands, and takes entries. */
    boolean isTakingPart() {
        return isTakingPart;
    }

    /** Asks, and takes part if that is possible by now. */
    void tick() {
        Decision decision = admission.decide(!node.simulation.isVoteUnderWay(node.id), JoinRule.Founders.MAJORITY);
        if (decision instanceof Bootstrap begin) {
            disk.membership = new JoinState(JoinStatus.FULL, disk.membership.directoryId(), 0, begin.founders());
            node.votes = node.scenario.rules.cleanVotes(node.votes.watermark());
        } else if (decision instanceof Rejoin join) {
            disk.membership = disk.membership.withStatus(JoinStatus.JOINING);
            if (join.term() > disk.term) {
                disk.term = join.term();
                disk.votedFor = node.id;
            }
            node.votes = node.scenario.rules.joiningVotes(join.floor());
        } else {
            node.broadcast(new Wire.Enrol(disk.term, admission.pollId(), disk.membership.directoryId()));
            return;
        }
        isTakingPart = true;
        onLog();
    }

    /** The log has grown, or what the node may have forgotten has changed. */
    void onLog() {
        if (isTakingPart && disk.membership.status() == JoinStatus.JOINING && !node.votes.isRecovering()) {
            disk.membership = disk.membership.withStatus(JoinStatus.FULL);
        }
    }

    void onAsked(int from, Wire.Enrol question, EntryId last) {
        Reply answer = new Reply(
                disk.membership.status(),
                disk.membership.directoryId(),
                0,
                disk.membership.founders().contains(question.life()),
                disk.term,
                last,
                node.role == SimNode.Role.LEADER);
        node.simulation.send(node.id, from, new Wire.Enrolled(disk.term, question.number(), answer));
    }

    void onAnswer(int from, Wire.Enrolled said) {
        admission.onReply(from, said.number(), said.answer());
    }
}
