package io.dsfm.sample.matching.fix;

import java.io.Serializable;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The ClOrdIDs that one trader has used: those of its open orders, and the latest others. */
final class ClOrdIds implements Serializable {

    private static final long serialVersionUID = 1;

    static final int KEPT = 50_000;

    private record Use(@Nullable Order order, long transactMillis) implements Serializable {}

    /** Oldest first. */
    private final Map<String, Use> uses = new LinkedHashMap<>();
    /** The latest TransactTime among the requests that have been dropped. */
    private long forgottenMillis = Long.MIN_VALUE;

    boolean isEmpty() {
        return uses.isEmpty();
    }

    /** Whether the request repeats a ClOrdID, or is a copy that is too old to tell. */
    boolean isDuplicate(Request request) {
        return uses.containsKey(request.clOrdId()) || request.isCopy() && request.transactMillis() <= forgottenMillis;
    }

    @Nullable
    Order order(String clOrdId) {
        Use use = uses.get(clOrdId);
        return use == null ? null : use.order();
    }

    void add(Request request, @Nullable Order order, int openOrders) {
        uses.put(request.clOrdId(), new Use(order, request.transactMillis()));
        while (uses.size() > KEPT + openOrders) {
            String oldest = uses.keySet().iterator().next();
            Use use = uses.remove(oldest);
            if (use.order() != null
                    && use.order().isOpen()
                    && use.order().clOrdId.equals(oldest)) {
                uses.put(oldest, use);
            } else {
                forgottenMillis = Math.max(forgottenMillis, use.transactMillis());
            }
        }
    }
}
