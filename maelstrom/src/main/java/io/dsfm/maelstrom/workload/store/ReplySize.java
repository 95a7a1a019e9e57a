package io.dsfm.maelstrom.workload.store;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Checks whether the reply to an input would exceed its limits. All variants share this check, so that they reject the
 * same inputs.
 *
 * <p>Threading: stateless.
 */
public final class ReplySize {

    /** The maximum size of a result, excluding items and values. */
    private static final int OVERHEAD_BYTES = 9;

    private ReplySize() {}

    /**
     * Whether the input must be rejected with {@link Status#TOO_LONG}.
     *
     * @param listBytes a list's size before the input, counting 4 extra bytes per item; 0 if absent
     * @param registerBytes a register's size before the input; 0 if absent
     */
    public static boolean isTooLong(
            List<Step> steps, int inputBytes, ToLongFunction<Key> listBytes, ToLongFunction<Key> registerBytes) {
        Map<Key, Long> appended = new HashMap<>();
        Map<Key, Long> put = new HashMap<>();
        long total = 1;
        for (Step step : steps) {
            total += OVERHEAD_BYTES;
            if (step instanceof Step.Append append) {
                appended.merge(append.key(), StoreApplication.itemBytes(append.item()), Long::sum);
            } else if (step instanceof Step.Put set) {
                put.put(set.key(), (long) set.value().length);
            } else if (step instanceof Step.Get get) {
                Long own = put.get(get.key());
                total += own == null ? registerBytes.applyAsLong(get.key()) : own;
            } else if (step instanceof Step.Items items) {
                long held = listBytes.applyAsLong(items.key());
                if (held > 0 && held + inputBytes > StoreApplication.LIST_BYTES) {
                    return true;
                }
                total += held + appended.getOrDefault(items.key(), 0L);
            }
        }
        return total > StoreApplication.REPLY_BYTES;
    }
}
