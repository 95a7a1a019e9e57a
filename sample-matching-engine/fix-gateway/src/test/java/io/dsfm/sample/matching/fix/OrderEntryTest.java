package io.dsfm.sample.matching.fix;

import static org.assertj.core.api.Assertions.assertThat;

import io.dsfm.sample.matching.domain.CancelReason;
import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.OrderKey;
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

    private static final Terms TERMS =
            new Terms(new Instrument("S", 1, BigDecimal.ONE), Side.BUY, TimeInForce.DAY, 5, 10);

    private final Trader trader = new Trader("ann", new Ids(1));

    @BeforeEach
    void logOn() {
        trader.onLogon(true);
    }

    @Test
    void aRefusedOrderIsRejectedAndALateRefusalIsIgnored() {
        trader.onRequest(request(Kind.NEW, "refused", ""));
        refuse(onlyCommand());
        trader.onRequest(request(Kind.NEW, "executed", ""));
        Pending executed = onlyCommand();
        accept(executed);
        trader.onRequest(request(Kind.CANCEL, "cancel", "executed"));

        refuse(executed);

        assertThat(reports()).hasSize(2).first().asString().contains(" 11=refused ", " 150=8 ");
        assertThat(onlyCommand().request().kind()).isEqualTo(Kind.CANCEL);
    }

    @Test
    void aRefusedMassCancelIsRepeatedAndHoldsBackLaterOrders() {
        trader.onRequest(request(Kind.NEW, "before", ""));
        Pending before = onlyCommand();
        accept(before);
        trader.onDisconnect();
        trader.onLogon(true);
        trader.onRequest(request(Kind.NEW, "after", ""));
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

        trader.onRequest(request(Kind.NEW, "late", ""));

        assertThat(trader.inFlight())
                .extracting(pending -> pending.request().kind())
                .containsExactlyInAnyOrder(Kind.NEW, Kind.CANCEL_ALL);
    }

    @Test
    void keepsTheClOrdIdOfAnOpenOrder() {
        trader.onRequest(request(Kind.NEW, "open", ""));
        accept(onlyCommand());
        for (int i = 0; i < ClOrdIds.KEPT + 10; i++) {
            trader.onRequest(request(Kind.CANCEL, "id" + i, "unknown"));
        }

        trader.onRequest(request(Kind.CANCEL, "cancel", "open"));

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

    private static Request request(Kind kind, String clOrdId, String original) {
        Terms terms = kind == Kind.NEW ? TERMS : null;
        return new Request(kind, clOrdId, original, "", "S", '1', "", false, terms, null);
    }
}
