package io.dsfm.sample.matching.tree;

import io.dsfm.sample.matching.domain.CancelReason;
import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.ResultPublisher;
import io.dsfm.sample.matching.domain.StateDigest;
import io.dsfm.sample.matching.domain.UnreportedOrder;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * All open orders. Adding, changing or removing an order also updates its timer, the digest and the market data.
 *
 * <p>Invariants: an order is in the maps, the listings, its book's queues and the digest, or in none of them. Only orders with a
 * deadline are in the timer map.
 */
final class Orders {

    private final StateDigest digest;
    private final ResultPublisher results;
    private final FeedRecorder feed;
    /** For lookups only. Iteration order must never affect a result. */
    final Map<OrderKey, Order> byKey = new HashMap<>();

    final Map<Long, Order> byTimer = new HashMap<>();
    final Listings listings = new Listings();
    private long placings;

    Orders(StateDigest digest, ResultPublisher results, FeedRecorder feed) {
        this.digest = digest;
        this.results = results;
        this.feed = feed;
    }

    @Nullable
    Order find(OrderKey key) {
        return byKey.get(key);
    }

    @Nullable
    Order ofTimer(long timerId) {
        return byTimer.get(timerId);
    }

    int count() {
        return byKey.size();
    }

    long placings() {
        return placings;
    }

    void clear(long newPlacings) {
        byKey.clear();
        byTimer.clear();
        listings.clear();
        placings = newPlacings;
    }

    /** Adds an order to the back of its queue with a new arrival number, and schedules its expiry timer. */
    void enter(Order order) {
        order.arrival = ++placings;
        if (!order.isWaiting()) {
            order.show();
        }
        insert(order);
        if (order.hasDeadline()) {
            results.scheduleTimer(order.timerId, order.deadlineNanos);
        }
    }

    /** Inserts an order whose arrival number and displayed quantity are already set. */
    void insert(Order order) {
        feed.beforeChange(order);
        order.book.queues(order).add(order);
        byKey.put(order.key, order);
        listings.add(order);
        if (order.hasDeadline()) {
            byTimer.put(order.timerId, order);
        }
        digest.add(order.digest());
    }

    /** Removes an order and cancels its expiry timer. */
    void leave(Order order) {
        remove(order);
        if (order.hasDeadline()) {
            results.cancelTimer(order.timerId);
        }
    }

    /** Removes an order for a mass cancel, and leaves its report and its timer to a later input. */
    UnreportedOrder removeUnreported(Order order) {
        feed.beforeUnreportedChange(order);
        unlink(order);
        return order.unreported();
    }

    private void remove(Order order) {
        feed.beforeChange(order);
        unlink(order);
    }

    private void unlink(Order order) {
        digest.remove(order.digest());
        order.book.queues(order).remove(order);
        byKey.remove(order.key);
        listings.remove(order);
        if (order.hasDeadline()) {
            byTimer.remove(order.timerId, order);
        }
    }

    /** Removes an order and publishes its cancellation. */
    void cancel(Order order, CancelReason reason) {
        leave(order);
        publishCancelled(order, reason, order.leftLots, 0);
    }

    /** Like {@link #cancel}, for an order whose expiry timer has fired. */
    void expire(Order order) {
        remove(order);
        publishCancelled(order, CancelReason.EXPIRED, order.leftLots, 0);
    }

    /** Reduces an order by less than its remaining quantity, or by nothing. It keeps its priority. */
    void reduce(Order order, long lots) {
        feed.beforeChange(order);
        digest.remove(order.digest());
        long shownLots = order.shownLots;
        order.reduce(lots);
        order.book.queues(order).changeShown(order, order.shownLots - shownLots);
        digest.add(order.digest());
    }

    /** Applies a fill to a maker, which is then removed, replenished or left in place. It may span many peaks. */
    void trade(Order maker, long lots) {
        if (lots == maker.leftLots) {
            leave(maker);
            maker.fill(lots);
            return;
        }
        feed.beforeChange(maker);
        digest.remove(maker.digest());
        Queues queues = maker.book.queues(maker);
        if (lots < maker.shownLots) {
            maker.fill(lots);
            maker.shownLots -= lots;
            queues.changeShown(maker, -lots);
        } else {
            queues.remove(maker);
            long lotsOfLastPeak = (lots - maker.shownLots) % maker.displayLots;
            maker.fill(lots);
            maker.arrival = ++placings;
            maker.shownLots = Math.min(maker.displayLots - lotsOfLastPeak, maker.leftLots);
            queues.add(maker);
        }
        digest.add(maker.digest());
    }

    void publishCancelled(Order order, CancelReason reason, long takenLots, long leftLots) {
        results.order(order.key.clientId(), order.key.orderId(), order.book.symbolId, order.side)
                .cancelled(reason, takenLots, leftLots);
    }
}
