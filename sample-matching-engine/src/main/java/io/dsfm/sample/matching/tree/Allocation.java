package io.dsfm.sample.matching.tree;

import io.dsfm.sample.matching.domain.CancelReason;
import io.dsfm.sample.matching.domain.SelfTrade;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How an incoming order's quantity is divided among the makers, from version 4. It is the result of matching peak by
 * peak, but costs only the makers that it visits. Computing it does not change the state.
 */
final class Allocation {

    /** What happens to one maker. */
    static final class Visit {
        final Order maker;
        /** Why the maker is cancelled instead of trading, or null. */
        final @Nullable CancelReason dropped;

        long lots;

        private Visit(Order maker, @Nullable CancelReason dropped) {
            this.maker = maker;
            this.dropped = dropped;
        }

        /** Whether the maker is an iceberg order that stays in the book with a new peak. */
        boolean replenishes() {
            return lots >= maker.shownLots && lots < maker.leftLots;
        }

        /** The round in which the maker was last replenished. The first visit is in round 0. */
        long lastRound() {
            return (lots - maker.shownLots) / maker.displayLots;
        }

        private long availableLots() {
            return dropped == null ? maker.leftLots - lots : 0;
        }

        private long lotsInRounds(long rounds) {
            return Math.min(availableLots(), rounds * maker.displayLots);
        }
    }

    /** In the order of the first visits. */
    final List<Visit> visits = new ArrayList<>();

    private final Order incoming;
    private final long nowNanos;
    private final int maxVisits;
    private long unallocatedLots;
    private @Nullable CancelReason stopped;

    Allocation(Order incoming, long nowNanos, int maxVisits) {
        this.incoming = incoming;
        this.nowNanos = nowNanos;
        this.maxVisits = maxVisits;
        this.unallocatedLots = incoming.leftLots;
        for (Level level : incoming.book.side(incoming.side.opposite()).levels().values()) {
            if (isDone() || !incoming.side.crosses(incoming.limitTicks(), level.priceTicks)) {
                break;
            }
            allocate(level);
        }
    }

    boolean isComplete() {
        return unallocatedLots == 0;
    }

    /** The reason for cancelling the remainder, if a rule stopped the allocation. */
    @Nullable
    CancelReason stopped() {
        return stopped;
    }

    private boolean isDone() {
        return isComplete() || stopped != null;
    }

    private void allocate(Level level) {
        int firstVisit = visits.size();
        for (Order maker = level.first(); maker != null && !isDone(); maker = maker.behind) {
            visit(maker);
        }
        if (!isDone()) {
            allocateHidden(visits.subList(firstVisit, visits.size()).stream()
                    .filter(visit -> visit.availableLots() > 0)
                    .toList());
        }
    }

    private void visit(Order maker) {
        boolean isOwn = maker.key.clientId() == incoming.key.clientId();
        if (visits.size() == maxVisits) {
            stopped = CancelReason.FILL_LIMIT;
        } else if (maker.isExpired(nowNanos)) {
            visits.add(new Visit(maker, CancelReason.EXPIRED));
        } else if (isOwn && incoming.selfTrade == SelfTrade.CANCEL_NEWEST) {
            stopped = CancelReason.SELF_TRADE;
        } else if (isOwn && incoming.selfTrade == SelfTrade.CANCEL_OLDEST) {
            visits.add(new Visit(maker, CancelReason.SELF_TRADE));
        } else {
            Visit visit = new Visit(maker, null);
            visits.add(visit);
            give(visit, maker.shownLots);
        }
    }

    /** Once a level's displayed quantity is gone, its iceberg orders take turns, one peak each in every round. */
    private void allocateHidden(List<Visit> icebergs) {
        long rounds = fullRounds(icebergs);
        icebergs.forEach(visit -> give(visit, visit.lotsInRounds(rounds)));
        icebergs.forEach(visit -> give(visit, visit.lotsInRounds(1)));
    }

    /** Searches for the most rounds that the unallocated quantity covers. */
    private long fullRounds(List<Visit> icebergs) {
        long covered = 0;
        long tooMany = icebergs.isEmpty() ? 1 : unallocatedLots + 1;
        while (tooMany - covered > 1) {
            long rounds = (covered + tooMany) / 2;
            long lots = 0;
            for (Visit visit : icebergs) {
                lots += visit.lotsInRounds(rounds);
            }
            if (lots <= unallocatedLots) {
                covered = rounds;
            } else {
                tooMany = rounds;
            }
        }
        return covered;
    }

    private void give(Visit visit, long mostLots) {
        long lots = Math.min(mostLots, unallocatedLots);
        visit.lots += lots;
        unallocatedLots -= lots;
    }
}
