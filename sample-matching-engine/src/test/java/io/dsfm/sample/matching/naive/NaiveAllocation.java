package io.dsfm.sample.matching.naive;

import io.dsfm.sample.matching.domain.CancelReason;
import io.dsfm.sample.matching.domain.SelfTrade;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What an incoming order gets, found peak by peak on a copy of the other side. */
final class NaiveAllocation {

    /** One trade with a maker, or its cancellation. */
    static final class Visit {
        final NaiveOrder maker;
        long lots;
        /** What an iceberg order displays afterwards. */
        long shownLots;

        @Nullable
        CancelReason dropped;

        Visit(NaiveOrder maker) {
            this.maker = maker;
        }
    }

    /** A copy of a maker, and the visit that its next peak belongs to, if any. */
    private record Queued(
            NaiveOrder maker, NaiveOrder copy, @Nullable Visit visit) {}

    final List<Visit> visits = new ArrayList<>();
    /** The visits that leave their maker replenished, in the order of their last replenishments. */
    final List<Visit> replenished = new ArrayList<>();

    long unallocatedLots;

    /** Why the remainder is cancelled, if it is. */
    @Nullable
    CancelReason stopped;

    private final NaiveOrder taker;
    private final int maxVisits;
    private final boolean mergesPeaks;
    private final long nowNanos;

    /** Unless {@code mergesPeaks}, every peak is a visit of its own. */
    NaiveAllocation(NaiveOrder taker, int maxVisits, boolean mergesPeaks, long nowNanos) {
        this.taker = taker;
        this.maxVisits = maxVisits;
        this.mergesPeaks = mergesPeaks;
        this.nowNanos = nowNanos;
        unallocatedLots = taker.leftLots;
    }

    /** Allocates from the makers that the order crosses, which are given by price and then by arrival. */
    void allocate(List<NaiveOrder> makers) {
        List<Queued> queue = new ArrayList<>();
        makers.forEach(maker -> queue.add(new Queued(maker, maker.copy(), null)));
        while (unallocatedLots > 0 && !queue.isEmpty() && stopped == null) {
            Queued first = queue.remove(0);
            boolean isOwn = first.maker.key.clientId() == taker.key.clientId();
            if (first.visit != null) {
                take(first, first.visit, queue);
            } else if (visits.size() == maxVisits) {
                stopped = CancelReason.FILL_LIMIT;
            } else if (first.maker.isExpired(nowNanos)) {
                visit(first).dropped = CancelReason.EXPIRED;
            } else if (isOwn && taker.selfTrade == SelfTrade.CANCEL_NEWEST) {
                stopped = CancelReason.SELF_TRADE;
            } else if (isOwn && taker.selfTrade == SelfTrade.CANCEL_OLDEST) {
                visit(first).dropped = CancelReason.SELF_TRADE;
            } else {
                take(first, visit(first), queue);
            }
        }
    }

    private Visit visit(Queued queued) {
        Visit visit = new Visit(queued.maker);
        visits.add(visit);
        return visit;
    }

    private void take(Queued queued, Visit visit, List<Queued> queue) {
        long lots = Math.min(unallocatedLots, queued.copy.shown());
        unallocatedLots -= lots;
        visit.lots += lots;
        if (queued.copy.fillShown(lots)) {
            replenished.remove(visit);
            replenished.add(visit);
            int back = 0;
            while (back < queue.size() && queue.get(back).maker.priceTicks == queued.maker.priceTicks) {
                back++;
            }
            queue.add(back, new Queued(queued.maker, queued.copy, mergesPeaks ? visit : null));
        }
        visit.shownLots = queued.copy.shownLots;
    }
}
