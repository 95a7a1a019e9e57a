package io.dsfm.ratis.node.group.state;

import io.dsfm.ratis.core.base.replica.StatePoint;
import io.dsfm.ratis.core.fault.dispute.StateVote;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.proto.Peer.StatePoll.Effort;
import io.dsfm.ratis.proto.Peer.StatePoll.Purpose;
import java.util.List;

/** The values of the {@link StateProtocol}, and their form in {@code peer.proto}. */
public final class StateMessages {
    private StateMessages() {}

    record Request(Purpose purpose, StatePoint point, Effort effort) {
        Peer.StatePoll encode() {
            return Peer.StatePoll.newBuilder()
                    .setPurpose(purpose)
                    .setEffort(effort)
                    .setEntry(PeerCodec.encode(point.entry()))
                    .setSequence(point.sequence())
                    .setPosition(point.position())
                    .setChainDigest(point.chainDigest())
                    .setVersion(point.version())
                    .setPeriodic(point.isPeriodic())
                    .build();
        }

        static Request decode(Peer.StatePoll poll) {
            StatePoint point = new StatePoint(
                    PeerCodec.decode(poll.getEntry()),
                    poll.getSequence(),
                    poll.getPosition(),
                    poll.getChainDigest(),
                    poll.getVersion(),
                    poll.getPeriodic());
            return new Request(poll.getPurpose(), point, poll.getEffort());
        }
    }

    /** A node's votes. None of its instances was past {@code lastIndex} when the request took effect. */
    public record Reply(long lastIndex, long executedIndex, List<StateVote> votes, boolean isForecast) {
        /** Stands for a node of an earlier version, which has no say. */
        static final Reply UNABLE = new Reply(0, 0, List.of(), false);

        Peer.StateReport encode() {
            var report = Peer.StateReport.newBuilder()
                    .setLastIndex(lastIndex)
                    .setExecutedIndex(executedIndex)
                    .setForecast(isForecast);
            votes.forEach(vote -> report.addVotes(PeerCodec.encode(vote)));
            return report.build();
        }

        static Reply decode(Peer.StateReport report) {
            List<StateVote> votes =
                    report.getVotesList().stream().map(PeerCodec::decode).toList();
            return new Reply(report.getLastIndex(), report.getExecutedIndex(), votes, report.getForecast());
        }
    }
}
