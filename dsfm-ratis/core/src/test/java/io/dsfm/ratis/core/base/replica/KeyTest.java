package io.dsfm.ratis.core.base.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.Batches;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.KeyFormat;
import io.dsfm.ratis.core.base.log.KeyLimits;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.ReleaseLevel;
import io.dsfm.ratis.core.base.log.RequestKey;
import io.dsfm.ratis.core.base.machine.PipelinedMachine;
import io.dsfm.ratis.core.base.outcome.CheckpointAt;
import io.dsfm.ratis.core.base.outcome.Hex;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.core.base.outcome.Response;
import io.dsfm.ratis.core.release.Effects;
import io.dsfm.ratis.core.release.ReleaseGate;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Idempotency keys on a replica. {@link RandomLog} also mixes them into the model, rollback and snapshot tests. */
final class KeyTest {

    private static final RequestKey KEY = RequestKey.of("alice", "k");
    private static final byte[] ADD = Counters.add(7, 1);

    private final Driver driver = new Driver();

    /** Client and session have the same id, because the clients open their sessions in order. */
    private static Outcome submit(Driver at, long client, long number, RequestKey key, byte[] input) {
        return at.execute(new Batches().submit(client, client, number, 0, input, Owner.NONE, key))
                .get(0);
    }

    private static RequestKey key(int number) {
        return RequestKey.of("", "key-" + number);
    }

    private static void limit(Driver at, long minRetentionNanos, long retentionNanos, long bytesMax) {
        at.execute(new Batches()
                .add(new Input.ChangeKeyLimits(new KeyLimits(minRetentionNanos, retentionNanos, bytesMax))));
    }

    @Test
    void aRetryInAnotherSessionGetsTheFirstResultAndIsNoNewResult() {
        driver.open(1);
        driver.open(2);
        Response first = submit(driver, 1, 1, KEY, ADD).response();
        driver.advance(5);

        Outcome retry = submit(driver, 2, 1, KEY, ADD);

        assertThat(retry.kind()).isEqualTo(OutcomeKind.KEY_REPEATED);
        assertThat(retry.isNewResult()).isFalse();
        assertThat(retry.response().sequence()).isEqualTo(first.sequence());
        assertThat(retry.response().resultIndex()).isEqualTo(first.index());
        assertThat(retry.response().timestampNanos()).isEqualTo(first.timestampNanos());
        assertThat(retry.response().output()).isEqualTo(first.output());
        assertThat(driver.counter(7)).isEqualTo(1);
    }

    /** If the retry were final with its original, a truncation could take back a number that its client has settled. */
    @Test
    void aRetryIsFinalOnlyWithItsOwnEntry() {
        List<String> events = new ArrayList<>();
        Effects effects = new Effects() {
            @Override
            public void release(Outcome outcome, boolean isProvisional) {
                events.add(outcome.kind() + (isProvisional ? " provisional" : " final"));
            }

            @Override
            public void confirm(Outcome outcome) {
                events.add(outcome.kind() + " confirmed");
            }
        };
        ReleaseGate gate = new ReleaseGate(effects);
        gate.onLeader(1, true);
        gate.onLease(true);
        gate.offer(driver.tryOpen(1), ReleaseLevel.LOCAL);
        Outcome first = submit(driver, 1, 1, KEY, ADD);
        gate.offer(first, ReleaseLevel.LOCAL);
        gate.onCheckpointAppended(CheckpointAt.of(first, first.position()));
        gate.onCommitted(first.logIndex());
        Outcome retry = submit(driver, 1, 2, KEY, ADD);
        events.clear();

        gate.offer(retry, ReleaseLevel.LOCAL);
        gate.onCommitted(retry.logIndex());

        assertThat(events).containsExactly("KEY_REPEATED provisional", "KEY_REPEATED confirmed");
    }

    @Test
    void keysOfDifferentCallersDiffer() {
        assertThat(List.of(RequestKey.of("bob", "k"), RequestKey.of("", "k"), RequestKey.of("lice", "ka")))
                .doesNotContain(KEY);
    }

