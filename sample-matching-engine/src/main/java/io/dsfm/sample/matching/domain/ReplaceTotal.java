package io.dsfm.sample.matching.domain;

/**
 * Changes the price or total quantity of one of the sender's resting orders, as a FIX cancel/replace request does.
 *
 * @param priceTicks the new price, 1 to {@link Limits#MAX_PRICE_TICKS}
 * @param totalLots the new quantity, including what has been filled; if no more than that, the order ends
 */
public record ReplaceTotal(long orderId, long priceTicks, long totalLots) implements Command {

    @Override
    public byte[] encode() {
        byte[] bytes = new Replace(orderId, priceTicks, totalLots).encode();
        bytes[0] = CommandType.REPLACE_TOTAL.code();
        return bytes;
    }
}
