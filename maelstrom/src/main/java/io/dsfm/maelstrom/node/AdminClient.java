package io.dsfm.maelstrom.node;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.MemberAction;
import io.dsfm.ratis.proto.MemberRequest;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Status;
import io.dsfm.ratis.proto.StatusRequest;
import io.dsfm.ratis.proto.TransferRequest;
import io.dsfm.ratis.wire.FrameDecoder;
import io.dsfm.ratis.wire.FrameEncoder;
import io.dsfm.ratis.wire.LocalTransport;
import io.dsfm.ratis.wire.WireProtocol;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the requests of {@code dsfm member} to this node's client port, each on its own connection. The client library's
 * {@code NodeClient} cannot do that without a socket.
 *
 * <p>Threading: any thread; no method blocks.
 *
 * <p>Failure: a future fails with an {@link IOException} if the node refuses the request or closes the connection.
 */
record AdminClient(LocalTransport transport, EventLoop eventLoop, HostPort address) {

    private static final long CORRELATION_ID = 1;
    private static final int CONNECT_MILLIS = 1_000;

    CompletableFuture<Status> status() {
        StatusRequest.Builder request =
                StatusRequest.newBuilder().setCorrelationId(CORRELATION_ID).setBrief(true);
        return ask(ClientFrame.newBuilder().setStatus(request)).thenApply(NodeFrame::getStatus);
    }

    /** Adds, promotes or removes a node, or transfers leadership to it. */
    CompletableFuture<NodeFrame> change(String action, String node) {
        MemberRequest.Builder member =
                MemberRequest.newBuilder().setCorrelationId(CORRELATION_ID).setNode(node);
        ClientFrame.Builder frame = ClientFrame.newBuilder();
        return switch (action) {
            case "add" ->
                ask(frame.setMember(member.setAction(MemberAction.ADD_MEMBER)
                        .setRaftAddress(GroupNode.member(node).raftAddress().toString())
                        .setClientAddress(GroupNode.member(node).clientAddress().toString())));
            case "promote" -> ask(frame.setMember(member.setAction(MemberAction.PROMOTE_MEMBER)));
            case "remove" -> ask(frame.setMember(member.setAction(MemberAction.REMOVE_MEMBER)));
            case "transfer" ->
                ask(frame.setTransfer(TransferRequest.newBuilder()
                        .setCorrelationId(CORRELATION_ID)
                        .setNode(node)));
            default ->
                CompletableFuture.failedFuture(new IOException(
                        "unknown action: action=" + action + ", accepted: add, promote, remove, transfer"));
        };
    }

    private CompletableFuture<NodeFrame> ask(ClientFrame.Builder request) {
        Exchange exchange = new Exchange(request.build());
        ChannelFuture connecting = transport
                .connecting(eventLoop, CONNECT_MILLIS)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(new FrameDecoder(NodeFrame.parser(), WireProtocol.NODE_FRAME_BYTES))
                                .addLast(FrameEncoder.INSTANCE)
                                .addLast(exchange);
                    }
                })
                .connect(transport.address(address.host(), address.port()));
        Channel channel = connecting.channel();
        channel.closeFuture().addListener(closed -> exchange.fail("the client port is closed"));
        return exchange.answer.whenComplete((frame, failure) -> channel.close());
    }

    /** One handshake, one request and its answer. */
    private static final class Exchange extends SimpleChannelInboundHandler<NodeFrame> {

        private final ClientFrame request;
        private final CompletableFuture<NodeFrame> answer = new CompletableFuture<>();

        Exchange(ClientFrame request) {
            this.request = request;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            send(
                    context,
                    ClientFrame.newBuilder().setHello(WireProtocol.hello("")).build());
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, NodeFrame frame) {
            switch (frame.getKindCase()) {
                case WELCOME -> send(context, request);
                case STATUS, MEMBER_CHANGED, TRANSFERRED -> answer.complete(frame);
                case REFUSAL -> fail(frame.getRefusal().getDetail());
                default -> {
                    // not a response to the request
                }
            }
        }

        private static void send(ChannelHandlerContext context, ClientFrame frame) {
            context.writeAndFlush(frame, context.voidPromise());
        }

        private void fail(String why) {
            answer.completeExceptionally(new IOException(why));
        }
    }
}
