package io.dsfm.sample.matching.orderentry;

import org.jspecify.annotations.Nullable;

/** The ClOrdIDs that one trader has used in its trading day: those of its open orders, and the latest others. */
final class ClOrdIds {

    static final int KEPT = 50_000;

    private static final long NO_ORDER = 0;
    /** More than one, so that the names of past days go away, but few, so that no input takes long. */
    private static final int EXAMINED_PER_ADDITION = 4;

    /** One use of a ClOrdID, and the order that it named, if any. */
    record Name(long number, @Nullable Order order) {}

    private final Rows rows;
    private final Trader trader;
    private final Account account;

    ClOrdIds(Rows rows, Trader trader) {
        this.rows = rows;
        this.trader = trader;
        account = trader.account;
    }

    /** Returns null if the ClOrdID is free. */
    @Nullable
    Name find(String clOrdId) {
        Name name = read(clOrdId);
        return name == null || name.number < account.firstNameOfDay && !isOpen(name) ? null : name;
    }

    void add(String clOrdId, @Nullable Order order) {
        forget(clOrdId);
        append(clOrdId, order);
        for (int i = 0; i < EXAMINED_PER_ADDITION && hasTooMany(); i++) {
            Decoder row = rows.get(account.nameOrderRow(account.oldestName++));
            if (row != null) {
                expire(row.text());
            }
        }
    }

    private boolean hasTooMany() {
        return account.oldestName < account.firstNameOfDay
                || account.nextName - account.oldestName > KEPT + account.openOrders;
    }

    private void expire(String clOrdId) {
        Order order = forget(clOrdId);
        if (order != null && order.isOpen() && order.clOrdId.equals(clOrdId)) {
            append(clOrdId, order);
        }
    }

    private void append(String clOrdId, @Nullable Order order) {
        long number = account.nextName++;
        rows.put(account.nameOrderRow(number), new Encoder().text(clOrdId));
        rows.put(account.nameRow(clOrdId), new Encoder().number(number).number(order == null ? NO_ORDER : order.id));
        if (order != null) {
            order.names++;
        }
    }

    /** Returns the order that the ClOrdID named. */
    private @Nullable Order forget(String clOrdId) {
        Name name = read(clOrdId);
        if (name == null) {
            return null;
        }
        rows.remove(account.nameRow(clOrdId));
        rows.remove(account.nameOrderRow(name.number));
        if (name.order != null) {
            name.order.names--;
        }
        return name.order;
    }

    private @Nullable Name read(String clOrdId) {
        Decoder row = rows.get(account.nameRow(clOrdId));
        return row == null ? null : new Name(row.number(), trader.order(row.number()));
    }

    private static boolean isOpen(Name name) {
        return name.order != null && name.order.isOpen();
    }
}
