package io.dsfm.sample.matching.orderentry;

import io.dsfm.sample.matching.domain.CancelReason;
import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.EventType;
import io.dsfm.sample.matching.domain.RejectCode;
import io.dsfm.sample.matching.orderentry.Request.Kind;
import io.dsfm.sample.matching.orderentry.Request.Problem;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Applies the books' events to one order, and reports them to its trader. */
final class OrderEvents {

    final Order order;

    private final Trader trader;
    /** The request that the books are executing for this order, until an event has answered it. */
    private @Nullable Request unanswered;

    OrderEvents(Trader trader, Order order, @Nullable Request unanswered) {
        this.trader = trader;
        this.order = order;
        this.unanswered = unanswered;
    }

    static boolean isAboutOrder(int type) {
        EventType known = EventType.ofCode(type);
        return known != null
                && switch (known) {
                    case ACCEPTED, OWN_FILL, REPLACED, CANCELLED, REJECTED -> true;
                    default -> false;
                };
    }

    /** Each of those events has the order's id after the trader's. */
    static long orderIdOf(byte[] event) {
        return ByteBuffer.wrap(event).getLong(Long.BYTES);
    }

    static void rejectChange(Trader trader, Request request, @Nullable Order order, int reason, String text) {
        FixText reject = new FixText(FixText.ORDER_CANCEL_REJECT)
                .add(FixText.ORDER_ID, order == null ? "NONE" : order.orderId())
                .add(FixText.ORD_STATUS, order == null ? FixText.REJECTED : order.status)
                .add(FixText.CL_ORD_ID, request.clOrdId())
                .add(FixText.ORIG_CL_ORD_ID, request.origClOrdId())
                .add(FixText.ACCOUNT, (order == null ? request.labels() : order.labels).account())
                .add(FixText.CXL_REJ_RESPONSE_TO, request.kind() == Kind.CANCEL ? '1' : '2')
                .add(FixText.CXL_REJ_REASON, reason)
                .add(FixText.TEXT, text);
        trader.queue(reject.toString());
    }

    void apply(Event event, long timestampNanos) {
        if (!order.isOpen() && unanswered == null) {
            return;
        }
        if (event instanceof Event.Rejected rejected) {
            onRejected(rejected.code(), timestampNanos);
            return;
        }
        order.changedNanos = timestampNanos;
        if (event instanceof Event.Accepted && answer(Kind.NEW) != null) {
            order.status = FixText.NEW;
            trader.report(order.report(FixText.NEW));
        } else if (event instanceof Event.OwnFill fill) {
            onFill(fill);
        } else if (event instanceof Event.Replaced replaced) {
            onReplaced(replaced.priceTicks(), replaced.quantityLots());
        } else if (event instanceof Event.Cancelled cancelled) {
            if (cancelled.reason() == CancelReason.TOTAL_FILLED || cancelled.leftLots() > 0) {
                onReplaced(order.terms().priceTicks(), cancelled.leftLots());
            } else {
                onCancelled(cancelled.reason());
            }
        }
    }

    private void onFill(Event.OwnFill fill) {
        order.fill(fill.priceTicks(), fill.lots(), fill.leftLots());
        trader.report(order.report(FixText.TRADE)
                .add(FixText.LAST_QTY, fill.lots())
                .add(FixText.LAST_PX, order.terms().instrument().price(fill.priceTicks()))
                .add(FixText.SECONDARY_EXEC_ID, fill.tradeNumber()));
    }

    private void onReplaced(long priceTicks, long leftLots) {
        order.change(priceTicks, leftLots);
        reportChange(FixText.REPLACED, answer(Kind.REPLACE), "replaced outside this session");
    }

    /** At the end of a day, a mass cancel can overtake the order's own timer. */
    private void onCancelled(CancelReason reason) {
        Request cancel = reason == CancelReason.CLIENT ? answer(Kind.CANCEL) : null;
        boolean hasExpired = cancel == null && order.deadlineNanos != 0 && order.changedNanos >= order.deadlineNanos;
        order.status = hasExpired ? FixText.EXPIRED : FixText.CANCELED;
        reportChange(order.status, cancel, (hasExpired ? CancelReason.EXPIRED : reason).name());
    }

    private void onRejected(RejectCode code, long timestampNanos) {
        Request request = unanswered;
        unanswered = null;
        if (request == null) {
            return;
        }
        if (request.kind() == Kind.NEW) {
            order.changedNanos = timestampNanos;
            trader.report(order.report(FixText.REJECTED).with(new Problem(reasonOf(code), code.name())));
        } else if (code == RejectCode.UNKNOWN_ORDER) {
            // A long mass cancel has removed the order, and has yet to report it.
            order.changedNanos = timestampNanos;
            onCancelled(CancelReason.MASS_CANCEL);
            rejectChange(trader, request, order, FixText.TOO_LATE_TO_CANCEL, "the order is not open");
        } else {
            rejectChange(trader, request, order, FixText.OTHER_REASON, code.name());
        }
    }

    private static int reasonOf(RejectCode code) {
        return switch (code) {
            case UNKNOWN_SYMBOL -> FixText.UNKNOWN_SYMBOL;
            case SYMBOL_HALTED, SYMBOL_CLOSED -> FixText.EXCHANGE_CLOSED;
            default -> FixText.OTHER_REASON;
        };
    }

    /** Returns the unanswered request, if it is of this kind. */
    private @Nullable Request answer(Kind kind) {
        Request request = unanswered;
        if (request == null || request.kind() != kind) {
            return null;
        }
        unanswered = null;
        return request;
    }

    /** Without a request, the report is unsolicited, and its text gives the cause. */
    private void reportChange(char execType, @Nullable Request request, String cause) {
        FixText report = order.report(execType);
        if (request == null) {
            report.add(FixText.TEXT, cause);
        } else {
            report.add(FixText.ORIG_CL_ORD_ID, order.clOrdId).add(FixText.CL_ORD_ID, request.clOrdId());
            order.clOrdId = request.clOrdId();
        }
        trader.report(report);
    }
}
