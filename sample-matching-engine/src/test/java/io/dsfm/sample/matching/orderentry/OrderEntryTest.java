package io.dsfm.sample.matching.orderentry;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.sample.matching.domain.Cancel;
import io.dsfm.sample.matching.domain.CommandType;
import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.EventType;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.RejectCode;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.TimeInForce;
import io.dsfm.sample.matching.harness.Engine;
import io.dsfm.sample.matching.harness.Result;
import io.dsfm.sample.matching.orderentry.Outcome.Status;
import io.dsfm.sample.matching.orderentry.Request.Kind;
import io.dsfm.sample.matching.tree.TreeProvider;
import io.dsfm.statemachine.StateMachine;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rules that real processes rarely reach. The system tests of the FIX gateway have the others. */
final class OrderEntryTest {

    private static final long SECOND = TestGateway.SECOND;

    private final Engine engine = TestGateway.venue(new TreeProvider().create());
    private final TestGateway gateway = new TestGateway(engine, "gateway");

    @BeforeEach
    void attach() {
        gateway.claim("first", 1, true);
        gateway.step("ann", new Step.Attach());
        gateway.step("bob", new Step.Attach());
    }

    @Test
    void anOutageOfTheGroupDoesNotEndALease() {
        TestGateway standby = new TestGateway(engine, "gateway");

        engine.fireAll(3_600 * SECOND);

        assertThat(standby.claim("second", 2, true)).isEqualTo(Status.HELD);
        assertThat(gateway.renew()).isEqualTo(Status.DONE);
    }

    @Test
    void aStandbyFencesASilentGatewayAfterThreeSeconds() {
        TestGateway standby = new TestGateway(engine, "gateway");
        passHalfSeconds(5);
        assertThat(standby.claim("second", 2, true)).isEqualTo(Status.HELD);

        passHalfSeconds(1);

        assertThat(standby.claim("second", 2, true)).isEqualTo(Status.DONE);
        assertThat(gateway.step("ann", buy("late"))).isEqualTo(Status.FENCED);
        assertThat(gateway.renew()).isEqualTo(Status.FENCED);
        assertThat(gateway.claim("first", 3, true)).isEqualTo(Status.HELD);
        assertThat(gateway.reports("ann")).isEmpty();
    }

    @Test
    void aGatewayWithAnotherNameGetsATraderOnlyFromADeadOne() {
        TestGateway other = new TestGateway(engine, "other");
        other.claim("second", 2, true);
        assertThat(other.step("ann", new Step.Attach())).isEqualTo(Status.HELD);

        passHalfSeconds(6);

        assertThat(other.step("ann", new Step.Attach())).isEqualTo(Status.DONE);
        assertThat(gateway.renew()).isEqualTo(Status.FENCED);
    }

    @Test
    void aStepWaitsForTheOneBeforeItAndRunsOnce() {
        byte[] first = gateway.next("ann", buy("first"));
        byte[] second = gateway.next("ann", buy("second"));

        List<Status> statuses = Stream.of(second, first, first, second)
                .map(input -> TestGateway.outcomeOf(engine.as("ann").execute(1, input))
                        .status())
                .toList();

        assertThat(statuses).containsExactly(Status.OUT_OF_ORDER, Status.DONE, Status.DONE, Status.DONE);
        assertThat(gateway.reports("ann")).hasSize(2).first().asString().contains(" 11=first ");
    }

    @Test
    void keepsAReportUntilItIsConfirmedAndShowsItOnlyToItsTrader() {
        gateway.step("ann", buy("a"));
        gateway.step("bob", TestGateway.order("b", Side.SELL, 4, 20));

        gateway.step("ann", new Step.Confirm(1));

        assertThat(gateway.reports("ann"))
                .singleElement()
                .asString()
                .contains(" 150=F ", " 31=10 ", " 1=desk ", " 59=0 ");
        assertThat(gateway.reports("eve")).isEmpty();
    }

