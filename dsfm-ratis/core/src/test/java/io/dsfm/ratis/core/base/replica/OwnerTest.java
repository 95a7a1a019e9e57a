package io.dsfm.ratis.core.base.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.Batches;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

/** A client id belongs to whom it was opened by. */
final class OwnerTest {

    private static final long CLIENT = 42;
    private static final int KEY = 3;
    private static final Owner ALICE = new Owner(1, 1);
    private static final Owner MALLORY = new Owner(2, 2);

    private final Driver driver = new Driver();

    private static Outcome open(Driver at, Owner by) {
        return at.execute(new Batches().add(new Input.OpenSession(CLIENT, by.high() * 100 + at.nowNanos(), by)))
                .get(0);
    }

    private static Outcome add(Driver at, long sessionId, long number, Owner by) {
        return at.execute(new Batches().submit(CLIENT, sessionId, number, 0, Counters.add(KEY, 1), by))
                .get(0);
    }

    @Test
    void nobodyElseOpensIt() {
        assertThat(open(driver, ALICE).kind()).isEqualTo(OutcomeKind.SESSION_OPENED);

        assertThat(open(driver, MALLORY).kind()).isEqualTo(OutcomeKind.FOREIGN_CLIENT);
        assertThat(open(driver, ALICE).kind()).isEqualTo(OutcomeKind.SESSION_OPENED);
    }

    @Test
    void nobodyElseSubmitsInASessionWhoseNumberHeHasGuessed() {
        long session = open(driver, ALICE).sessionId();

        Outcome stolen = add(driver, session, 1, MALLORY);

        assertThat(stolen.kind()).isEqualTo(OutcomeKind.FOREIGN_CLIENT);
        assertThat(stolen.owner()).isEqualTo(MALLORY);
        assertThat(driver.counter(KEY)).isZero();
        assertThat(add(driver, session, 1, ALICE).kind()).isEqualTo(OutcomeKind.EXECUTED);
    }

    @Test
    void nobodyElseGivesItBackOrKeepsItAlive() {
        driver.with(new Settings(1_000, 10, 10, 1_000, 1));
        long session = open(driver, ALICE).sessionId();

        driver.execute(new Batches().add(new Input.CloseSession(CLIENT, session, MALLORY)));
        assertThat(add(driver, session, 1, ALICE).kind()).isEqualTo(OutcomeKind.EXECUTED);

        driver.advance(900);
        driver.execute(new Batches().add(new Input.KeepAlive(CLIENT, session, MALLORY)));
        driver.advance(200);
        assertThat(add(driver, session, 2, ALICE).kind()).isEqualTo(OutcomeKind.SESSION_EXPIRED);
    }

    @Test
    void itStaysItsOwnersAfterItWasClosedUntilItIsForgotten() {
        driver.with(new Settings(1_000, 10, 10, 1_000, 1));
        long session = open(driver, ALICE).sessionId();
        driver.execute(new Batches().add(new Input.CloseSession(CLIENT, session, ALICE)));

        assertThat(open(driver, MALLORY).kind()).isEqualTo(OutcomeKind.FOREIGN_CLIENT);
        driver.advance(1_001);
        assertThat(open(driver, MALLORY).kind()).isEqualTo(OutcomeKind.SESSION_OPENED);
    }

    /** As when permissions are configured in a running group. */
    @Test
    void oneThatWasOpenedByNobodyIsWhoseThatUsesItNext() {
        long session = driver.open(CLIENT);

        assertThat(add(driver, session, 1, ALICE).kind()).isEqualTo(OutcomeKind.EXECUTED);

        assertThat(add(driver, session, 2, MALLORY).kind()).isEqualTo(OutcomeKind.FOREIGN_CLIENT);
    }

    /** As when they are taken out again. */
    @Test
    void whereSendersAreNotToldApartEverybodyUsesEveryClientId() {
        long session = open(driver, ALICE).sessionId();

        assertThat(add(driver, session, 1, Owner.NONE).kind()).isEqualTo(OutcomeKind.EXECUTED);
        assertThat(driver.tryOpen(CLIENT).kind()).isEqualTo(OutcomeKind.SESSION_OPENED);
        assertThat(open(driver, MALLORY).kind()).isEqualTo(OutcomeKind.SESSION_OPENED);
    }

    @Test
    void aSnapshotKeepsWhoseItIs() throws IOException {
        open(driver, ALICE);

        Driver restored = new Driver(Driver.restored(new Counters.InTree(), driver.snapshot()));

        assertThat(restored.replica.hasOwners()).isTrue();
        assertThat(open(restored, MALLORY).kind()).isEqualTo(OutcomeKind.FOREIGN_CLIENT);
        assertThat(open(restored, ALICE).kind()).isEqualTo(OutcomeKind.SESSION_OPENED);
    }

    /** Earlier versions read the first format only. */
    @Test
    void theFormatOfSnapshotsChangesWithTheFirstOwner() throws IOException {
        driver.open(CLIENT);
        assertThat(ByteBuffer.wrap(driver.snapshot()).getInt()).isEqualTo(1);

        open(driver, ALICE);
        assertThat(ByteBuffer.wrap(driver.snapshot()).getInt()).isEqualTo(2);
    }

    @Test
    void whatIsUndoneTakesTheOwnerAlong() throws IOException {
        Driver reverting = new Driver(new RevertTest.RevertibleCounters());
        long session = reverting.open(CLIENT);
        byte[] before = reverting.snapshot();
        long index = reverting.replica.lastIndex();
        reverting.replica.mark();
        add(reverting, session, 1, ALICE);
        assertThat(open(reverting, MALLORY).kind()).isEqualTo(OutcomeKind.FOREIGN_CLIENT);

        reverting.replica.revertTo(index);

        assertThat(reverting.snapshot()).isEqualTo(before);
        assertThat(reverting.replica.hasOwners()).isFalse();
        assertThat(open(reverting, MALLORY).kind()).isEqualTo(OutcomeKind.SESSION_OPENED);
    }
}
