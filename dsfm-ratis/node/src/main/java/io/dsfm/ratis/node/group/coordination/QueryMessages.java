package io.dsfm.ratis.node.group.coordination;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.node.query.QueryVote;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.proto.RefusalReason;
import org.jspecify.annotations.Nullable;

/** Converts the votes of the {@link QueryProtocol} to and from {@code peer.proto}. */
final class QueryMessages {
    private QueryMessages() {}

    static Peer.QueryVote encode(QueryVote vote) {
        var message = Peer.QueryVote.newBuilder();
        if (vote instanceof QueryVote.Answered answered) {
            message.setAnswered(withoutAnswer(answered).setAnswer(ByteString.copyFrom(answered.answer())));
        } else if (!(vote instanceof QueryVote.Failed failed)) {
            message.setMissed(Peer.Empty.getDefaultInstance());
        } else if (failed.reason() == RefusalReason.FAILED) {
            message.setFailed(failed.detail());
        } else {
            message.setBusy(failed.detail());
        }
        return message.build();
    }

    static Peer.QueryAnswer.Builder withoutAnswer(QueryVote.Answered vote) {
        QueryVote.Point point = vote.point();
        return Peer.QueryAnswer.newBuilder()
                .setPoint(PeerCodec.encode(new CheckpointAt(point.entry(), point.sequence(), point.chainDigest())))
                .setInstance(vote.source().instance())
                .setRebuilds(vote.source().rebuilds());
    }

    /** Returns null if the voter has yet to answer. */
    static @Nullable QueryVote decode(Peer.QueryVote vote) {
        return switch (vote.getKindCase()) {
            case ANSWERED -> decode(vote.getAnswered());
            case MISSED -> new QueryVote.Missed();
            case BUSY -> QueryVote.Failed.refused(RefusalReason.BUSY, vote.getBusy());
            case FAILED -> QueryVote.Failed.refused(RefusalReason.FAILED, vote.getFailed());
            case KIND_NOT_SET -> null;
        };
    }

    static QueryVote.Answered decode(Peer.QueryAnswer vote) {
        CheckpointAt point = PeerCodec.decode(vote.getPoint());
        return new QueryVote.Answered(
                new QueryVote.Point(point.entry(), point.sequence(), point.chainDigest()),
                new QueryVote.Source(vote.getInstance(), vote.getRebuilds()),
                vote.getAnswer().toByteArray());
    }
}
