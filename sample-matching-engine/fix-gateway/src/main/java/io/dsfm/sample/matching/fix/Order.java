package io.dsfm.sample.matching.fix;

import static java.util.Objects.requireNonNull;

import java.io.Serializable;
import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;
import quickfix.Message;
import quickfix.UtcTimestampPrecision;
import quickfix.field.AvgPx;
import quickfix.field.ClOrdID;
import quickfix.field.CumQty;
import quickfix.field.ExecType;
import quickfix.field.LeavesQty;
import quickfix.field.MsgType;
import quickfix.field.OrdStatus;
import quickfix.field.OrderID;
import quickfix.field.OrderQty;
import quickfix.field.Price;
import quickfix.field.Side;
import quickfix.field.Symbol;
import quickfix.field.TransactTime;

/** An order as its trader sees it. {@link Trader} changes it. */
final class Order implements Serializable {

    private static final long serialVersionUID = 1;

    /** The id of an order that never reached the engine. */
    static final long NO_ID = 0;

    /** The engine's order id, and the OrderID. */
    final long id;

    final String symbol;
    final char side;
    /** That of the last accepted request. */
    String clOrdId;
    /** An OrdStatus. */
    char status;

    private @Nullable Terms terms;
    private long filledLots;
    private BigDecimal filledAmount = BigDecimal.ZERO;
    /** The log time of the last event. */
    private long changedNanos;

    Order(long id, Request request) {
        this.id = id;
        symbol = request.symbol();
        side = request.side();
        clOrdId = request.clOrdId();
        terms = request.terms();
        status = id == NO_ID ? OrdStatus.REJECTED : OrdStatus.PENDING_NEW;
    }

    /** Only an order without an id may have none. */
    Terms terms() {
        return requireNonNull(terms);
    }

    boolean isOpen() {
        return status == OrdStatus.PENDING_NEW || status == OrdStatus.NEW || status == OrdStatus.PARTIALLY_FILLED;
    }

    String orderId() {
        return id == NO_ID ? "NONE" : Long.toString(id);
    }

    void onEvent(long timestampNanos) {
        changedNanos = timestampNanos;
    }

    void fill(long priceTicks, long lots, long leftLots) {
        filledLots += lots;
        filledAmount = filledAmount.add(terms().instrument().price(priceTicks).multiply(BigDecimal.valueOf(lots)));
        status = leftLots == 0 ? OrdStatus.FILLED : OrdStatus.PARTIALLY_FILLED;
    }

    void change(long priceTicks, long leftLots) {
        terms = terms().with(priceTicks, filledLots + leftLots);
        if (leftLots == 0) {
            status = OrdStatus.FILLED;
        }
    }

    /** Returns an ExecutionReport with the order's present state, and no ExecID yet. */
    Message report(char execType) {
        Message report = new Message();
        report.getHeader().setString(MsgType.FIELD, MsgType.EXECUTION_REPORT);
        report.setChar(ExecType.FIELD, execType);
        report.setChar(OrdStatus.FIELD, status);
        report.setString(OrderID.FIELD, orderId());
        report.setString(ClOrdID.FIELD, clOrdId);
        report.setString(Symbol.FIELD, symbol);
        report.setChar(Side.FIELD, side);
        set(report, CumQty.FIELD, filledLots);
        set(report, LeavesQty.FIELD, isOpen() ? terms().totalLots() - filledLots : 0);
        set(
                report,
                AvgPx.FIELD,
                filledLots == 0 ? BigDecimal.ZERO : terms().instrument().average(filledAmount, filledLots));
        if (terms != null) {
            set(report, OrderQty.FIELD, terms.totalLots());
            setPrice(report, Price.FIELD, terms.priceTicks());
        }
        if (changedNanos != 0) {
            LocalDateTime changed =
                    LocalDateTime.ofEpochSecond(0, 0, ZoneOffset.UTC).plusNanos(changedNanos);
            report.setUtcTimeStamp(TransactTime.FIELD, changed, UtcTimestampPrecision.MILLIS);
        }
        return report;
    }

    /** Leaves out the price of a market order. */
    void setPrice(Message report, int tag, long ticks) {
        if (ticks != Terms.MARKET) {
            set(report, tag, terms().instrument().price(ticks));
        }
    }

    static void set(Message report, int tag, long lots) {
        report.setString(tag, Long.toString(lots));
    }

    private static void set(Message report, int tag, BigDecimal value) {
        report.setString(tag, value.stripTrailingZeros().toPlainString());
    }
}
