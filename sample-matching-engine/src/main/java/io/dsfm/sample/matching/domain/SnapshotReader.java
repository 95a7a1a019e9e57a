package io.dsfm.sample.matching.domain;

import java.io.IOException;
import java.io.InputStream;

/**
 * Reads and validates a snapshot in the order in which {@link SnapshotWriter} wrote it. It checks every field, the
 * canonical order, the totals over symbols and orders, the uniqueness of arrival numbers, the digest and the end of the
 * stream. The caller must check that order ids and timer ids are unique. The accessors return the fields of the last
 * symbol and order read.
 *
 * <p>Threading: one thread, one snapshot.
 *
 * <p>Failure: an {@link IOException} that names the invalid value.
 */
public final class SnapshotReader {

    private static final int SECTIONS = 4;

    private final SnapshotInput in;
    private Counters counters = new Counters(0, 0, 0, 0, 0, 0);
    private final Arrivals arrivals = new Arrivals();
    private long unreadOrders;
    private long unreadTrades;
    private long unreadTradedLots;
    private int symbolId;
    private String symbolName = "";
    private SymbolTerms terms = SymbolTerms.INITIAL;
    private Statistics statistics = Statistics.NONE;
    /** 0 is bids, 1 asks, 2 buy stops, 3 sell stops. */
    private int section = SECTIONS - 1;

    private long bestBidTicks;
    private long clientId;
    private long orderId;
    private long priceTicks;
    private long leftLots;
    private long arrival;
    private int flags;
    private long stopPriceTicks;
    private int displayLots;
    private int shownLots;
    private long deadlineNanos;
    private long timerId;
    private long filledLots;
    /** Whether the format has filled quantities and negative trader ids. */
    private boolean isFormat4;

    /** Creates a reader for one snapshot. It does not close the stream. */
    public SnapshotReader(InputStream in) {
        this.in = new SnapshotInput(in);
    }

    /** Reads the header. The counters give the number of symbols and orders that follow. */
    public Counters header(int specificationVersion, int maxRestingOrders) throws IOException {
        in.next(SnapshotFormat.HEADER_BYTES);
        check(in.longAt(0) == SnapshotFormat.MAGIC, "magic", in.longAt(0));
        check(in.intAt(8) == specificationVersion, "specificationVersion", in.intAt(8));
        isFormat4 = specificationVersion >= Venue.OPERATORS_VERSION;
        counters =
                new Counters(in.intAt(12), in.longAt(16), in.longAt(24), in.longAt(32), in.longAt(40), in.longAt(48));
        check(counters.symbols() >= 0 && counters.symbols() <= Limits.MAX_SYMBOLS, "symbols", counters.symbols());
        unreadOrders = counters.restingOrders();
        check(unreadOrders >= 0 && unreadOrders <= maxRestingOrders, "restingOrders", unreadOrders);
        requireCount(counters.acceptedOrders(), unreadOrders, "acceptedOrders");
        requireCount(counters.placings(), unreadOrders, "placings");
        requireCount(counters.trades(), 0, "trades");
        check(counters.tradedLots() >= counters.trades(), "tradedLots", counters.tradedLots());
        unreadTrades = counters.trades();
        unreadTradedLots = counters.tradedLots();
        return counters;
    }

    private static void requireCount(long count, long least, String what) throws IOException {
        check(count >= least && count <= Limits.MAX_COUNT, what, count);
    }

    public void nextSymbol() throws IOException {
        in.next(SnapshotFormat.SYMBOL_BYTES);
        check(in.intAt(0) > symbolId, "symbolId", in.intAt(0));
        symbolId = in.intAt(0);
        symbolName = in.nameAt(4, in.byteAt(20));
        SymbolState state = SymbolState.ofCode(in.byteAt(21));
        Feed feed = Feed.ofCode(in.byteAt(22));
        check(state != null && feed != null, "state or feed of symbol", symbolId);
        check((in.byteAt(23) | in.intAt(28)) == 0, "padding of symbol", symbolId);
        terms = new SymbolTerms(
                state == null ? SymbolState.OPEN : state,
                feed == null ? Feed.NONE : feed,
                in.intAt(24),
                in.longAt(32),
                in.longAt(40));
        check(terms.stepTicks() >= 1 && terms.stepTicks() <= Limits.MAX_STEP_TICKS, "stepTicks", terms.stepTicks());
        check(terms.lowestTicks() >= 1 && terms.lowestTicks() <= terms.highestTicks(), "lowest", terms.lowestTicks());
        check(terms.highestTicks() <= Limits.MAX_PRICE_TICKS, "highestTicks", terms.highestTicks());
        statistics();
    }

