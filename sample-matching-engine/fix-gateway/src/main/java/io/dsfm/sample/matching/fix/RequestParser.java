package io.dsfm.sample.matching.fix;

import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.NewOrder;
import io.dsfm.sample.matching.domain.OrderType;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.TimeInForce;
import io.dsfm.sample.matching.fix.Request.Kind;
import io.dsfm.sample.matching.fix.Request.Problem;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Set;
import quickfix.Field;
import quickfix.FieldMap;
import quickfix.FieldNotFound;
import quickfix.IncorrectTagValue;
import quickfix.Message;
import quickfix.UnsupportedMessageType;
import quickfix.field.Account;
import quickfix.field.ClOrdID;
import quickfix.field.DeliverToCompID;
import quickfix.field.ExecInst;
import quickfix.field.ExpireTime;
import quickfix.field.HandlInst;
import quickfix.field.MaxFloor;
import quickfix.field.MsgType;
import quickfix.field.OnBehalfOfCompID;
import quickfix.field.OrdRejReason;
import quickfix.field.OrdStatusReqID;
import quickfix.field.OrdType;
import quickfix.field.OrderID;
import quickfix.field.OrderQty;
import quickfix.field.OrigClOrdID;
import quickfix.field.PossDupFlag;
import quickfix.field.PossResend;
import quickfix.field.Price;
import quickfix.field.StopPx;
import quickfix.field.Symbol;
import quickfix.field.Text;
import quickfix.field.TransactTime;

/**
 * Decodes messages that have passed the FIX 4.4 dictionary. It never rounds a number, and never ignores a field of an
 * order. The engine checks the combinations, such as a market order with a price.
 *
 * <p>Failure: QuickFIX/J turns each checked exception into a Reject or a BusinessMessageReject.
 */
record RequestParser(Map<String, Instrument> instruments) {

    private static final int MAX_FIELD_CHARS = 255;

    /** Any other field could change the meaning of an order. */
    private static final Set<Integer> ORDER_FIELDS = Set.of(
            ClOrdID.FIELD,
            OrigClOrdID.FIELD,
            OrderID.FIELD,
            Account.FIELD,
            Symbol.FIELD,
            quickfix.field.Side.FIELD,
            OrdType.FIELD,
            quickfix.field.TimeInForce.FIELD,
            OrderQty.FIELD,
            Price.FIELD,
            StopPx.FIELD,
            MaxFloor.FIELD,
            ExpireTime.FIELD,
            ExecInst.FIELD,
            HandlInst.FIELD,
            TransactTime.FIELD,
            Text.FIELD);

    /** Gives the trader a rejecting report. */
    private static final class Unacceptable extends Exception {
        private static final long serialVersionUID = 1;

        final Problem problem;

        Unacceptable(int reason, String text) {
            problem = new Problem(reason, text);
        }
    }

    Request parse(Message message) throws FieldNotFound, IncorrectTagValue, UnsupportedMessageType {
        Kind kind = kind(message.getHeader().getString(MsgType.FIELD));
        for (Field<?> field : fields(message)) {
            if (field.getTag() != Text.FIELD && field.getObject().toString().length() > MAX_FIELD_CHARS) {
                throw new IncorrectTagValue(field.getTag());
            }
        }
        Terms terms = null;
        Problem problem = null;
        try {
            terms = kind == Kind.NEW || kind == Kind.REPLACE ? terms(message) : null;
        } catch (Unacceptable e) {
            problem = e.problem;
        }
        return new Request(
                kind,
                message.getString(ClOrdID.FIELD),
                optional(message, OrigClOrdID.FIELD),
                optional(message, OrderID.FIELD),
                message.getString(Symbol.FIELD),
                message.getChar(quickfix.field.Side.FIELD),
                optional(message, Account.FIELD),
                optional(message, OrdStatusReqID.FIELD),
                kind == Kind.STATUS ? 0 : time(message, TransactTime.FIELD).toEpochMilli(),
                optional(message.getHeader(), PossDupFlag.FIELD).equals("Y")
                        || optional(message.getHeader(), PossResend.FIELD).equals("Y"),
                terms,
                problem);
    }

    private static Kind kind(String messageType) throws UnsupportedMessageType {
        return switch (messageType) {
            case MsgType.ORDER_SINGLE -> Kind.NEW;
            case MsgType.ORDER_CANCEL_REQUEST -> Kind.CANCEL;
            case MsgType.ORDER_CANCEL_REPLACE_REQUEST -> Kind.REPLACE;
            case MsgType.ORDER_STATUS_REQUEST -> Kind.STATUS;
            default -> throw new UnsupportedMessageType();
        };
    }

    private Terms terms(Message message) throws FieldNotFound, Unacceptable {
        requireSupportedFields(message);
        Instrument instrument = instruments.get(message.getString(Symbol.FIELD));
        if (instrument == null) {
            throw new Unacceptable(OrdRejReason.UNKNOWN_SYMBOL, "unknown symbol: " + message.getString(Symbol.FIELD));
        }
        if (!message.isSetField(OrderQty.FIELD)) {
            throw new FieldNotFound(OrderQty.FIELD);
        }
        OrderType type = type(message);
        return new Terms(
                instrument,
                side(message),
                type,
                timeInForce(message, type),
                units(message, Price.FIELD, instrument.tickSize(), Limits.MAX_PRICE_TICKS),
                units(message, OrderQty.FIELD, BigDecimal.ONE, Limits.MAX_QUANTITY_LOTS),
                units(message, StopPx.FIELD, instrument.tickSize(), Limits.MAX_PRICE_TICKS),
                units(message, MaxFloor.FIELD, BigDecimal.ONE, Limits.MAX_QUANTITY_LOTS),
                deadlineNanos(message));
    }

