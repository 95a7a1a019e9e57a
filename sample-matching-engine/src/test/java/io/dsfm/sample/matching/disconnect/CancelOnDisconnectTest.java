package io.dsfm.sample.matching.disconnect;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.Counters;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.Query;
import io.dsfm.sample.matching.harness.TimedEngine;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.TextFormat;
import io.dsfm.statemachine.testkit.InputSource;
import io.dsfm.statemachine.testkit.SeededRandom;
import io.dsfm.statemachine.testkit.StateMachineTestKit;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Traders 1 and 2 have one order each, and trader 1 has promised a heartbeat every second. */
final class CancelOnDisconnectTest {

    private static final TextFormat TEXT = new HeartbeatText();
    private static final long SECOND_NANOS = 1_000_000_000;

    private final StateMachine machine = new DisconnectProvider().create();
    private final TimedEngine engine = new TimedEngine(machine);
    private long nowNanos;

    @BeforeEach
    void placeOrders() {
        send(1, "add-symbol 1 AAPL");
        assertHeartbeat(1000, Heartbeat.Status.STARTED);
        send(1, "buy 1 1 10@100");
        send(2, "buy 1 1 10@100");
    }

    @Test
    void cancelsOnlyTheSilentTradersOrdersAfterFourIntervals() {
        passSeconds(3);
        assertThat(orders()).isEqualTo(2);

        passSeconds(1);
        assertThat(orders()).isEqualTo(1);
        send(2, "cancel 1");
        assertThat(orders()).isZero();
        assertHeartbeat(1000, Heartbeat.Status.STARTED);
    }

    @Test
    void anOutageCountsAsOneInterval() {
        nowNanos += 3_600 * SECOND_NANOS;
        passSeconds(3);
        assertHeartbeat(1000, Heartbeat.Status.RENEWED);
        passSeconds(3);

        assertThat(orders()).isEqualTo(2);
    }

    @Test
    void keepsTheOrdersOfATraderThatSignsOff() {
        assertHeartbeat(0, Heartbeat.Status.STOPPED);
        passSeconds(10);

        assertThat(orders()).isEqualTo(2);
    }

    @Test
    void oneTimerRemovesAllOrdersHoweverManyTheyAre() {
        for (int order = 2; order < 2 * Limits.MAX_CANCELS_PER_INPUT; order++) {
            send(1, "buy 1 " + order + " 10@100");
        }
        passSeconds(3);
        nowNanos += SECOND_NANOS;
        engine.fireOne(nowNanos);

        assertThat(orders()).isEqualTo(1);
        assertHeartbeat(1000, Heartbeat.Status.STARTED);
    }

    @Test
    void inVersion3ALateHeartbeatDoesNotInterruptALongCancellation() {
        machine.onActiveVersion(3);
        for (int order = 2; order < 2 * Limits.MAX_CANCELS_PER_INPUT; order++) {
            send(1, "buy 1 " + order + " 10@100");
        }
        passSeconds(3);
        nowNanos += SECOND_NANOS;
        engine.fireOne(nowNanos);

        assertHeartbeat(1000, Heartbeat.Status.REJECTED);
        passSeconds(1);
        assertThat(orders()).isEqualTo(1);
    }

    @Test
    void passesTheTestKit() {
        StateMachineTestKit.of(new DisconnectProvider())
                .inputs(Traders::new)
                .seed(1)
                .count(1_000)
                .inThisProcessOnly()
                .run();
    }

    private static final class Traders implements InputSource {
        @Override
        public byte[] next(SeededRandom random) {
            return TEXT.parseInput(
                    switch (random.below(8)) {
                        case 0 -> "add-symbol 1 AAPL";
                        case 1, 2 -> "heartbeat " + random.below(4);
                        default ->
                            (random.chance(1, 2) ? "buy 1 " : "sell 1 ") + random.between(1, 50) + " 10@"
                                    + random.between(95, 105);
                    });
        }

        @Override
        public String caller(SeededRandom random) {
            return List.of("", "ann", "bob").get(random.below(3));
        }
    }

    private String send(long trader, String command) {
        return engine.execute(trader, TEXT.parseInput(command), nowNanos);
    }

    private void assertHeartbeat(int intervalMillis, Heartbeat.Status expected) {
        assertThat(send(1, "heartbeat " + intervalMillis))
                .contains("reply " + HexFormat.of().formatHex(expected.encode()));
    }

    private void passSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowNanos += SECOND_NANOS;
            for (String fired = engine.fireOne(nowNanos); !fired.isEmpty(); fired = engine.fireOne(nowNanos)) {
                assertThat(fired).doesNotContain("reply");
            }
        }
    }

    private long orders() {
        byte[] answer = machine.query(ByteBuffer.wrap(new Query.Counts().encode()));
        return ((Counters) Answer.decode(ByteBuffer.wrap(answer))).restingOrders();
    }
}
