package io.dsfm.ratis.network.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dsfm.ratis.peer.FeatureLevel;
import io.dsfm.ratis.peer.PeerBody;
import io.dsfm.ratis.wire.SocketTransport;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A {@link SendQueue} on a real socket, whose other end the test reads. */
@Timeout(60)
final class DirectWriterTest {
    private final EventLoopGroup eventLoops = SocketTransport.INSTANCE.eventLoops(1, "direct-writer");
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private Channel channel;
    private SendQueue queue;
    private Socket peer = new Socket();

    @BeforeEach
    void connect() throws Exception {
        assumeTrue(Epoll.isAvailable());
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            channel = SocketTransport.INSTANCE
                    .connecting(eventLoops.next(), 30_000)
                    .option(ChannelOption.SO_SNDBUF, 64 << 10)
                    .handler(new ChannelInitializer<>() {
                        @Override
                        protected void initChannel(Channel connected) {
                            DirectWriter.addTo(connected);
                        }
                    })
                    .connect(server.getLocalSocketAddress())
                    .sync()
                    .channel();
            peer = server.accept();
            peer.setSoTimeout(30_000);
        }
        queue = new SendQueue(channel, FeatureLevel.LATEST);
    }

    @AfterEach
    void close() throws IOException {
        resumed.complete(null);
        peer.close();
        eventLoops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @Test
    void aSmallFrameNeedsNoEventLoopUnlessAnEarlierFrameDoes() throws IOException {
        channel.eventLoop().execute(resumed::join);
        send(1, 10);
        expect(1, 10);

        send(2, DirectWriter.FRAME_BYTES_MAX);
        send(3, 10);
        resumed.complete(null);
        expect(2, DirectWriter.FRAME_BYTES_MAX);
        expect(3, 10);
    }

    @Test
    void aFrameThatFillsTheSocketIsCompleted() throws IOException {
        channel.eventLoop().execute(resumed::join);
        DirectWriter writer = channel.pipeline().get(DirectWriter.class);
        int frames = 0;
        while (writer.tryWrite(Frame.TELL, 0, frames, PeerBody.of(body(frames, 3_001)))) {
            frames++;
        }
        resumed.complete(null);

        for (int id = 0; id < frames; id++) {
            expect(id, 3_001);
        }
    }

    @Test
    void aSmallFrameDoesNotInterruptALargeOne() throws Exception {
        channel.eventLoop().submit(() -> send(1, 8 << 20)).sync();
        send(2, 10);
        assertThat(tryWrite(channel.pipeline().get(DirectWriter.class))).isFalse();

        expect(1, 8 << 20);
        expect(2, 10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void directWritesEndBeforeTheSocketIsClosed(boolean isReset) throws Exception {
        DirectWriter writer = channel.pipeline().get(DirectWriter.class);
        peer.setSoLinger(isReset, 0);
        peer.close();
        channel.closeFuture().sync();

        assertThat(writer).hasFieldOrPropertyWithValue("isEnded", true);
        assertThat(tryWrite(writer)).isFalse();
    }

    private static boolean tryWrite(DirectWriter writer) {
        return writer.tryWrite(Frame.TELL, 0, 0, PeerBody.of(new byte[0]));
    }

    private void send(long id, int bodyBytes) {
        queue.send(Frame.TELL, 0, id, body(id, bodyBytes));
    }

    private void expect(long id, int bodyBytes) throws IOException {
        DataInputStream in = new DataInputStream(peer.getInputStream());
        assertThat(in.readInt()).isEqualTo(Frame.HEADER_BYTES + bodyBytes);
        in.skipNBytes(2);
        assertThat(in.readLong()).isEqualTo(id);
        assertThat(in.readNBytes(bodyBytes)).isEqualTo(body(id, bodyBytes));
    }

    private static byte[] body(long id, int sizeBytes) {
        byte[] body = new byte[sizeBytes];
        new Random(id).nextBytes(body);
        return body;
    }
}
