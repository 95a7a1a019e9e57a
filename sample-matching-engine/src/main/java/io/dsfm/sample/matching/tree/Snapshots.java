package io.dsfm.sample.matching.tree;

import io.dsfm.sample.matching.domain.OrderKey;
import io.dsfm.sample.matching.domain.SnapshotReader;
import io.dsfm.sample.matching.domain.SnapshotWriter;
import java.io.IOException;

/** Writes and reads one symbol's part of a snapshot. */
final class Snapshots {

    private Snapshots() {}

    static void write(Book book, SnapshotWriter writer) throws IOException {
        writer.symbol(book.symbolId, book.name, book.terms, book.statistics);
        for (Queues queues : book.inCanonicalOrder()) {
            writer.section(queues.orders());
            for (Order order : queues.inOrder(queues.orders())) {
                boolean isRestingIceberg = order.displayLots > 0 && !order.isWaiting();
                writer.extension(
                        order.flags(),
                        order.stopPriceTicks,
                        order.displayLots,
                        isRestingIceberg ? order.shownLots : 0,
                        order.deadlineNanos,
                        order.timerId);
                writer.filled(order.filledLots);
                writer.order(
                        order.key.clientId(), order.key.orderId(), order.priceTicks, order.leftLots, order.arrival);
            }
        }
    }

    static void readOrders(Book book, SnapshotReader reader, Orders orders) throws IOException {
        int sections = book.inCanonicalOrder().size();
        for (int section = 0; section < sections; section++) {
            for (int count = reader.nextSection(); count > 0; count--) {
                reader.nextOrder();
                OrderKey key = new OrderKey(reader.clientId(), reader.orderId());
                SnapshotReader.check(orders.find(key) == null, "duplicate orderId", key.orderId());
                boolean isNewTimer = reader.timerId() == 0 || orders.ofTimer(reader.timerId()) == null;
                SnapshotReader.check(isNewTimer, "duplicate timerId", reader.timerId());
                orders.insert(order(key, book, reader));
            }
        }
    }

    private static Order order(OrderKey key, Book book, SnapshotReader reader) {
        Order order = new Order(
                key,
                book,
                reader.side(),
                reader.priceTicks(),
                reader.flags(),
                reader.displayLots(),
                reader.deadlineNanos(),
                reader.timerId());
        order.stopPriceTicks = reader.stopPriceTicks();
        order.arrival = reader.arrival();
        order.leftLots = reader.leftLots();
        order.filledLots = reader.filledLots();
        boolean showsAll = order.displayLots == 0 && !order.isWaiting();
        order.shownLots = showsAll ? order.leftLots : reader.shownLots();
        return order;
    }
}
