package io.dsfm.ratis.node.request.input;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.dsfm.ratis.LoggedLines;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class LogClockTest {

    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long HOUR = TimeUnit.HOURS.toNanos(1);
    private static final long START = 1_000 * HOUR;

    private long machine = START;
    private long real;
    private long logged;
    private final LogClock clock = new LogClock(() -> machine, () -> real, () -> logged);

    @Test
    void followsTheMachinesClock() {
        assertThat(clock.now()).isEqualTo(START);
        pass(SECOND);
        assertThat(clock.now()).isEqualTo(START + SECOND);
    }

    /** Else no timer would fire until the machine's clock is there again. */
    @Test
    void goesOnWhenTheMachinesClockIsSetBack() {
        clock.now();
        machine -= HOUR;
        pass(10 * SECOND);
        assertThat(clock.now()).isEqualTo(START + 5 * SECOND);

        pass(2 * HOUR);
        assertThat(clock.now()).as("they have met").isEqualTo(machine);
    }

    /** Else each session would expire whose client has not been heard for a moment. */
    @Test
    void doesNotLeapWhenTheMachinesClockIsSetForward() {
        clock.now();
        machine += HOUR;
        pass(10 * SECOND);
        assertThat(clock.now()).isEqualTo(START + 20 * SECOND);

        pass(HOUR);
        assertThat(clock.now()).as("they have met").isEqualTo(machine);
    }

    @Test
    void theTimeOfALeaderWhoseClockIsWrongGoesOnWithTheNextOne() {
        clock.now();
        clock.follow(START + HOUR);
        pass(10 * SECOND);
        assertThat(clock.now()).isEqualTo(START + HOUR + 5 * SECOND);

        clock.follow(START - HOUR);
        pass(10 * SECOND);
        assertThat(clock.now()).isEqualTo(START - HOUR + 20 * SECOND);
    }

    @Test
    void neverLiesBeforeWhatIsInTheLog() {
        logged = START + HOUR;
        assertThat(clock.now()).isEqualTo(START + HOUR);
        pass(SECOND);
        assertThat(clock.now()).isEqualTo(START + HOUR + SECOND / 2);
    }

    /** Nobody knows how long that was. */
    @Test
    void afterAStartTheMachinesClockHolds() {
        logged = START - 1_000 * HOUR;
        assertThat(clock.now()).isEqualTo(START);
    }

    @Test
    void heartbeatsThatWereQueuedDuringAPauseDoNotSetTheTimeBack() {
        clock.follow(START);
        pass(60 * SECOND);

        clock.follow(START + SECOND);

        assertThat(clock.now()).isEqualTo(machine);
    }

    @Test
    void warnsOfALastingDifferenceButNotOfDelayedHeartbeats() {
        try (LoggedLines logged = new LoggedLines(LogClock.class, Level.WARN)) {
            clock.follow(START - 30 * SECOND); // queued while this node started
            clock.now();
            pass(10 * SECOND);
            clock.now();
            heartbeats(0);
            assertThat(logged.lines()).isEmpty();

            heartbeats(-3 * SECOND);
            assertThat(logged.lines()).singleElement().asString().contains("ahead of the group's time");
        }
    }

    /** Follows a leader whose clock has this offset for 10 seconds. */
    private void heartbeats(long offsetNanos) {
        for (int i = 0; i < 50; i++) {
            clock.follow(machine + offsetNanos);
            pass(SECOND / 5);
            clock.now();
        }
    }

    private void pass(long nanos) {
        real += nanos;
        machine += nanos;
    }
}
