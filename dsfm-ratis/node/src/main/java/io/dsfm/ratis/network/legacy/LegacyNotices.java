package io.dsfm.ratis.network.legacy;

import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.release.Watermark;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.proto.Peer;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The one-way messages of versions up to 1.0. All but the join replies share one layout: code, term, entry, watermark, id and
 * flag. Values that have no place in that layout travel in the watermark.
 */
final class LegacyNotices {
    private static final byte EXECUTED = 1;
    private static final byte LEADER = 2;
    private static final byte POLL = 3;
    private static final byte LOG = 4;
    private static final byte DESIGNATED = 5;
    private static final byte JOIN_REPLY = 6;
    private static final byte REMOVED = 7;
    private static final byte STALENESS_REQUEST = 8;
    private static final byte STALENESS_REPLY = 9;
    private static final byte FOUNDERS_REPLY = 55;

    /** Marks the id of a join poll. All other ids are smaller. */
    private static final long JOIN_BIT = 1L << 62;

    private LegacyNotices() {}

    static byte @Nullable [] write(Peer.Notice notice) {
        Bytes out = switch (notice.getKindCase()) {
            case EXECUTED -> {
                var report = notice.getExecuted();
                yield shared(
                        EXECUTED,
                        header(report.getTerm(), report.getEntry(), report.getWatermark(), report.getCannotLead()),
                        0);
            }
            case LEADER_REPORT ->
                shared(
                        LEADER,
                        notice.getLeaderReport().getHeader(),
                        notice.getLeaderReport().getPollId());
            case DESIGNATED ->
                shared(
                        DESIGNATED,
                        notice.getDesignated().getHeader(),
                        notice.getDesignated().getVoterIndex());
            case LOG_POLL ->
                shared(
                        POLL,
                        notice.getLogPoll().getHeader(),
                        notice.getLogPoll().getPollId());
            case LOG_REPORT -> {
                var report = notice.getLogReport();
                Bytes head = shared(LOG, report.getHeader(), report.getPollId());
                yield report.hasMembership() ? append(head, report.getMembership()) : head;
            }
            case REMOVED ->
                shared(
                        REMOVED,
                        notice.getRemoved().getHeader(),
                        notice.getRemoved().getConfigurationIndex());
            case STALENESS_REQUEST ->
                shared(
                        STALENESS_REQUEST,
                        notice.getStalenessRequest().getHeader(),
                        notice.getStalenessRequest().getSentNanos());
            case STALENESS_REPLY -> {
                var reply = notice.getStalenessReply();
                var released = PeerCodec.encode(new EntryId(reply.getTerm(), reply.getReleasedIndex()));
                var packed = watermark(0, 0, reply.getLeaseAgeNanos());
                yield shared(STALENESS_REPLY, header(reply.getTerm(), released, packed, false), reply.getSentNanos());
            }
            case JOIN_POLL -> {
                var poll = notice.getJoinPoll();
                var packed = watermark(poll.getAcceptsFounders() ? 1 : 0, 0, poll.getDirectoryId());
                yield shared(
                        POLL,
                        header(poll.getTerm(), poll.getLast(), packed, poll.getRecovering()),
                        poll.getPollId() | JOIN_BIT);
            }
            case JOIN_REPLY -> joinReply(notice.getJoinReply());
            default -> null;
        };
        return out == null ? null : out.toArray();
    }

    private static Bytes shared(byte code, Peer.Header header, long id) {
        Peer.Watermark mark = header.getWatermark();
        Bytes out = new Bytes().int8(code).int64(header.getTerm()).entry(header.getLast());
        return out.int64(mark.getTerm(), mark.getIndex(), mark.getSequence(), id)
                .flag(header.getRecovering());
    }

    private static Bytes joinReply(Peer.JoinReply reply) {
        Bytes out = reply.getFoundersCount() > 0 ? new Bytes().int8(FOUNDERS_REPLY) : new Bytes();
        out.int8(JOIN_REPLY).int64(reply.getPollId() | JOIN_BIT).int8(reply.getStatusValue() + 1);
        out.int64(reply.getDirectoryId(), reply.getGroupId()).flag(reply.getCountedRequester());
        out.int64(reply.getTerm()).entry(reply.getLast()).flag(reply.getLeader());
        reply.getFoundersList().forEach(out::int64);
        return reply.hasMembership() ? append(out, reply.getMembership()) : out;
    }

    private static Bytes append(Bytes out, Peer.Membership members) {
        return out.int64(members.getConfigurationIndex(), members.getVotersDigest(), members.getInForceDigest());
    }

    static Peer.Notice read(byte[] body) {
        try {
            ByteBuffer in = ByteBuffer.wrap(body);
            byte code = in.get();
            return code == JOIN_REPLY || code == FOUNDERS_REPLY
                    ? readJoinReply(code, in)
                    : readShared(code, in).build();
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException("malformed progress message: bytes=" + body.length, e);
        }
    }

