package io.dsfm.ratis.raft.rpc;

import io.dsfm.ratis.raft.ElectionGuard;
import io.dsfm.ratis.raft.GroupTime;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;

/**
 * Adds numbers to Ratis's votes and heartbeats as unknown Protobuf fields. Ratis ignores them, so servers with and
 * without these fields interoperate.
 */
final class ExtraFields {

    private static final int APPLIED_INDEX = 4_501;
    private static final int REFUSED_AT = 4_502;
    private static final int LEADER_NANOS = 4_503;

    private ExtraFields() {}

    static RequestVoteRequestProto withAppliedIndex(RequestVoteRequestProto request, long appliedIndex) {
        return request.toBuilder()
                .setUnknownFields(with(request.getUnknownFields(), APPLIED_INDEX, appliedIndex))
                .build();
    }

    /** The candidate's applied index, or {@link ElectionGuard#UNKNOWN}. */
    static long appliedIndex(RequestVoteRequestProto request) {
        return find(request.getUnknownFields(), APPLIED_INDEX, ElectionGuard.UNKNOWN);
    }

    /** Turns the reply into a rejection that names the watermark. */
    static RequestVoteReplyProto withRefusedAt(RequestVoteReplyProto reply, long watermarkIndex) {
        return reply.toBuilder()
                .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
                .setUnknownFields(with(reply.getUnknownFields(), REFUSED_AT, watermarkIndex))
                .build();
    }

    /** The watermark that the candidate has not reached, or {@link ElectionGuard#GRANTED}. */
    static long refusedAt(RequestVoteReplyProto reply) {
        return find(reply.getUnknownFields(), REFUSED_AT, ElectionGuard.GRANTED);
    }

    static AppendEntriesRequestProto withTime(AppendEntriesRequestProto heartbeat, long leaderNanos) {
        return heartbeat.toBuilder()
                .setUnknownFields(with(heartbeat.getUnknownFields(), LEADER_NANOS, leaderNanos))
                .build();
    }

    /** The leader's time, or {@link GroupTime#UNKNOWN}. */
    static long time(AppendEntriesRequestProto request) {
        return find(request.getUnknownFields(), LEADER_NANOS, GroupTime.UNKNOWN);
    }

    private static UnknownFieldSet with(UnknownFieldSet fields, int number, long value) {
        UnknownFieldSet.Field field =
                UnknownFieldSet.Field.newBuilder().addVarint(value).build();
        return fields.toBuilder().addField(number, field).build();
    }

    private static long find(UnknownFieldSet fields, int number, long none) {
        var values = fields.getField(number).getVarintList();
        return values.isEmpty() ? none : values.get(values.size() - 1);
    }
}
