package io.dsfm.sample.matching.flow;

import java.util.Arrays;
import java.util.BitSet;

/**
 * The generator's model of one side of a book: a queue for each of a fixed number of price steps, and a bitmap of the
 * non-empty queues. Orders are {@link FlowOrders} handles.
 */
final class FlowBook {

    static final int STEPS = 1 << 14;

    /** No order, or no non-empty step, as in the searches of a {@link BitSet}. */
    static final int NONE = -1;

    private final boolean isBid;
    private final FlowOrders orders;
    private final int[] first = new int[STEPS];
    private final int[] last = new int[STEPS];
    private final BitSet used = new BitSet(STEPS);
    private int bestStep = NONE;

    FlowBook(boolean isBid, FlowOrders orders) {
        this.isBid = isBid;
        this.orders = orders;
        Arrays.fill(first, NONE);
        Arrays.fill(last, NONE);
    }

    int bestStep() {
        return bestStep;
    }

    /** The order with the highest priority. The side must not be empty. */
    int firstOrder() {
        return first[bestStep];
    }

    void add(int order, int step) {
        orders.before[order] = last[step];
        orders.behind[order] = NONE;
        if (last[step] == NONE) {
            first[step] = order;
            used.set(step);
            boolean isBest = bestStep == NONE || (isBid ? step > bestStep : step < bestStep);
            bestStep = isBest ? step : bestStep;
        } else {
            orders.behind[last[step]] = order;
        }
        last[step] = order;
    }

    void remove(int order, int step) {
        int before = orders.before[order];
        int behind = orders.behind[order];
        if (before == NONE) {
            first[step] = behind;
        } else {
            orders.behind[before] = behind;
        }
        if (behind == NONE) {
            last[step] = before;
        } else {
            orders.before[behind] = before;
        }
        if (first[step] == NONE) {
            used.clear(step);
            if (step == bestStep) {
                bestStep = isBid ? used.previousSetBit(step) : used.nextSetBit(step);
            }
        }
    }
}
