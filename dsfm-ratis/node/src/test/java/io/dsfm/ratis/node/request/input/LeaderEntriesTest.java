package io.dsfm.ratis.node.request.input;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.key.KeyUsage;
import io.dsfm.ratis.core.base.log.DecisionKind;
import io.dsfm.ratis.core.base.log.ExpiredIds;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatchCodec;
import io.dsfm.ratis.core.base.log.KeyFormat;
import io.dsfm.ratis.core.base.log.KeyLimits;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.replica.IdleSessions;
import io.dsfm.ratis.node.instance.Progress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What the leader adds to its entries: checkpoints, decisions, versions and key limits. */
final class LeaderEntriesTest extends InputPathFixture {

    @Test
    void aQuickCallsCheckpointIsInItsOwnEntry() {
        InputPath path = path();
        dueAfterWait = new Input.Checkpoint(1, 77);
        offer(path, input(1));

        path.drain();

        assertThat(underWay).hasSize(1);
        assertThat(InputBatchCodec.checkpoint(lastEntry)).isEqualTo(dueAfterWait);
    }

    @Test
    void aSlowCallsCheckpointGetsAnEntryWithoutAnotherInput() {
        InputPath path = path();
        offer(path, input(1));
        path.drain();
        assertThat(InputBatchCodec.checkpoint(lastEntry)).isEqualTo(Input.Checkpoint.NONE);

        due = new Input.Checkpoint(1, 77);
        assertThat(path.mayAppend()).isTrue();
        path.drain();

        assertThat(underWay).hasSize(2);
        assertThat(InputBatchCodec.decode(1, 1, lastEntry).inputs()).containsExactly(due);
    }

    @Test
    void aDecisionThatAnotherHasOvertakenIsRefused() {
        InputPath path = path();
        Input.Decision first = new Input.Decision(DecisionKind.UPHOLD, 5, 0);
        path.decide(first, 0);
        CompletableFuture<Appended> second = path.decide(new Input.Decision(DecisionKind.HALT, 5, 0), 0);

        path.drain();

        assertThat(InputBatchCodec.decision(lastEntry)).isEqualTo(first);
        assertThat(second).isCompletedWithValue(new Appended(Fate.REFUSED, 0));
    }

    @Test
    void aDecisionFromAnEarlierTermIsRefused() {
        InputPath path = path();
        CompletableFuture<Appended> halt = path.decide(new Input.Decision(DecisionKind.HALT, 5, 0), 0);

        term += 2;
        path.drain();

        assertThat(halt).isCompletedWithValue(new Appended(Fate.REFUSED, 0));
    }

    @Test
    void aChoiceThatWouldRevokeAnUnseenResultIsRefused() {
        InputPath path = path();
        dueAfterWait = new Input.Checkpoint(5, 77);
        offer(path, input(1));
        path.drain();
        due = Input.Checkpoint.NONE;
        Input.Decision choice = new Input.Decision(DecisionKind.CHOOSE, 5, 55);
        CompletableFuture<Appended> outdated = path.decide(choice, 0, 4);
        path.decide(choice, 0, 5);

        path.drain();

        assertThat(outdated).isCompletedWithValue(new Appended(Fate.REFUSED, 0));
        assertThat(InputBatchCodec.decision(lastEntry)).isEqualTo(choice);
    }

    /** One that has yet to undo what was cut off the log may be of a version that the group has never had. */
    @Test
    void onlyWhoHasExecutedTheWholeLogSaysWhichVersionRuns() {
        InputPath path = path();
        mostAdvanced = progress(lastIndex, 2);
        level = null;
        offer(path, input(1));
        assertThat(path.doWork()).as("no input comes before it").isFalse();

        path.activate(3, 0);
        assertThat(path.doWork()).as("the change waits").isFalse();

        level = progress(lastIndex, 1);
        assertThat(path.doWork()).isTrue();
        assertThat(versions()).containsExactly(new Input.Activate(1, 3));
    }

