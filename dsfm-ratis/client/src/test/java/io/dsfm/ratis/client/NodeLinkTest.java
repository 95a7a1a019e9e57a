package io.dsfm.ratis.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.dsfm.ratis.config.HostPort;
import io.dsfm.ratis.proto.Answer;
import io.dsfm.ratis.proto.NodeFrame;
import io.dsfm.ratis.proto.Welcome;
import io.dsfm.ratis.wire.FrameEncoder;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class NodeLinkTest {

    private static final Route ROUTE = Route.direct(new HostPort("n1", 1));

    /** The pong waits behind the large frame. */
    @Test
    void eachPartOfAFrameAnswersAPingButOnlyTheWholeFrameIsDelivered() {
        Events events = new Events();
        try (EmbeddedLink node = new EmbeddedLink(ROUTE, new Routes(List.of()), events)) {
            node.receive(Welcome.newBuilder().setNode("n1"));
            assertThat(node.link.isOpen()).isTrue();
            NodeFrame answer = NodeFrame.newBuilder()
                    .setAnswer(Answer.newBuilder().setAnswer(ByteString.copyFrom(new byte[200])))
                    .build();
            ByteBuf frame = FrameEncoder.frame(node.channel.alloc(), answer);

            for (int part = 1; part <= 2; part++) {
                node.link.ping(part);
                assertThat(node.link.askedNanos()).isEqualTo(part);
                node.channel.writeInbound(frame.readRetainedSlice(100));
                assertThat(node.link.askedNanos()).isEqualTo(NodeLink.NOT_ASKED);
            }
            node.channel.writeInbound(frame);

            assertThat(events.all).containsExactly("WELCOME", "arriving", "arriving", "ANSWER");
        }
    }

    private static final class Events implements NodeLink.Listener {

        private final List<String> all = new ArrayList<>();

        @Override
        public void onFrame(NodeLink link, NodeFrame frame) {
            all.add(frame.getKindCase().name());
        }

        @Override
        public void onArriving(NodeLink link) {
            all.add("arriving");
        }

        @Override
        public void onClosed(NodeLink link, String reason) {
            all.add(reason);
        }
    }
}