    @Test
    void keepsTheClOrdIdOfAnOpenOrderAndFreesOldOnes() {
        gateway.step("ann", buy("open"));
        for (int i = 0; i < ClOrdIds.KEPT + 10; i++) {
            gateway.step("ann", TestGateway.change(Kind.CANCEL, "id" + i, "unknown"));
        }

        assertThat(gateway.ask("ann", buy("id20"))).contains(" 103=6 ");
        assertThat(gateway.ask("ann", buy("id0"))).contains(" 150=0 ");
        assertThat(gateway.ask("ann", TestGateway.change(Kind.CANCEL, "cancel", "open")))
                .contains(" 150=4 ");
    }

    @Test
    void aDayEndsItsOrdersWithoutAGatewayAndFreesTheirIds() {
        gateway.step("ann", buy("older"));
        gateway.step("ann", new Step.Day(0, 10 * SECOND));
        gateway.step("ann", buy("a"));

        engine.fireAll(10 * SECOND);

        assertThat(gateway.reports("ann")).last().asString().contains(" 150=C ", " 39=C ", " 11=a ");
        assertThat(gateway.ask("ann", buy("late"))).contains(" 150=8 ", " 103=2 ");
        assertThat(gateway.ask("ann", new Step.Day(11 * SECOND, 20 * SECOND))).contains(" 150=4 ", " 11=older ");
        assertThat(gateway.ask("ann", buy("a"))).contains(" 150=0 ");
        assertThat(gateway.ask("ann", buy("a"))).contains(" 103=6 ");
    }

    @Test
    void aTickChangesOnlyWhileTheBookIsEmpty() {
        gateway.step("ann", buy("a"));
        assertThat(gateway.ask("bob", withTick("refused", "1"))).contains(" 150=8 ", "another tick size");

        gateway.step("ann", TestGateway.change(Kind.CANCEL, "cancel", "a"));

        assertThat(gateway.ask("bob", withTick("accepted", "1"))).contains(" 150=0 ", " 44=20 ");
    }

    @Test
    void onlyAnOperatorBarsATraderWhichThenPlacesNothingByAnyRoute() {
        gateway.step("ann", buy("a"));
        assertThat(gateway.submit("bob", new EntryInput.Bar("ann", true))).isEqualTo(Status.NOT_PERMITTED);

        engine.as(TestGateway.OPERATOR).submit(1, "bar ann");

        assertThat(gateway.reports("ann")).last().asString().contains(" 150=4 ", " 11=a ");
        assertThat(gateway.ask("ann", buy("b"))).contains(" 150=8 ", "barred");
        Result direct = engine.as("ann").submit(1, "buy 1 7 1@20");
        assertThat(direct.reply().code()).isEqualTo(RejectCode.BARRED);
        assertThat(direct.events())
                .containsExactly(new Event.Rejected(new OrderKey(-1, 7), 1, CommandType.NEW_ORDER, RejectCode.BARRED));
        engine.as(TestGateway.OPERATOR).submit(1, "unbar ann");
        assertThat(gateway.ask("ann", buy("c"))).contains(" 150=0 ");
    }

    @Test
    void aWithdrawnCancelStillRuns() {
        gateway.step("ann", buy("a"));

        assertThat(gateway.ask("ann", withdrawn(Kind.NEW, "b", ""))).contains(" 150=8 ");
        assertThat(gateway.ask("ann", withdrawn(Kind.REPLACE, "c", "a"))).contains(" 35=9 ", " 39=0 ");
        assertThat(gateway.ask("ann", withdrawn(Kind.CANCEL, "d", "a"))).contains(" 150=4 ");
    }

