package io.dsfm.sample.matching.domain;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the shared rules of version 4 read from a variant's books. */
public interface BookView {

    /** The number of waiting orders in all symbols. */
    long waitingOrders();

    /**
     * Lists a trader's open orders in full, by symbol id and then order id, starting after the given pair.
     *
     * @param max the most orders to return
     * @param includesWaiting whether waiting orders are listed too
     */
    List<Answer.OpenOrder> openOrders(
            long traderId, int afterSymbolId, long afterOrderId, int max, boolean includesWaiting);

    /** The present state of a price level, with zeros if it does not exist. Null unless the symbol has a depth feed. */
    Answer.@Nullable Level levelInFeed(int symbolId, Side side, long priceTicks);
}
