package io.dsfm.ratis.network.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.client.ClientOptions;
import io.dsfm.ratis.client.GroupClient;
import io.dsfm.ratis.cluster.FreePorts;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.Answer;
import io.dsfm.ratis.proto.Goodbye;
import io.dsfm.ratis.proto.GoodbyeReason;
import io.dsfm.ratis.proto.Hello;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.wire.WireProtocol;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A node copies a client's bytes to a member, with backpressure, and adds none of its own. */
@Timeout(60)
final class TunnelTest {

    private static final String MEMBER = "member:1";

    private final FakeGroup group = new FakeGroup();

    @AfterEach
    void close() {
        group.close();
    }

    @Test
    void aClientThatDoesNotReadStopsTheMemberFromWriting() throws Exception {
        try (ServerSocketChannel member =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))) {
            FakeNode node = group.addNode()
                    .listen()
                    .tunnels(Map.of(
                            MEMBER, new HostPort("127.0.0.1", member.socket().getLocalPort())));
            NodeFrame frame = NodeFrame.newBuilder()
                    .setAnswer(Answer.newBuilder().setAnswer(ByteString.copyFrom(new byte[1 << 16])))
                    .build();
            byte[] bytes = ByteBuffer.allocate(4 + frame.getSerializedSize())
                    .putInt(frame.getSerializedSize())
                    .put(frame.toByteArray())
                    .array();
            try (RawClient client = new RawClient(node.port())) {
                assertThat(client.shakeHands(hello(MEMBER)).getWelcome().getTunnel())
                        .isTrue();
                try (SocketChannel far = member.accept()) {
                    int frames = writeUntilBlocked(far, bytes);
                    group.lead(node); // an ordinary client would be told
                    for (int i = 0; i < frames; i++) {
                        assertThat(client.read()).isEqualTo(frame);
                    }
                }
                client.awaitEnd();
            }
            FakeGroup.eventually(() -> node.gateway().connections() == 0);
        }
    }

    /** Returns the number of whole frames written. Fails if far more is accepted than sockets can buffer. */
    private static int writeUntilBlocked(SocketChannel channel, byte[] frame) throws IOException {
        try (Selector selector = Selector.open()) {
            channel.configureBlocking(false).register(selector, SelectionKey.OP_WRITE);
            for (int frames = 0; frames < 2_048; frames++) {
                ByteBuffer buffer = ByteBuffer.wrap(frame);
                while (buffer.hasRemaining()) {
                    if (channel.write(buffer) == 0 && selector.select(key -> {}, 300) == 0) {
                        return frames;
                    }
                }
            }
        }
        throw new AssertionError("the node buffers without limit");
    }

    @Test
    void aRefusedTunnelEndsWithTheReason() throws Exception {
        FakeNode node = group.addNode().listen().tunnels(Map.of(MEMBER, closedPort()));
        for (String target : List.of(MEMBER, "stranger:1")) {
            try (RawClient client = new RawClient(node.port())) {
                Goodbye goodbye = client.shakeHands(hello(target)).getGoodbye();

                assertThat(goodbye.getReason()).isEqualTo(GoodbyeReason.NO_TUNNEL);
                assertThat(goodbye.getDetail()).contains(target.equals(MEMBER) ? "connection refused" : "no tunnels");
            }
        }
    }

    @Test
    void aClientFollowsTheLeaderThroughTheOnlyNodeThatItCanReach() throws Exception {
        FakeNode entry = group.addNode().listen();
        List<FakeNode> hidden =
                List.of(group.addNode().listen(), group.addNode().listen());
        Map<String, HostPort> targets = new HashMap<>();
        List<Integer> closed = FreePorts.find(hidden.size());
        for (FakeNode node : hidden) {
            HostPort inside = new HostPort("127.0.0.1", closed.get(targets.size()));
            targets.put(inside.toString(), node.hostPort());
            node.advertise(inside);
        }
        entry.tunnels(targets);
        try (GroupClient client = GroupClient.connect(
                ClientOptions.builder(List.of(entry.hostPort())).build())) {
            for (FakeNode leader : List.of(hidden.get(0), hidden.get(1), entry, hidden.get(0))) {
                group.lead(leader);
                client.submit(new byte[] {1}).join();
            }
        }
        assertThat(group.executed()).hasSize(4);
    }

    private static HostPort closedPort() {
        return new HostPort("127.0.0.1", FreePorts.find(1).get(0));
    }

    private static Hello hello(String target) {
        return WireProtocol.hello(FakeGroup.NAME).toBuilder()
                .setTunnelTo(target)
                .build();
    }
}
