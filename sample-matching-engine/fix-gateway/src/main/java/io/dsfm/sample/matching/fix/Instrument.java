package io.dsfm.sample.matching.fix;

import java.io.Serializable;
import java.math.BigDecimal;
import java.math.RoundingMode;

/** A FIX symbol, the engine's id for it, and the price of one tick. */
record Instrument(String symbol, int id, BigDecimal tickSize) implements Serializable {

    private static final int EXTRA_DIGITS_OF_AVERAGE = 6;

    BigDecimal price(long ticks) {
        return tickSize.multiply(BigDecimal.valueOf(ticks));
    }

    BigDecimal average(BigDecimal amount, long lots) {
        return amount.divide(
                BigDecimal.valueOf(lots), tickSize.scale() + EXTRA_DIGITS_OF_AVERAGE, RoundingMode.HALF_EVEN);
    }
}