    private void statistics() throws IOException {
        statistics = new Statistics(
                in.longAt(48),
                in.longAt(56),
                in.longAt(64),
                in.longAt(72),
                in.longAt(80),
                in.longAt(88),
                in.longAt(96),
                in.longAt(104));
        if (statistics.trades() == 0) {
            check(statistics.equals(Statistics.NONE), "statistics without trades of symbol", symbolId);
            return;
        }
        long low = statistics.lowTicks();
        long high = statistics.highTicks();
        check(statistics.trades() >= 1 && statistics.trades() <= unreadTrades, "trades", statistics.trades());
        boolean isPart = statistics.tradedLots() >= statistics.trades() && statistics.tradedLots() <= unreadTradedLots;
        check(isPart, "tradedLots of symbol", statistics.tradedLots());
        unreadTrades -= statistics.trades();
        unreadTradedLots -= statistics.tradedLots();
        check(low >= 1 && low <= high && high <= Limits.MAX_PRICE_TICKS, "lowTicks", low);
        check(low <= statistics.firstTicks() && statistics.firstTicks() <= high, "firstTicks", statistics.firstTicks());
        check(low <= statistics.touchedLowTicks(), "touchedLowTicks", statistics.touchedLowTicks());
        check(statistics.touchedHighTicks() <= high, "touchedHighTicks", statistics.touchedHighTicks());
        boolean isTouched = statistics.touchedLowTicks() <= statistics.lastTicks()
                && statistics.lastTicks() <= statistics.touchedHighTicks();
        check(isTouched, "lastTicks", statistics.lastTicks());
    }

    /** Starts the symbol's next section (bids, asks, buy stops, sell stops) and returns its number of orders. */
    public int nextSection() throws IOException {
        section = (section + 1) % SECTIONS;
        if (section == 0) {
            bestBidTicks = 0;
        }
        in.next(SnapshotFormat.SECTION_BYTES);
        int orders = in.intAt(0);
        check(orders >= 0 && orders <= unreadOrders, "orders of a section", orders);
        unreadOrders -= orders;
        priceTicks = 0;
        stopPriceTicks = 0;
        arrival = 0;
        return orders;
    }

    public void nextOrder() throws IOException {
        long lastKey = isWaiting() ? stopPriceTicks : priceTicks;
        long lastArrival = arrival;
        in.next(SnapshotFormat.ORDER_BYTES);
        clientId = in.longAt(0);
        orderId = in.longAt(8);
        priceTicks = in.longAt(16);
        arrival = in.longAt(24);
        leftLots = in.intAt(32);
        int flagBits = in.intAt(36) >>> 24;
        check((in.intAt(36) & 0x00ff_ffff) == 0, "padding of order", orderId);
        flags = flagBits & ~(SnapshotFormat.EXTENDED | (isFormat4 ? SnapshotFormat.FILLED_KNOWN : 0));
        check(OrderFlags.isValid(flags), "flags", flags);
        check(clientId >= (isFormat4 ? -Limits.MAX_TRADERS : 0), "clientId", clientId);
        check(orderId > 0, "orderId", orderId);
        check(leftLots >= 1 && leftLots <= Limits.MAX_QUANTITY_LOTS, "leftLots", leftLots);
        check(arrival >= 1 && arrival <= counters.placings(), "arrival", arrival);
        arrivals.add(arrival);
        extension((flagBits & SnapshotFormat.EXTENDED) != 0);
        filled((flagBits & SnapshotFormat.FILLED_KNOWN) != 0);
        check(priceTicks >= (isWaiting() ? 0 : 1) && priceTicks <= Limits.MAX_PRICE_TICKS, "priceTicks", priceTicks);
        inOrder(isWaiting() ? stopPriceTicks : priceTicks, lastKey, lastArrival);
    }

