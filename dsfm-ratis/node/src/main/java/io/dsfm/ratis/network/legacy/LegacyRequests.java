package io.dsfm.ratis.network.legacy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.proto.Peer;
import java.nio.ByteBuffer;

/** The requests of versions up to 1.0. Each starts with its kind. Readers ignore trailing bytes. */
final class LegacyRequests {
    private static final byte SNAPSHOT_POLL = 1;
    private static final byte SNAPSHOT_READ = 2;
    private static final byte FALLBACK = 3;
    private static final byte POISON = 4;
    private static final byte LIMIT_QUESTION = 5;
    private static final byte JAR = 15;
    private static final byte PRIORITY = 21;
    private static final byte HEAP = 23;

    // The second byte of a PRIORITY request.
    private static final byte OFFER = 1;
    private static final byte HOLD = 2;

    /** Takes the place of an offer's healthy time. */
    private static final long UNHEALTHY = -1;

    private LegacyRequests() {}

    /** A later kind becomes the empty request, which every version rejects as unsupported. That still shows it to be up. */
    static byte[] write(Peer.Request request) {
        Bytes out = new Bytes();
        switch (request.getKindCase()) {
            case SNAPSHOT_POLL -> {
                var poll = request.getSnapshotPoll();
                out.int8(SNAPSHOT_POLL).int64(poll.getTerm(), poll.getGrantIndex());
            }
            case SNAPSHOT_READ -> {
                var read = request.getSnapshotRead();
                out.int8(SNAPSHOT_READ)
                        .entry(read.getEntry())
                        .int64(read.getOffset())
                        .int32(read.getLength());
            }
            case FALLBACK_POLL -> {
                var poll = request.getFallbackPoll();
                out.int8(FALLBACK).flag(poll.getDecisionNeeded()).int32(poll.getQuestionsCount());
                for (var each : poll.getQuestionsList()) {
                    out.int64(
                            each.getTerm(),
                            each.getIndex(),
                            each.getPosition(),
                            each.getSequence(),
                            each.getChainDigest());
                }
            }
            case POISON -> {
                var poison = request.getPoison();
                out.int8(POISON).int32(poison.getBansCount());
                poison.getBansList().forEach(ban -> out.int64(ban.getQueryDigest(), ban.getTypeDigest()));
                poison.getSkipsList().forEach(skip -> out.raw((PeerCodec.decode(skip) + "\n").getBytes(US_ASCII)));
            }
            case JAR_READ -> {
                var read = request.getJarRead();
                out.int8(JAR).int32(read.getVersion()).int64(read.getFingerprint(), read.getOffset());
            }
            case LEADER_OFFER -> {
                var offer = request.getLeaderOffer();
                out.int8(PRIORITY).int8(OFFER).int32(offer.getPriority());
                out.int64(offer.hasHealthyNanos() ? offer.getHealthyNanos() : UNHEALTHY)
                        .int8(offer.getReachedCount());
                offer.getReachedList().forEach(node -> out.int8(node.length()).raw(node.getBytes(US_ASCII)));
            }
            case LEADER_HOLD -> out.int8(PRIORITY).int8(HOLD);
            case HEAP_USAGE -> {
                var usage = request.getHeapUsage();
                out.int8(HEAP)
                        .int32(usage.getMaxMebibytes())
                        .int32(usage.getLivePercent() << Byte.SIZE | usage.getPressureValue());
            }
            default -> {}
        }
        return out.toArray();
    }

    /** Returns a request without a kind if the kind is unknown. */
    static Peer.Request read(ByteBuffer in) {
        Peer.Request.Builder request = Peer.Request.newBuilder();
        switch (in.hasRemaining() ? in.get() : 0) {
            case SNAPSHOT_POLL ->
                request.getSnapshotPollBuilder().setTerm(in.getLong()).setGrantIndex(in.getLong());
            case SNAPSHOT_READ ->
                request.getSnapshotReadBuilder()
                        .setEntry(Bytes.readEntry(in))
                        .setOffset(in.getLong())
                        .setLength(in.getInt());
            case FALLBACK -> readFallback(in, request.getFallbackPollBuilder());
            case POISON -> readPoison(in, request.getPoisonBuilder());
            case LIMIT_QUESTION -> {
                in.get(); // whether the call is a timer
                request.getCallPollBuilder()
                        .setKind(Peer.Call.Kind.FAIL)
                        .setTerm(in.getLong())
                        .setIndex(in.getLong())
                        .setPosition(in.getLong())
                        .setSequence(in.getLong());
            }
            case JAR ->
                request.getJarReadBuilder()
                        .setVersion(in.getInt())
                        .setFingerprint(in.getLong())
                        .setOffset(in.getLong());
            case PRIORITY -> {
                byte code = in.get();
                if (code == OFFER) {
                    readOffer(in, request.getLeaderOfferBuilder());
                } else if (code == HOLD) {
                    request.setLeaderHold(Peer.Empty.getDefaultInstance());
                }
            }
            case HEAP -> {
                var usage = request.getHeapUsageBuilder().setMaxMebibytes(in.getInt());
                int bits = in.getInt();
                usage.setLivePercent(bits >>> Byte.SIZE & 0xff).setPressureValue(bits & 0xff);
            }
            default -> {}
        }
        return request.build();
    }

    private static void readFallback(ByteBuffer in, Peer.FallbackPoll.Builder poll) {
        poll.setDecisionNeeded(in.get() != 0);
        for (int left = in.getInt(); left > 0; left--) {
            poll.addQuestionsBuilder()
                    .setTerm(in.getLong())
                    .setIndex(in.getLong())
                    .setPosition(in.getLong())
                    .setSequence(in.getLong())
                    .setChainDigest(in.getLong());
        }
    }

    private static void readPoison(ByteBuffer in, Peer.Poison.Builder poison) {
        for (int left = in.getInt(); left > 0; left--) {
            poison.addBansBuilder().setQueryDigest(in.getLong()).setTypeDigest(in.getLong());
        }
        Skips.parse(US_ASCII.decode(in).toString()).all().forEach(skip -> poison.addSkips(PeerCodec.encode(skip)));
    }

    private static void readOffer(ByteBuffer in, Peer.LeaderOffer.Builder offer) {
        offer.setPriority(in.getInt());
        long healthyNanos = in.getLong();
        if (healthyNanos != UNHEALTHY) {
            offer.setHealthyNanos(healthyNanos);
        }
        for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
            byte[] node = new byte[Byte.toUnsignedInt(in.get())];
            in.get(node);
            offer.addReached(new String(node, US_ASCII));
        }
    }
}
