package io.dsfm.ratis.network.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.wire.SocketTransport;
import io.dsfm.ratis.wire.Transport;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.local.LocalAddress;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A pipe behaves like a socket, on an event loop that serves sockets. */
final class PipeChannelTest {

    private static final String CLOSED = "closed";

    private final EventLoopGroup eventLoops = SocketTransport.INSTANCE.eventLoops(1, "pipe-test");
    private final EventLoop eventLoop = eventLoops.next();
    private final Recorder atClient = new Recorder();
    private final Recorder atServer = new Recorder();
    private final Channel client = new PipeChannel(atServer);

    private static final class Recorder extends ChannelInboundHandlerAdapter {
        final CompletableFuture<Channel> channel = new CompletableFuture<>();
        final BlockingQueue<String> events = new LinkedBlockingQueue<>();

        @Override
        public void channelActive(ChannelHandlerContext context) {
            channel.complete(context.channel());
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            events.add(bytes.toString(UTF_8));
            bytes.release();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            events.add(CLOSED);
        }

        @Nullable
        String next() throws InterruptedException {
            return events.poll(10, TimeUnit.SECONDS);
        }
    }

    @BeforeEach
    void connect() throws InterruptedException {
        client.pipeline().addLast(atClient);
        eventLoop.register(client).sync();
        client.connect(LocalAddress.ANY).sync();
    }

    @AfterEach
    void stop() {
        SocketTransport.INSTANCE.release(eventLoops, Transport.RELEASE_MILLIS);
    }

    @Test
    void aWriteReturnsBeforeTheOtherEndReads() throws Exception {
        List<String> readMeanwhile = eventLoop
                .submit(() -> {
                    client.writeAndFlush(bytes("request"));
                    return List.copyOf(atServer.events);
                })
                .get();

        assertThat(readMeanwhile).isEmpty();
        assertThat(atServer.next()).isEqualTo("request");
    }

    @Test
    void whatWasSentBeforeACloseArrivesInOrder() throws Exception {
        Channel server = atServer.channel.join();

        eventLoop.execute(() -> {
            server.writeAndFlush(bytes("result"));
            server.writeAndFlush(bytes("goodbye"));
            server.close();
        });

        assertThat(atClient.next()).isEqualTo("result");
        assertThat(atClient.next()).isEqualTo("goodbye");
        assertThat(atClient.next()).isEqualTo(CLOSED);
    }

    @Test
    void aWriteToAClosedEndIsReleased() throws Exception {
        Channel server = atServer.channel.join();
        ByteBuf late = bytes("late");

        eventLoop.execute(() -> {
            server.close();
            client.writeAndFlush(late);
        });

        assertThat(atClient.next()).isEqualTo(CLOSED);
        assertThat(eventLoop.submit(() -> late.refCnt()).get()).isZero();
        assertThat(atServer.events).containsExactly(CLOSED);
    }

    @Test
    void anEndThatDoesNotReadHoldsBackTheWriter() throws Exception {
        Channel server = atServer.channel.join();
        String large = "x".repeat(client.config().getWriteBufferHighWaterMark());
        server.config().setAutoRead(false);

        eventLoop.submit(() -> client.writeAndFlush(bytes(large))).sync();
        assertThat(client.isWritable()).isFalse();

        server.config().setAutoRead(true);
        assertThat(atServer.next()).isEqualTo(large);
        assertThat(client.isWritable()).isTrue();
    }

    /** The gateway's send limits count unfinished writes, and the event loop must get to its sockets and timers. */
    @Test
    void aBurstWaitsInTheSenderAndLetsTheEventLoopTurn() throws Exception {
        Channel server = atServer.channel.join();
        String large = "x".repeat(PipeChannel.CAPACITY_BYTES);
        CompletableFuture<Integer> readAtNextTurn = new CompletableFuture<>();

        long finishedWrites = eventLoop
                .submit(() -> {
                    eventLoop.schedule(() -> readAtNextTurn.complete(atClient.events.size()), 0, TimeUnit.SECONDS);
                    return IntStream.range(0, 10)
                            .mapToObj(number -> server.writeAndFlush(bytes(number + large)))
                            .filter(ChannelFuture::isDone)
                            .count();
                })
                .get();

        assertThat(finishedWrites).isEqualTo(1);
        assertThat(readAtNextTurn.get()).isEqualTo(1);
        for (int number = 0; number < 10; number++) {
            assertThat(atClient.next()).isEqualTo(number + large);
        }
    }

    @Test
    void bothEndsCloseWithTheirEventLoop() throws Exception {
        stop();

        assertThat(atClient.next()).isEqualTo(CLOSED);
        assertThat(atServer.next()).isEqualTo(CLOSED);
    }

    private static ByteBuf bytes(String text) {
        return Unpooled.copiedBuffer(text, UTF_8);
    }
}
