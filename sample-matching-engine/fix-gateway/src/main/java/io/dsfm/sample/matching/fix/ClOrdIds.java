package io.dsfm.sample.matching.fix;

import java.io.Serializable;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The ClOrdIDs that one trader has used: those of its open orders, and the latest others. */
final class ClOrdIds implements Serializable {

    private static final long serialVersionUID = 1;

    static final int KEPT = 50_000;

    /** The order that each one named, if any. Oldest first. */
    private final Map<String, @Nullable Order> uses = new LinkedHashMap<>();

    boolean isEmpty() {
        return uses.isEmpty();
    }

    boolean contains(String clOrdId) {
        return uses.containsKey(clOrdId);
    }

    @Nullable
    Order order(String clOrdId) {
        return uses.get(clOrdId);
    }

    void add(String clOrdId, @Nullable Order order, int openOrders) {
        uses.put(clOrdId, order);
        while (uses.size() > KEPT + openOrders) {
            String oldest = uses.keySet().iterator().next();
            Order named = uses.remove(oldest);
            if (named != null && named.isOpen() && named.clOrdId.equals(oldest)) {
                uses.put(oldest, named);
            }
        }
    }
}
