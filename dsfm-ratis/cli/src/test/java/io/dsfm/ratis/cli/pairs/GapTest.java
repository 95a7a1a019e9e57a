package io.dsfm.ratis.cli.pairs;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.proto.Calls.Pair;
import org.junit.jupiter.api.Test;

/** The counters of pairs that have been restored more than once. */
final class GapTest {

    @Test
    void marksWhatASenderLostBeforeTheLastContinue() {
        Pair sender = Pair.newBuilder()
                .addSent(sent(11, 4, 4))
                .addSent(sent(22, 2, 1))
                .addSent(sent(33, 1, 0))
                .build();
        Pair receiver = Pair.newBuilder()
                .setPeerHistory(22)
                .addReceived(received(11, 6))
                .addReceived(received(22, 3))
                .build();

        assertThat(Gap.between(sender, 33, receiver))
                .containsExactly(
                        new Gap(Gap.Kind.LOST_BY_SENDER, 11, 5, 6, true),
                        new Gap(Gap.Kind.REPEATED, 22, 2, 2, false),
                        new Gap(Gap.Kind.LOST_BY_SENDER, 22, 3, 3, false));
    }

    @Test
    void findsAWholeStreamThatAnOlderBackupLacks() {
        Pair receiver = Pair.newBuilder()
                .setPeerHistory(22)
                .addReceived(received(22, 3))
                .build();

        assertThat(Gap.between(Pair.newBuilder().addSent(sent(33, 0, 0)).build(), 33, receiver))
                .containsExactly(new Gap(Gap.Kind.LOST_BY_SENDER, 22, 1, 3, false));
    }

    private static Pair.Sent.Builder sent(long stream, long sentThrough, long settledThrough) {
        return Pair.Sent.newBuilder()
                .setStream(stream)
                .setSentThrough(sentThrough)
                .setSettledThrough(settledThrough);
    }

    private static Pair.Received.Builder received(long stream, long through) {
        return Pair.Received.newBuilder().setStream(stream).setReceivedThrough(through);
    }
}