    @Test
    void aCancelThatOvertakesTheReportsOfAMassCancelFindsTheOrderCancelledOnce() {
        int orders = Limits.MAX_CANCELS_PER_INPUT + 1;
        gateway.step("ann", new Step.Logon(true));
        IntStream.range(0, orders).forEach(i -> gateway.step("ann", buy("id" + i)));
        assertThat(gateway.execute("ann", new Step.Disconnect()).events(Event.FixReport.class))
                .hasSize(Limits.MAX_REPORTS_PER_INPUT);

        String reject = gateway.ask("ann", TestGateway.change(Kind.CANCEL, "cancel", "id" + (orders - 1)));
        engine.fireAll(engine.nowNanos());

        assertThat(reject).contains(" 35=9 ", " 39=4 ", " 102=0 ");
        assertThat(gateway.view("ann", 0).reportsEnd()).isEqualTo(2L * orders + 1);
    }

    @Test
    void refusesATraderWhoseOrdersItDoesNotKnowUntilTheyAreImportedWithEveryFill() {
        engine.as("old").submit(1, "buy 1 7 10@20");
        Request placed = TestGateway.request(Kind.NEW, "a", "", Side.BUY, 10, 20);
        var order = new OrderState(7, placed.labels(), "a", '0', placed.terms(), 0, BigDecimal.ZERO, 1, 0);
        assertThat(gateway.step("old", new Step.Attach())).isEqualTo(Status.UNKNOWN_ORDERS);
        gateway.step("old", new Step.StartImport(5));
        gateway.step("old", new Step.ImportName("a", order));
        byte[] fill = gateway.execute("bob", TestGateway.order("b", Side.SELL, 4, 20)).given().events().stream()
                .filter(event -> event.type() == EventType.OWN_FILL.code() && OrderEvents.orderIdOf(event.bytes()) == 7)
                .findFirst()
                .orElseThrow()
                .bytes();

        assertThat(gateway.step("old", new Step.FinishImport())).isEqualTo(Status.UNKNOWN_ORDERS);
        gateway.step("old", new Step.ImportEvent(2, EventType.OWN_FILL.code(), fill));

        assertThat(gateway.step("old", new Step.FinishImport())).isEqualTo(Status.DONE);
        assertThat(gateway.step("old", new Step.StartImport(5))).isEqualTo(Status.IMPORTED);
        assertThat(gateway.reports("old")).singleElement().asString().contains(" 150=F ", " 151=6 ");
    }

    @Test
    void version4KnowsNoOrderEntryAndAnUnusedVersion5HasItsState() {
        StateMachine old = new TreeProvider().create();
        old.onActiveVersion(4);
        Engine version4 = TestGateway.venue(old);
        Engine version5 = TestGateway.venue(new TreeProvider().create());

        assertThat(version4.as("gateway")
                        .execute(1, new EntryInput.Claim("a", 1, true).encode())
                        .reply()
                        .code())
                .isEqualTo(RejectCode.UNKNOWN_CODE);
        assertThat(version5.snapshot()).isEqualTo(version4.snapshot());
        assertThat(version5.digest()).isEqualTo(version4.digest());
    }

    private void passHalfSeconds(int count) {
        for (int i = 0; i < count; i++) {
            engine.as("").executeAt(1, engine.nowNanos() + SECOND / 2, new Cancel(0, 0).encode());
            engine.fireAll(engine.nowNanos());
        }
    }

    private static Step buy(String clOrdId) {
        return TestGateway.order(clOrdId, Side.BUY, 10, 20);
    }

    private static Step withdrawn(Kind kind, String clOrdId, String original) {
        return new Step.Execute(TestGateway.request(kind, clOrdId, original, Side.BUY, 9, 20), 1, 1, true);
    }

    private static Step withTick(String clOrdId, String tick) {
        Terms terms = new Terms(new Instrument("S", 1, new BigDecimal(tick)), Side.SELL, TimeInForce.DAY, 20, 1);
        Request request = new Request(Kind.NEW, clOrdId, "", "", new Labels("S", "2", "", "0"), "", false, terms, null);
        return new Step.Execute(request, 1, 1, false);
    }
}
