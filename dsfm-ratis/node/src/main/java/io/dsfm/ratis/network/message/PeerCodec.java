package io.dsfm.ratis.network.message;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips.Skip;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.fault.dispute.StateVote;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.proto.Peer;

/** Parses the messages of {@code peer.proto}, and converts the values that several of them share. */
public final class PeerCodec {
    private PeerCodec() {}

    public static Peer.StateReport.Vote encode(StateVote vote) {
        return Peer.StateReport.Vote.newBuilder()
                .setKind(Peer.StateReport.Vote.Kind.valueOf(vote.kind().name()))
                .setDigest(vote.digest())
                .build();
    }

    public static StateVote decode(Peer.StateReport.Vote vote) {
        return new StateVote(StateVote.Kind.valueOf(vote.getKind().name()), vote.getDigest());
    }

    /**
     * Parses a message, or throws {@link IllegalArgumentException}.
     *
     * @param body must not be modified afterwards, because chunks of files are not copied
     */
    public static <T> T parse(Parser<T> parser, byte[] body) {
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(body).newCodedInput();
        in.enableAliasing(true);
        try {
            return parser.parseFrom(in);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("malformed peer message: bytes=" + body.length, e);
        }
    }

    public static Peer.EntryId encode(EntryId entry) {
        return Peer.EntryId.newBuilder()
                .setTerm(entry.term())
                .setIndex(entry.index())
                .build();
    }

    public static Peer.Watermark encode(Watermark mark) {
        return Peer.Watermark.newBuilder()
                .setTerm(mark.term())
                .setIndex(mark.index())
                .setSequence(mark.sequence())
                .build();
    }

    public static Peer.Checkpoint encode(CheckpointAt at) {
        return Peer.Checkpoint.newBuilder()
                .setEntry(encode(at.entry()))
                .setSequence(at.sequence())
                .setChainDigest(at.chainDigest())
                .build();
    }

    public static Peer.Call encode(Skip call) {
        return Peer.Call.newBuilder()
                .setTerm(call.term())
                .setIndex(call.index())
                .setPosition(call.position())
                .setSequence(call.sequence())
                .setKind(Peer.Call.Kind.valueOf(call.kind().name()))
                .build();
    }

    public static EntryId decode(Peer.EntryId entry) {
        return new EntryId(entry.getTerm(), entry.getIndex());
    }

    public static Watermark decode(Peer.Watermark mark) {
        return new Watermark(mark.getTerm(), mark.getIndex(), mark.getSequence());
    }

    public static CheckpointAt decode(Peer.Checkpoint at) {
        return new CheckpointAt(decode(at.getEntry()), at.getSequence(), at.getChainDigest());
    }

    public static Skip decode(Peer.Call call) {
        SkipKind kind = SkipKind.valueOf(call.getKind().name());
        return new Skip(call.getTerm(), call.getIndex(), call.getPosition(), call.getSequence(), kind);
    }
}
