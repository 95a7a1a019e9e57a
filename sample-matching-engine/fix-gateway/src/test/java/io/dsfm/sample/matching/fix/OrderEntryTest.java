package io.dsfm.sample.matching.fix;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.sample.matching.domain.CancelReason;
import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.OrderType;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.TimeInForce;
import io.dsfm.sample.matching.fix.Request.Kind;
import io.dsfm.sample.matching.fix.Trader.Pending;
import java.math.BigDecimal;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The cases that real processes rarely produce. {@code FixGatewayIT} in the system tests has the others. */
final class OrderEntryTest {

    private static final Terms TERMS = new Terms(
            new Instrument("S", 1, BigDecimal.ONE), Side.BUY, OrderType.LIMIT, TimeInForce.DAY, 5, 10, 0, 0, 0);

    private final Trader trader = new Trader("ann", new Ids(1));

    @BeforeEach
    void logOn() {
        trader.onLogon(true);
    }

    @Test
    void aRefusedOrderIsRejectedAndALateRefusalIsIgnored() {
        trader.onRequest(request(Kind.NEW, "refused", "", 0, false));
        refuse(onlyCommand());
        trader.onRequest(request(Kind.NEW, "executed", "", 0, false));
        Pending executed = onlyCommand();
        accept(executed);
        trader.onRequest(request(Kind.CANCEL, "cancel", "executed", 0, false));

        refuse(executed);

        assertThat(reports()).hasSize(2).first().asString().contains(" 11=refused ", " 150=8 ");
        assertThat(onlyCommand().request().kind()).isEqualTo(Kind.CANCEL);
    }

    @Test
    void aRefusedMassCancelIsRepeatedAndHoldsBackLaterOrders() {
        trader.onRequest(request(Kind.NEW, "before", "", 0, false));
        Pending before = onlyCommand();
        accept(before);
        trader.onDisconnect();
        trader.onLogon(true);
        trader.onRequest(request(Kind.NEW, "after", "", 0, false));
        Pending refused = onlyCommand();

        refuse(refused);

        assertThat(onlyCommand().request().kind()).isEqualTo(Kind.CANCEL_ALL);
        assertThat(onlyCommand().number()).isGreaterThan(refused.number());
        OrderKey key = new OrderKey(-1, before.orderId());
        trader.onEvent(key.orderId(), new Event.Cancelled(key, 10, 0, 1, Side.BUY, CancelReason.MASS_CANCEL), 1);
        assertThat(onlyCommand().request().clOrdId()).isEqualTo("after");
    }

    @Test
    void anOrderThatIsReadAfterItsDisconnectIsCancelledToo() {
        trader.onDisconnect();

        trader.onRequest(request(Kind.NEW, "late", "", 0, false));

        assertThat(trader.inFlight())
                .extracting(pending -> pending.request().kind())
                .containsExactlyInAnyOrder(Kind.NEW, Kind.CANCEL_ALL);
    }

    @Test
    void keepsTheClOrdIdOfAnOpenOrderAndRejectsACopyThatIsTooOldToCheck() {
        trader.onRequest(request(Kind.NEW, "open", "", 0, false));
        accept(onlyCommand());
        for (int i = 0; i < ClOrdIds.KEPT + 10; i++) {
            trader.onRequest(request(Kind.CANCEL, "id" + i, "unknown", i, false));
        }

        trader.onRequest(request(Kind.NEW, "id0", "", 0, true));
        trader.onRequest(request(Kind.CANCEL, "cancel", "open", ClOrdIds.KEPT, false));

        assertThat(onlyCommand().request().clOrdId()).isEqualTo("cancel");
    }

    private Pending onlyCommand() {
        assertThat(trader.inFlight()).hasSize(1);
        return trader.inFlight().iterator().next();
    }

    private void accept(Pending order) {
        trader.onEvent(order.orderId(), new Event.Accepted(-1, TERMS.toCommand(order.orderId())), 1);
    }

    private void refuse(Pending command) {
        trader.onRefused(command.orderId(), command.number(), "no room");
    }

    private List<String> reports() {
        return trader.outbox.sendable(100).stream()
                .map(report -> report.replace('\001', ' '))
                .toList();
    }

    private static Request request(Kind kind, String clOrdId, String original, long millis, boolean isCopy) {
        Terms terms = kind == Kind.NEW ? TERMS : null;
        return new Request(kind, clOrdId, original, "", "S", '1', "", "", millis, isCopy, terms, null);
    }
}