    private static Peer.Notice readJoinReply(byte code, ByteBuffer in) {
        if (code == FOUNDERS_REPLY) {
            in.get(); // the code of the nested reply
        }
        var reply = Peer.JoinReply.newBuilder()
                .setPollId(in.getLong() & ~JOIN_BIT)
                .setStatusValue(in.get() - 1)
                .setDirectoryId(in.getLong())
                .setGroupId(in.getLong())
                .setCountedRequester(in.get() != 0)
                .setTerm(in.getLong())
                .setLast(Bytes.readEntry(in))
                .setLeader(in.get() != 0);
        while (code == FOUNDERS_REPLY && in.hasRemaining()) {
            reply.addFounders(in.getLong());
        }
        if (in.hasRemaining()) {
            reply.setMembership(readMembership(in));
        }
        return Peer.Notice.newBuilder().setJoinReply(reply).build();
    }

    private static Peer.Notice.Builder readShared(byte code, ByteBuffer in) {
        long term = in.getLong();
        Peer.EntryId entry = Bytes.readEntry(in);
        Peer.Watermark mark = watermark(in.getLong(), in.getLong(), in.getLong());
        long id = in.getLong();
        Peer.Header header = header(term, entry, mark, in.get() != 0);
        if (id >= JOIN_BIT) {
            return readJoin(code, header, id & ~JOIN_BIT);
        }
        Peer.Notice.Builder notice = Peer.Notice.newBuilder();
        return switch (code) {
            case EXECUTED ->
                notice.setExecuted(Peer.Executed.newBuilder()
                        .setEntry(entry)
                        .setTerm(term)
                        .setWatermark(mark)
                        .setCannotLead(header.getRecovering()));
            case LEADER ->
                notice.setLeaderReport(
                        Peer.LeaderReport.newBuilder().setHeader(header).setPollId(id));
            case POLL ->
                notice.setLogPoll(Peer.LogPoll.newBuilder().setHeader(header).setPollId(id));
            case LOG -> {
                var report = Peer.LogReport.newBuilder().setHeader(header).setPollId(id);
                yield notice.setLogReport(in.hasRemaining() ? report.setMembership(readMembership(in)) : report);
            }
            case DESIGNATED ->
                notice.setDesignated(
                        Peer.Designated.newBuilder().setHeader(header).setVoterIndex(id));
            case REMOVED ->
                notice.setRemoved(Peer.Removed.newBuilder().setHeader(header).setConfigurationIndex(id));
            case STALENESS_REQUEST ->
                notice.setStalenessRequest(
                        Peer.StalenessRequest.newBuilder().setHeader(header).setSentNanos(id));
            case STALENESS_REPLY ->
                notice.setStalenessReply(Peer.StalenessReply.newBuilder()
                        .setSentNanos(id)
                        .setTerm(term)
                        .setReleasedIndex(entry.getIndex())
                        .setLeaseAgeNanos(mark.getSequence()));
            default -> throw new IllegalArgumentException("unknown progress message kind: code=" + code);
        };
    }

    private static Peer.Notice.Builder readJoin(byte code, Peer.Header header, long pollId) {
        Peer.Notice.Builder notice = Peer.Notice.newBuilder();
        return switch (code) {
            case POLL ->
                notice.setJoinPoll(Peer.JoinPoll.newBuilder()
                        .setPollId(pollId)
                        .setDirectoryId(header.getWatermark().getSequence())
                        .setTerm(header.getTerm())
                        .setLast(header.getLast())
                        .setRecovering(header.getRecovering())
                        .setAcceptsFounders(header.getWatermark().getTerm() == 1));
            case LEADER, LOG ->
                notice.setLegacyJoinReply(Peer.LegacyJoinReply.newBuilder()
                        .setHeader(header)
                        .setPollId(pollId)
                        .setLeaderReport(code == LEADER));
            default -> throw new IllegalArgumentException("unexpected reply to a join poll: code=" + code);
        };
    }

    private static Peer.Membership.Builder readMembership(ByteBuffer in) {
        return Peer.Membership.newBuilder()
                .setConfigurationIndex(in.getLong())
                .setVotersDigest(in.getLong())
                .setInForceDigest(in.getLong());
    }

    private static Peer.Header header(long term, Peer.EntryId entry, Peer.Watermark mark, boolean flag) {
        return Peer.Header.newBuilder()
                .setTerm(term)
                .setLast(entry)
                .setWatermark(mark)
                .setRecovering(flag)
                .build();
    }

    private static Peer.Watermark watermark(long term, long index, long sequence) {
        return PeerCodec.encode(new Watermark(term, index, sequence));
    }
}
