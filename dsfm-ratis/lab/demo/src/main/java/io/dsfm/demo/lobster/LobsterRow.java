package io.dsfm.demo.lobster;

import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.Side;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One line of an orderbook file: the visible price levels of both sides, best first.
 *
 * @param depth the maximum number of levels per side
 */
record LobsterRow(int depth, List<Level> bids, List<Level> asks) {

    /** The dummy price of an empty level, negated for bids. Its size is always 0. */
    private static final long EMPTY_PRICE = 9_999_999_999L;
    /** The dummy price in files with fewer digits. With a non-zero size, it is an ordinary price. */
    private static final long SHORT_EMPTY_PRICE = 99_999_999L;

    private static final int FIELDS_PER_LEVEL = 4;
    private static final long MAX_LOTS = Limits.MAX_QUANTITY_LOTS;

    record Level(long priceTicks, long lots) {}

    /** Parses the file's current line. */
    static LobsterRow read(CsvFile file) throws IOException {
        int fields = file.fieldCount();
        if (fields % FIELDS_PER_LEVEL == 1 && file.text(fields - 1).isEmpty()) {
            fields--;
        }
        if (fields == 0 || fields % FIELDS_PER_LEVEL != 0) {
            throw file.invalid("fields", fields, "ask price,ask size,bid price,bid size, for each level");
        }
        int depth = fields / FIELDS_PER_LEVEL;
        return new LobsterRow(depth, levels(file, depth, Side.BUY, 2), levels(file, depth, Side.SELL, 0));
    }

    private static List<Level> levels(CsvFile file, int depth, Side side, int firstField) throws IOException {
        List<Level> levels = new ArrayList<>(depth);
        for (int i = 0; i < depth; i++) {
            int field = FIELDS_PER_LEVEL * i + firstField;
            long lots = file.number(field + 1, "size", 0, MAX_LOTS);
            long priceTicks = file.number(field, "price", -EMPTY_PRICE, Limits.MAX_PRICE_TICKS);
            if (lots == 0 && isEmptyPrice(Math.abs(priceTicks))) {
                continue;
            }
            boolean follows = levels.size() == i
                    && (i == 0 || isWorse(side, priceTicks, levels.get(i - 1).priceTicks()));
            if (lots == 0 || priceTicks < 1 || !follows) {
                throw file.invalid(
                        "level " + (i + 1),
                        priceTicks + "," + lots,
                        "a worse price than the previous level, or size 0 at 0, 9999999999 or 99999999");
            }
            levels.add(new Level(priceTicks, lots));
        }
        return levels;
    }

    private static boolean isEmptyPrice(long price) {
        return price == 0 || price == EMPTY_PRICE || price == SHORT_EMPTY_PRICE;
    }

    static boolean isWorse(Side side, long priceTicks, long thanTicks) {
        return side == Side.BUY ? priceTicks < thanTicks : priceTicks > thanTicks;
    }

    /** Whether the best bid is at or above the best ask, as while trading is halted. */
    boolean isCrossed() {
        return !bids.isEmpty()
                && !asks.isEmpty()
                && bids.get(0).priceTicks() >= asks.get(0).priceTicks();
    }

    /**
     * Finds the price level that lost exactly the message's lots between the previous row and this one. Prefers the
     * message's own price. Otherwise returns the only such level, or {@link KnownOrders#NO_PRICE} if there are none or
     * several.
     */
    long shrunkTicks(LobsterRow before, LobsterMessage message) {
        Side side = message.side();
        Map<Long, Long> shown = new HashMap<>();
        levels(side).forEach(level -> shown.put(level.priceTicks, level.lots));
        long found = KnownOrders.NO_PRICE;
        int count = 0;
        for (Level level : before.levels(side)) {
            boolean inView = !isFull(side) || !isWorse(side, level.priceTicks, worstTicks(side));
            if (inView && level.lots - shown.getOrDefault(level.priceTicks, 0L) == message.lots()) {
                if (level.priceTicks == message.priceTicks()) {
                    return level.priceTicks;
                }
                found = level.priceTicks;
                count++;
            }
        }
        return count == 1 ? found : KnownOrders.NO_PRICE;
    }

    /** Whether the message that led to this row is an execution at a price where its order cannot have rested. */
    boolean hasTradedElsewhere(LobsterMessage message) {
        List<Level> others = levels(message.side().opposite());
        return message.type() == LobsterMessage.Type.EXECUTED
                && !others.isEmpty()
                && !isCrossed()
                && !isWorse(message.side().opposite(), others.get(0).priceTicks, message.priceTicks());
    }

    List<Level> levels(Side side) {
        return side == Side.BUY ? bids : asks;
    }

    /** Whether the side fills the file's depth, so that deeper levels may be hidden. */
    boolean isFull(Side side) {
        return levels(side).size() == depth;
    }

    /** The worst visible price of a full side. */
    long worstTicks(Side side) {
        return levels(side).get(depth - 1).priceTicks();
    }
}
