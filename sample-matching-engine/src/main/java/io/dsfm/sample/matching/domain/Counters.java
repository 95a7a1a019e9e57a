package io.dsfm.sample.matching.domain;

/**
 * Engine-wide counters. Rejected commands are not counted, because a rejection does not change the state. Only
 * operators get them in full: for others, they leave out stop orders, and {@code placings} is {@link #WITHHELD}.
 *
 * @param restingOrders the current number of open orders, including waiting stop orders
 * @param placings how many times an order has joined the back of a queue; the last arrival number assigned
 */
public record Counters(
        int symbols, long restingOrders, long acceptedOrders, long trades, long tradedLots, long placings)
        implements Answer {

    private static final int SIZE_BYTES = 48;

    Counters withoutStops(long waitingOrders, long acceptedStops) {
        return new Counters(
                symbols, restingOrders - waitingOrders, acceptedOrders - acceptedStops, trades, tradedLots, WITHHELD);
    }

    @Override
    public byte[] encode() {
        byte[] bytes = new byte[SIZE_BYTES];
        bytes[0] = Query.Counts.CODE;
        BigEndian.putInt(bytes, 4, symbols);
        BigEndian.putLong(bytes, 8, restingOrders);
        BigEndian.putLong(bytes, 16, acceptedOrders);
        BigEndian.putLong(bytes, 24, trades);
        BigEndian.putLong(bytes, 32, tradedLots);
        BigEndian.putLong(bytes, 40, placings);
        return bytes;
    }

    static Counters decode(FieldReader fields) {
        fields.requireSize(SIZE_BYTES);
        return new Counters(
                fields.intAt(4),
                fields.longAt(8),
                fields.longAt(16),
                fields.longAt(24),
                fields.longAt(32),
                fields.longAt(40));
    }
}
