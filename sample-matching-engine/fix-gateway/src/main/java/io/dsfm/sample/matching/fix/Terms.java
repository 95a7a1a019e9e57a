package io.dsfm.sample.matching.fix;

import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.OrderType;
import io.dsfm.sample.matching.domain.SelfTrade;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.TimeInForce;
import java.io.Serializable;

/** What an order asks for, in the engine's units. The total quantity includes the filled lots. */
record Terms(
        Instrument instrument,
        Side side,
        OrderType type,
        TimeInForce timeInForce,
        long priceTicks,
        long totalLots,
        long stopTicks,
        long displayLots,
        long deadlineNanos)
        implements Serializable {

    NewOrder toCommand(long orderId) {
        return new NewOrder(
                instrument.id(),
                orderId,
                side,
                type,
                timeInForce,
                priceTicks,
                totalLots,
                stopTicks,
                displayLots,
                deadlineNanos,
                SelfTrade.ALLOWED);
    }

    Terms with(long newPriceTicks, long newTotalLots) {
        return new Terms(
                instrument,
                side,
                type,
                timeInForce,
                newPriceTicks,
                newTotalLots,
                stopTicks,
                displayLots,
                deadlineNanos);
    }
}
