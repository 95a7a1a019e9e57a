package io.dsfm.ratis.node.request.input;

import static io.dsfm.ratis.core.base.replica.IdleSessions.NO_SESSION;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.key.KeyUsage;
import io.dsfm.ratis.core.base.log.ExpiredIds;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.KeyLimits;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.replica.IdleSessions;
import io.dsfm.ratis.node.instance.Progress;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which log time a leader reports as downtime. */
final class DowntimeTrackerTest {

    private static final long SECOND = 1_000_000_000L;
    private static final long STEP = SECOND / 2;
    /** In seconds, like all durations that the tests pass. */
    private static final long TIMEOUT = Settings.INITIAL.sessionTimeoutNanos() / SECOND;

    private static final KeyLimits KEY_LIMITS = new KeyLimits(300 * SECOND, 1_200 * SECOND, 1 << 20);

    private final DowntimeTracker tracker = new DowntimeTracker(() -> false);
    private long term = 1;
    private long logNanos = 1_000 * SECOND;
    private long realNanos;
    private long loggedNanos = logNanos;
    private boolean hasDowntime = true;
    private IdleSessions idle = IdleSessions.NONE;
    private KeyUsage keys = KeyUsage.NONE;

    @BeforeEach
    void lead() {
        assertThat(append()).isNull();
    }

    @Test
    void aQuietGroupIsUp() {
        pass(600, 1, true);

        assertThat(append()).isNull();
    }

    @Test
    void aRefusalOfInputsIsRecordedOnce() {
        pass(600, 1, false);

        assertThat(append()).isEqualTo(seconds(600));
        assertThat(append()).isNull();
    }

    @Test
    void aFrozenLeaderWasDown() {
        logNanos += 600 * SECOND;
        realNanos += 600 * SECOND;

        assertThat(append()).isEqualTo(seconds(600));
    }

    @Test
    void whatLogTimeGainsOnRealTimeIsDowntime() {
        pass(600, 2, true);

        assertThat(append()).isEqualTo(seconds(600));
    }

    @Test
    void aNewLeaderCountsOnlyItsOwnTermAsUptime() {
        pass(600, 1, false);
        term++;
        tracker.observe(term, logNanos, realNanos, true);
        pass(50, 1, true);

        assertThat(append()).isEqualTo(seconds(600));
    }

    @Test
    void theFirstDowntimeWaitsForAnOutageThatWouldExpireASession() {
        hasDowntime = false;
        idle = new IdleSessions(logNanos, NO_SESSION, false);
        pass(TIMEOUT / 2, 1, false);
        assertThat(append()).isNull();

        pass(TIMEOUT / 2, 1, false);

        assertThat(append()).isEqualTo(seconds(TIMEOUT));
    }

    @Test
    void anAbandonedSessionWithARandomIdNeedsNoDowntimeWheneverTheLeaderChanges() {
        hasDowntime = false;
        idle = new IdleSessions(logNanos, NO_SESSION, false);

        for (int i = 0; i < 3; i++) {
            pass(TIMEOUT / 2, 1, true);
            failOver();
            assertThat(append()).isNull();
        }
    }

    @Test
    void theEntryThatExpiresAResumableSessionHasTheFirstDowntime() {
        hasDowntime = false;
        idle = new IdleSessions(NO_SESSION, logNanos, false);
        pass(TIMEOUT, 1, true);
        assertThat(append()).isNull();

        pass(1, 1, true);

        assertThat(append()).isEqualTo(seconds(0));
    }

    @Test
    void shortStallsDoNotAddUpToTheFirstDowntime() {
        hasDowntime = false;
        idle = new IdleSessions(logNanos, NO_SESSION, false);

        for (int i = 0; i < 20; i++) {
            pass(TIMEOUT / 20, 1, false);
            pass(TIMEOUT, 1, true);
        }

        assertThat(append()).isNull();
    }

    @Test
    void theFirstDowntimeWaitsForAKeyThatWouldReachItsRetention() {
        hasDowntime = false;
        keys = new KeyUsage(true, KEY_LIMITS, 1, 100, 100, 0);
        pass(600, 1, false);
        assertThat(append()).isNull();

        pass(600, 1, false);

        assertThat(append()).isEqualTo(seconds(1_200));
    }

    @Test
    void keysInAFullTableNeedDowntimeAfterAnOutageButNotAfterQuietTime() {
        hasDowntime = false;
        keys = new KeyUsage(true, KEY_LIMITS, 1, 1 << 20, 1 << 20, 0);
        pass(290, 1, true);
        failOver();
        assertThat(append()).isNull();

        pass(30, 1, false);

        assertThat(append()).isEqualTo(seconds(30));
    }

    private void failOver() {
        pass(2, 1, false);
        term++;
        tracker.observe(term, logNanos, realNanos, true);
    }

    private void pass(long seconds, int logSpeed, boolean isServing) {
        for (long left = seconds * SECOND; left > 0; left -= STEP) {
            logNanos += logSpeed * STEP;
            realNanos += STEP;
            tracker.observe(term, logNanos, realNanos, isServing);
            if (tracker.tryEndQuiet(progress())) {
                assertThat(append()).isNull();
            }
        }
    }

    private Input.@Nullable Downtime append() {
        tracker.observe(term, logNanos, realNanos, true);
        Input.Downtime due = tracker.due(term, logNanos, TIMEOUT * SECOND, progress(), false);
        tracker.onLogged(term, logNanos, due);
        loggedNanos = logNanos;
        return due;
    }

    private Progress progress() {
        return new Progress(
                1,
                1,
                0,
                0,
                0,
                loggedNanos,
                Long.MAX_VALUE,
                0,
                Settings.INITIAL,
                0,
                0,
                false,
                false,
                false,
                keys,
                Long.MAX_VALUE,
                1,
                hasDowntime,
                ExpiredIds.UNLOGGED,
                idle);
    }

    private static Input.Downtime seconds(long seconds) {
        return new Input.Downtime(seconds * SECOND);
    }
}
