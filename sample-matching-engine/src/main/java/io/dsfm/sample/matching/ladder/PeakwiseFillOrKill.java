package io.dsfm.sample.matching.ladder;

import io.dsfm.sample.matching.domain.ResultPublisher;
import io.dsfm.sample.matching.domain.SelfTrade;

/**
 * Decides whether a fill-or-kill order can be filled in versions 2 and 3, where every peak of an iceberg order counts as a
 * visit. Later versions use {@link Allocation}.
 */
final class PeakwiseFillOrKill {

    private final State state;
    private final ResultPublisher results;
    private Incoming incoming = new Incoming();
    private long nowNanos;
    private long neededLots;
    private int met;
    private boolean isDecided;

    PeakwiseFillOrKill(State state, ResultPublisher results) {
        this.state = state;
        this.results = results;
    }

    /** Whether the order can be filled completely by makers whose keys are at least {@code limitKey}. */
    boolean canFillCompletely(Incoming taker, PriceLadder makers, long limitKey, long now) {
        incoming = taker;
        nowNanos = now;
        neededLots = taker.leftLots;
        met = 0;
        isDecided = false;
        for (long key = makers.bestKey();
                makers.bestLevel() != RecordPool.NONE && key >= limitKey && key != Long.MIN_VALUE && !isDecided;
                key = makers.keyBelow(key)) {
            visitLevel(makers.find(key));
        }
        return neededLots == 0;
    }

    /**
     * Visits a level's makers in rounds. The first round visits all of them, and later rounds only icebergs that still
     * have hidden quantity. This is exact because replenished icebergs requeue in the order in which they were filled.
     */
    private void visitLevel(int level) {
        boolean hasMore = true;
        for (int round = 0; hasMore && !isDecided; round++) {
            hasMore = false;
            for (int maker = state.levels.first(level);
                    maker != RecordPool.NONE && !isDecided;
                    maker = state.records.behind(maker)) {
                hasMore |= visit(maker, round);
            }
        }
    }

    /** Simulates a fill against a maker, and returns whether the maker has quantity left for the next round. */
    private boolean visit(int maker, int round) {
        OrderRecords records = state.records;
        long before = round == 0 ? 0 : shownUntil(maker, round - 1);
        long until = shownUntil(maker, round);
        if (until == before) {
            return false;
        }
        if (met == results.maxFills()) {
            isDecided = true;
            return false;
        }
        boolean isExpired = records.isExpired(maker, nowNanos);
        if (isExpired || records.isSelfTrade(maker, incoming)) {
            if (round == 0) {
                met++;
            }
            isDecided = !isExpired && incoming.selfTrade() == SelfTrade.CANCEL_NEWEST;
            return false;
        }
        met++;
        neededLots -= Math.min(neededLots, until - before);
        isDecided = neededLots == 0;
        return until < records.leftLots(maker);
    }

    /** The cumulative quantity that a maker has displayed by the end of a round. */
    private long shownUntil(int maker, int round) {
        long shownLots = state.records.shownLots(maker) + round * state.records.extra(maker, OrderRecords.DISPLAY_LOTS);
        return Math.min(state.records.leftLots(maker), shownLots);
    }
}