    @Test
    void aRefusalConsumesItsNumberAndIsRepeatedEvenAfterTheKeyHasExpired() throws IOException {
        limit(driver, 10, 10, 1_000);
        driver.open(1);
        submit(driver, 1, 1, KEY, ADD);
        byte[] other = Counters.add(7, 100);
        assertThat(submit(driver, 1, 2, KEY, other).kind()).isEqualTo(OutcomeKind.KEY_REUSED);

        Driver later = new Driver(Driver.restored(new Counters.InTree(), driver.snapshot()));
        later.advance(11);

        assertThat(submit(later, 1, 2, KEY, other).kind()).isEqualTo(OutcomeKind.KEY_REUSED);
        assertThat(later.counter(7)).isEqualTo(1);
        assertThat(submit(later, 1, 3, KEY, other).kind()).isEqualTo(OutcomeKind.EXECUTED);
    }

    @Test
    void aFullTableRefusesNewKeysUntilTheMinimumRetentionHasPassed() {
        limit(driver, 10, 1_000, 1);
        driver.open(1);
        submit(driver, 1, 1, KEY, ADD);
        driver.advance(10);

        assertThat(submit(driver, 1, 2, key(1), ADD).kind()).isEqualTo(OutcomeKind.KEY_TABLE_FULL);
        assertThat(submit(driver, 1, 3, KEY, ADD).kind()).isEqualTo(OutcomeKind.KEY_REPEATED);
        assertThat(driver.submit(1, 1, 4, ADD).kind()).isEqualTo(OutcomeKind.EXECUTED);
        driver.advance(1);
        assertThat(submit(driver, 1, 5, key(1), ADD).kind()).isEqualTo(OutcomeKind.EXECUTED);
        assertThat(driver.replica.keyUsage().keys()).isEqualTo(1);
    }

    @Test
    void manyKeysSurviveTheGrowthOfTheIndexAndASnapshotAndExpireInOrder() throws IOException {
        int count = 5_000;
        limit(driver, 1, count + 100, Long.MAX_VALUE);
        driver.open(1);
        for (int i = 1; i <= count; i++) {
            driver.advance(1);
            submit(driver, 1, i, key(i), Counters.echo(i % 90));
        }

        for (Driver at : List.of(new Driver(Driver.restored(new Counters.InArray(), driver.snapshot())), driver)) {
            at.advance(1_101);
            Batches retries = new Batches();
            for (int i = 1; i <= count; i++) {
                retries.submit(1, 1, count + i, 0, Counters.echo(i % 90), Owner.NONE, key(i));
            }
            List<Outcome> outcomes = at.execute(retries);
            for (int i = 1; i <= count; i++) {
                assertThat(outcomes.get(i - 1).response().sequence()).isEqualTo(i <= 1_000 ? count + i : i);
            }
        }
    }

    @Test
    void aFrozenReplicaDoesNotCopyItsKeys() throws IOException {
        Driver frozen = new Driver(new FreezableCounters());
        frozen.open(1);
        submit(frozen, 1, 1, KEY, Counters.echo(60_000));
        frozen.submit(1, 1, 2, 1, ADD);
        byte[] expected = frozen.snapshot();

        FrozenReplica state = FrozenReplica.of(frozen.replica, 1_000);
        submit(frozen, 1, 3, key(1), Counters.echo(60_000));
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        state.writeSnapshot(written);

        assertThat(written.toByteArray()).isEqualTo(expected);
    }

    @Test
    void exactlyTheAnnouncedInputsAreExecuted() {
        for (int seed = 0; seed < 20; seed++) {
            RandomLog log = new RandomLog(new Random(seed));
            AnnouncedCounters machine = new AnnouncedCounters();
            Driver announcing = new Driver(new Replica(machine, 150));
            for (int i = 0; i < 200; i++) {
                announcing.execute(log.next().batch());
                assertThat(machine.announced).as("seed %s", seed).isEmpty();
            }
        }
    }

    @Test
    void newKeysAreAnnouncedTogetherUnlessTheTableMayFill() {
        for (long bytesMax : new long[] {1 << 20, 1_000}) {
            AnnouncedCounters machine = new AnnouncedCounters();
            Driver announcing = new Driver(machine);
            limit(announcing, 10, 10, bytesMax);
            announcing.open(1);
            Batches batch = new Batches();
            for (int i = 1; i <= 6; i++) {
                batch.submit(1, 1, i, 0, Counters.echo(600), Owner.NONE, key(i / 2));
            }

            announcing.execute(batch);

            assertThat(machine.announced).isEmpty();
            assertThat(machine.mostAnnounced).isEqualTo(bytesMax == 1_000 ? 1 : 4);
            assertThat(announcing.replica.sequence()).isEqualTo(bytesMax == 1_000 ? 2 : 4);
        }
    }

