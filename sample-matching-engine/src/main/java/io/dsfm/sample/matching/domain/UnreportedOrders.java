package io.dsfm.sample.matching.domain;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;

/**
 * The queue of orders that mass cancels have removed, and whose reports did not fit into their outputs.
 *
 * <p>Threading: one thread.
 */
final class UnreportedOrders {

    private final Deque<UnreportedOrder> queue = new ArrayDeque<>();
    /** For lookups only. */
    private final Set<OrderKey> keys = new HashSet<>();

    private final UndoLog undo;
    private long digest;

    UnreportedOrders(UndoLog undo) {
        this.undo = undo;
    }

    int count() {
        return queue.size();
    }

    boolean contains(long traderId, long orderId) {
        return !queue.isEmpty() && keys.contains(new OrderKey(traderId, orderId));
    }

    void add(UnreportedOrder order) {
        queue.addLast(index(order));
        undo.add(() -> unindex(queue.removeLast()));
    }

    UnreportedOrder take() {
        UnreportedOrder order = queue.removeFirst();
        unindex(order);
        undo.add(() -> queue.addFirst(index(order)));
        return order;
    }

    private UnreportedOrder index(UnreportedOrder order) {
        keys.add(order.key());
        digest += order.digest();
        return order;
    }

    private void unindex(UnreportedOrder order) {
        keys.remove(order.key());
        digest -= order.digest();
    }

    long digest() {
        return digest;
    }

    void clear() {
        queue.clear();
        keys.clear();
        digest = 0;
    }

    void write(DataOutputStream out) throws IOException {
        out.writeInt(count());
        for (UnreportedOrder order : queue) {
            out.writeLong(order.key().clientId());
            out.writeLong(order.key().orderId());
            out.writeLong(order.priceTicks());
            out.writeLong(order.timerId());
            out.writeInt((int) order.leftLots());
            out.writeInt(order.symbolId());
            out.writeByte(order.side().code());
        }
    }

    void read(DataInputStream in) throws IOException {
        int count = in.readInt();
        SnapshotInput.check(count >= 0 && count <= Limits.MAX_RESTING_ORDERS, "unreported orders", count);
        for (int i = 0; i < count; i++) {
            OrderKey key = new OrderKey(in.readLong(), in.readLong());
            long priceTicks = in.readLong();
            long timerId = in.readLong();
            int leftLots = in.readInt();
            int symbolId = in.readInt();
            Side side = Side.ofCode(in.readByte());
            boolean isNewKey = key.clientId() >= -Limits.MAX_TRADERS && key.orderId() > 0 && !keys.contains(key);
            boolean isPrice = priceTicks >= 0 && priceTicks <= Limits.MAX_PRICE_TICKS;
            boolean isQuantity = leftLots >= 1 && leftLots <= Limits.MAX_QUANTITY_LOTS;
            SnapshotInput.check(
                    isNewKey && isPrice && isQuantity && timerId >= 0 && symbolId > 0 && side != null,
                    "unreported order",
                    key.orderId());
            add(new UnreportedOrder(key, priceTicks, timerId, leftLots, symbolId, Objects.requireNonNull(side)));
        }
    }
}
