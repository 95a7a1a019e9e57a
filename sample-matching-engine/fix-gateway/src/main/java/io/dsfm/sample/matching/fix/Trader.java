package io.dsfm.sample.matching.fix;

import static java.util.Objects.requireNonNull;

import io.dsfm.sample.matching.domain.Cancel;
import io.dsfm.sample.matching.domain.CancelReason;
import io.dsfm.sample.matching.domain.CancelScope;
import io.dsfm.sample.matching.domain.Command;
import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.MassCancel;
import io.dsfm.sample.matching.domain.RejectCode;
import io.dsfm.sample.matching.domain.ReplaceTotal;
import io.dsfm.sample.matching.fix.Request.Kind;
import io.dsfm.sample.matching.fix.Request.Problem;
import java.io.Serializable;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import quickfix.Message;
import quickfix.field.ClOrdID;
import quickfix.field.CxlRejReason;
import quickfix.field.CxlRejResponseTo;
import quickfix.field.ExecID;
import quickfix.field.ExecType;
import quickfix.field.LastPx;
import quickfix.field.LastQty;
import quickfix.field.MsgType;
import quickfix.field.OrdRejReason;
import quickfix.field.OrdStatus;
import quickfix.field.OrdStatusReqID;
import quickfix.field.OrderID;
import quickfix.field.OrigClOrdID;
import quickfix.field.SecondaryExecID;
import quickfix.field.Text;

/**
 * One trader's orders. Turns its requests into commands, and the engine's events into reports.
 *
 * <p>Requests start in the order of their arrival. One waits while an earlier command for the same order is unanswered, so
 * the order id tells which command an event answers. All wait for a mass cancel, which therefore never hits a later order.
 *
 * <p>Determinism: no clock, no settings and no I/O, because a restart replays the journal through this class.
 */
final class Trader implements Serializable {

    private static final long serialVersionUID = 1;

    /** Keeps one trader from filling the window of the client that all share. */
    private static final int MAX_IN_FLIGHT = 64;
    /** Stands for the order id of a mass cancel. */
    private static final long ALL_ORDERS = -1;

    /** A request whose command the engine has not answered. Commands are submitted in the order of their numbers. */
    record Pending(long number, String caller, long orderId, Request request, byte[] command) implements Serializable {}

    final Outbox outbox = new Outbox();

    private final String caller;
    private final Ids ids;
    private final ClOrdIds clOrdIds = new ClOrdIds();
    private final Queue<Request> waiting = new ArrayDeque<>();
    private final Map<Long, Pending> inFlight = new HashMap<>();
    /** By id: the orders that are open or have a command in flight. */
    private final Map<Long, Order> live = new HashMap<>();

    private boolean cancelsOnDisconnect;

    Trader(String caller, Ids ids) {
        this.caller = caller;
        this.ids = ids;
    }

    boolean isNew() {
        return clOrdIds.isEmpty();
    }

    boolean hasOrders() {
        return !live.isEmpty();
    }

    Collection<Pending> inFlight() {
        return inFlight.values();
    }

    int backlog() {
        return waiting.size() + outbox.unsentReports();
    }

    void onLogon(boolean cancelOnDisconnect) {
        cancelsOnDisconnect = cancelOnDisconnect;
        outbox.isConnected = true;
    }

    void onDisconnect() {
        outbox.isConnected = false;
        if (cancelsOnDisconnect) {
            waiting.add(Request.CANCEL_ALL);
            startWaiting();
        }
    }

    void onRequest(Request request) {
        waiting.add(request);
        startWaiting();
        if (!outbox.isConnected) {
            onDisconnect(); // another thread of QuickFIX/J closed the connection while this request was being read
        }
    }

    private void startWaiting() {
        if (live.isEmpty()) {
            inFlight.remove(ALL_ORDERS); // a mass cancel is complete once no order is left, for whatever reason
        }
        while (!waiting.isEmpty() && inFlight.size() < MAX_IN_FLIGHT && !inFlight.containsKey(ALL_ORDERS)) {
            Request request = waiting.element();
            Order order = orderOf(request);
            if (order != null && inFlight.containsKey(order.id)) {
                return;
            }
            start(waiting.remove(), order);
        }
    }

    private @Nullable Order orderOf(Request request) {
        Order order = clOrdIds.order(request.origClOrdId());
        return order != null ? order : clOrdIds.order(request.clOrdId());
    }

    private void start(Request request, @Nullable Order order) {
        if (request.kind() == Kind.CANCEL_ALL) {
            if (!live.isEmpty()) {
                submit(ALL_ORDERS, request, new MassCancel(CancelScope.OWN, MassCancel.NO_SYMBOL));
            }
        } else if (request.kind() == Kind.STATUS) {
            reportStatus(request, order);
        } else if (clOrdIds.contains(request.clOrdId())) {
            answerDuplicate(request, order);
        } else if (request.kind() == Kind.NEW) {
            startOrder(request);
        } else {
            clOrdIds.add(request.clOrdId(), order, live.size());
            startChange(request, order);
        }
    }

