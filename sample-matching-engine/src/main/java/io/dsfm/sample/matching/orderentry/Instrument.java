package io.dsfm.sample.matching.orderentry;

import java.math.BigDecimal;
import java.math.RoundingMode;

/** A FIX symbol, the engine's id for it, and the price of one tick. */
public record Instrument(String symbol, int id, BigDecimal tickSize) {

    public static final int MAX_TICK_CHARS = 40;

    private static final int EXTRA_DIGITS_OF_AVERAGE = 6;

    public Instrument {
        FixText.requireValue(symbol);
        tickSize = tickSize.stripTrailingZeros();
        Decoder.require(tickSize.signum() > 0 && tickSize.toPlainString().length() <= MAX_TICK_CHARS, "tickSize");
    }

    BigDecimal price(long ticks) {
        return tickSize.multiply(BigDecimal.valueOf(ticks));
    }

    BigDecimal average(BigDecimal amount, long lots) {
        return amount.divide(
                BigDecimal.valueOf(lots), tickSize.scale() + EXTRA_DIGITS_OF_AVERAGE, RoundingMode.HALF_EVEN);
    }
}
