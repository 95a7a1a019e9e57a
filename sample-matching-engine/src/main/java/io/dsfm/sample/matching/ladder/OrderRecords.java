package io.dsfm.sample.matching.ladder;

import io.dsfm.sample.matching.domain.SelfTrade;
import io.dsfm.sample.matching.domain.StateDigest;

/**
 * The records of all open orders. An order is identified by its record handle. Optional fields are stored in a second
 * record, the extension.
 *
 * <p>Invariants: an order has an extension if and only if one of the optional fields is non-zero.
 *
 * <p>Threading: one thread.
 */
final class OrderRecords {

    /* The words of an order's record. */
    static final int CLIENT_ID = 0;
    static final int ORDER_ID = 1;
    /**
     * The remaining quantity in the lower half; the flags and, above them, the ladder ordinal in the upper half.
     * Storing the ladder here avoids a dependent load of the level record.
     */
    static final int LOTS = 2;

    /** The neighbours in the queue. Each has a whole word, so that it can be written without being read first. */
    static final int BEFORE = 3;

    static final int BEHIND = 4;
    /** The level in the lower half, the extension in the upper. A resting order's price is stored in its level. */
    static final int PLACE = 5;
    /** The part of the order's digest that is constant until it trades or loses its queue position. */
    static final int IDENTITY = 6;
    /** This word and the next are last because most removals do not read them, and a record straddles cache lines. */
    static final int ARRIVAL = 7;
    /** The filled quantity, which is negative if it is unknown. */
    static final int FILLED_LOTS = 8;

    /* The words of an extension. */
    static final int STOP_PRICE_TICKS = 0;
    static final int DISPLAY_LOTS = 1;
    static final int SHOWN_LOTS = 2;
    static final int DEADLINE_NANOS = 3;
    static final int TIMER_ID = 4;
    static final int OWNER = 5;
    /** The limit price that a stop order will have when it is triggered. */
    static final int LIMIT_TICKS = 6;

    private static final int FLAG_BITS = 4;

    final RecordPool orders = new RecordPool();
    final RecordPool extensions = new RecordPool();

    void clear() {
        orders.clear();
        extensions.clear();
    }

    long get(int order, int word) {
        return orders.get(order, word);
    }

    /** A word of the order's extension, or 0 if it has no extension. */
    long extra(int order, int word) {
        int extension = upper(orders.get(order, PLACE));
        return extension == RecordPool.NONE ? 0 : extensions.get(extension, word);
    }

    long leftLots(int order) {
        return (int) orders.get(order, LOTS);
    }

    long filledLots(int order) {
        return orders.get(order, FILLED_LOTS);
    }

    long hiddenLots(int order) {
        return leftLots(order) - shownLots(order);
    }

    boolean isExpired(int order, long nowNanos) {
        long deadlineNanos = extra(order, DEADLINE_NANOS);
        return deadlineNanos > 0 && deadlineNanos <= nowNanos;
    }

    /** Whether the incoming order's self-trade mode forbids a trade with this maker. */
    boolean isSelfTrade(int maker, Incoming incoming) {
        return incoming.selfTrade() != SelfTrade.ALLOWED && get(maker, CLIENT_ID) == incoming.clientId;
    }

    private static int flags(long lots) {
        return upper(lots) & (1 << FLAG_BITS) - 1;
    }

    /** The ordinal of the order's ladder. */
    int ladder(int order) {
        return ladder(orders.page(order), RecordPool.offset(order));
    }

    static int ladder(long[] page, int offset) {
        return upper(page[offset + LOTS]) >>> FLAG_BITS;
    }

    long shownLots(int order) {
        return shownLots(orders.page(order), RecordPool.offset(order));
    }

    /** The displayed quantity of a resting iceberg order, otherwise 0. */
    long icebergShownLots(int order) {
        return extra(order, SHOWN_LOTS);
    }

    int level(int order) {
        return (int) orders.get(order, PLACE);
    }

    /** The next order in the level's queue, or {@link RecordPool#NONE}. */
    int behind(int order) {
        return (int) orders.get(order, BEHIND);
    }

    /** The previous order in the level's queue, or {@link RecordPool#NONE}. */
    int before(int order) {
        return (int) orders.get(order, BEFORE);
    }

    /** Sets the previous order. Either argument may be {@link RecordPool#NONE}. */
    void before(int order, int before) {
        orders.set(order, BEFORE, before);
    }

    /** Sets the next order. Either argument may be {@link RecordPool#NONE}. */
    void behind(int order, int behind) {
        orders.set(order, BEHIND, behind);
    }

    /**
     * Copies an order's fields, except for its side and a resting order's price, which come from its ladder and level.
     */
    void load(int order, Incoming into) {
        long[] page = orders.page(order);
        int offset = RecordPool.offset(order);
        into.clientId = page[offset + CLIENT_ID];
        into.orderId = page[offset + ORDER_ID];
        into.flags = flags(page[offset + LOTS]);
        into.leftLots = (int) page[offset + LOTS];
        into.arrival = page[offset + ARRIVAL];
        into.totalFilledLots = page[offset + FILLED_LOTS];
        boolean isExtended = isExtended(page, offset);
        into.shownLots = isExtended ? extra(order, SHOWN_LOTS) : 0;
        into.priceTicks = isExtended ? extra(order, LIMIT_TICKS) : 0;
        into.stopPriceTicks = isExtended ? extra(order, STOP_PRICE_TICKS) : 0;
        into.displayLots = isExtended ? extra(order, DISPLAY_LOTS) : 0;
        into.deadlineNanos = isExtended ? extra(order, DEADLINE_NANOS) : 0;
        into.timerId = isExtended ? extra(order, TIMER_ID) : 0;
    }