    private void extension(boolean isExtended) throws IOException {
        if (isExtended) {
            in.next(SnapshotFormat.EXTENSION_BYTES);
        }
        stopPriceTicks = isExtended ? in.longAt(0) : 0;
        displayLots = isExtended ? in.intAt(8) : 0;
        shownLots = isExtended ? in.intAt(12) : 0;
        deadlineNanos = isExtended ? in.longAt(16) : 0;
        timerId = isExtended ? in.longAt(24) : 0;
        check(!isExtended || (stopPriceTicks | displayLots | deadlineNanos) != 0, "extension of order", orderId);
        boolean isStop = stopPriceTicks >= 1 && stopPriceTicks <= Limits.MAX_PRICE_TICKS;
        check(isWaiting() ? isStop : stopPriceTicks == 0, "stopPriceTicks", stopPriceTicks);
        check(!isWaiting() || !OrderFlags.isPostOnly(flags), "flags of a waiting order", flags);
        check(displayLots >= 0 && displayLots <= Limits.MAX_QUANTITY_LOTS, "displayLots", displayLots);
        check(displayLots == 0 || priceTicks > 0, "displayLots without a price", displayLots);
        boolean isShown = displayLots > 0 && !isWaiting();
        long mostShown = Math.min(displayLots, leftLots);
        check(isShown ? shownLots >= 1 && shownLots <= mostShown : shownLots == 0, "shownLots", shownLots);
        check(deadlineNanos >= 0, "deadlineNanos", deadlineNanos);
        boolean isTimer = timerId >= 1 && timerId <= counters.acceptedOrders();
        check(deadlineNanos > 0 ? isTimer : timerId == 0, "timerId", timerId);
    }

    private void filled(boolean isKnown) throws IOException {
        filledLots = Answer.OpenOrder.UNKNOWN_LOTS;
        if (isKnown) {
            in.next(Long.BYTES);
            filledLots = in.longAt(0);
            check(
                    filledLots >= 0 && filledLots <= (isWaiting() ? 0 : statistics.tradedLots()),
                    "filledLots",
                    filledLots);
        }
    }

    /** Checks that the section is sorted by price, then by arrival. */
    private void inOrder(long key, long lastKey, long lastArrival) throws IOException {
        if (lastKey == 0) {
            checkBest(key);
        } else if (key == lastKey) {
            check(arrival > lastArrival, "arrival out of order", arrival);
        } else {
            // Bids and sell stops are sorted highest first, asks and buy stops lowest first.
            boolean highestFirst = section == 0 || section == 3;
            check(highestFirst ? key < lastKey : key > lastKey, "price out of order", key);
        }
    }

    private void checkBest(long key) throws IOException {
        if (section == 0) {
            bestBidTicks = key;
        } else if (section == 1) {
            check(key > bestBidTicks, "best ask, not above the best bid", key);
        }
    }

    /** Reads the trailer, which must equal the restored state's digest and be the end of the stream. */
    public void end(long digest) throws IOException {
        check(unreadOrders == 0, "missing orders", unreadOrders);
        check(unreadTrades == 0, "unaccounted trades", unreadTrades);
        check(unreadTradedLots == 0, "unaccounted tradedLots", unreadTradedLots);
        arrivals.requireUnique();
        in.next(SnapshotFormat.TRAILER_BYTES);
        check(in.longAt(0) == digest, "digest", in.longAt(0));
        in.end();
    }

    /** Whether the current section holds stop orders. */
    public boolean isWaiting() {
        return section >= 2;
    }

    public Side side() {
        return section % 2 == 0 ? Side.BUY : Side.SELL;
    }

    public int symbolId() {
        return symbolId;
    }

    public String symbolName() {
        return symbolName;
    }

    public SymbolTerms terms() {
        return terms;
    }

    public Statistics symbolStatistics() {
        return statistics;
    }

    public long clientId() {
        return clientId;
    }

    public long orderId() {
        return orderId;
    }

    /** The limit price, or 0. */
    public long priceTicks() {
        return priceTicks;
    }

    public long leftLots() {
        return leftLots;
    }

    /** The filled quantity, or {@link Answer.OpenOrder#UNKNOWN_LOTS}. */
    public long filledLots() {
        return filledLots;
    }

    /** The order's arrival number, which determines its time priority. */
    public long arrival() {
        return arrival;
    }

    /** The order's {@link OrderFlags}. */
    public int flags() {
        return flags;
    }

    /** The stop price of a waiting stop order, otherwise 0. */
    public long stopPriceTicks() {
        return stopPriceTicks;
    }

    /** The peak size of an iceberg order, otherwise 0. */
    public long displayLots() {
        return displayLots;
    }

    /** The displayed quantity of a resting iceberg order, otherwise 0. */
    public long shownLots() {
        return shownLots;
    }

    /** The expiry time, or 0. */
    public long deadlineNanos() {
        return deadlineNanos;
    }

    /** The id of the expiry timer, or 0. */
    public long timerId() {
        return timerId;
    }

    /** Rejects the snapshot unless the condition holds. */
    public static void check(boolean condition, String what, long value) throws IOException {
        SnapshotInput.check(condition, what, value);
    }
}
