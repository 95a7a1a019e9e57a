package io.dsfm.ratis.network.legacy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.UnsafeByteOperations;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.proto.DeployRequest;
import io.dsfm.ratis.proto.Peer;
import java.nio.ByteBuffer;

/** The replies of versions up to 1.0. They do not state their kind. Phases and verdicts have the numbers of {@code peer.proto}. */
final class LegacyReplies {
    /** Takes the place of a snapshot's size, and is followed by the reason. */
    private static final long UNREADABLE = -1;

    /** Version 1.0 keeps a slow call if any node reports this. */
    private static final byte KEPT = 5;

    /** Version 1.0 decides nothing about a slow call while this is a node's last report, even if that node is down. */
    private static final byte SKIPPED = 6;

    private LegacyReplies() {}

    static byte[] write(Peer.Reply reply) {
        Bytes out = new Bytes();
        switch (reply.getKindCase()) {
            case SNAPSHOT_REPORT -> {
                var report = reply.getSnapshotReport();
                out.int8(report.getPhaseValue())
                        .int64(report.getExecutedIndex())
                        .entry(report.getNewest());
                out.int64(report.getFailures(), report.getStateSequence(), report.getStateDigest());
            }
            case SNAPSHOT_CHUNK -> {
                var chunk = reply.getSnapshotChunk();
                if (chunk.getData().isEmpty()) {
                    out.int64(UNREADABLE).raw(chunk.getError().getBytes(UTF_8));
                } else {
                    out.int64(chunk.getSizeBytes()).raw(chunk.getData().toByteArray());
                }
            }
            case FALLBACK_REPORT ->
                reply.getFallbackReport().getVerdictsValueList().forEach(out::int8);
            case CALL_REPORT -> {
                var report = reply.getCallReport();
                boolean isKept = report.getStanding() == Peer.CallReport.Standing.FINISHED
                        || report.getTrace() == Peer.CallReport.Trace.RESULT;
                // Version 1.0 treats an empty reply as a lost one, so its quorum can keep the call without this node.
                if (isKept || report.getStanding() == Peer.CallReport.Standing.STUCK) {
                    out.int8(isKept ? KEPT : SKIPPED).flag(false);
                }
            }
            case JAR_CHUNK -> out.raw(reply.getJarChunk().toByteArray());
            default -> {}
        }
        return out.toArray();
    }

    static Peer.Reply read(Peer.Request.KindCase request, byte[] body) {
        ByteBuffer in = ByteBuffer.wrap(body);
        Peer.Reply.Builder reply = Peer.Reply.newBuilder();
        switch (request) {
            case SNAPSHOT_POLL ->
                reply.getSnapshotReportBuilder()
                        .setPhaseValue(in.get())
                        .setExecutedIndex(in.getLong())
                        .setNewest(Bytes.readEntry(in))
                        .setFailures(in.getLong())
                        .setStateSequence(in.getLong())
                        .setStateDigest(in.getLong());
            case SNAPSHOT_READ -> {
                long sizeBytes = in.getLong();
                if (sizeBytes == UNREADABLE) {
                    reply.getSnapshotChunkBuilder().setError(UTF_8.decode(in).toString());
                } else {
                    reply.getSnapshotChunkBuilder()
                            .setSizeBytes(sizeBytes)
                            .setData(UnsafeByteOperations.unsafeWrap(in));
                }
            }
            case FALLBACK_POLL -> {
                for (byte verdict : body) {
                    reply.getFallbackReportBuilder().addVerdictsValue(verdict);
                }
            }
            case JAR_READ -> reply.setJarChunk(PeerCodec.parse(DeployRequest.parser(), body));
            default -> {}
        }
        return reply.build();
    }
}