    /** Allocates a record, and an extension if needed, for an order that is not yet queued. */
    int take(Incoming incoming) {
        int order = orders.take();
        long[] page = orders.page(order);
        int offset = RecordPool.offset(order);
        page[offset + CLIENT_ID] = incoming.clientId;
        page[offset + ORDER_ID] = incoming.orderId;
        page[offset + PLACE] = pair(extend(order, incoming), RecordPool.NONE);
        return order;
    }

    private int extend(int order, Incoming incoming) {
        if ((incoming.stopPriceTicks | incoming.displayLots | incoming.deadlineNanos) == 0) {
            return RecordPool.NONE;
        }
        int extension = extensions.take();
        long[] page = extensions.page(extension);
        int offset = RecordPool.offset(extension);
        page[offset + STOP_PRICE_TICKS] = incoming.stopPriceTicks;
        page[offset + DISPLAY_LOTS] = incoming.displayLots;
        page[offset + DEADLINE_NANOS] = incoming.deadlineNanos;
        page[offset + TIMER_ID] = incoming.timerId;
        page[offset + OWNER] = order;
        return extension;
    }

    /** Fills in the record of an order that is joining the back of the given level's queue. */
    void place(long[] page, int offset, PriceLadder ladder, int level, int last, Incoming incoming) {
        int extension = upper(page[offset + PLACE]);
        page[offset + LOTS] = pair(ladder.ordinal() << FLAG_BITS | incoming.flags, (int) incoming.leftLots);
        page[offset + ARRIVAL] = incoming.arrival;
        page[offset + FILLED_LOTS] = incoming.totalFilledLots;
        page[offset + BEFORE] = last;
        page[offset + BEHIND] = RecordPool.NONE;
        page[offset + PLACE] = pair(extension, level);
        long identity = StateDigest.identity(
                ladder.symbolId(),
                ladder.side(),
                incoming.clientId,
                incoming.orderId,
                incoming.priceTicks,
                incoming.arrival);
        page[offset + IDENTITY] = identity
                + StateDigest.filled(incoming.totalFilledLots)
                + StateDigest.extension(
                        incoming.flags,
                        incoming.stopPriceTicks,
                        incoming.displayLots,
                        incoming.deadlineNanos,
                        incoming.timerId);
        if (extension != RecordPool.NONE) {
            boolean isIceberg = incoming.displayLots > 0 && incoming.stopPriceTicks == 0;
            extensions.set(extension, SHOWN_LOTS, isIceberg ? incoming.shownLots : 0);
            extensions.set(extension, LIMIT_TICKS, incoming.priceTicks);
        }
    }

    /**
     * Like {@link #place}, for an order that changes only its price (by {@code deltaTicks}), quantities and arrival
     * number.
     */
    void move(long[] page, int offset, int level, int last, long deltaTicks, Incoming incoming) {
        page[offset + IDENTITY] += StateDigest.moved(deltaTicks, incoming.arrival - page[offset + ARRIVAL]);
        page[offset + ARRIVAL] = incoming.arrival;
        page[offset + BEFORE] = last;
        page[offset + BEHIND] = RecordPool.NONE;
        page[offset + PLACE] = pair(upper(page[offset + PLACE]), level);
        lots(page, offset, incoming.leftLots, incoming.shownLots);
        filledLots(page, offset, incoming.totalFilledLots);
    }

    static void filledLots(long[] page, int offset, long filledLots) {
        page[offset + IDENTITY] += StateDigest.filled(filledLots) - StateDigest.filled(page[offset + FILLED_LOTS]);
        page[offset + FILLED_LOTS] = filledLots;
    }

    /** Sets the remaining and displayed quantities. */
    void lots(long[] page, int offset, long leftLots, long shownLots) {
        page[offset + LOTS] = pair(upper(page[offset + LOTS]), (int) leftLots);
        int extension = upper(page[offset + PLACE]);
        if (extension != RecordPool.NONE && extensions.get(extension, SHOWN_LOTS) > 0) {
            extensions.set(extension, SHOWN_LOTS, shownLots);
        }
    }

    void free(int order) {
        int extension = upper(orders.get(order, PLACE));
        if (extension != RecordPool.NONE) {
            extensions.free(extension);
        }
        orders.free(order);
    }

    static boolean isExtended(long[] page, int offset) {
        return upper(page[offset + PLACE]) != RecordPool.NONE;
    }

    /** Whether the order is the only one at its level. */
    static boolean isAlone(long[] page, int offset) {
        return (page[offset + BEFORE] | page[offset + BEHIND]) == RecordPool.NONE;
    }

    long shownLots(long[] page, int offset) {
        int extension = upper(page[offset + PLACE]);
        if (extension == RecordPool.NONE) {
            return (int) page[offset + LOTS];
        }
        if (extensions.get(extension, STOP_PRICE_TICKS) > 0) {
            return 0;
        }
        return extensions.get(extension, DISPLAY_LOTS) > 0
                ? extensions.get(extension, SHOWN_LOTS)
                : (int) page[offset + LOTS];
    }

    long digest(long[] page, int offset) {
        int extension = upper(page[offset + PLACE]);
        long leftLots = (int) page[offset + LOTS];
        long icebergShown = extension == RecordPool.NONE ? 0 : extensions.get(extension, SHOWN_LOTS);
        return StateDigest.order(page[offset + IDENTITY], leftLots, icebergShown == 0 ? 0 : leftLots - icebergShown);
    }

    static long pair(int upper, int lower) {
        return (long) upper << 32 | lower & 0xffff_ffffL;
    }

    static int upper(long pair) {
        return (int) (pair >> 32);
    }
}
