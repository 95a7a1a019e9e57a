package io.dsfm.ratis.core.base.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.ratis.core.base.log.Batches;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.Owner;
import io.dsfm.ratis.core.base.log.Settings;
import io.dsfm.ratis.core.base.outcome.OutcomeKind;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** One caller can take neither the client id of another, nor all sessions. */
final class LockOutTest {

    private static final long TIMEOUT = 1_000;
    private static final int SESSIONS = 20;
    private static final Owner ANN = new Owner(1, 1);
    private static final Owner EVE = new Owner(2, 2);

    private Driver driver = new Driver().with(new Settings(TIMEOUT, SESSIONS, 10, 1_000, 1_000));
    private long correlationId;

    @Test
    void anExpiredIdKeepsItsOwnerEvenWithoutRequests() {
        enterFeatureLevel9();
        open(7, ANN);

        driver.advance(TIMEOUT + 1);

        assertThat(open(7, EVE)).isEqualTo(OutcomeKind.FOREIGN_CLIENT);
        assertThat(open(7, ANN)).isEqualTo(OutcomeKind.SESSION_OPENED);
    }

    @Test
    void aFloodOfLowerIdsDisplacesOnlyItsOwn() throws IOException {
        long ofAnn = 1L << 40;
        enterFeatureLevel9();
        open(ofAnn, ANN);
        for (long id = 1; id <= ExpiredClients.CLIENTS_MAX + 1; id++) {
            driver.advance(TIMEOUT + 1);
            open(id, EVE);
        }

        driver = new Driver(Driver.restored(new Counters.InTree(), driver.snapshot()));
        driver.advance(TIMEOUT + 1);

        assertThat(open(ofAnn, EVE)).isEqualTo(OutcomeKind.FOREIGN_CLIENT);
    }

    @Test
    void theLastSessionsAreReservedForOtherCallersButATakeoverNeedsNone() {
        enterFeatureLevel9();
        for (long id = 1; id <= 18; id++) {
            assertThat(open(id, EVE)).isEqualTo(OutcomeKind.SESSION_OPENED);
        }

        assertThat(open(19, EVE)).isEqualTo(OutcomeKind.SESSIONS_FULL);
        assertThat(open(1, EVE)).isEqualTo(OutcomeKind.SESSION_OPENED);
        assertThat(open(19, ANN)).isEqualTo(OutcomeKind.SESSION_OPENED);
    }

    @Test
    void anEarlierLogReplaysWithoutEitherRule() {
        open(1, ANN);
        driver.advance(TIMEOUT + 1);

        for (long id = 1; id <= SESSIONS; id++) {
            assertThat(open(id, EVE)).isEqualTo(OutcomeKind.SESSION_OPENED);
        }
    }

    private void enterFeatureLevel9() {
        driver.execute(new Batches().add(new Input.Downtime(0)));
    }

    private OutcomeKind open(long clientId, Owner owner) {
        correlationId++;
        return driver.execute(new Batches().add(new Input.OpenSession(clientId, correlationId, owner)))
                .get(0)
                .kind();
    }
}
