package io.dsfm.sample.matching.fix.legacy;

import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.TimeInForce;
import java.io.Serializable;

record Terms(Instrument instrument, Side side, TimeInForce timeInForce, long priceTicks, long totalLots)
        implements Serializable {

    io.dsfm.sample.matching.orderentry.Terms toCurrent() {
        var current = new io.dsfm.sample.matching.orderentry.Instrument(
                instrument.symbol(), instrument.id(), instrument.tickSize());
        return new io.dsfm.sample.matching.orderentry.Terms(current, side, timeInForce, priceTicks, totalLots);
    }

    String timeInForceCode() {
        return switch (timeInForce) {
            case IOC -> "3";
            case FOK -> "4";
            default -> "0";
        };
    }
}
