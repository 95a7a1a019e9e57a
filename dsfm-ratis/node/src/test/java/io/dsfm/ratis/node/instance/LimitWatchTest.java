package io.dsfm.ratis.node.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.machine.MachineCall;
import java.io.IOError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limits of a call in docs/concepts/services.md , with the default time limit of 5 seconds. */
final class LimitWatchTest {

    @TempDir
    private Path directory;

    private IdleInstance idle;
    private LimitWatch watch;
    private long nowMillis;

    @BeforeEach
    void watchAService() throws Exception {
        idle = new IdleInstance(directory, "service", Duration.ofSeconds(5));
        watch = new LimitWatch(idle.instance());
    }

    private MachineCall input(long number) {
        return input(number, "Pay", number);
    }

    private MachineCall input(long number, String method, long body) {
        String envelope = "\n" + (char) method.length() + method + "\22\1" + (char) body;
        idle.execute(number, envelope.getBytes(StandardCharsets.UTF_8));
        return new MachineCall(MachineCall.Kind.INPUT, 1, number, number, number);
    }

    /** Returns whether a call that has been running for this long is over its limit. */
    private boolean after(long millis, MachineCall call) {
        var sample = new CallMarker.Sample(idle.instance().calls(), call.position(), call, null, null);
        watch.tick(sample, TimeUnit.MILLISECONDS.toNanos(millis), TimeUnit.MILLISECONDS.toNanos(nowMillis + millis));
        return isOver();
    }

    /** Returns whether a call that has stopped the instance is over its limits. */
    private boolean afterStop(Fault.Kind kind, Throwable cause) {
        idle.instance().faults().set(new Fault(kind, input(1), cause));
        watch.tick(null, 0, 0);
        return isOver();
    }

    private boolean isOver() {
        return watch.trouble() != null;
    }

    /** Lets a call run for this long, and the group fail it. */
    private void failAfter(long millis, MachineCall call) {
        assertThat(after(millis, call)).isTrue();
        nowMillis += millis;
        idle.feed.addSkips(Skips.NONE.with(
                new Skips.Skip(call.term(), call.index(), call.position(), call.sequence(), SkipKind.FAIL)));
        watch.tick(null, 0, TimeUnit.MILLISECONDS.toNanos(nowMillis));
        assertThat(isOver()).isFalse();
    }

    @Test
    void aCallIsOverAtItsLimit() {
        assertThat(after(4_999, input(1))).isFalse();
        assertThat(after(5_000, input(1))).isTrue();
    }

    @Test
    void aTimerKeepsItsWholeLimitAfterFailures() {
        for (long number = 1; number <= 3; number++) {
            MachineCall timer = new MachineCall(MachineCall.Kind.TIMER, 1, number, number, number);
            assertThat(after(4_999, timer)).isFalse();
            failAfter(5_000, timer);
        }
    }

    @Test
    void aCallFromAnotherGroupKeepsItsWholeLimitAfterFailures() {
        failAfter(5_000, input(1, "$Call", 1));
        failAfter(5_000, input(2, "$Call", 2));

        assertThat(after(4_999, input(3, "$Call", 3))).isFalse();
    }

    @Test
    void aMethodKeepsItsWholeLimitAfterAnotherHasFailed() {
        failAfter(5_000, input(1));
        failAfter(5_000, input(2));

        assertThat(after(4_999, input(3, "Open", 3))).isFalse();
    }

    @Test
    void aRetryHas200Milliseconds() {
        failAfter(5_000, input(1, "Pay", 7));

        assertThat(after(200, input(2, "Pay", 7))).isTrue();
    }

    @Test
    void theNextCallStartsAfresh() {
        assertThat(after(5_000, input(1))).isTrue();
        assertThat(after(1, input(2))).isFalse();
    }

    @Test
    void twoFailuresLeaveAMethod200Milliseconds() {
        failAfter(5_000, input(1));
        assertThat(after(200, input(2))).isFalse();
        failAfter(5_000, input(2));

        assertThat(after(199, input(3))).isFalse();
        assertThat(after(200, input(3))).isTrue();
    }

    @Test
    void theReducedLimitEndsAfterFiveMinutesEvenIfCallsFailUnderIt() {
        failAfter(5_000, input(1));
        failAfter(5_000, input(2));
        nowMillis += TimeUnit.MINUTES.toMillis(4);
        failAfter(200, input(3));
        failAfter(200, input(4));
        nowMillis += TimeUnit.MINUTES.toMillis(1);

        assertThat(after(200, input(5))).isFalse();
    }

    @Test
    void aHostProcessMustBeLostTwiceInACall() {
        assertThat(afterStop(Fault.Kind.LOST, new IOException())).isFalse();
        assertThat(afterStop(Fault.Kind.LOST, new IOException())).isTrue();
    }

    @Test
    void aFailureOfTheStorageCountsOnlyIfTheCallHasExhaustedTheMemory() {
        assertThat(afterStop(Fault.Kind.THREW, new IOError(new IOException()))).isFalse();
        assertThat(afterStop(Fault.Kind.THREW, new IOError(new OutOfMemoryError())))
                .isTrue();
    }

    @Test
    void aLowLevelStateMachineHasNoLimit() throws Exception {
        idle = new IdleInstance(directory, "plain", Duration.ZERO);
        watch = new LimitWatch(idle.instance());

        assertThat(after(60_000, input(1))).isFalse();
    }
}
