package io.dsfm.ratis.node.group.coordination;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.fault.dispute.DisputeJudge.Report;
import io.dsfm.ratis.core.fault.dispute.Hold;
import io.dsfm.ratis.core.fault.dispute.NodeStance;
import io.dsfm.ratis.core.fault.dispute.Stance;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.proto.Peer;
import java.util.List;

/** The values of the {@link DisputeProtocol}, and their form in {@code peer.proto}. */
final class DisputeMessages {
    private DisputeMessages() {}

    /**
     * Leader to member: the verdict so far. The reply is a {@link Report}.
     *
     * @param disputed the entry that is in dispute, or {@link EntryId#NONE}
     */
    record Poll(long term, long decisionIndex, long upheldSequence, EntryId disputed, Hold hold) {

        Peer.DisputePoll encode() {
            return Peer.DisputePoll.newBuilder()
                    .setTerm(term)
                    .setDecisionIndex(decisionIndex)
                    .setUpheldSequence(upheldSequence)
                    .setDisputed(PeerCodec.encode(disputed))
                    .setHold(Peer.DisputePoll.Hold.valueOf(hold.kind().name()))
                    .setHoldReason(hold.reason())
                    .build();
        }

        static Poll decode(Peer.DisputePoll poll) {
            return new Poll(
                    poll.getTerm(),
                    poll.getDecisionIndex(),
                    poll.getUpheldSequence(),
                    PeerCodec.decode(poll.getDisputed()),
                    new Hold(Hold.Kind.valueOf(poll.getHold().name()), poll.getHoldReason()));
        }
    }

    static Peer.DisputeReport encode(Report own) {
        NodeStance stance = own.stance();
        var report = Peer.DisputeReport.newBuilder()
                .setDecisionIndex(stance.decisionIndex())
                .setDecided(PeerCodec.encode(stance.decided()))
                .setCheckedSequence(stance.checkedSequence())
                .setBlocked(stance.isBlocked())
                .setNotAuthorOf(PeerCodec.encode(own.notAuthorOf()));
        for (Stance each : stance.instances()) {
            var instance = report.addInstancesBuilder()
                    .setAgreedSequence(each.agreedSequence())
                    .setRunning(each.isRunning());
            if (each.dissent() != null) {
                instance.setDissent(PeerCodec.encode(each.dissent()));
            }
        }
        return report.build();
    }

    static Report decode(Peer.DisputeReport report) {
        List<Stance> instances = report.getInstancesList().stream()
                .map(each -> new Stance(
                        each.getAgreedSequence(),
                        each.hasDissent() ? PeerCodec.decode(each.getDissent()) : null,
                        each.getRunning()))
                .toList();
        NodeStance stance = new NodeStance(
                report.getDecisionIndex(),
                PeerCodec.decode(report.getDecided()),
                report.getCheckedSequence(),
                report.getBlocked(),
                instances);
        return new Report(stance, PeerCodec.decode(report.getNotAuthorOf()));
    }
}
