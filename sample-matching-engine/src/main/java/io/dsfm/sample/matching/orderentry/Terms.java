package io.dsfm.sample.matching.orderentry;

import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.OrderType;
import io.dsfm.sample.matching.domain.SelfTrade;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.TimeInForce;
import org.jspecify.annotations.Nullable;

/**
 * What an order asks for, in the engine's units.
 *
 * @param priceTicks the limit, or {@link #MARKET}
 * @param totalLots includes the filled lots
 */
public record Terms(Instrument instrument, Side side, TimeInForce timeInForce, long priceTicks, long totalLots) {

    public static final long MARKET = 0;

    /** A Day order with a deadline is a good-till-time order, so the engine ends it even if no gateway runs. */
    NewOrder toCommand(long orderId, long deadlineNanos) {
        return new NewOrder(
                instrument.id(),
                orderId,
                side,
                priceTicks == MARKET ? OrderType.MARKET : OrderType.LIMIT,
                deadlineNanos == NewOrder.NO_DEADLINE ? timeInForce : TimeInForce.GTT,
                priceTicks,
                totalLots,
                NewOrder.NO_PRICE,
                NewOrder.DISPLAY_ALL,
                deadlineNanos,
                SelfTrade.ALLOWED);
    }

    Terms with(long newPriceTicks, long newTotalLots) {
        return new Terms(instrument, side, timeInForce, newPriceTicks, newTotalLots);
    }

    static void write(@Nullable Terms terms, Encoder out) {
        out.flag(terms != null);
        if (terms != null) {
            Instrument instrument = terms.instrument;
            out.text(instrument.symbol()).number(instrument.id()).decimal(instrument.tickSize());
            out.code(terms.side.code()).code(terms.timeInForce.code());
            out.number(terms.priceTicks).number(terms.totalLots);
        }
    }

    static @Nullable Terms read(Decoder in) {
        if (!in.flag()) {
            return null;
        }
        return new Terms(
                new Instrument(in.text(), (int) in.number(), in.decimal()),
                Decoder.known(Side.ofCode(in.code())),
                Decoder.known(TimeInForce.ofCode(in.code())),
                in.number(),
                in.number());
    }
}
