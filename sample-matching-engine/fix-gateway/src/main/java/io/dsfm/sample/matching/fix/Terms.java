package io.dsfm.sample.matching.fix;

import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.OrderType;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.TimeInForce;
import java.io.Serializable;

/**
 * What an order asks for, in the engine's units.
 *
 * @param priceTicks the limit, or {@link #MARKET}
 * @param totalLots includes the filled lots
 */
record Terms(Instrument instrument, Side side, TimeInForce timeInForce, long priceTicks, long totalLots)
        implements Serializable {

    static final long MARKET = 0;

    NewOrder toCommand(long orderId) {
        OrderType type = priceTicks == MARKET ? OrderType.MARKET : OrderType.LIMIT;
        return new NewOrder(instrument.id(), orderId, side, type, timeInForce, priceTicks, totalLots);
    }

    Terms with(long newPriceTicks, long newTotalLots) {
        return new Terms(instrument, side, timeInForce, newPriceTicks, newTotalLots);
    }
}
