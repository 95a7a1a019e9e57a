package io.dsfm.sample.matching.orderentry;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One trader's account, orders and reports while an input works on them. Each order is read once, and written at the end. */
final class Trader {

    final String caller;
    final Account account;

    private final Execution execution;
    private final Rows rows;
    private final Map<Long, Order> orders = new TreeMap<>();
    /** The orders that were open when they were read. */
    private int openBefore;

    Trader(String caller, Account account, Execution execution) {
        this.caller = caller;
        this.account = account;
        this.execution = execution;
        rows = execution.rows;
    }

    @Nullable
    Order order(long id) {
        if (orders.containsKey(id)) {
            return orders.get(id);
        }
        Decoder row = rows.get(account.orderPrefix() + id);
        if (row == null) {
            return null;
        }
        Order order = new Order(OrderState.read(row));
        order.names = row.number();
        openBefore += order.isOpen() ? 1 : 0;
        return add(order);
    }

    Order add(Order order) {
        orders.put(order.id, order);
        return order;
    }

    /** Returns the remaining lots of the open orders, by order id. */
    Map<Long, Long> openOrders() {
        Map<Long, Long> leftLots = new TreeMap<>();
        rows.keysAfter(account.orderPrefix())
                .map(id -> OrderState.read(requireNonNull(rows.get(account.orderPrefix() + id))))
                .map(Order::new)
                .filter(Order::isOpen)
                .forEach(order -> leftLots.put(order.id, order.leftLots()));
        return leftLots;
    }

    /** Gives an ExecutionReport its ExecID, and queues it. */
    void report(FixText report) {
        queue(report.add(FixText.EXEC_ID, execution.nextId()).toString());
    }

    void queue(String report) {
        rows.put(account.reportRow(account.reportsEnd), new Encoder().text(report));
        execution.publish(caller, account.reportsEnd++, report);
    }

    void confirm(long reportsEnd) {
        for (; account.confirmedEnd < Math.min(reportsEnd, account.reportsEnd); account.confirmedEnd++) {
            rows.remove(account.reportRow(account.confirmedEnd));
        }
    }

    void save() {
        account.openOrders -= openBefore;
        for (Order order : orders.values()) {
            String key = account.orderPrefix() + order.id;
            if (order.isOpen() || order.names > 0) {
                Encoder row = new Encoder();
                order.state().write(row);
                rows.put(key, row.number(order.names));
            } else {
                rows.remove(key);
            }
            account.openOrders += order.isOpen() ? 1 : 0;
        }
        account.save(rows, caller);
    }
}