    private void startOrder(Request request) {
        Problem problem = request.problem();
        Order order = new Order(problem == null ? ids.nextOrder() : Order.NO_ID, request);
        clOrdIds.add(request.clOrdId(), order, live.size());
        if (problem != null) {
            rejectOrder(order, problem);
            return;
        }
        live.put(order.id, order);
        submit(order.id, request, order.terms().toCommand(order.id));
    }

    private void startChange(Request request, @Nullable Order order) {
        if (order == null || !request.orderId().isEmpty() && !request.orderId().equals(order.orderId())) {
            rejectChange(request, null, CxlRejReason.UNKNOWN_ORDER, "unknown order");
        } else if (!order.isOpen()) {
            rejectChange(request, order, CxlRejReason.TOO_LATE_TO_CANCEL, "the order is not open");
        } else if (!request.symbol().equals(order.symbol) || request.side() != order.side) {
            rejectChange(request, order, CxlRejReason.OTHER, "Symbol and Side must be those of the order");
        } else if (request.kind() == Kind.CANCEL) {
            submit(order.id, request, new Cancel(order.id, Cancel.ALL));
        } else {
            startReplace(request, order);
        }
    }

    private void startReplace(Request request, Order order) {
        Terms terms = request.terms();
        if (terms == null) {
            rejectChange(
                    request,
                    order,
                    CxlRejReason.OTHER,
                    requireNonNull(request.problem()).text());
        } else if (!request.origClOrdId().equals(order.clOrdId)) {
            rejectChange(request, order, CxlRejReason.OTHER, "OrigClOrdID must be the latest: " + order.clOrdId);
        } else if (!terms.equals(order.terms().with(terms.priceTicks(), terms.totalLots()))) {
            rejectChange(request, order, CxlRejReason.OTHER, "only Price and OrderQty can be replaced");
        } else {
            submit(order.id, request, new ReplaceTotal(order.id, terms.priceTicks(), terms.totalLots()));
        }
    }

    private void submit(long orderId, Request request, Command command) {
        inFlight.put(orderId, new Pending(ids.nextCommand(), caller, orderId, request, command.encode()));
    }

    /** As FIX prescribes, a copy gets the order's status, and a duplicate's rejection shows the first order. */
    private void answerDuplicate(Request request, @Nullable Order order) {
        if (request.isCopy() && order != null) {
            reportStatus(request, order);
        } else if (request.kind() == Kind.NEW) {
            Message report = (order == null ? new Order(Order.NO_ID, request) : order).report(ExecType.REJECTED);
            report.setString(ClOrdID.FIELD, request.clOrdId());
            send(report, new Problem(OrdRejReason.DUPLICATE_ORDER, "duplicate ClOrdID"));
        } else {
            rejectChange(request, order, CxlRejReason.DUPLICATE_CLORDID_RECEIVED, "duplicate ClOrdID");
        }
    }

    /** The group has not executed this command and never will, unless it has been answered already. */
    void onRefused(long orderId, long number, String why) {
        Pending pending = inFlight.get(orderId);
        if (pending == null || pending.number() != number) {
            return;
        }
        inFlight.remove(orderId);
        if (orderId == ALL_ORDERS) {
            start(pending.request(), null);
        } else {
            Order order = requireNonNull(live.get(orderId));
            reject(pending.request(), order, new Problem(OrdRejReason.OTHER, why));
            settle(order);
        }
    }

    /** An event about an order that did not come through this journal is ignored. */
    void onEvent(long orderId, Event event, long timestampNanos) {
        Order order = live.get(orderId);
        if (order == null) {
            return;
        }
        order.onEvent(timestampNanos);
        if (event instanceof Event.Accepted) {
            answer(order, Kind.NEW);
            order.status = OrdStatus.NEW;
            send(order.report(ExecType.NEW));
        } else if (event instanceof Event.OwnFill fill) {
            onFill(order, fill);
        } else if (event instanceof Event.Replaced replaced) {
            onReplaced(order, replaced.priceTicks(), replaced.quantityLots());
        } else if (event instanceof Event.Cancelled cancelled) {
            onCancelled(order, cancelled);
        } else if (event instanceof Event.Rejected rejected) {
            onRejected(order, rejected.code());
        }
        settle(order);
    }

    private void onFill(Order order, Event.OwnFill fill) {
        order.fill(fill.priceTicks(), fill.lots(), fill.leftLots());
        Message report = order.report(ExecType.TRADE);
        Order.set(report, LastQty.FIELD, fill.lots());
        order.setPrice(report, LastPx.FIELD, fill.priceTicks());
        Order.set(report, SecondaryExecID.FIELD, fill.tradeNumber());
        send(report);
    }

