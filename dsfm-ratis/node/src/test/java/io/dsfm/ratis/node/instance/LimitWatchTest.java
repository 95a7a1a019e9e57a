package io.dsfm.ratis.node.instance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.LimitVote.Standing;
import io.dsfm.ratis.core.MachineCall;
import io.dsfm.ratis.core.SkipKind;
import io.dsfm.ratis.core.Skips;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The limits of a call in docs/concepts/services.md and decision 57, with the default time limit of 5 seconds. */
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

    private static MachineCall input(long number) {
        return new MachineCall(MachineCall.Kind.INPUT, 1, number, number, number);
    }

    /** Returns how the watch sees a call that has been running for this long, or null if it sees no trouble. */
    private @Nullable Standing after(long millis, MachineCall call) {
        var sample = new CallMarker.Sample(idle.instance().calls(), call.position(), call, null, null);
        watch.tick(sample, TimeUnit.MILLISECONDS.toNanos(millis), TimeUnit.MILLISECONDS.toNanos(nowMillis + millis));
        return standing();
    }

    /** Returns how the watch sees an instance that a call has stopped. */
    private @Nullable Standing afterStop(Fault.Kind kind, Throwable cause) {
        idle.instance().faults().set(new Fault(kind, input(1), cause));
        watch.tick(null, 0, 0);
        return standing();
    }

    private @Nullable Standing standing() {
        Trouble trouble = watch.trouble();
        return trouble == null ? null : trouble.standing();
    }

    /** Lets a call run for this long, and the group fail it. All calls here count as calls of one method. */
    private void failAfter(long millis, MachineCall call) {
        assertThat(after(millis, call)).isEqualTo(Standing.OVER);
        nowMillis += millis;
        idle.feed.skips(idle.feed
                .skips()
                .with(new Skips.Skip(call.term(), call.index(), call.position(), call.sequence(), SkipKind.FAIL)));
        watch.tick(null, 0, TimeUnit.MILLISECONDS.toNanos(nowMillis));
        assertThat(standing()).isNull();
    }

    @Test
    void aCallNeedsAVoteAtAFifthOfTheLimitAndIsFarOverAtThreeTimes() {
        assertThat(after(999, input(1))).isNull();
        assertThat(after(1_000, input(1))).isEqualTo(Standing.RUNNING);
        assertThat(after(4_999, input(1))).isEqualTo(Standing.RUNNING);
        assertThat(after(5_000, input(1))).isEqualTo(Standing.OVER);
        assertThat(after(14_999, input(1))).isEqualTo(Standing.OVER);
        assertThat(after(15_000, input(1))).isEqualTo(Standing.FAR_OVER);
    }

    @Test
    void theNextCallStartsAfresh() {
        assertThat(after(5_000, input(1))).isEqualTo(Standing.OVER);
        assertThat(after(1, input(2))).isNull();
    }

    @Test
    void twoFailuresLeaveAMethod200Milliseconds() {
        failAfter(5_000, input(1));
        assertThat(after(200, input(2))).isNull();
        failAfter(5_000, input(2));

        assertThat(after(199, input(3))).isNull();
        assertThat(after(200, input(3))).isEqualTo(Standing.OVER);
    }

    @Test
    void theReducedLimitEndsAfterFiveMinutesEvenIfCallsFailUnderIt() {
        failAfter(5_000, input(1));
        failAfter(5_000, input(2));
        nowMillis += TimeUnit.MINUTES.toMillis(4);
        failAfter(200, input(3));
        failAfter(200, input(4));
        nowMillis += TimeUnit.MINUTES.toMillis(1);

        assertThat(after(200, input(5))).isNull();
    }

    @Test
    void aHostProcessMustBeLostTwiceInACall() {
        assertThat(afterStop(Fault.Kind.LOST, new IOException())).isNull();
        assertThat(afterStop(Fault.Kind.LOST, new IOException())).isEqualTo(Standing.FAR_OVER);
    }

    @Test
    void aFailureOfTheStorageCountsOnlyIfTheCallHasExhaustedTheMemory() {
        assertThat(afterStop(Fault.Kind.THREW, new IOError(new IOException()))).isNull();
        assertThat(afterStop(Fault.Kind.THREW, new IOError(new OutOfMemoryError())))
                .isEqualTo(Standing.OVER);
    }

    @Test
    void aLowLevelStateMachineHasNoLimit() throws Exception {
        idle = new IdleInstance(directory, "plain", Duration.ZERO);
        watch = new LimitWatch(idle.instance());

        assertThat(after(60_000, input(1))).isNull();
    }
}
