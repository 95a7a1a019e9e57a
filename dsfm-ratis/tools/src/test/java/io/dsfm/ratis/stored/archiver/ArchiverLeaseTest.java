package io.dsfm.ratis.stored.archiver;

import static io.dsfm.ratis.stored.archiver.ArchiverLease.FREE;
import static io.dsfm.ratis.stored.archiver.ArchiverLease.LEASE_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.stored.archiver.ArchiverLease.Action;
import io.dsfm.ratis.stored.archiver.ArchiverLease.State;
import org.junit.jupiter.api.Test;

final class ArchiverLeaseTest {

    private final ArchiverLease first = new ArchiverLease("a");
    /** Its id starts with the other's, which must not make its values look like the other's. */
    private final ArchiverLease second = new ArchiverLease("ab");

    private String stored = FREE;

    @Test
    void theArchiverThatStartsLastIsActive() {
        assertThat(step(first, 0)).isEqualTo(Action.TAKE_OVER);
        assertThat(step(first, 1)).isEqualTo(Action.RENEW);

        assertThat(step(second, 2)).isEqualTo(Action.TAKE_OVER);
        assertThat(step(first, 3)).isEqualTo(Action.STAND_BY);

        assertThat(first.state()).isEqualTo(State.STANDBY);
        assertThat(second.state()).isEqualTo(State.ACTIVE);
    }

    @Test
    void aStandbyWaitsForAsLongAsTheHolderRenews() {
        makeFirstTheStandby();

        for (long nowMillis = LEASE_MILLIS; nowMillis < 5 * LEASE_MILLIS; nowMillis += LEASE_MILLIS) {
            assertThat(step(second, nowMillis)).isEqualTo(Action.RENEW);
            assertThat(step(first, nowMillis)).isEqualTo(Action.STAND_BY);
        }
    }

    @Test
    void aStandbyTakesOverOnceTheValueHasNotChangedForTheWholeLease() {
        makeFirstTheStandby();

        assertThat(step(first, LEASE_MILLIS - 1)).isEqualTo(Action.STAND_BY);
        assertThat(step(first, LEASE_MILLIS)).isEqualTo(Action.TAKE_OVER);

        assertThat(first.state()).isEqualTo(State.ACTIVE);
        assertThat(step(second, LEASE_MILLIS)).as("back from a pause").isEqualTo(Action.STAND_BY);
    }

    @Test
    void aStandbyTakesOverAtOnceAfterAGracefulShutdown() {
        makeFirstTheStandby();
        stored = FREE;

        assertThat(step(first, 1)).isEqualTo(Action.TAKE_OVER);
    }

    @Test
    void aNewArchiverKeepsItsPrecedenceUntilItTriesToWrite() {
        step(first, 0);
        assertThat(second.onRead(stored, 0)).isEqualTo(Action.TAKE_OVER);
        assertThat(second.onRead(stored, 10 * LEASE_MILLIS)).isEqualTo(Action.TAKE_OVER);
        assertThat(second.state()).isEqualTo(State.STARTING);

        String lost = second.nextValue();

        assertThat(lost).isNotEqualTo(stored);
        assertThat(second.onRead(stored, 10 * LEASE_MILLIS)).isEqualTo(Action.STAND_BY);
    }

    @Test
    void aWriteThatSeemedToFailMayHaveTakenTheLease() {
        stored = first.nextValue();
        assertThat(first.state()).isEqualTo(State.STANDBY);

        assertThat(step(first, 0)).isEqualTo(Action.RENEW);
        assertThat(first.state()).isEqualTo(State.ACTIVE);
    }

    private void makeFirstTheStandby() {
        step(first, 0);
        step(second, 0);
        step(first, 0);
    }

    /** Reads the head and writes it unless it must stand by, as a {@link LogArchiver} does. */
    private Action step(ArchiverLease archiver, long nowMillis) {
        Action action = archiver.onRead(stored, nowMillis);
        if (action != Action.STAND_BY) {
            stored = archiver.nextValue();
            archiver.onWritten();
        }
        return action;
    }
}