    private static void requireSupportedFields(Message message) throws Unacceptable {
        for (Field<?> field : fields(message)) {
            if (!ORDER_FIELDS.contains(field.getTag())) {
                throw unsupported(message, field.getTag(), "no such field");
            }
        }
        for (int tag : new int[] {OnBehalfOfCompID.FIELD, DeliverToCompID.FIELD}) {
            if (message.getHeader().isSetField(tag)) {
                throw unsupported(message.getHeader(), tag, "no such field");
            }
        }
        if (optional(message, HandlInst.FIELD).equals("3")) {
            throw unsupported(message, HandlInst.FIELD, "1 or 2 (automated)");
        }
    }

    private static Side side(Message message) throws FieldNotFound, Unacceptable {
        return switch (message.getChar(quickfix.field.Side.FIELD)) {
            case quickfix.field.Side.BUY -> Side.BUY;
            case quickfix.field.Side.SELL -> Side.SELL;
            default -> throw unsupported(message, quickfix.field.Side.FIELD, "1 (buy) or 2 (sell)");
        };
    }

    private static OrderType type(Message message) throws FieldNotFound, Unacceptable {
        OrderType type = switch (message.getChar(OrdType.FIELD)) {
            case OrdType.MARKET -> OrderType.MARKET;
            case OrdType.LIMIT -> OrderType.LIMIT;
            case OrdType.STOP_STOP_LOSS -> OrderType.STOP;
            case OrdType.STOP_LIMIT -> OrderType.STOP_LIMIT;
            default -> throw unsupported(message, OrdType.FIELD, "1 to 4");
        };
        if (!message.isSetField(ExecInst.FIELD)) {
            return type;
        }
        if (type != OrderType.LIMIT || !message.getString(ExecInst.FIELD).equals("6")) {
            throw unsupported(message, ExecInst.FIELD, "6 (post only) on a limit order");
        }
        return OrderType.POST_ONLY;
    }

    private static TimeInForce timeInForce(Message message, OrderType type) throws Unacceptable {
        return switch (optional(message, quickfix.field.TimeInForce.FIELD)) {
            case "", "0" -> type == OrderType.MARKET ? TimeInForce.IOC : TimeInForce.DAY; // a market order never rests
            case "3" -> TimeInForce.IOC;
            case "4" -> TimeInForce.FOK;
            case "6" -> TimeInForce.GTT;
            default ->
                throw unsupported(message, quickfix.field.TimeInForce.FIELD, "0 (day), 3 (IOC), 4 (FOK) or 6 (GTD)");
        };
    }

    /** Returns a price in ticks or a quantity in lots. An absent field is 0, as in the engine. */
    private static long units(Message message, int tag, BigDecimal unit, long maxUnits)
            throws FieldNotFound, Unacceptable {
        if (!message.isSetField(tag)) {
            return 0;
        }
        BigDecimal value = message.getDecimal(tag);
        BigDecimal max = unit.multiply(BigDecimal.valueOf(maxUnits));
        if (value.signum() <= 0
                || value.compareTo(max) > 0
                || value.remainder(unit).signum() != 0) {
            throw new Unacceptable(
                    tag == OrderQty.FIELD ? OrdRejReason.INCORRECT_QUANTITY : OrdRejReason.OTHER,
                    "invalid value: " + tag + "=" + message.getString(tag) + ", accepted: a positive multiple of "
                            + unit.toPlainString() + " up to " + max.toPlainString());
        }
        return value.divideToIntegralValue(unit).longValueExact();
    }

    private static long deadlineNanos(Message message) throws FieldNotFound, Unacceptable {
        if (!message.isSetField(ExpireTime.FIELD)) {
            return NewOrder.NO_DEADLINE;
        }
        Instant deadline = time(message, ExpireTime.FIELD);
        if (!deadline.isAfter(Instant.EPOCH) || deadline.isAfter(Instant.EPOCH.plusNanos(Long.MAX_VALUE))) {
            throw unsupported(message, ExpireTime.FIELD, "a time from 1970 to 2261");
        }
        return ChronoUnit.NANOS.between(Instant.EPOCH, deadline);
    }

    private static Unacceptable unsupported(FieldMap fields, int tag, String accepted) {
        return new Unacceptable(
                OrdRejReason.UNSUPPORTED_ORDER_CHARACTERISTIC,
                "not supported: " + tag + "=" + optional(fields, tag) + ", accepted: " + accepted);
    }

    private static Instant time(Message message, int tag) throws FieldNotFound {
        return message.getUtcTimeStamp(tag).toInstant(ZoneOffset.UTC);
    }

    private static String optional(FieldMap fields, int tag) {
        return fields.getOptionalString(tag).orElse("");
    }

    private static Iterable<Field<?>> fields(Message message) {
        return message::iterator;
    }
}
