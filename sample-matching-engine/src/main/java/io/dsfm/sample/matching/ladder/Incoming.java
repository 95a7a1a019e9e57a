package io.dsfm.sample.matching.ladder;

import io.dsfm.sample.matching.domain.Answer.OpenOrder;
import io.dsfm.sample.matching.domain.CommandDecoder;
import io.dsfm.sample.matching.domain.OrderFlags;
import io.dsfm.sample.matching.domain.OrderType;
import io.dsfm.sample.matching.domain.SelfTrade;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.SnapshotReader;
import io.dsfm.sample.matching.domain.TimeInForce;
import java.util.Objects;

/**
 * A reusable holder for an order outside the book: one being matched, about to be added, or just read from its record.
 *
 * <p>Threading: one thread.
 */
final class Incoming {

    long clientId;
    long orderId;
    /** Not a reference, because storing one would run the garbage collector's write barrier for every order. */
    private byte sideCode = Side.BUY.code();

    int flags;
    /** 0 for a market order. */
    long priceTicks;

    long leftLots;
    /** The displayed quantity of an iceberg order; undefined for other orders. */
    long shownLots;

    /** What the order has traded since it was accepted; {@link OpenOrder#UNKNOWN_LOTS} if that is unknown. */
    long totalFilledLots;

    long arrival;
    /** 0 unless this is an untriggered stop order. */
    long stopPriceTicks;

    long displayLots;
    long deadlineNanos;
    long timerId;

    boolean mayRest;
    boolean isFillOrKill;

    /* The outcome, for the reply. */
    long filledLots;
    long restingLots;
    long cancelledLots;

    void loadNew(CommandDecoder command, long sender, long number, long initialFilledLots) {
        clientId = sender;
        orderId = command.orderId();
        side(command.side());
        flags = OrderFlags.of(command.selfTrade(), command.orderType() == OrderType.POST_ONLY);
        priceTicks = command.priceTicks();
        leftLots = command.quantityLots();
        totalFilledLots = initialFilledLots;
        stopPriceTicks = command.stopPriceTicks();
        displayLots = command.displayLots();
        deadlineNanos = command.deadlineNanos();
        timerId = deadlineNanos == 0 ? 0 : number;
        isFillOrKill = command.timeInForce() == TimeInForce.FOK;
        mayRest = command.orderType().hasPrice() && command.timeInForce().mayRest();
        start();
    }

    void loadRestored(SnapshotReader reader) {
        clientId = reader.clientId();
        orderId = reader.orderId();
        side(reader.side());
        flags = reader.flags();
        priceTicks = reader.priceTicks();
        leftLots = reader.leftLots();
        shownLots = reader.shownLots();
        totalFilledLots = reader.filledLots();
        arrival = reader.arrival();
        stopPriceTicks = reader.stopPriceTicks();
        displayLots = reader.displayLots();
        deadlineNanos = reader.deadlineNanos();
        timerId = reader.timerId();
    }

    Side side() {
        return Objects.requireNonNull(Side.ofCode(sideCode));
    }

    void side(Side side) {
        sideCode = side.code();
    }

    SelfTrade selfTrade() {
        return OrderFlags.selfTrade(flags);
    }

    void fill(long lots) {
        leftLots -= lots;
        filledLots += lots;
        totalFilledLots = plus(totalFilledLots, lots);
    }

    /** Adds a trade to a filled quantity. An unknown quantity stays unknown. */
    static long plus(long filledLots, long lots) {
        return filledLots == OpenOrder.UNKNOWN_LOTS ? filledLots : filledLots + lots;
    }

    /** Prepares a replaced or triggered order for matching, and clears its stop price. */
    void activate() {
        stopPriceTicks = 0;
        isFillOrKill = false;
        mayRest = priceTicks > 0;
        start();
    }

    private void start() {
        filledLots = 0;
        restingLots = 0;
        cancelledLots = 0;
    }
}
