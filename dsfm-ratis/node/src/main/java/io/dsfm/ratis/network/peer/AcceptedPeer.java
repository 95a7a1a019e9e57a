package io.dsfm.ratis.network.peer;

import io.dsfm.ratis.network.legacy.LegacyAdapter;
import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.Introduction;
import io.dsfm.ratis.peer.PeerException;
import io.dsfm.ratis.peer.PeerMessage;
import io.dsfm.ratis.peer.PeerReceiver;
import io.dsfm.ratis.tls.NodeTls;
import io.dsfm.ratis.wire.RateLimitedWarning;
import io.dsfm.ratis.wire.SocketTransport;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * An inbound connection from another node. Passes its messages to the receiver and sends the replies back.
 *
 * <p>Threading: the channel's event loop; replies may come from any thread.
 *
 * <p>Failure: a peer that fails the handshake is sent the reason and disconnected before any of its messages is
 * processed. So is a peer whose feature level becomes too low later.
 */
final class AcceptedPeer extends SimpleChannelInboundHandler<ByteBuf> {

    private static final Logger LOG = LoggerFactory.getLogger(AcceptedPeer.class);

    /** A peer probes an idle link every second. After this long, the connection is taken to be half-open. */
    private static final int SILENT_SECONDS = 20;

    private final HelloCheck check;
    private final FeatureGate features;
    private final PeerReceiver receiver;
    private final @Nullable NodeTls tls;
    private final RateLimitedWarning warning;
    private final BiConsumer<Hello, SendQueue> onWelcome;
    /** Null until the handshake succeeds. */
    private volatile @Nullable SendQueue out;

    /** The peer's node id; null until the handshake succeeds. */
    private @Nullable String from;
    /** The feature level in the peer's hello. */
    private volatile FeatureLevel level = FeatureLevel.LEGACY;
    /** Sent with a rejection if the group name matches, so that an empty node does not bootstrap the group again. */
    private long groupId = Introduction.NONE;

    AcceptedPeer(
            HelloCheck check,
            FeatureGate features,
            PeerReceiver receiver,
            @Nullable NodeTls tls,
            RateLimitedWarning warning,
            BiConsumer<Hello, SendQueue> onWelcome) {
        this.check = check;
        this.features = features;
        this.receiver = receiver;
        this.tls = tls;
        this.warning = warning;
        this.onWelcome = onWelcome;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        Frame.limitHandshake(context, () -> from != null);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent) {
            context.close();
        } else {
            context.fireUserEventTriggered(event);
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) throws IOException {
        int kind = frame.readUnsignedByte();
        int code = frame.readUnsignedByte();
        long correlationId = frame.readLong();
        String node = from;
        if (node == null) {
            welcome(context.channel(), kind, Frame.readBody(frame));
            return;
        }
        features.require(node, level);
        switch (kind) {
            case Frame.ASK -> answer(node, PeerMessage.of(code), correlationId, frame.nioBuffer());
            case Frame.TELL -> {
                PeerMessage message = PeerMessage.of(code);
                byte[] body = Frame.readBody(frame);
                receiver.onTell(
                        node, message, LegacyAdapter.isNeeded(level, message) ? LegacyAdapter.readNotice(body) : body);
            }
            default -> throw new IOException("unexpected frame from a node: kind=" + kind + ", node=" + node);
        }
    }

    private void welcome(Channel channel, int kind, byte[] body) throws IOException {
        if (kind != Frame.HELLO) {
            throw new IOException("a connection did not begin with a hello: kind=" + kind);
        }
        Hello hello = Hello.decode(body);
        if (tls != null) {
            tls.requireNode(channel, hello.from());
        }
        groupId = check.groupIdFor(hello);
        check.reportData(hello, receiver);
        check.require(hello);
        level = hello.featureLevel();
        if (!hello.isUrgent()) {
            features.onHello(hello.from(), level, channel::isOpen);
        }
        features.require(hello.from(), level);
        from = hello.from();
        // The peer sends nothing before WELCOME, so the old decoder has no buffered bytes.
        channel.pipeline().replace(HelloDecoder.class, "frames", Frame.decoder(Frame.LENGTH_MAX));
        channel.pipeline().addBefore("frames", "keepalive", new KeepAliveHandler());
        channel.pipeline().addBefore("keepalive", null, new IdleStateHandler(SILENT_SECONDS, 0, 0));
        SendQueue back = new SendQueue(channel, level);
        out = back;
        back.sendTogether(() -> {
            onWelcome.accept(hello, back);
            // Precedes any message queued by other threads.
            Frame.send(channel, Frame.WELCOME, 0, 0, FeatureGate.welcome());
        });
    }

    private void answer(String node, PeerMessage message, long correlationId, ByteBuffer body) {
        SendQueue back = Objects.requireNonNull(out, "handshake not complete");
        CompletableFuture<byte[]> answer = back.isLegacy(message)
                ? LegacyAdapter.answer(body, request -> receiver.onAsk(node, message, request))
                : receiver.onAsk(node, message, body);
        answer.whenComplete((reply, failure) -> {
            if (!features.suffices(level)) {
                // The request itself can raise the requirement, as a vote request in a new era does.
                back.channel().close();
            } else if (failure == null) {
                back.send(Frame.REPLY, message.code(), correlationId, reply);
            } else {
                boolean isWrapped = failure instanceof CompletionException && failure.getCause() != null;
                Throwable cause = isWrapped ? failure.getCause() : failure;
                String what = cause instanceof PeerException ? cause.getMessage() : cause.toString();
                byte[] text = String.valueOf(what).getBytes(StandardCharsets.UTF_8);
                back.send(Frame.FAILURE, message.code(), correlationId, text);
            }
        });
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
        Throwable cause = thrown instanceof DecoderException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (context.channel().isActive() && !SocketTransport.isBroken(cause)) {
            String what = "closing a connection to the Raft port: remote="
                    + context.channel().remoteAddress() + ", node=" + (from == null ? "unknown" : from) + ", "
                    + (cause instanceof IOException ? cause.getMessage() : cause.toString());
            warning.log(LOG, Level.WARN, String.valueOf(cause.getMessage()), what);
            byte[] text = String.valueOf(cause.getMessage()).getBytes(StandardCharsets.UTF_8);
            Frame.send(context.channel(), Frame.FAILURE, 0, from == null ? groupId : 0, text);
        }
        context.close();
    }
}