    private void onReplaced(Order order, long priceTicks, long leftLots) {
        order.change(priceTicks, leftLots);
        reportChange(order, ExecType.REPLACED, answer(order, Kind.REPLACE), "replaced outside this session");
    }

    private void onCancelled(Order order, Event.Cancelled cancelled) {
        CancelReason reason = cancelled.reason();
        if (reason == CancelReason.TOTAL_FILLED || cancelled.leftLots() > 0) {
            onReplaced(order, order.terms().priceTicks(), cancelled.leftLots());
        } else {
            order.status = OrdStatus.CANCELED;
            Request cancel = reason == CancelReason.CLIENT ? answer(order, Kind.CANCEL) : null;
            reportChange(order, ExecType.CANCELED, cancel, reason.name());
        }
    }

    private void onRejected(Order order, RejectCode code) {
        Pending pending = inFlight.remove(order.id);
        if (pending != null) {
            reject(pending.request(), order, new Problem(reasonOf(code), code.name()));
        }
    }

    private static int reasonOf(RejectCode code) {
        return switch (code) {
            case UNKNOWN_SYMBOL -> OrdRejReason.UNKNOWN_SYMBOL;
            case SYMBOL_HALTED, SYMBOL_CLOSED -> OrdRejReason.EXCHANGE_CLOSED;
            case UNKNOWN_ORDER -> OrdRejReason.UNKNOWN_ORDER;
            default -> OrdRejReason.OTHER;
        };
    }

    /** Ends the order's command in flight and returns its request, if it is of this kind. */
    private @Nullable Request answer(Order order, Kind kind) {
        Pending pending = inFlight.get(order.id);
        if (pending == null || pending.request().kind() != kind) {
            return null;
        }
        inFlight.remove(order.id);
        return pending.request();
    }

    private void settle(Order order) {
        if (!order.isOpen() && !inFlight.containsKey(order.id)) {
            live.remove(order.id);
        }
        startWaiting();
    }

    /** Without a request, the report is unsolicited, and its text gives the cause. */
    private void reportChange(Order order, char execType, @Nullable Request request, String cause) {
        Message report = order.report(execType);
        if (request == null) {
            report.setString(Text.FIELD, cause);
        } else {
            report.setString(OrigClOrdID.FIELD, order.clOrdId);
            report.setString(ClOrdID.FIELD, request.clOrdId());
            order.clOrdId = request.clOrdId();
        }
        send(report);
    }

    private void reportStatus(Request request, @Nullable Order order) {
        Message report = (order == null ? new Order(Order.NO_ID, request) : order).report(ExecType.ORDER_STATUS);
        if (!request.statusRequestId().isEmpty()) {
            report.setString(OrdStatusReqID.FIELD, request.statusRequestId());
        }
        if (order == null) {
            send(report, new Problem(OrdRejReason.UNKNOWN_ORDER, "unknown order"));
        } else {
            send(report);
        }
    }

    private void reject(Request request, Order order, Problem problem) {
        if (request.kind() == Kind.NEW) {
            rejectOrder(order, problem);
        } else {
            boolean isTooLate = problem.reason() == OrdRejReason.UNKNOWN_ORDER;
            int reason = isTooLate ? CxlRejReason.TOO_LATE_TO_CANCEL : CxlRejReason.OTHER;
            rejectChange(request, order, reason, isTooLate ? "the order is not open" : problem.text());
        }
    }

    private void rejectOrder(Order order, Problem problem) {
        order.status = OrdStatus.REJECTED;
        send(order.report(ExecType.REJECTED), problem);
    }

    private void rejectChange(Request request, @Nullable Order order, int reason, String text) {
        Message reject = new Message();
        reject.getHeader().setString(MsgType.FIELD, MsgType.ORDER_CANCEL_REJECT);
        reject.setString(OrderID.FIELD, order == null ? "NONE" : order.orderId());
        reject.setChar(OrdStatus.FIELD, order == null ? OrdStatus.REJECTED : order.status);
        reject.setString(ClOrdID.FIELD, request.clOrdId());
        reject.setString(OrigClOrdID.FIELD, request.origClOrdId());
        reject.setChar(
                CxlRejResponseTo.FIELD,
                request.kind() == Kind.CANCEL
                        ? CxlRejResponseTo.ORDER_CANCEL_REQUEST
                        : CxlRejResponseTo.ORDER_CANCEL_REPLACE_REQUEST);
        reject.setInt(CxlRejReason.FIELD, reason);
        reject.setString(Text.FIELD, text);
        outbox.add(reject);
    }

    private void send(Message report, Problem problem) {
        report.setInt(OrdRejReason.FIELD, problem.reason());
        report.setString(Text.FIELD, problem.text());
        send(report);
    }

    private void send(Message report) {
        Order.set(report, ExecID.FIELD, ids.nextExecution());
        outbox.add(report);
    }
}
