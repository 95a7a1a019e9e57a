package io.dsfm.sample.matching.domain;

/**
 * Submits an order.
 *
 * @param orderId a positive client-assigned id, unique among the client's open orders
 * @param priceTicks 1 to {@link Limits#MAX_PRICE_TICKS}, or {@link #NO_PRICE} for market and stop market orders
 * @param quantityLots 1 to {@link Limits#MAX_QUANTITY_LOTS}
 * @param stopPriceTicks the trigger price of a stop or stop-limit order, otherwise {@link #NO_PRICE}
 * @param displayLots the peak size of an iceberg order, otherwise {@link #DISPLAY_ALL}
 * @param deadlineNanos the expiry time of a good-till-time order, in log time; otherwise {@link #NO_DEADLINE}
 * @param selfTrade the self-trade prevention mode
 */
public record NewOrder(
        int symbolId,
        long orderId,
        Side side,
        OrderType type,
        TimeInForce timeInForce,
        long priceTicks,
        long quantityLots,
        long stopPriceTicks,
        long displayLots,
        long deadlineNanos,
        SelfTrade selfTrade)
        implements Command {

    public static final long NO_PRICE = 0;

    /** The {@code displayLots} of a fully displayed order. */
    public static final long DISPLAY_ALL = 0;

    public static final long NO_DEADLINE = 0;

    /** The length of the long form of the message. */
    public static final int LONG_SIZE_BYTES = 64;

    /** Creates a short-form order: no stop price, fully displayed, no deadline, self-trades allowed. */
    public NewOrder(
            int symbolId,
            long orderId,
            Side side,
            OrderType type,
            TimeInForce timeInForce,
            long priceTicks,
            long quantityLots) {
        this(
                symbolId,
                orderId,
                side,
                type,
                timeInForce,
                priceTicks,
                quantityLots,
                NO_PRICE,
                DISPLAY_ALL,
                NO_DEADLINE,
                SelfTrade.ALLOWED);
    }

    /** A limit order that may rest. */
    public static NewOrder limit(int symbolId, long orderId, Side side, long quantityLots, long priceTicks) {
        return new NewOrder(symbolId, orderId, side, OrderType.LIMIT, TimeInForce.DAY, priceTicks, quantityLots);
    }

    /** An immediate-or-cancel limit order. */
    public static NewOrder ioc(int symbolId, long orderId, Side side, long quantityLots, long priceTicks) {
        return new NewOrder(symbolId, orderId, side, OrderType.LIMIT, TimeInForce.IOC, priceTicks, quantityLots);
    }

    /** A fill-or-kill limit order. */
    public static NewOrder fok(int symbolId, long orderId, Side side, long quantityLots, long priceTicks) {
        return new NewOrder(symbolId, orderId, side, OrderType.LIMIT, TimeInForce.FOK, priceTicks, quantityLots);
    }

    /** A limit order that is rejected if it would take liquidity. */
    public static NewOrder postOnly(int symbolId, long orderId, Side side, long quantityLots, long priceTicks) {
        return new NewOrder(symbolId, orderId, side, OrderType.POST_ONLY, TimeInForce.DAY, priceTicks, quantityLots);
    }

    public static NewOrder market(int symbolId, long orderId, Side side, long quantityLots) {
        return new NewOrder(symbolId, orderId, side, OrderType.MARKET, TimeInForce.IOC, NO_PRICE, quantityLots);
    }

    /** A stop market order. */
    public static NewOrder stop(int symbolId, long orderId, Side side, long quantityLots, long stopPriceTicks) {
        return new NewOrder(symbolId, orderId, side, OrderType.STOP, TimeInForce.DAY, NO_PRICE, quantityLots)
                .withStopPrice(stopPriceTicks);
    }

    public NewOrder withType(OrderType newType, long newStopPriceTicks) {
        return copy(newType, timeInForce, newStopPriceTicks, displayLots, deadlineNanos, selfTrade);
    }

    public NewOrder withStopPrice(long newStopPriceTicks) {
        return withType(type, newStopPriceTicks);
    }

    /** Returns a copy that is an iceberg order with the given peak size. */
    public NewOrder withDisplay(long newDisplayLots) {
        return copy(type, timeInForce, stopPriceTicks, newDisplayLots, deadlineNanos, selfTrade);
    }

    public NewOrder withTimeInForce(TimeInForce newTimeInForce, long newDeadlineNanos) {
        return copy(type, newTimeInForce, stopPriceTicks, displayLots, newDeadlineNanos, selfTrade);
    }

    /** Returns a good-till-time copy with the given deadline. */
    public NewOrder until(long newDeadlineNanos) {
        return withTimeInForce(TimeInForce.GTT, newDeadlineNanos);
    }

    public NewOrder withSelfTrade(SelfTrade newSelfTrade) {
        return copy(type, timeInForce, stopPriceTicks, displayLots, deadlineNanos, newSelfTrade);
    }

    private NewOrder copy(OrderType kind, TimeInForce time, long stop, long peak, long deadline, SelfTrade mode) {
        return new NewOrder(symbolId, orderId, side, kind, time, priceTicks, quantityLots, stop, peak, deadline, mode);
    }

    /** Whether the order needs the long form of the message. */
    public boolean isLong() {
        return stopPriceTicks != NO_PRICE
                || displayLots != DISPLAY_ALL
                || deadlineNanos != NO_DEADLINE
                || selfTrade != SelfTrade.ALLOWED;
    }

    /** Encodes the short form if possible, otherwise the long form. */
    @Override
    public byte[] encode() {
        byte[] bytes = new byte[isLong() ? LONG_SIZE_BYTES : CommandType.NEW_ORDER.sizeBytes()];
        bytes[0] = CommandType.NEW_ORDER.code();
        bytes[1] = side.code();
        bytes[2] = type.code();
        bytes[3] = timeInForce.code();
        BigEndian.putInt(bytes, 4, symbolId);
        BigEndian.putLong(bytes, 8, orderId);
        BigEndian.putLong(bytes, 16, priceTicks);
        BigEndian.putLong(bytes, 24, quantityLots);
        if (bytes.length == LONG_SIZE_BYTES) {
            BigEndian.putLong(bytes, 32, stopPriceTicks);
            BigEndian.putLong(bytes, 40, displayLots);
            BigEndian.putLong(bytes, 48, deadlineNanos);
            bytes[56] = selfTrade.code();
        }
        return bytes;
    }
}
