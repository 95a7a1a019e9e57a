package io.dsfm.sample.matching.domain;

/**
 * A summary of one symbol.
 *
 * @param statistics trade statistics; the touched range is not encoded, so it is 0 after decoding
 * @param bestBid {@link #NO_LEVEL} if there are no bids
 * @param bestAsk {@link #NO_LEVEL} if there are no asks
 * @param bids the number of resting buy orders
 * @param asks the number of resting sell orders
 * @param waitingBuys the number of untriggered buy stop orders, or {@link #WITHHELD}
 * @param waitingSells the number of untriggered sell stop orders, or {@link #WITHHELD}
 */
public record Report(
        int symbolId,
        String name,
        SymbolTerms terms,
        Statistics statistics,
        Level bestBid,
        Level bestAsk,
        int bids,
        int asks,
        int waitingBuys,
        int waitingSells)
        implements Answer {

    /** The best level of an empty side. */
    public static final Level NO_LEVEL = new Level(0, 0, 0);

    private static final int SIZE_BYTES = 160;

    Report withoutStops() {
        return new Report(symbolId, name, terms, statistics, bestBid, bestAsk, bids, asks, WITHHELD, WITHHELD);
    }

    @Override
    public byte[] encode() {
        byte[] bytes = new byte[SIZE_BYTES];
        bytes[0] = Query.Report.CODE;
        bytes[1] = terms.state().code();
        bytes[2] = terms.feed().code();
        bytes[3] = (byte) SymbolName.put(bytes, 8, name);
        BigEndian.putInt(bytes, 4, symbolId);
        BigEndian.putLong(bytes, 24, terms.stepTicks());
        BigEndian.putLong(bytes, 32, terms.lowestTicks());
        BigEndian.putLong(bytes, 40, terms.highestTicks());
        BigEndian.putLong(bytes, 48, statistics.firstTicks());
        BigEndian.putLong(bytes, 56, statistics.lastTicks());
        BigEndian.putLong(bytes, 64, statistics.highTicks());
        BigEndian.putLong(bytes, 72, statistics.lowTicks());
        BigEndian.putLong(bytes, 80, statistics.trades());
        BigEndian.putLong(bytes, 88, statistics.tradedLots());
        bestBid.put(bytes, 96);
        bestAsk.put(bytes, 120);
        BigEndian.putInt(bytes, 144, bids);
        BigEndian.putInt(bytes, 148, asks);
        BigEndian.putInt(bytes, 152, waitingBuys);
        BigEndian.putInt(bytes, 156, waitingSells);
        return bytes;
    }

    static Report decode(FieldReader fields) {
        fields.requireSize(SIZE_BYTES);
        SymbolTerms terms = new SymbolTerms(
                fields.known(SymbolState.ofCode(fields.code(1)), fields.code(1)),
                fields.known(Feed.ofCode(fields.code(2)), fields.code(2)),
                (int) fields.longAt(24),
                fields.longAt(32),
                fields.longAt(40));
        Statistics statistics = new Statistics(
                fields.longAt(48),
                fields.longAt(56),
                fields.longAt(64),
                fields.longAt(72),
                fields.longAt(80),
                fields.longAt(88),
                0,
                0);
        return new Report(
                fields.intAt(4),
                fields.nameAt(8, fields.code(3)),
                terms,
                statistics,
                level(fields, 96),
                level(fields, 120),
                fields.intAt(144),
                fields.intAt(148),
                fields.intAt(152),
                fields.intAt(156));
    }

    private static Level level(FieldReader fields, int offset) {
        return new Level(fields.longAt(offset), fields.longAt(offset + 8), fields.longAt(offset + 16));
    }
}
