package io.dsfm.sample.matching.ladder;

import java.util.Arrays;
import org.agrona.collections.IntArrayList;
import org.agrona.collections.LongArrayList;

/**
 * The open orders by trader and symbol. A <i>holding</i> is a linked list of one trader's orders in one symbol. Each
 * trader with orders also has a <i>root</i>, which heads a linked list of its holdings.
 *
 * <p>Adding and removing an order take constant time, because the lists are not kept in order. A holding is sorted when
 * it is read, unless its order ids ascend already. The order of a list is not part of the state, so it is not journaled.
 *
 * <p>Invariants: every holding has an order, and every root has a holding.
 *
 * <p>Threading: one thread.
 */
final class Holdings {

    /* The words of a holding or root. */
    private static final int CLIENT_ID = 0;
    private static final int SYMBOL_ID = 1;
    private static final int NEXT_HOLDING = 2;
    private static final int PREVIOUS_HOLDING = 3;
    private static final int FIRST_ORDER = 4;
    private static final int LAST_ORDER = 5;
    /** The id of the order that was added last, or {@link #UNSORTED}. */
    private static final int LAST_ORDER_ID = 6;

    private static final int ROOT_SYMBOL_ID = 0;
    private static final long UNSORTED = Long.MAX_VALUE;

    private static final int PAGE_SHIFT = 13;
    private static final int PAGE_LINKS = 1 << PAGE_SHIFT;

    private final OrderRecords records;
    private final OrderIndex orderIndex;
    private final RecordPool holdings = new RecordPool();
    private final OrderIndex index = new OrderIndex(holdings, CLIENT_ID, SYMBOL_ID);

    /**
     * The previous and the next order of each order, or the negated holding at the ends of a list. They are kept apart
     * from the records, so that the links of eight orders share a cache line.
     */
    private int[][] links = new int[0][];

    Holdings(OrderRecords records, OrderIndex orderIndex) {
        this.records = records;
        this.orderIndex = orderIndex;
    }

    void clear() {
        holdings.clear();
        index.clear();
    }

    /** The number of holdings and roots; for validation. */
    int used() {
        return holdings.used();
    }

    void add(int order, long clientId, int symbolId, long orderId) {
        if (previousSlot(order) >>> PAGE_SHIFT == links.length) {
            links = Arrays.copyOf(links, links.length + 1);
            links[links.length - 1] = new int[PAGE_LINKS];
        }
        int holding = find(clientId, symbolId);
        append(holding == RecordPool.NONE ? open(clientId, symbolId) : holding, order, orderId);
    }

    void remove(int order) {
        int previous = link(previousSlot(order));
        int next = link(nextSlot(order));
        if (previous == next) {
            close(-next);
        } else {
            connect(previous, next);
        }
    }

    /** The symbols in which a trader has orders, in ascending order; allocates. */
    int[] symbolIds(long clientId) {
        int root = find(clientId, ROOT_SYMBOL_ID);
        if (root == RecordPool.NONE) {
            return new int[0];
        }
        IntArrayList symbolIds = new IntArrayList();
        for (int holding = get(root, NEXT_HOLDING); holding != root; holding = get(holding, NEXT_HOLDING)) {
            symbolIds.addInt(get(holding, SYMBOL_ID));
        }
        int[] sorted = symbolIds.toIntArray();
        Arrays.sort(sorted);
        return sorted;
    }

    /**
     * The trader's order with the lowest id in a symbol, or {@link RecordPool#NONE}. Until an order is added,
     * {@link #next} continues by ascending id.
     */
    int first(long clientId, int symbolId) {
        int holding = find(clientId, symbolId);
        if (holding == RecordPool.NONE) {
            return RecordPool.NONE;
        }
        if (holdings.get(holding, LAST_ORDER_ID) == UNSORTED) {
            sort(holding);
        }
        return get(holding, FIRST_ORDER);
    }

    /** The next order of the same trader and symbol, or {@link RecordPool#NONE}. */
    int next(int order) {
        return Math.max(link(nextSlot(order)), RecordPool.NONE);
    }

    private void sort(int holding) {
        LongArrayList orderIds = new LongArrayList();
        for (int order = get(holding, FIRST_ORDER); order != RecordPool.NONE; order = next(order)) {
            orderIds.addLong(records.get(order, OrderRecords.ORDER_ID));
        }
        long[] sorted = orderIds.toLongArray();
        Arrays.sort(sorted);
        long clientId = holdings.get(holding, CLIENT_ID);
        empty(holding);
        for (long orderId : sorted) {
            append(holding, orderIndex.find(OrderIndex.hash(clientId, orderId), clientId, orderId), orderId);
        }
    }

    private void empty(int holding) {
        connect(-holding, -holding);
        holdings.set(holding, LAST_ORDER_ID, 0);
    }

    private void append(int holding, int order, long orderId) {
        connect(get(holding, LAST_ORDER), order);
        connect(order, -holding);
        holdings.set(holding, LAST_ORDER_ID, orderId > holdings.get(holding, LAST_ORDER_ID) ? orderId : UNSORTED);
    }

    /** Makes two orders neighbours. Either may be a negated holding instead. */
    private void connect(int previous, int next) {
        if (previous < 0) {
            holdings.set(-previous, FIRST_ORDER, next);
        } else {
            link(nextSlot(previous), next);
        }
        if (next < 0) {
            holdings.set(-next, LAST_ORDER, previous);
        } else {
            link(previousSlot(next), previous);
        }
    }

    private int open(long clientId, int symbolId) {
        int root = find(clientId, ROOT_SYMBOL_ID);
        if (root == RecordPool.NONE) {
            root = take(clientId, ROOT_SYMBOL_ID);
            connectHoldings(root, root);
        }
        int holding = take(clientId, symbolId);
        connectHoldings(holding, get(root, NEXT_HOLDING));
        connectHoldings(root, holding);
        empty(holding);
        return holding;
    }

    private void close(int holding) {
        int previous = get(holding, PREVIOUS_HOLDING);
        int next = get(holding, NEXT_HOLDING);
        free(holding);
        if (previous == next) {
            free(next); // only the root is left
        } else {
            connectHoldings(previous, next);
        }
    }

    private void connectHoldings(int previous, int next) {
        holdings.set(previous, NEXT_HOLDING, next);
        holdings.set(next, PREVIOUS_HOLDING, previous);
    }

    private int find(long clientId, int symbolId) {
        return index.find(OrderIndex.hash(clientId, symbolId), clientId, symbolId);
    }

    private int take(long clientId, int symbolId) {
        int holding = holdings.take();
        holdings.set(holding, CLIENT_ID, clientId);
        holdings.set(holding, SYMBOL_ID, symbolId);
        index.add(OrderIndex.hash(clientId, symbolId), holding);
        return holding;
    }

    private void free(int holding) {
        index.remove(OrderIndex.hash(holdings.get(holding, CLIENT_ID), get(holding, SYMBOL_ID)), holding);
        holdings.free(holding);
    }

    private int get(int holding, int word) {
        return (int) holdings.get(holding, word);
    }

    private int link(int slot) {
        return links[slot >>> PAGE_SHIFT][slot & PAGE_LINKS - 1];
    }

    private void link(int slot, int neighbour) {
        links[slot >>> PAGE_SHIFT][slot & PAGE_LINKS - 1] = neighbour;
    }

    private static int previousSlot(int order) {
        return 2 * order;
    }

    private static int nextSlot(int order) {
        return 2 * order + 1;
    }
}
