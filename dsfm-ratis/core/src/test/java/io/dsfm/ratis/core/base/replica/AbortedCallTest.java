package io.dsfm.ratis.core.base.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.base.key.KeyStorage;
import io.dsfm.ratis.core.base.log.Batches;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.core.base.log.SkipKind;
import io.dsfm.ratis.core.base.log.Skips;
import io.dsfm.ratis.core.base.log.Skips.Skip;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.MachineCall;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a replica does with a call that runs into a limit, and with the group's decision about it. */
final class AbortedCallTest {

    private static final long CLIENT = 5;
    private static final RequestKey KEY = RequestKey.of("", "k");
    private static final byte[] ORDINARY = {0};
    /** Is aborted, except in a replay. */
    private static final byte[] DEEP = {1};

    private static final byte[] ENDLESS = {2};

    private final List<String> calls = new ArrayList<>();
    private final Driver driver = new Driver(new Limited());
    private final long session = driver.open(CLIENT); // position 1

    private final class Limited implements StateMachine {

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            byte kind = input.get();
            calls.add("execute " + context.sequence() + (context.isReplay() ? " as a replay" : ""));
            if (kind == ENDLESS[0] || kind == DEEP[0] && !context.isReplay()) {
                outputs.markAborted(new StackOverflowError());
            } else {
                outputs.reply(ORDINARY);
            }
        }

        @Override
        @SuppressWarnings("deprecation") // called through MachineInternals
        public void failInput(InputContext context, ByteBuffer input, Outputs outputs) {
            calls.add("fail " + context.sequence());
            outputs.markFailed(new IllegalStateException());
            outputs.reply(ENDLESS);
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return ORDINARY;
        }

        @Override
        public void writeSnapshot(OutputStream out) {}

        @Override
        public void restoreSnapshot(InputStream in) {}

        @Override
        public long digest() {
            return 0;
        }
    }

    private InputBatch withRetry(byte[] input) {
        return new Batches()
                .submit(CLIENT, session, 1, 0, input, Owner.NONE, KEY)
                .submit(CLIENT, session, 2, 0, input, Owner.NONE, KEY)
                .submit(CLIENT, session, 3, 0, ORDINARY)
                .build(1, 2, 0);
    }

    private void serve(boolean failsAborted) {
        driver.replica.replay(false);
        driver.replica.calls(new MachineCall.Listener() {
            @Override
            public boolean isFailed(@Nullable Throwable aborted) {
                return aborted != null && failsAborted;
            }
        });
    }

    @Test
    void aCallThatIsKeptIsRepeatedAsAReplay() {
        serve(false);

        driver.execute(withRetry(DEEP));

        assertThat(calls).containsExactly("execute 1", "execute 1 as a replay", "execute 2");
    }

    @Test
    void aRecordedFailureCoversTheRetryAndGivesAReaderTheSameState() {
        serve(true);
        List<Outcome> outcomes = driver.execute(withRetry(ENDLESS));
        Driver reader = new Driver(new Limited());
        reader.open(CLIENT);

        reader.execute(Skips.NONE.with(new Skip(1, 2, 2, 1, SkipKind.FAIL)).apply(withRetry(ENDLESS)));

        assertThat(outcomes)
                .extracting(Outcome::kind)
                .containsExactly(OutcomeKind.EXECUTED, OutcomeKind.KEY_REPEATED, OutcomeKind.EXECUTED);
        assertThat(calls).containsExactly("execute 1", "fail 1", "execute 2", "fail 1", "execute 2 as a replay");
        assertThat(reader.replica.digest()).isEqualTo(driver.replica.digest());
    }

    @Test
    void aReaderWithoutADecisionStopsAtAnAbortedCall() {
        assertThatThrownBy(() -> driver.execute(withRetry(ENDLESS)))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(StackOverflowError.class);
    }

    @Test
    void anOperatorsSkipCoversTheRetriesEvenAfterASnapshot() throws IOException {
        Skips skips = Skips.NONE.with(new Skip(1, 2, 2, 1, SkipKind.SKIP_WITH_KEY));

        List<Outcome> outcomes = driver.execute(skips.apply(withRetry(ENDLESS)));
        Driver restored = new Driver(Driver.restored(new Limited(), driver.snapshot()));
        List<Outcome> later = restored.execute(new Batches()
                .submit(CLIENT, session, 4, 0, ENDLESS, Owner.NONE, KEY)
                .submit(CLIENT, session, 5, 0, ORDINARY, Owner.NONE, KEY));

        assertThat(outcomes)
                .extracting(Outcome::kind)
                .containsExactly(OutcomeKind.SKIPPED, OutcomeKind.SKIPPED, OutcomeKind.EXECUTED);
        assertThat(later).extracting(Outcome::kind).containsExactly(OutcomeKind.SKIPPED, OutcomeKind.KEY_REUSED);
    }

    @Test
    void anEarlierVersionsSkipStillLeavesTheRetryToBeExecuted() {
        driver.execute(Skips.NONE.with(new Skip(1, 2, 2, 1, SkipKind.SKIP)).apply(withRetry(ORDINARY)));

        assertThat(calls).hasSize(2);
    }

    @Test
    void aMigrationThatExceededALimitIsRepeatedOnlyIfTheLogSaysThatItSucceeded() {
        for (int running : new int[] {1, 2}) {
            calls.clear();
            Replica replica = new Replica(new Limited(), 1, slowToMigrate(), 1 << 10, KeyStorage.HEAP);
            Driver upgraded = new Driver(replica);
            upgraded.submit(CLIENT, upgraded.open(CLIENT), 1, ORDINARY);

            upgraded.execute(new Batches().add(new Input.Activate(1, 2)));
            upgraded.execute(new Batches().add(new Input.Running(running)));

            assertThat(replica.version()).isEqualTo(running);
            assertThat(calls).filteredOn("migrate"::equals).hasSize(running == 1 ? 1 : 3);
        }
    }

    private Versions slowToMigrate() {
        return new Versions() {
            @Override
            public StateMachine create(int version) {
                return new Limited();
            }

            @Override
            public StateMachine convert(StateMachine present, int from, int to) throws IOException {
                calls.add("migrate");
                if (calls.stream().filter("migrate"::equals).count() < 3) {
                    throw new IOException("the migration exceeded a limit: fromVersion=" + from);
                }
                return new Limited();
            }
        };
    }
}
