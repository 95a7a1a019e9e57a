package io.dsfm.ratis.network.message;

import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerNetwork;
import io.dsfm.ratis.proto.Peer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Sends the requests of {@code peer.proto}. */
public final class PeerRequests {
    /** The reply to a request of an unknown kind. */
    public static final Peer.Reply UNSUPPORTED = Peer.Reply.newBuilder()
            .setUnsupported(Peer.Empty.getDefaultInstance())
            .build();

    private PeerRequests() {}

    /** Like {@link PeerNetwork#ask}. The reply also fails if the request is {@linkplain PeerException#isUnsupported unsupported}. */
    public static CompletableFuture<Peer.Reply> ask(PeerNetwork network, String node, Peer.Request.Builder request) {
        Peer.Request.KindCase kind = request.getKindCase();
        return network.ask(node, PeerMessage.PROGRESS, request.build().toByteArray())
                .thenApply(body -> {
                    Peer.Reply reply = PeerCodec.parse(Peer.Reply.parser(), body);
                    if (reply.hasUnsupported()) {
                        throw new CompletionException(PeerException.unsupported(
                                "the node's version does not support this request: node=" + node + ", kind=" + kind));
                    }
                    return reply;
                });
    }
}
