package io.dsfm.sample.matching.orderentry;

import static java.util.Objects.requireNonNull;

import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/** An order while an input works on it. {@link OrderState} explains the fields. */
final class Order {

    /** The id of an order that is only shown in a report, and not kept. */
    private static final long NO_ID = -1;

    final long id;
    final Labels labels;
    String clOrdId;
    char status;
    long changedNanos;
    long deadlineNanos;
    /** The number of ClOrdIDs that name it. It is kept while it has one, or is open. */
    long names;

    private @Nullable Terms terms;
    private long filledLots;
    private BigDecimal filledAmount;

    Order(OrderState state) {
        id = state.id();
        labels = state.labels();
        clOrdId = state.clOrdId();
        status = state.status();
        terms = state.terms();
        filledLots = state.filledLots();
        filledAmount = state.filledAmount();
        changedNanos = state.changedNanos();
        deadlineNanos = state.deadlineNanos();
    }

    /** Returns the order that a request describes. It counts as rejected until the engine accepts it. */
    static Order of(long id, Request request) {
        return new Order(new OrderState(
                id, request.labels(), request.clOrdId(), FixText.REJECTED, request.terms(), 0, BigDecimal.ZERO, 0, 0));
    }

    static Order of(Request request) {
        return of(NO_ID, request);
    }

    OrderState state() {
        return new OrderState(
                id, labels, clOrdId, status, terms, filledLots, filledAmount, changedNanos, deadlineNanos);
    }

    /** Only a rejected order may have none. */
    Terms terms() {
        return requireNonNull(terms);
    }

    boolean isOpen() {
        return status == FixText.NEW || status == FixText.PARTIALLY_FILLED;
    }

    long leftLots() {
        return isOpen() ? terms().totalLots() - filledLots : 0;
    }

    String orderId() {
        return id < 0 ? "NONE" : Long.toString(id);
    }

    void fill(long priceTicks, long lots, long leftLots) {
        filledLots += lots;
        filledAmount = filledAmount.add(terms().instrument().price(priceTicks).multiply(BigDecimal.valueOf(lots)));
        status = leftLots == 0 ? FixText.FILLED : FixText.PARTIALLY_FILLED;
    }

    void change(long priceTicks, long leftLots) {
        terms = terms().with(priceTicks, filledLots + leftLots);
        if (leftLots == 0) {
            status = FixText.FILLED;
        }
    }

    /** Returns an ExecutionReport with the order's present state, and no ExecID yet. */
    FixText report(char execType) {
        boolean hasFills = terms != null && filledLots != 0;
        FixText report = new FixText(FixText.EXECUTION_REPORT)
                .add(FixText.EXEC_TYPE, execType)
                .add(FixText.ORD_STATUS, status)
                .add(FixText.ORDER_ID, orderId())
                .add(FixText.CL_ORD_ID, clOrdId)
                .add(FixText.ACCOUNT, labels.account())
                .add(FixText.SYMBOL, labels.symbol())
                .add(FixText.SIDE, labels.side())
                .add(FixText.TIME_IN_FORCE, labels.timeInForce())
                .add(FixText.CUM_QTY, filledLots)
                .add(FixText.LEAVES_QTY, leftLots())
                .add(
                        FixText.AVG_PX,
                        hasFills ? terms().instrument().average(filledAmount, filledLots) : BigDecimal.ZERO);
        if (terms != null) {
            report.add(FixText.ORDER_QTY, terms.totalLots());
            if (terms.priceTicks() != Terms.MARKET) {
                report.add(FixText.PRICE, terms.instrument().price(terms.priceTicks()));
            }
        }
        return changedNanos == 0 ? report : report.addTime(FixText.TRANSACT_TIME, changedNanos);
    }
}