    /** Nor does anything come between the change and what has become of it, which does not wait for an input. */
    @Test
    void whatHasBecomeOfAChangeIsSaidNext() {
        InputPath path = path();
        level = progress(lastIndex, 1);
        offer(path, input(1));
        assertThat(path.doWork()).isTrue();
        path.activate(3, 0);
        assertThat(path.doWork()).isTrue();
        level = null;
        offer(path, input(2));
        assertThat(path.doWork()).isFalse();

        level = progress(lastIndex, 3);

        assertThat(path.doWork()).isTrue();
        assertThat(versions()).containsExactly(new Input.Running(3));
        offer(path, input(3));
        assertThat(path.doWork()).isTrue();
        assertThat(versions()).as("once is enough").isEmpty();
    }

    /** A timer executes by the rules of a version too. */
    @Test
    void noTimerFiresBeforeTheLogSaysWhichVersionRuns() {
        InputPath path = path();
        mostAdvanced = new Progress(
                lastIndex,
                1,
                0,
                0,
                0,
                0,
                logTime,
                0,
                Settings.INITIAL,
                0,
                0,
                false,
                false,
                false,
                KeyUsage.NONE,
                0,
                2,
                false,
                ExpiredIds.UNLOGGED,
                IdleSessions.NONE);
        level = null;
        assertThat(path.doWork()).isFalse();

        level = mostAdvanced;

        assertThat(path.doWork()).isTrue();
        assertThat(InputBatchCodec.decode(1, 1, lastEntry).inputs())
                .startsWith(new Input.Running(2))
                .hasAtLeastOneElementOfType(Input.FireTimers.class);
    }

    @Test
    void theLimitsForKeysEnterTheLogJustAheadOfTheFirstKey() {
        keyLimits = new KeyLimits(1, 2, 3);
        InputPath path = path();
        offer(path, input(1, 0));
        assertThat(path.doWork()).isTrue();
        assertThat(InputBatchCodec.decode(1, 1, lastEntry).inputs())
                .doesNotHaveAnyElementsOfTypes(Input.ChangeKeyLimits.class);

        offer(path, input(2, 0).toBuilder().setIdempotencyKey("key").build());

        assertThat(path.doWork()).isTrue();
        assertThat(withoutCheckpoint()).hasSize(2).startsWith(new Input.ChangeKeyLimits(keyLimits));
    }

    @Test
    void theLimitsAtTheAppendDecideWhetherKeysKeepTheirText() {
        KeyLimits plain = new KeyLimits(1, 2, 3, 3, KeyFormat.COMPACT);
        List<String> keys = List.of("a", "", "b".repeat(255), "c", "d", "e", "f", "g", "h", "i", "");
        for (boolean recordsText : new boolean[] {false, true}) {
            keyLimits = recordsText ? plain : plain.recordingText();
            InputPath path = path();
            keys.forEach(key ->
                    offer(path, input(1, 3).toBuilder().setIdempotencyKey(key).build()));
            keyLimits = recordsText ? plain.recordingText() : plain;

            assertThat(path.doWork()).isTrue();

            List<Input.Submit> logged = InputBatchCodec.decode(1, 1, lastEntry).inputs().stream()
                    .filter(Input.Submit.class::isInstance)
                    .map(Input.Submit.class::cast)
                    .toList();
            assertThat(logged).zipSatisfy(keys, (submit, key) -> {
                assertThat(submit.keyText()).isEqualTo(recordsText ? key : "");
                assertThat(submit.key()).isEqualTo(key.isEmpty() ? null : RequestKey.of("", key));
                assertThat(submit.length()).isEqualTo(3);
            });
        }
    }

    @Test
    void anInputThatArrivesDuringAStepDoesNotPrecedeTheVersionMarker() {
        InputPath path = path();
        level = progress(lastIndex, 1);
        afterProgress = () -> {
            afterProgress = () -> {};
            offer(path, input(1, 1));
        };

        path.drain();
        path.drain();

        assertThat(underWay).hasSize(1);
        assertThat(versions()).containsExactly(new Input.Running(1));
    }
}