    @Test
    void theSnapshotFormatDoesNotChangeSilently() throws IOException {
        driver.open(1);
        assertThat(ByteBuffer.wrap(driver.snapshot()).getInt())
                .as("without keys")
                .isEqualTo(1);
        driver.advance(9);
        submit(driver, 1, 1, KEY, Counters.echo(1));
        submit(driver, 1, 2, KEY, Counters.echo(1));
        submit(driver, 1, 3, KEY, Counters.echo(2));

        byte[] snapshot = driver.snapshot();

        assertThat(HexFormat.of().formatHex(snapshot, 0, snapshot.length - Counters.KEYS * Long.BYTES))
                .isEqualTo(
                        // the format, the cursor, the digest and the settings
                        "00000003"
                                + "000000000000000400000000000000010000000000000004"
                                + "00000000000000010000000000000009b9af961accd1dd49"
                                + "4def39d8d601e646"
                                + "0000034630b8a000000027100000100001000000000003e8"
                                // no owners, and one session
                                + "00000000000000000200000001"
                                + "0000000000000001000000000000000100000000000000010000000000000003000000000000000900000003"
                                // its responses: executed, repeated under the key, and refused
                                + "000000000000000100000000000000020000000000000001000000000000000969f8cc52206bdf080000000d"
                                + "00000001000000000000000000000000000000000200"
                                + "000000000000000200000000000000030000000000000001000000000000000969f8cc52206bdf080000000d"
                                + "00000001000000000000000000000000000000000200"
                                + "0000000000000003000000000000000400000000000000000000000000000009000000000000000000000000"
                                + "000000000000000401"
                                // no timers
                                + "00000000"
                                // the limits, and one key with its output
                                + "00000045d964b80000004e94914f000000000000040000000000000000000001"
                                + "1be440eb34bf6a96c80d565b227ea3ba"
                                + "69f8cc52206bdf08000000000000000200000000000000010000000000000009eb2d3644ebde4cfb0000000d"
                                + "00000001000000000000000000");
    }

    @Test
    void compactLimitsConvertExistingKeysToFormat4() throws IOException {
        driver.open(1);
        driver.advance(9);
        submit(driver, 1, 1, KEY, Counters.echo(1));
        assertThat(driver.replica.keyUsage().bytes()).isEqualTo(101);

        driver.execute(new Batches().add(new Input.ChangeKeyLimits(new KeyLimits(5, 6, 8, 7, KeyFormat.COMPACT))));

        assertThat(driver.replica.keyUsage().bytes()).isEqualTo(65);
        byte[] snapshot = driver.snapshot();
        assertThat(HexFormat.of().formatHex(snapshot, 0, snapshot.length - Counters.KEYS * Long.BYTES))
                .startsWith("00000004")
                .endsWith(
                        "0000000000000005000000000000000600000000000000080000000000000007" // the limits
                                + "000000000000002a" + "25"
                                + "ef76f71d" // the size of all records and of this one, and its checksum
                                + "1be440eb34bf6a96c80d565b227ea3ba000000000000000969f8cc52206bdf08" + "0201370100");
        Driver restored = new Driver(Driver.restored(new Counters.InTree(), snapshot));
        assertThat(submit(restored, 1, 2, KEY, Counters.echo(1)).kind()).isEqualTo(OutcomeKind.KEY_REPEATED);
    }

    private static final class FreezableCounters extends Counters.InArray implements Freezable {
        @Override
        public View freeze() {
            ByteArrayOutputStream copy = new ByteArrayOutputStream();
            for (int key = 0; key < KEYS; key++) {
                copy.writeBytes(bytes(get(key)));
            }
            return copy::writeTo;
        }
    }

    private static final class AnnouncedCounters extends Counters.InArray implements PipelinedMachine {
        private final ArrayDeque<String> announced = new ArrayDeque<>();
        private int mostAnnounced;

        @Override
        public void announce(
                long index,
                long sequence,
                long timestampNanos,
                long clientId,
                String caller,
                byte[] bytes,
                int offset,
                int length,
                boolean isReplay) {
            announced.add(sequence + " " + clientId + " " + Hex.of(ByteBuffer.wrap(bytes, offset, length)));
            mostAnnounced = Math.max(mostAnnounced, announced.size());
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            assertThat(announced.poll())
                    .isEqualTo(context.sequence() + " " + context.clientId() + " " + Hex.of(input.duplicate()));
            super.execute(context, input, outputs);
        }
    }
}
