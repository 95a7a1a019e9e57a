package io.dsfm.ratis.node.request.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.key.KeyUsage;
import io.dsfm.ratis.core.base.log.ExpiredIds;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.KeyLimits;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.replica.IdleSessions;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.instance.Progress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which inputs the leader adds to an entry, and that it adds none twice. */
final class LeaderInputsTest {

    private static final Settings OTHER_SETTINGS = new Settings(1, 1, 1, 1, 1);
    private static final KeyLimits KEY_LIMITS = new KeyLimits(1, 2, 3);
    private static final Input CHANGE_SETTINGS = new Input.ChangeSettings(Settings.INITIAL);
    private static final Input CHANGE_KEY_LIMITS = new Input.ChangeKeyLimits(KEY_LIMITS);
    private static final Input FIRE_TIMERS = new Input.FireTimers(Instance.TIMERS_FIRED_MAX);
    /** The index that is reported for an append that may have failed. */
    private static final long FAILED = 0;

    // The state of the most advanced instance.
    private long executedIndex = 10;
    private Settings settings = Settings.INITIAL;
    private KeyUsage keys = KeyUsage.NONE;
    private long deadlineNanos = Long.MAX_VALUE;

    private long logTimeNanos = 1_000;
    private long decisionIndex;

    private final LeaderInputs inputs =
            new LeaderInputs(Settings.INITIAL, () -> KEY_LIMITS, new View(), () -> logTimeNanos);

    private final class View implements ExecutionView {
        @Override
        public void onAppendEnded() {}

        @Override
        public long lastIndex() {
            return executedIndex;
        }

        @Override
        public Progress progress() {
            return new Progress(
                    executedIndex,
                    1,
                    0,
                    0,
                    0,
                    0,
                    deadlineNanos,
                    0,
                    settings,
                    0,
                    0,
                    false,
                    false,
                    false,
                    keys,
                    0,
                    1,
                    false,
                    ExpiredIds.UNLOGGED,
                    IdleSessions.NONE);
        }

        @Override
        public Progress executedAll() {
            return progress();
        }

        @Override
        public Input.Checkpoint dueCheckpoint(long term, long decisionIndex) {
            return Input.Checkpoint.NONE;
        }

        @Override
        public void onCheckpointAppended(CheckpointAt checkpoint) {}

        @Override
        public long decisionIndex() {
            return decisionIndex;
        }

        @Override
        public boolean canAwaitDecided() {
            return true;
        }

        @Override
        public boolean awaitDecided(long index, long timeoutNanos) {
            return false;
        }

        @Override
        public long releasableIndex() {
            return executedIndex;
        }
    }

    private List<Input> due() {
        List<Input> own = new ArrayList<>();
        inputs.addDue(own);
        return own;
    }

    private List<Input> keyLimits(boolean entryHasKey) {
        List<Input> own = new ArrayList<>();
        inputs.addKeyLimits(own, entryHasKey);
        return own;
    }

    @Test
    void timestampsNeverGoBack() {
        assertThat(inputs.nextTimestampNanos(logTimeNanos - 1)).isEqualTo(logTimeNanos);
        assertThat(inputs.nextTimestampNanos(logTimeNanos + 1)).isEqualTo(logTimeNanos + 1);
    }

    @Test
    void anEmptyLogGetsTheSettingsEvenIfTheyAreTheInitialOnes() {
        assertThat(due()).isEmpty();

        executedIndex = 0;

        assertThat(due()).containsExactly(CHANGE_SETTINGS);
    }

    @Test
    void changedSettingsAreRepeatedOnlyIfTheirEntryHadNoEffect() {
        settings = OTHER_SETTINGS;
        List<Input> own = due();
        assertThat(own).containsExactly(CHANGE_SETTINGS);
        assertThat(due()).as("during the append").isEmpty();

        inputs.onAppended(own, 11, true);
        assertThat(due()).as("before the execution").isEmpty();

        executedIndex = 11; // another leader's entry has taken its place
        assertThat(due()).containsExactly(CHANGE_SETTINGS);
    }

    @Test
    void aFailedAppendMakesItsInputsDueAgain() {
        settings = OTHER_SETTINGS;
        deadlineNanos = logTimeNanos;
        List<Input> own = due();
        inputs.onLogged(own, 11);

        assertThat(inputs.onAppended(own, FAILED, true)).isTrue();
        assertThat(due()).containsExactly(CHANGE_SETTINGS, FIRE_TIMERS);
    }

    @Test
    void theNextTimersWaitForTheExecutionOfTheLastOnes() {
        deadlineNanos = logTimeNanos + 1;
        assertThat(due()).isEmpty();

        logTimeNanos++;
        List<Input> own = due();
        assertThat(own).containsExactly(FIRE_TIMERS);
        inputs.onLogged(own, 11);
        assertThat(due()).isEmpty();

        executedIndex = 11;
        assertThat(due()).containsExactly(FIRE_TIMERS);
    }

    @Test
    void theLateCommitOfEarlierTimersDoesNotRepeatThoseInFlight() {
        deadlineNanos = logTimeNanos;
        List<Input> earlier = due();
        inputs.onLogged(earlier, 11);
        executedIndex = 11;
        assertThat(due()).containsExactly(FIRE_TIMERS);

        inputs.onAppended(earlier, 11, true);

        assertThat(due()).isEmpty();
    }

    @Test
    void keyLimitsNameTheirFeatureLevelOnceADecisionHasEndedTheWayBack() {
        decisionIndex = 3;

        assertThat(keyLimits(true)).containsExactly(new Input.ChangeKeyLimits(KEY_LIMITS, false));
    }

    @Test
    void aLogGetsKeyLimitsOnlyWithItsFirstKey() {
        assertThat(keyLimits(false)).isEmpty();
        assertThat(keyLimits(true)).containsExactly(CHANGE_KEY_LIMITS);
        assertThat(keyLimits(true)).as("during the append").isEmpty();
    }

    @Test
    void aLogWithKeysGetsChangedLimitsWithoutAnotherKey() {
        keys = new KeyUsage(true, KEY_LIMITS, 0, 0, 0, 0);
        assertThat(keyLimits(true)).isEmpty();

        keys = new KeyUsage(true, KeyLimits.INITIAL, 0, 0, 0, 0);
        assertThat(keyLimits(false)).containsExactly(CHANGE_KEY_LIMITS);
    }
}
