package io.dsfm.service.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dsfm.service.Code;
import io.dsfm.service.Keys;
import io.dsfm.service.Rejection;
import io.dsfm.service.Row;
import io.dsfm.service.Table;
import io.dsfm.service.fixture.Account;
import io.dsfm.service.fixture.HoldExpired;
import io.dsfm.service.fixture.Ledger;
import io.dsfm.service.fixture.OpenReply;
import io.dsfm.service.fixture.OpenRequest;
import io.dsfm.service.fixture.Transferred;
import io.dsfm.service.testkit.OrderDesk.Order;
import io.dsfm.service.testkit.OrderDesk.Receipt;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ServiceTesterTest {

    private final ServiceTester ledger = ServiceTester.of(Ledger.class);
    private final Table<Long, Account> accounts = ledger.table("accounts", Keys.LONG, Account.getDefaultInstance());

    @BeforeEach
    void openTwoAccounts() {
        OpenReply first = ledger.call(
                "Open", OpenRequest.newBuilder().setOwner("ann").setCents(500).build());
        OpenReply second = ledger.call("Open", "{\"owner\": \"bob\"}");
        assertThat(second.getId()).isEqualTo(first.getId() + 1);
    }

    @AfterEach
    void close() {
        ledger.close();
    }

    @Test
    void showsTheEventsAndRowsOfACommand() {
        ledger.call("Transfer", "{\"from\": 1, \"to\": 2, \"cents\": 200}");

        assertThat(ledger.call("GetAccount", "{\"id\": 2}", Account.class).getCents())
                .isEqualTo(200);
        assertThat(ledger.events())
                .containsExactly(Transferred.newBuilder()
                        .setFrom(1)
                        .setTo(2)
                        .setCents(200)
                        .build());
        assertThat(accounts.scan().stream().map(Row::value).map(Account::getCents))
                .containsExactly(300L, 200L);
        assertThatIllegalStateException().isThrownBy(() -> accounts.delete(1L));
    }

    @Test
    void throwsARejectionThatShowsTheCaller() {
        assertThatThrownBy(() -> ledger.call("Transfer", "{\"from\": 1, \"to\": 9, \"cents\": 200}"))
                .isInstanceOfSatisfying(
                        Rejection.class, e -> assertThat(e.code()).isEqualTo(Code.NOT_FOUND))
                .hasStackTraceContaining("throwsARejectionThatShowsTheCaller");
        assertThat(accounts.get(1L).getCents()).isEqualTo(500);
    }

    @Test
    void firesTimersInOrderOfDeadlineAfterARestart() {
        ledger.call("Hold", "{\"account\": 1, \"cents\": 100, \"seconds\": 60}");
        ledger.call("Hold", "{\"account\": 1, \"cents\": 100, \"seconds\": 59}");
        ledger.call("Hold", "{\"account\": 1, \"cents\": 100, \"seconds\": 1}");
        ledger.call("Release", "{\"hold\": 5}");

        assertThat(ledger.restart()
                        .advance(Duration.ofSeconds(59).minusNanos(1))
                        .events())
                .isEmpty();
        assertThat(ledger.pendingTimers()).isEqualTo(2);
        ledger.advance(Duration.ofSeconds(1).plusNanos(1));

        assertThat(ledger.events(HoldExpired.class))
                .extracting(HoldExpired::getHold)
                .containsExactly(4L, 3L);
        assertThat(accounts.get(1L).getCents()).isEqualTo(500);
        assertThat(ledger.now()).isEqualTo(Instant.parse("2024-01-01T00:01:00Z"));
    }

    @Test
    void namesMistakesInTheTest() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ledger.call("open", "{}"))
                .withMessageContaining("[Open, Transfer");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ledger.call("Open", Account.getDefaultInstance()))
                .withMessageContaining("accepted: fixture.OpenRequest");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ledger.call("Open", "{\"ownr\": 1}"))
                .withMessageContaining("ownr");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ledger.table("acounts", Keys.LONG, Account.getDefaultInstance()))
                .withMessageContaining("acounts");
        assertThatIllegalArgumentException().isThrownBy(() -> ledger.advance(Duration.ofNanos(-1)));
        assertThatIllegalArgumentException().isThrownBy(() -> ledger.advance(Duration.ofDays(365_000)));
        assertThatIllegalArgumentException().isThrownBy(() -> ledger.clientId(0));
        assertThatIllegalArgumentException().isThrownBy(() -> ledger.upgrade(Desks.Plain.class));
    }

    @Test
    void failsWithTheExceptionOfACommandQueryOrTimer() {
        try (ServiceTester dividing = ServiceTester.of(Desks.Dividing.class);
                ServiceTester querying = ServiceTester.of(Desks.FailingQuery.class)) {
            assertThatThrownBy(() -> dividing.call("Place", "{}"))
                    .isInstanceOf(AssertionError.class)
                    .cause()
                    .isInstanceOf(ArithmeticException.class)
                    .hasStackTraceContaining("Dividing.id");
            assertThat(dividing.pendingTimers()).isZero();

            dividing.call("Place", "{\"quantity\": 8888}");
            assertThatThrownBy(() -> dividing.advance(Duration.ofDays(1)))
                    .cause()
                    .hasMessage("in a timer");

            Receipt receipt = querying.call("Place", "{}");
            assertThatThrownBy(() -> querying.call("Find", receipt))
                    .isInstanceOf(AssertionError.class)
                    .hasCauseInstanceOf(IndexOutOfBoundsException.class);
        }
    }

    @Test
    void failsIfTimersNeverLetTimePass() {
        try (ServiceTester desk = ServiceTester.of(Desks.Dividing.class)) {
            desk.call("Place", "{\"quantity\": 7777}");

            assertThatThrownBy(() -> desk.advance(Duration.ofDays(2))).hasMessageContaining("already due");
        }
    }

    @Test
    void refusesAnUpgradeThatKeepsTheVersionNumberAndSoWouldSkipTheMigration() {
        try (ServiceTester desk = ServiceTester.of(Desks.Plain.class)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> desk.upgrade(Desks.Picky.class))
                    .withMessageContainingAll("version=1", "@Service");
        }
    }

    @Test
    void upgradesInBothDirectionsAndSurvivesARefusal() {
        try (ServiceTester desk = ServiceTester.of(Desks.Plain.class)) {
            Receipt receipt = desk.clientId(7).call("Place", "{}");
            assertThat(receipt.getId()).isEqualTo("order-7-1");

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> desk.upgrade(Desks.Rekeyed.class))
                    .withMessageContaining("orders");
            desk.upgrade(Desks.Migrating.class);

            assertThat(desk.call("Find", receipt, Order.class).getTicks()).isEqualTo(1);
            assertThat(desk.call("Place", "{}", Receipt.class).getId()).isEqualTo("order-v2-2");
            assertThat(desk.upgrade(Desks.Plain.class)
                            .call("Place", "{}", Receipt.class)
                            .getId())
                    .isEqualTo("order-7-3");
        }
    }
}
