package io.dsfm.ratis.network.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.peer.PeerMessage;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ArrivingRepliesTest {

    private int reportedParts;
    private final EmbeddedChannel channel = new EmbeddedChannel(new ArrivingReplies(() -> reportedParts++));

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @Test
    void reportsEachPartOfAReplyAndDeliversItOnlyWhenItIsComplete() {
        receiveInFourParts(Frame.REPLY);

        assertThat(reportedParts).isEqualTo(3);
    }

    /** A one-way message does not show that this node's requests arrive. */
    @Test
    void doesNotReportThePartsOfAOneWayMessage() {
        receiveInFourParts(Frame.TELL);

        assertThat(reportedParts).isZero();
    }

    private void receiveInFourParts(int kind) {
        ByteBuf frame = Frame.encode(channel.alloc(), kind, PeerMessage.APPEND_ENTRIES.code(), 1, new byte[300]);
        for (int part = 0; part < 3; part++) {
            channel.writeInbound(frame.readRetainedSlice(100));
            assertThat(channel.inboundMessages()).isEmpty();
        }
        channel.writeInbound(frame);
        assertThat(channel.inboundMessages()).hasSize(1);
    }
}
