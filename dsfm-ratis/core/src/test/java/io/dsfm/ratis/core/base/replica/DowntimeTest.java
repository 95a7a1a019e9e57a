package io.dsfm.ratis.core.base.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.Batches;
import io.dsfm.ratis.core.base.log.ExpiredIds;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.outcome.Outcome;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Downtime and expired client ids at their limits. {@link RandomLog} mixes both into the model, rollback and snapshot tests. */
final class DowntimeTest {

    private static final long TIMEOUT = 1_000;
    private static final byte[] INPUT = Counters.add(1, 1);

    private final Driver driver = new Driver().with(new Settings(TIMEOUT, 10, 10, 1_000, 1_000));

    @Test
    void onlyTheUptimeBetweenManyOutagesAgesASession() {
        driver.open(1);
        for (int i = 0; i < TIMEOUT / 5; i++) {
            driver.advance(5);
            outage(TIMEOUT + i % 7);
        }
        assertThat(driver.replica.sessionCount()).isEqualTo(1);

        driver.advance(1);
        driver.fire(0);

        assertThat(driver.replica.sessionCount()).isZero();
    }

    @Test
    void aStoredReplyOutlastsAnOutage() {
        long session = driver.open(1);
        driver.submit(1, session, 1, INPUT);

        outage(10 * TIMEOUT);
        driver.execute(new Batches().add(new Input.ExpireReplies(2 * TIMEOUT)));

        assertThat(driver.submit(1, session, 1, INPUT).kind()).isEqualTo(OutcomeKind.REPEATED);
    }

    @Test
    void aLogWithoutDowntimeForgetsAnExpiredIdAsItAlwaysDid() {
        driver.submit(1, driver.open(1), 1, INPUT);

        driver.advance(TIMEOUT + 1);

        assertThat(driver.tryOpen(1).number()).isZero();
    }

    @Test
    void aLargeIdCountsAsResumableOnceEarlierVersionsAreRuledOutAnyway() {
        long clientId = 1L << 60;
        driver.submit(clientId, driver.open(clientId), 1, INPUT);
        assertThat(driver.replica.idleSessions().resumableHeardNanos()).isEqualTo(IdleSessions.NO_SESSION);

        driver.execute(new Batches().add(new Input.ChangeOutputLimit(1 << 10)));

        assertThat(driver.replica.idleSessions().resumableHeardNanos()).isNotEqualTo(IdleSessions.NO_SESSION);
    }

    @Test
    void aFloodOfIdsDisplacesOnlyTheHighestAndThoseAreReportedAsUnknown() throws IOException {
        long highest = (1L << 40) + ExpiredClients.CLIENTS_MAX - 1;
        outage(0);
        useAndExpire(42);
        for (long id = 1L << 40; id <= highest; id++) {
            useAndExpire(id);
        }

        Driver restored = new Driver(Driver.restored(new Counters.InTree(), driver.snapshot()));
        restored.advance(TIMEOUT + 1);

        assertThat(restored.tryOpen(42)).returns(1L, Outcome::number).returns(0L, Outcome::detail);
        assertThat(restored.tryOpen(43)).returns(0L, Outcome::number).returns(0L, Outcome::detail);
        assertThat(restored.tryOpen(highest - 1)).returns(1L, Outcome::number).returns(0L, Outcome::detail);
        assertThat(restored.tryOpen(highest).detail()).isEqualTo(Outcome.MAY_BE_FORGOTTEN);
        // A process that only looks must not make the id appear new to the next one.
        assertThat(restored.tryOpen(highest).detail()).isEqualTo(Outcome.MAY_BE_FORGOTTEN);
    }

    @Test
    void forgettingCoversTheIdsThatHaveExpiredBeforeAndLastsThroughASnapshot() throws IOException {
        outage(0);
        useAndExpire(1);
        driver.execute(new Batches().add(new Input.ChangeExpiredIds(ExpiredIds.FORGOTTEN)));
        Driver restored = new Driver(Driver.restored(new Counters.InTree(), driver.snapshot()));
        restored.advance(2 * TIMEOUT);

        assertThat(restored.tryOpen(1).number()).isZero();
        restored.submit(2, restored.open(2), 1, INPUT);
        restored.advance(TIMEOUT + 1);
        assertThat(restored.tryOpen(2)).returns(0L, Outcome::number).returns(0L, Outcome::detail);
    }

    private void useAndExpire(long clientId) {
        driver.submit(clientId, driver.open(clientId), 1, INPUT);
        driver.advance(TIMEOUT + 1);
    }

    private void outage(long nanos) {
        driver.advance(nanos);
        driver.execute(new Batches().add(new Input.Downtime(nanos)));
    }
}
