package io.dsfm.sample.matching.flow;

import java.util.Arrays;

/** The resting orders in the generator's model, in fixed-capacity arrays. Also tracks the most recent orders. */
final class FlowOrders {

    private static final int RECENT = 64;

    final int[] before;
    final int[] behind;
    final long[] orderId;
    final int[] leftLots;
    final int[] step;
    /** The index of the order's {@link FlowBook}. */
    final int[] side;

    private final int[] live;
    private final int[] positionInLive;
    private final int[] recent = new int[RECENT];
    private final long[] recentId = new long[RECENT];
    private int liveCount;
    private int added;

    FlowOrders(int capacity) {
        before = new int[capacity];
        behind = new int[capacity];
        orderId = new long[capacity];
        leftLots = new int[capacity];
        step = new int[capacity];
        side = new int[capacity];
        live = new int[capacity];
        positionInLive = new int[capacity];
        Arrays.setAll(live, i -> i);
        Arrays.fill(recentId, -1);
    }

    int count() {
        return liveCount;
    }

    boolean isFull() {
        return liveCount == live.length;
    }

    /** Allocates a handle. The first {@link #liveCount} entries of {@link #live} are in use, and the rest are free. */
    int add(long id, int lots, int atStep, int onSide) {
        int order = live[liveCount];
        positionInLive[order] = liveCount++;
        orderId[order] = id;
        leftLots[order] = lots;
        step[order] = atStep;
        side[order] = onSide;
        recent[added % RECENT] = order;
        recentId[added % RECENT] = id;
        added = added + 1 & Integer.MAX_VALUE;
        return order;
    }

    void remove(int order) {
        int position = positionInLive[order];
        int other = live[--liveCount];
        live[position] = other;
        positionInLive[other] = position;
        live[liveCount] = order;
        orderId[order] = 0;
    }

    /** Picks a random live order. At least one must exist. */
    int any(SeededRandom random) {
        return live[random.below(liveCount)];
    }

    /** The order added {@code ordersAgo} (less than {@value #RECENT}) orders ago, or none if it is no longer resting. */
    int recent(int ordersAgo) {
        int i = (added - 1 - ordersAgo) & RECENT - 1;
        return recentId[i] > 0 && orderId[recent[i]] == recentId[i] ? recent[i] : FlowBook.NONE;
    }
}
