package io.dsfm.ratis.network.legacy;

import io.dsfm.ratis.network.message.PeerCodec;
import io.dsfm.ratis.network.message.PeerRequests;
import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.proto.Peer;
import io.dsfm.ratis.wire.ReleasedTexts;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Lets a node speak {@code peer.proto} on a connection to a version up to 1.0. Each connection's own handshake decides whether
 * it needs this adapter, so the choice is never unknown or outdated, even while the peer is upgraded or downgraded.
 *
 * <p>Threading: any thread. Messages are translated inline, and so keep their order.
 */
public final class LegacyAdapter {
    private LegacyAdapter() {}

    /** Whether a message needs translation on a connection whose other end has declared this feature level. */
    public static boolean isNeeded(FeatureLevel peer, PeerMessage message) {
        return message == PeerMessage.PROGRESS && !peer.isAtLeast(FeatureLevel.DISPUTES);
    }

    /** Translates an outgoing notice. Returns null if earlier versions do not know it: they would close the connection. */
    public static byte @Nullable [] writeNotice(byte[] notice) {
        return LegacyNotices.write(PeerCodec.parse(Peer.Notice.parser(), notice));
    }

    /** Translates an incoming notice, or throws {@link IllegalArgumentException}. */
    public static byte[] readNotice(byte[] legacy) {
        return LegacyNotices.read(legacy).toByteArray();
    }

    /** Translates an outgoing request, passes it to {@code peer}, and translates the reply. */
    public static CompletableFuture<byte[]> ask(byte[] body, Function<byte[], CompletableFuture<byte[]>> peer) {
        Peer.Request request = PeerCodec.parse(Peer.Request.parser(), body);
        return peer.apply(LegacyRequests.write(request))
                .thenApply(reply -> LegacyReplies.read(request.getKindCase(), reply))
                .exceptionallyCompose(failure -> ReleasedTexts.isUnsupportedRequest(failure)
                        ? CompletableFuture.completedFuture(PeerRequests.UNSUPPORTED)
                        : CompletableFuture.failedFuture(failure))
                .thenApply(Peer.Reply::toByteArray);
    }

    /** Translates an incoming request, passes it to {@code receiver}, and translates the reply. */
    public static CompletableFuture<byte[]> answer(
            ByteBuffer legacy, Function<byte[], CompletableFuture<byte[]>> receiver) {
        Peer.Request request;
        try {
            request = LegacyRequests.read(legacy);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return CompletableFuture.failedFuture(new PeerException("malformed request: " + e));
        }
        return receiver.apply(request.toByteArray()).thenCompose(body -> {
            Peer.Reply reply = PeerCodec.parse(Peer.Reply.parser(), body);
            return reply.hasUnsupported()
                    ? CompletableFuture.failedFuture(new PeerException(ReleasedTexts.UNSUPPORTED_REQUEST))
                    : CompletableFuture.completedFuture(LegacyReplies.write(reply));
        });
    }
}
