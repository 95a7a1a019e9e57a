package io.dsfm.maelstrom.workload.store;

import java.util.List;

/**
 * Limits the items in one query result to {@link StoreApplication#ANSWER_BYTES}. The first item always fits, so a
 * client that keeps polling makes progress.
 *
 * <p>Threading: one thread.
 */
public final class AnswerBudget {

    private long leftBytes = StoreApplication.ANSWER_BYTES;

    /** Truncates a step's items to the remaining budget. */
    public Result fit(Result result) {
        if (!(result instanceof Result.Sequence sequence)) {
            return result;
        }
        List<byte[]> items = sequence.items();
        int fitting = 0;
        while (fitting < items.size() && StoreApplication.itemBytes(items.get(fitting)) <= leftBytes) {
            leftBytes -= StoreApplication.itemBytes(items.get(fitting));
            fitting++;
        }
        return fitting == items.size() ? result : new Result.Sequence(items.subList(0, fitting));
    }
}
