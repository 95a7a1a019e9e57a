package io.dsfm.ratis.core.base.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.machine.OutputLimit;
import io.dsfm.ratis.core.base.state.UndoLog;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Recipient;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a state machine sees of the output limit, and how it can recover from it. */
final class OutputLimitTest {

    private static final int BYTES_MAX = 200;
    private static final OutputLimit LOGGED = new OutputLimit(BYTES_MAX, true, 0, false);

    private final TimerTable timers = new TimerTable(new UndoLog());
    private final Output output = new Output(BYTES_MAX, timers);

    @Test
    void everyPartCostsWhatTheJavadocSays() {
        output.limit(LOGGED);
        output.begin(true);

        assertCost(3, () -> output.reply(new byte[3]));
        assertCost(8 + 5, () -> output.event(1, new byte[5]));
        assertCost(8, () -> output.event(Audience.EVERYBODY, 1, new byte[0]));
        assertCost(8 + 4, () -> output.event(Audience.FOLLOWERS, 1, new byte[0]));
        assertCost(8 + 4 + 4 + 2 * 3, () -> output.event(Audience.named("ann"), 1, new byte[0]));
        assertCost(8 + 4 + 12, () -> output.event(Audience.of(new Recipient("", 7)), 1, new byte[0]));
        assertCost(17, () -> output.scheduleTimer(1, 1));
        assertCost(9, () -> output.cancelTimer(1));
        output.event(1, new byte[output.remainingBytes() - 8]);

        assertThat(output.remainingBytes()).isZero();
    }

    @Test
    void aTimersFallbackHasOnlyWhatFollowsIt() {
        timers.schedule(1, 10);
        output.limit(LOGGED);
        output.begin(false);
        output.cancelTimer(1);
        output.scheduleTimer(2, 5);
        output.event(1, new byte[1]);

        output.markFailed(exceed());
        output.scheduleTimer(3, 20);

        assertThat(new OutputReader(output.end()).eventCount()).isZero();
        assertThat(timers.list(new TimerTable.Timer(0, 0), 9)).containsExactly(10, 1, 20, 3);
    }

    @Test
    void aSwallowedExceptionIsNoOutputEvenInAFallback() {
        output.limit(LOGGED);
        output.begin(true);
        output.markFailed(exceed());
        exceed();
        output.reply(new byte[0]);

        assertThat(OutputLimit.exceededIn(catchThrowable(output::end))).isEqualTo(BYTES_MAX);
    }

    @Test
    void noResultDependsOnALimitThatIsNotLogged() {
        output.begin(true);
        assertThat(output.remainingBytes()).isEqualTo(256 << 10);
        output.markFailed(exceed());
        output.reply(new byte[0]);

        assertThatThrownBy(output::end).hasMessageContaining("until every member runs");
    }

    @Test
    void aFallbackWithoutAnOverflowKeepsItsEvents() {
        for (OutputLimit limit : List.of(OutputLimit.configured(BYTES_MAX), LOGGED)) {
            output.limit(limit);
            output.begin(true);
            output.event(1, new byte[1]);
            output.reply(new byte[1]);
            output.markFailed(new ArithmeticException());

            OutputReader reader = new OutputReader(output.end());
            assertThat(reader.reply().remaining()).isOne();
            assertThat(reader.eventCount()).isOne();
        }
    }

    @Test
    void aLiftedCallCanStillBeSkipped() {
        Skips.Skip lift = new Skips.Skip(1, 2, 3, 4, SkipKind.LIFT_OUTPUT_LIMIT);
        Skips lifted = Skips.parse(Skips.NONE.with(lift).toString());

        assertThat(lifted.covers(lift)).isTrue();
        assertThat(lifted.kindOf(1, 2, 3)).isNull();
        assertThat(lifted.with(lift.as(SkipKind.SKIP_WITH_KEY)).kindOf(1, 2, 3)).isEqualTo(SkipKind.SKIP_WITH_KEY);
    }

    @Test
    void theLimitAndItsLiftingSurviveTheLog() {
        List<Input> inputs = List.of(
                Input.Decision.of(new Skips.Skip(1, 2, 3, 4, SkipKind.LIFT_OUTPUT_LIMIT)),
                new Input.Skip(3, SkipKind.LIFT_OUTPUT_LIMIT),
                new Input.ChangeOutputLimit(BYTES_MAX));

        byte[] entry = InputBatch.of(1, 5, 0, inputs, new byte[0]).bytes();

        assertThat(InputBatchCodec.decode(1, 5, entry).inputs()).containsExactlyElementsOf(inputs);
    }

    private Throwable exceed() {
        return catchThrowable(() -> output.event(1, new byte[BYTES_MAX]));
    }

    private void assertCost(int bytes, Runnable call) {
        int before = output.remainingBytes();
        call.run();
        assertThat(before - output.remainingBytes()).isEqualTo(bytes);
    }
}
