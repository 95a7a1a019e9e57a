package io.dsfm.sample.matching.orderentry;

import static java.util.Objects.requireNonNull;

import io.dsfm.sample.matching.domain.Cancel;
import io.dsfm.sample.matching.domain.Command;
import io.dsfm.sample.matching.domain.ReplaceTotal;
import io.dsfm.sample.matching.domain.TimeInForce;
import io.dsfm.sample.matching.orderentry.ClOrdIds.Name;
import io.dsfm.sample.matching.orderentry.Request.Kind;
import io.dsfm.sample.matching.orderentry.Request.Problem;
import org.jspecify.annotations.Nullable;

/** Answers one request of a trader, or passes it on to the books. */
final class Requests {

    private final Execution execution;
    private final Trader trader;
    private final ClOrdIds clOrdIds;
    private final Request request;
    private final boolean isWithdrawn;

    Requests(Execution execution, Trader trader, Step.Execute step) {
        this.execution = execution;
        this.trader = trader;
        clOrdIds = new ClOrdIds(execution.rows, trader);
        request = step.request();
        isWithdrawn = step.isWithdrawn();
    }

    void execute() {
        Name own = clOrdIds.find(request.clOrdId());
        Name original = request.origClOrdId().isEmpty() ? null : clOrdIds.find(request.origClOrdId());
        Order order = original != null && original.order() != null ? original.order() : orderOf(own);
        if (request.kind() == Kind.STATUS) {
            reportStatus(order);
        } else if (own != null) {
            answerDuplicate(order);
        } else if (request.kind() == Kind.NEW) {
            placeOrder();
        } else {
            clOrdIds.add(request.clOrdId(), order);
            change(order);
        }
    }

    private static @Nullable Order orderOf(@Nullable Name name) {
        return name == null ? null : name.order();
    }

    /** Returns why this new order or replacement may not reach the books, if it may not. */
    private @Nullable Problem problem() {
        long dayEndNanos = trader.account.dayEndNanos;
        if (request.problem() != null) {
            return request.problem();
        } else if (Bars.isBarred(execution.rows, trader.caller)) {
            return Problem.other("the trader is barred");
        } else if (isWithdrawn) {
            return Problem.other("cancel-on-disconnect: the connection ended first");
        } else if (dayEndNanos != Step.Day.ENDLESS && execution.nowNanos() >= dayEndNanos) {
            return new Problem(FixText.EXCHANGE_CLOSED, "the trading day has ended");
        } else if (!execution.ticks().trySet(requireNonNull(request.terms()).instrument())) {
            return Problem.other("the symbol has orders with another tick size");
        }
        return null;
    }

    private void placeOrder() {
        Problem problem = problem();
        long id = execution.nextId();
        Order order = trader.add(Order.of(problem == null ? id : -id, request));
        clOrdIds.add(request.clOrdId(), order);
        if (problem != null) {
            trader.report(order.report(FixText.REJECTED).with(problem));
            return;
        }
        if (order.terms().timeInForce() == TimeInForce.DAY) {
            order.deadlineNanos = trader.account.dayEndNanos;
        }
        submit(order, order.terms().toCommand(order.id, order.deadlineNanos));
    }

    private void change(@Nullable Order order) {
        Labels labels = request.labels();
        if (order == null || !request.orderId().isEmpty() && !request.orderId().equals(order.orderId())) {
            rejectChange(null, FixText.UNKNOWN_ORDER_TO_CANCEL, "unknown order");
        } else if (!order.isOpen()) {
            rejectChange(order, FixText.TOO_LATE_TO_CANCEL, "the order is not open");
        } else if (!labels.symbol().equals(order.labels.symbol())
                || !labels.side().equals(order.labels.side())) {
            rejectChange(order, FixText.OTHER_REASON, "Symbol and Side must be those of the order");
        } else if (request.kind() == Kind.CANCEL) {
            submit(order, new Cancel(order.id, Cancel.ALL));
        } else {
            replace(order);
        }
    }

    private void replace(Order order) {
        Problem problem = problem();
        if (problem != null) {
            rejectChange(order, FixText.OTHER_REASON, problem.text());
            return;
        }
        Terms terms = requireNonNull(request.terms());
        if (!request.origClOrdId().equals(order.clOrdId)) {
            rejectChange(order, FixText.OTHER_REASON, "OrigClOrdID must be the latest: " + order.clOrdId);
        } else if (!terms.equals(order.terms().with(terms.priceTicks(), terms.totalLots()))) {
            rejectChange(order, FixText.OTHER_REASON, "only Price and OrderQty can be replaced");
        } else {
            submit(order, new ReplaceTotal(order.id, terms.priceTicks(), terms.totalLots()));
        }
    }

    private void submit(Order order, Command command) {
        execution.expect(new OrderEvents(trader, order, request));
        execution.submit(command);
    }

    /** As FIX prescribes, a copy gets the order's status, and a duplicate's rejection shows the first order. */
    private void answerDuplicate(@Nullable Order order) {
        if (request.isCopy() && order != null) {
            reportStatus(order);
        } else if (request.kind() == Kind.NEW) {
            trader.report((order == null ? Order.of(request) : order)
                    .report(FixText.REJECTED)
                    .add(FixText.CL_ORD_ID, request.clOrdId())
                    .with(new Problem(FixText.DUPLICATE, "duplicate ClOrdID")));
        } else {
            rejectChange(order, FixText.DUPLICATE, "duplicate ClOrdID");
        }
    }

    private void reportStatus(@Nullable Order order) {
        FixText report = (order == null ? Order.of(request) : order)
                .report(FixText.ORDER_STATUS)
                .add(FixText.ORD_STATUS_REQ_ID, request.statusRequestId());
        trader.report(order == null ? report.with(new Problem(FixText.UNKNOWN_ORDER, "unknown order")) : report);
    }

    private void rejectChange(@Nullable Order order, int reason, String text) {
        OrderEvents.rejectChange(trader, request, order, reason, text);
    }
}
