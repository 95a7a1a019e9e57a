package io.dsfm.ratis.faults;

import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Query;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.proto.StatusRequest;
import io.dsfm.ratis.wire.FrameDecoder;
import io.dsfm.ratis.wire.FrameEncoder;
import io.dsfm.ratis.wire.Transport;
import io.dsfm.ratis.wire.WireProtocol;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Sends requests to a particular node, as a program on that node's machine would: no cut link is in its way, and it
 * does not follow the leader. So it reads from both sides of a partition.
 *
 * <p>Threading: any thread. The maps are confined to the event loop.
 */
public final class Console implements AutoCloseable {

    private static final long TIMEOUT_SECONDS = 5;

    private final Transport transport;
    private final EventLoopGroup eventLoop;
    private final Map<String, ChannelFuture> connections = new HashMap<>();
    private final Map<Long, CompletableFuture<NodeFrame>> unanswered = new HashMap<>();
    private long lastId;

    public Console(Transport transport) {
        this.transport = transport;
        this.eventLoop = transport.eventLoops(1, "console");
    }

    public CompletableFuture<Status> status(String node, boolean isBrief) {
        return ask(
                        node,
                        id -> ClientFrame.newBuilder()
                                .setStatus(StatusRequest.newBuilder()
                                        .setCorrelationId(id)
                                        .setBrief(isBrief)))
                .thenApply(NodeFrame::getStatus);
    }

    CompletableFuture<byte[]> query(String node) {
        return ask(
                        node,
                        id -> ClientFrame.newBuilder()
                                .setQuery(Query.newBuilder().setCorrelationId(id)))
                .thenApply(frame -> frame.getAnswer().getAnswer().toByteArray());
    }

    /** Fails if the node refuses, is down, or does not answer in time. */
    public CompletableFuture<NodeFrame> ask(String node, LongFunction<ClientFrame.Builder> request) {
        CompletableFuture<NodeFrame> answer = new CompletableFuture<>();
        eventLoop.execute(() -> {
            long id = ++lastId;
            unanswered.put(id, answer);
            connections.computeIfAbsent(node, this::connect).addListener((ChannelFuture connected) -> {
                Channel channel = connected.channel();
                if (channel.isActive()) {
                    channel.writeAndFlush(request.apply(id).build());
                }
                channel.closeFuture().addListener(closed -> {
                    connections.remove(node, connected);
                    answer.completeExceptionally(new IOException("no connection to " + node));
                });
            });
        });
        return answer.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private ChannelFuture connect(String node) {
        return transport
                .connecting(eventLoop.next(), 1_000)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(new FrameDecoder(NodeFrame.parser(), WireProtocol.NODE_FRAME_BYTES))
                                .addLast(FrameEncoder.INSTANCE)
                                .addLast(new Answers());
                    }
                })
                .connect(transport.address(node, Nodes.CLIENT_PORT))
                .addListener((ChannelFuture connected) -> connected
                        .channel()
                        .writeAndFlush(ClientFrame.newBuilder()
                                .setHello(WireProtocol.hello(""))
                                .build()));
    }

    private final class Answers extends SimpleChannelInboundHandler<NodeFrame> {

        @Override
        protected void channelRead0(ChannelHandlerContext context, NodeFrame frame) {
            long id = switch (frame.getKindCase()) {
                case ANSWER -> frame.getAnswer().getCorrelationId();
                case STATUS -> frame.getStatus().getCorrelationId();
                case SNAPSHOT_TAKEN -> frame.getSnapshotTaken().getCorrelationId();
                case TRANSFERRED -> frame.getTransferred().getCorrelationId();
                case MEMBER_CHANGED -> frame.getMemberChanged().getCorrelationId();
                case ACTIVATED -> frame.getActivated().getCorrelationId();
                case DEPLOY_REPLY -> frame.getDeployReply().getCorrelationId();
                case DISPUTE -> frame.getDispute().getCorrelationId();
                case SKIP_REPLY -> frame.getSkipReply().getCorrelationId();
                case DECIDED -> frame.getDecided().getCorrelationId();
                case BACKUP_PIECE -> frame.getBackupPiece().getCorrelationId();
                case REFUSAL -> frame.getRefusal().getCorrelationId();
                default -> 0;
            };
            CompletableFuture<NodeFrame> answer = unanswered.remove(id);
            if (answer != null && frame.hasRefusal()) {
                answer.completeExceptionally(new IOException(frame.getRefusal().getDetail()));
            } else if (answer != null) {
                answer.complete(frame);
            }
        }
    }

    @Override
    public void close() {
        eventLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
