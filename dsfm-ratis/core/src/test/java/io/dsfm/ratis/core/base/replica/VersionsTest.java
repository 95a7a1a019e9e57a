package io.dsfm.ratis.core.base.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.ratis.core.base.key.KeyStorage;
import io.dsfm.ratis.core.base.log.Batches;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import io.dsfm.ratis.core.base.replica.RevertTest.RevertibleCounters;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A replica goes on with another version at an entry of the log, and back if that entry is cut off. */
final class VersionsTest {

    private static final long CLIENT = 7;

    /** The version whose machine cannot be created. */
    private static final int BROKEN = 77;

    /** Version 2 counts what it has executed, in counter 0. */
    private static final class Next extends RevertibleCounters {
        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            super.execute(context, input, outputs);
            set(0, get(0) + 1);
        }

        @Override
        public void restoreSnapshot(int specificationVersion, InputStream in) throws IOException {
            restoreSnapshot(in);
        }
    }

    /** Cannot return to earlier states. */
    private static final class Plain extends Counters.InTree {
        @Override
        public void restoreSnapshot(int specificationVersion, InputStream in) throws IOException {
            restoreSnapshot(in);
        }
    }

    private static final class Known implements Versions {
        private final List<Integer> discard = new ArrayList<>();
        private final List<Class<?>> closed = new ArrayList<>();
        private int used;
        private int unmarked = 1;
        /** Does not take any state. */
        private int unable;

        @Override
        public StateMachine create(int version) {
            return switch (version) {
                case 1 -> new RevertibleCounters();
                case 2 -> new Next();
                case 3 -> new Plain();
                case BROKEN -> throw new IllegalStateException("injected");
                default -> throw new VersionException(version);
            };
        }

        @Override
        public StateMachine convert(StateMachine present, int from, int to) throws IOException {
            if (to == unable) {
                throw new IOException("injected");
            }
            StateMachine next = create(to);
            ByteArrayOutputStream state = new ByteArrayOutputStream();
            present.writeSnapshot(state);
            next.restoreSnapshot(from, new ByteArrayInputStream(state.toByteArray()));
            return next;
        }

        @Override
        public int ofUnmarkedLog(int initial) {
            return initial == 1 ? unmarked : initial;
        }

        @Override
        public void onUsed(int version) {
            used = version;
        }

        @Override
        public void discard(StateMachine machine, int version) {
            discard.add(version);
        }

        @Override
        public void close(StateMachine machine) {
            closed.add(machine.getClass());
        }
    }

    private final Known versions = new Known();
    private final Driver driver =
            new Driver(new Replica(versions.create(1), 1, versions, Driver.OUTPUT_BYTES_MAX, KeyStorage.HEAP));
    private final long session = driver.open(CLIENT);
    private long number;

    private void add(int key, long amount) {
        number++;
        driver.submit(CLIENT, session, number, Counters.add(key, amount));
    }

    @Test
    void aLogThatRecordsNoVersionGetsOneBeforeItsFirstRequest() {
        versions.unmarked = 2;

        add(1, 5);

        assertThat(versions.used).isEqualTo(2);
    }

    @Test
    void aFailureToCreateTheLogsFirstVersionCostsOnlyTheInstance() {
        assertThatThrownBy(() -> driver.execute(new Batches().add(new Input.Running(BROKEN))))
                .isInstanceOf(ExecutionException.class)
                .hasRootCauseMessage("injected");
    }

    @Test
    void aRecordedVersionIsKept() {
        versions.unmarked = 2;
        driver.execute(new Batches().add(new Input.Running(1)));

        add(1, 5);

        assertThat(versions.used).isNotEqualTo(2);
    }

    private void activate(int from, int to) {
        assertThat(driver.execute(new Batches().add(new Input.Activate(from, to))))
                .isEmpty();
    }

    @Test
    void theNextVersionHasTheStateAndWhatIsAroundIt() {
        add(5, 10);
        Outcome before = driver.submit(CLIENT, session, ++number, Counters.add(5, 1));
        driver.submit(CLIENT, session, ++number, Counters.schedule(9, 1_000));

        activate(1, 2);

        add(5, 1);
        assertThat(driver.counter(5)).isEqualTo(12);
        assertThat(driver.counter(0)).as("executed by version 2").isEqualTo(1);
        Outcome again = driver.submit(CLIENT, session, 2, Counters.add(5, 1));
        assertThat(again.kind()).isEqualTo(OutcomeKind.REPEATED);
        assertThat(again.response().output()).isEqualTo(before.response().output());
        driver.advance(1_000);
        assertThat(driver.fire(10)).as("a timer of before").hasSize(1);
        assertThat(driver.replica.version()).isEqualTo(2);
        assertThat(versions.used).isEqualTo(2);
    }

    @Test
    void goesBackIfTheEntryIsCutOff() throws IOException {
        add(5, 10);
        long committed = driver.replica.lastIndex();
        byte[] state = driver.snapshot();
        driver.replica.mark();
        add(5, 1);
        driver.replica.mark();
        activate(1, 2);
        driver.replica.mark();
        add(5, 1);

        assertThat(driver.replica.canRevertTo(committed)).isTrue();
        driver.replica.revertTo(committed);

        assertThat(driver.replica.version()).isEqualTo(1);
        assertThat(driver.snapshot()).isEqualTo(state);
        number = 1;
        add(5, 3);
        assertThat(driver.counter(5)).isEqualTo(13);
        assertThat(driver.counter(0)).isZero();
    }

    /** To entries behind the change, the version before it is not there to return. */
    @Test
    void goesBackWithinTheNewVersion() {
        driver.replica.mark();
        activate(1, 2);
        long changed = driver.replica.lastIndex();
        driver.replica.mark();
        add(5, 1);

        driver.replica.revertTo(changed);

        assertThat(driver.replica.version()).isEqualTo(2);
        assertThat(driver.counter(5) + driver.counter(0)).isZero();
    }

    @Test
    void keepsTheVersionBeforeUntilTheEntryIsCommitted() {
        driver.replica.mark();
        activate(1, 2);
        driver.replica.mark();
        driver.execute(new Batches().add(new Input.Running(2)));
        add(5, 1);
        assertThat(versions.discard).isEmpty();

        driver.replica.forgetBefore(driver.replica.lastIndex());

        assertThat(versions.discard).containsExactly(1);
    }

    @Test
    void goesBackFromAVersionThatCannotGoBackItself() {
        add(5, 10);
        long before = driver.replica.lastIndex();
        driver.replica.mark();
        activate(1, 3);
        driver.replica.mark();
        add(5, 1);

        assertThat(driver.replica.canRevertTo(driver.replica.lastIndex() - 1)).isFalse();
        assertThat(driver.replica.canRevertTo(before)).isTrue();
        driver.replica.revertTo(before);

        assertThat(driver.replica.version()).isEqualTo(1);
        assertThat(driver.counter(5)).isEqualTo(10);
        assertThat(versions.discard).containsExactly(3);
    }

    @Test
    void changesOnceHoweverOftenItIsAsked() {
        activate(1, 2);
        add(5, 1);

        activate(2, 2);

        assertThat(driver.counter(0)).isEqualTo(1);
        assertThat(driver.replica.version()).isEqualTo(2);
    }

    @Test
    void staysAsItIsIfTheVersionRefusesTheState() throws IOException {
        add(5, 10);
        long before = driver.replica.lastIndex();
        byte[] state = driver.snapshot();
        driver.replica.mark();
        versions.unable = 2;

        activate(1, 2);

        assertThat(driver.replica.version()).isEqualTo(1);
        add(5, 1);
        assertThat(driver.counter(5)).isEqualTo(11);
        driver.replica.revertTo(before);
        assertThat(driver.snapshot()).isEqualTo(state);
    }

    /** Where there is only one machine of a version, the attempt has spoilt the one that was kept. */
    @Test
    void doesNotReturnToAMachineThatHasRefusedTheStateSince() {
        add(5, 10);
        long before = driver.replica.lastIndex();
        driver.replica.mark();
        activate(1, 2);
        driver.replica.mark();
        versions.unable = 1;

        activate(2, 1);

        assertThat(driver.replica.version()).isEqualTo(2);
        assertThat(driver.replica.canRevertTo(before)).isFalse();
        assertThat(versions.discard).containsExactly(1);
    }

    /** A release that was mended since takes the state that the leader's did not: the group has stayed as it was. */
    @Test
    void staysAsItIsIfTheLogSaysThatTheGroupHas() {
        add(5, 10);
        activate(1, 2);

        driver.execute(new Batches().add(new Input.Running(1)));

        assertThat(driver.replica.version()).isEqualTo(1);
        assertThat(versions.discard).containsExactly(2);
        assertThat(versions.used).isEqualTo(1);
        add(5, 1);
        assertThat(driver.counter(5)).isEqualTo(11);
        assertThat(driver.counter(0)).isZero();
        assertThatThrownBy(() -> driver.execute(new Batches().add(new Input.Running(2))))
                .as("it is said once")
                .isInstanceOf(VersionException.class);
    }

    /** What a leader says of a change can be cut off as well, and the next one may say something else. */
    @Test
    void takesBackWhatTheLogSaidOfAChange() throws IOException {
        add(5, 10);
        byte[] state = driver.snapshot();
        long before = driver.replica.lastIndex();
        driver.replica.mark();
        activate(1, 2);
        long changed = driver.replica.lastIndex();
        driver.replica.mark();
        driver.execute(new Batches().add(new Input.Running(2)));
        driver.replica.mark();
        add(5, 1);
        driver.replica.forgetBefore(before);

        driver.replica.revertTo(changed);
        assertThat(driver.replica.version()).isEqualTo(2);
        driver.replica.mark();
        driver.execute(new Batches().add(new Input.Running(2)));
        assertThat(versions.discard).isEmpty();
        assertThat(versions.closed).isEmpty();

        driver.replica.revertTo(before);
        assertThat(driver.replica.version()).isEqualTo(1);
        assertThat(driver.snapshot()).isEqualTo(state);
        assertThat(versions.discard).containsExactly(2);
        assertThat(versions.closed).containsExactly(Next.class);
    }

    /** Returning to the new version would leave the truncated inputs in the old machine, for the next cancellation. */
    @Test
    void aCancelledChangeIsNeverUndoneInMemory() {
        driver.replica.mark();
        activate(1, 2);
        long changed = driver.replica.lastIndex();
        driver.replica.mark();
        driver.execute(new Batches().add(new Input.Running(1)));
        long cancelled = driver.replica.lastIndex();
        driver.replica.mark();
        add(5, 1);

        assertThat(driver.replica.canRevertTo(changed)).isFalse();
        assertThat(versions.closed).containsExactly(Next.class);
        driver.replica.revertTo(cancelled);
        assertThat(driver.counter(5)).isZero();
    }

    @Test
    void keepsWhatMayComeBackThoughTheChangeIsCommitted() {
        driver.replica.mark();
        activate(1, 2);
        long changed = driver.replica.lastIndex();
        driver.replica.mark();
        driver.replica.forgetBefore(changed);
        driver.execute(new Batches().add(new Input.Running(2)));
        driver.replica.mark();
        add(5, 1);
        driver.replica.revertTo(changed);
        number--;
        assertThat(versions.discard).isEmpty();

        driver.replica.mark();
        driver.execute(new Batches().add(new Input.Running(1)));
        add(5, 10);

        assertThat(versions.discard).containsExactly(2);
        assertThat(driver.counter(5)).isEqualTo(10);
        assertThat(driver.counter(0)).isZero();
    }

    @Test
    void closesEachMachineOnceAndNeverCallsItAgain() {
        activate(1, 2);
        driver.replica.mark();
        activate(2, 3);
        assertThat(versions.closed).as("a rollback can reach both").isEmpty();

        driver.replica.close();
        driver.replica.close();

        assertThat(versions.closed).containsExactly(Plain.class, Next.class, RevertibleCounters.class);
        assertThatThrownBy(() -> driver.counter(5)).isInstanceOf(MachineLostException.class);
    }

    @Test
    void saysWhichVersionIsNeeded() {
        add(5, 10);

        assertThatThrownBy(() -> activate(1, 4))
                .isInstanceOfSatisfying(
                        VersionException.class, e -> assertThat(e.version()).isEqualTo(4));
        assertThat(driver.replica.version()).isEqualTo(1);
        assertThat(driver.counter(5)).isEqualTo(10);
    }

    @Test
    void beginsWithTheVersionThatTheLogNames() {
        driver.replica.mark();
        assertThat(driver.execute(new Batches().add(new Input.Running(2)))).isEmpty();

        add(5, 1);

        assertThat(driver.replica.version()).isEqualTo(2);
        assertThat(driver.counter(0)).as("executed by version 2").isEqualTo(1);
        assertThat(driver.replica.canRevertTo(driver.replica.lastIndex() - 1)).isFalse();
        assertThat(versions.discard).containsExactly(1);
    }

    /** What was executed by other rules than those of the log is of no use. */
    @Test
    void doesNotGoOnWithALogOfAnotherVersion() {
        add(5, 1);
        assertThat(driver.execute(new Batches().add(new Input.Running(1)))).isEmpty();
        assertThatThrownBy(() -> driver.execute(new Batches().add(new Input.Running(2))))
                .isInstanceOf(VersionException.class);
        assertThatThrownBy(() -> activate(2, 1)).isInstanceOf(VersionException.class);
        assertThatThrownBy(() -> activate(2, 3)).isInstanceOf(VersionException.class);
    }

    @Test
    void aSnapshotIsRestoredByTheVersionThatWroteIt() throws IOException {
        add(5, 10);
        byte[] first = driver.snapshot();
        activate(1, 2);
        add(5, 1);
        byte[] second = driver.snapshot();
        Replica replica = new Replica(versions.create(1), 1, versions, Driver.OUTPUT_BYTES_MAX, KeyStorage.HEAP);

        replica.restoreSnapshot(2, new ByteArrayInputStream(second));
        assertThat(replica.version()).isEqualTo(2);
        assertThat(replica.digest()).isEqualTo(driver.replica.digest());

        replica.restoreSnapshot(1, new ByteArrayInputStream(first));
        assertThat(replica.version()).isEqualTo(1);
        assertThatThrownBy(() -> replica.restoreSnapshot(4, new ByteArrayInputStream(first)))
                .isInstanceOf(VersionException.class);
    }
}
