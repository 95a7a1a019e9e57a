package io.dsfm.ratis.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.ClientFrame;
import io.dsfm.ratis.proto.Leader;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Outcome;
import io.dsfm.ratis.proto.OutcomeBatch;
import io.dsfm.ratis.proto.OutcomeKind;
import io.dsfm.ratis.proto.Pong;
import io.dsfm.ratis.proto.SessionOpened;
import io.dsfm.ratis.proto.Submit;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.ratis.wire.FrameDecoder;
import io.dsfm.ratis.wire.FrameEncoder;
import io.dsfm.ratis.wire.LocalTransport;
import io.dsfm.ratis.wire.Transport;
import io.dsfm.ratis.wire.WireProtocol;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A real client against a scripted leader. On a slow machine the client may reconnect and resend. */
class PipelinedClientTest {

    private static final long CLIENT = 5;
    private static final int WINDOW = 256;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Transport transport = new LocalTransport();
    private final EventLoopGroup nodeLoops = transport.eventLoops(1, "scripted-leader");
    private final List<Batch> batches = new CopyOnWriteArrayList<>();
    private volatile Consumer<Batch> script = batch -> {};
    private GroupClient client;

    private record Batch(Channel channel, List<Submit> requests) {
        long firstNumber() {
            return requests.get(0).getRequestNumber();
        }
    }

    @BeforeEach
    void start() {
        transport.listen(
                nodeLoops,
                transport.listenAddress("n1", 1),
                channel -> channel.pipeline()
                        .addLast(new FrameDecoder(ClientFrame.parser(), WireProtocol.clientFrameBytes(1)))
                        .addLast(FrameEncoder.INSTANCE)
                        .addLast(new ScriptedLeader()),
                "clients");
        client = GroupClient.connect(
                new ClientOptions(List.of(new HostPort("n1", 1)), "", CLIENT, WINDOW, TIMEOUT), transport);
    }

    @AfterEach
    void stop() {
        client.close();
        transport.release(nodeLoops, Transport.RELEASE_MILLIS);
    }

    @Test
    void sendsWhatIsSubmittedWhileAResultIsDeliveredInOneFrame() throws InterruptedException {
        CompletableFuture<Void> isAttached = new CompletableFuture<>();
        script = batch -> {
            isAttached.join();
            batch.requests().forEach(request -> send(batch.channel(), frame(executed(request.getRequestNumber(), 7))));
        };
        Semaphore delivering = new Semaphore(0);
        Semaphore submitted = new Semaphore(0);
        CompletableFuture<?> last = client.submit(new byte[1]).thenRun(() -> {
            delivering.release();
            submitted.acquireUninterruptibly();
        });
        isAttached.complete(null);
        assertThat(delivering.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();

        for (int i = 0; i < 100; i++) {
            last = client.submit(new byte[1]);
        }
        submitted.release();

        assertThat(last).succeedsWithin(TIMEOUT);
        assertThat(batches.stream()
                        .filter(batch -> batch.firstNumber() > 1)
                        .findFirst()
                        .orElseThrow()
                        .requests())
                .hasSize(100);
    }

    @Test
    void acceptsAFrameThatArrivesInPieces() {
        script = batch -> {
            ByteBuf frame = frame(executed(1, 7));
            send(batch.channel(), frame.readRetainedSlice(6));
            send(batch.channel(), frame);
        };

        assertThat(sequenceOfFirstResult()).isEqualTo(7);
    }

    @Test
    void acceptsAnUnusualEncoding() {
        script = batch -> send(batch.channel(), frame(executed(2, 8), executed(1, 7)));

        assertThat(sequenceOfFirstResult()).isEqualTo(7);
    }

    @Test
    void reconnectsAfterAMalformedFrameAndUsesNoPartOfIt() {
        byte[] malformed =
                message(OutcomeBatch.newBuilder().addOutcomes(outcome(1, 7)).addOutcomes(outcome(2, 8)));
        malformed[malformed.length - 1] = (byte) 0x80; // the last number of the second outcome never ends
        script = batch -> {
            boolean isFirstConnection = batch.channel().equals(batches.get(0).channel());
            send(batch.channel(), frame(isFirstConnection ? malformed : executed(1, 9)));
        };

        assertThat(sequenceOfFirstResult()).isEqualTo(9);
    }

    private long sequenceOfFirstResult() {
        return client.submit(new byte[1]).join().sequence();
    }

    private static byte[] executed(long requestNumber, long sequence) {
        return message(OutcomeBatch.newBuilder().addOutcomes(outcome(requestNumber, sequence)));
    }

    private static Outcome.Builder outcome(long requestNumber, long sequence) {
        return Outcome.newBuilder()
                .setClientId(CLIENT)
                .setRequestNumber(requestNumber)
                .setKind(OutcomeKind.EXECUTED)
                .setSequence(sequence);
    }

    private static byte[] message(OutcomeBatch.Builder batch) {
        return NodeFrame.newBuilder().setOutcomes(batch).build().toByteArray();
    }

    /** Concatenates messages, which Protobuf merges into one. */
    private static ByteBuf frame(byte[]... messages) {
        ByteBuf content = Unpooled.wrappedBuffer(messages);
        ByteBuf frame = Unpooled.buffer().writeInt(content.readableBytes()).writeBytes(content);
        content.release();
        return frame;
    }

    private static void send(Channel channel, Object frame) {
        channel.writeAndFlush(frame, channel.voidPromise());
    }

    private final class ScriptedLeader extends SimpleChannelInboundHandler<ClientFrame> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, ClientFrame frame) {
            NodeFrame.Builder response = NodeFrame.newBuilder();
            switch (frame.getKindCase()) {
                case HELLO ->
                    response.setWelcome(Welcome.newBuilder()
                            .setNode("n1")
                            .setMaxInputBytes(1)
                            .setLeader(Leader.newBuilder().setNode("n1")));
                case OPEN_SESSION ->
                    response.setSessionOpened(SessionOpened.newBuilder()
                            .setCorrelationId(frame.getOpenSession().getCorrelationId())
                            .setClientId(CLIENT)
                            .setSessionId(1)
                            .setWindow(WINDOW));
                case PING ->
                    response.setPong(
                            Pong.newBuilder().setCorrelationId(frame.getPing().getCorrelationId()));
                case SUBMIT -> {
                    Batch batch = new Batch(context.channel(), frame.getSubmit().getRequestsList());
                    batches.add(batch);
                    script.accept(batch);
                }
                default -> {
                    // needs no response
                }
            }
            if (response.getKindCase() != NodeFrame.KindCase.KIND_NOT_SET) {
                send(context.channel(), response.build());
            }
        }
    }
}
