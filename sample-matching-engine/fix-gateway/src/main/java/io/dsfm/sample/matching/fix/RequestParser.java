package io.dsfm.sample.matching.fix;

import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.Side;
import io.dsfm.sample.matching.domain.TimeInForce;
import io.dsfm.sample.matching.orderentry.FixText;
import io.dsfm.sample.matching.orderentry.Instrument;
import io.dsfm.sample.matching.orderentry.Labels;
import io.dsfm.sample.matching.orderentry.Request;
import io.dsfm.sample.matching.orderentry.Request.Kind;
import io.dsfm.sample.matching.orderentry.Request.Problem;
import io.dsfm.sample.matching.orderentry.Terms;
import java.math.BigDecimal;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import quickfix.DataDictionary;
import quickfix.Field;
import quickfix.FieldMap;
import quickfix.FieldNotFound;
import quickfix.IncorrectTagValue;
import quickfix.Message;
import quickfix.UnsupportedMessageType;
import quickfix.field.Account;
import quickfix.field.ClOrdID;
import quickfix.field.DeliverToCompID;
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
import quickfix.field.Symbol;

/**
 * Decodes messages that have passed the FIX 4.4 dictionary. It never rounds a number, and never ignores an instruction about
 * how to execute an order.
 *
 * <p>Failure: QuickFIX/J turns each checked exception into a Reject or a BusinessMessageReject.
 */
record RequestParser(Map<String, Instrument> instruments, DataDictionary dictionary) {

    /** The fields of an order that the gateway acts on or repeats. */
    private static final Set<String> USED =
            names("ClOrdID OrigClOrdID OrderID Account Symbol Side OrdType TimeInForce OrderQty Price");

    /** These only describe the instrument or the parties. Any other field could change the meaning of an order. */
    private static final Set<String> IGNORED = names("""
            SecurityID SecurityIDSource NoSecurityAltID SecurityType SecurityDesc SecurityExchange CFICode Product
            Currency ExDestination AcctIDSource AccountType NoPartyIDs OrderCapacity CustOrderCapacity
            OrderRestrictions SolicitedFlag SecondaryClOrdID ComplianceID HandlInst TransactTime OrigOrdModTime
            TradeDate Text EncodedTextLen EncodedText
            """);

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
        for (Field<?> field : message) {
            boolean isIgnored = IGNORED.contains(nameOf(field.getTag()));
            if (!isIgnored && field.getObject().toString().length() > FixText.MAX_VALUE_CHARS) {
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
                labels(message, kind),
                optional(message, OrdStatusReqID.FIELD),
                optional(message.getHeader(), PossDupFlag.FIELD).equals("Y")
                        || optional(message.getHeader(), PossResend.FIELD).equals("Y"),
                terms,
                problem);
    }

    /** FIX takes an order without a TimeInForce as a Day order. */
    private static Labels labels(Message message, Kind kind) throws FieldNotFound {
        return new Labels(
                message.getString(Symbol.FIELD),
                String.valueOf(message.getChar(quickfix.field.Side.FIELD)),
                optional(message, Account.FIELD),
                message.getOptionalString(quickfix.field.TimeInForce.FIELD).orElse(kind == Kind.NEW ? "0" : ""));
    }

    static String messageTypeOf(Kind kind) {
        return switch (kind) {
            case NEW -> MsgType.NEW_ORDER_SINGLE;
            case CANCEL -> MsgType.ORDER_CANCEL_REQUEST;
            case REPLACE -> MsgType.ORDER_CANCEL_REPLACE_REQUEST;
            case STATUS -> MsgType.ORDER_STATUS_REQUEST;
        };
    }

    private static Kind kind(String messageType) throws UnsupportedMessageType {
        return switch (messageType) {
            case MsgType.NEW_ORDER_SINGLE -> Kind.NEW;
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
        long priceTicks = priceTicks(message, instrument);
        long totalLots = units(message, OrderQty.FIELD, BigDecimal.ONE, Limits.MAX_QUANTITY_LOTS);
        return new Terms(instrument, side(message), timeInForce(message, priceTicks), priceTicks, totalLots);
    }

    private void requireSupportedFields(Message message) throws Unacceptable {
        for (Field<?> field : message) {
            String name = nameOf(field.getTag());
            if (!USED.contains(name) && !IGNORED.contains(name)) {
                throw unsupported(name);
            }
        }
        Message.Header header = message.getHeader();
        if (header.isSetField(OnBehalfOfCompID.FIELD) || header.isSetField(DeliverToCompID.FIELD)) {
            throw unsupported("OnBehalfOfCompID or DeliverToCompID");
        }
    }

    private static Side side(Message message) throws FieldNotFound, Unacceptable {
        char side = message.getChar(quickfix.field.Side.FIELD);
        return switch (side) {
            case quickfix.field.Side.BUY -> Side.BUY;
            case quickfix.field.Side.SELL -> Side.SELL;
            default -> throw unsupported("Side=" + side + ", accepted: 1 (buy) or 2 (sell)");
        };
    }

    private static long priceTicks(Message message, Instrument instrument) throws FieldNotFound, Unacceptable {
        char type = message.getChar(OrdType.FIELD);
        if (type == OrdType.LIMIT) {
            return units(message, Price.FIELD, instrument.tickSize(), Limits.MAX_PRICE_TICKS);
        }
        if (type != OrdType.MARKET) {
            throw unsupported("OrdType=" + type + ", accepted: 1 (market) or 2 (limit)");
        }
        if (message.isSetField(Price.FIELD) && message.getDecimal(Price.FIELD).signum() != 0) {
            throw unsupported("a market order with a Price");
        }
        return Terms.MARKET;
    }

    private static TimeInForce timeInForce(Message message, long priceTicks) throws Unacceptable {
        String value = optional(message, quickfix.field.TimeInForce.FIELD);
        return switch (value) {
            case "", "0" -> priceTicks == Terms.MARKET ? TimeInForce.IOC : TimeInForce.DAY; // it cannot rest
            case "3" -> TimeInForce.IOC;
            case "4" -> TimeInForce.FOK;
            default -> throw unsupported("TimeInForce=" + value + ", accepted: 0 (day), 3 (IOC) or 4 (FOK)");
        };
    }

    /** Returns a price in ticks or a quantity in lots. */
    private static long units(Message message, int tag, BigDecimal unit, long maxUnits)
            throws FieldNotFound, Unacceptable {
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

    private static Unacceptable unsupported(String what) {
        return new Unacceptable(OrdRejReason.UNSUPPORTED_ORDER_CHARACTERISTIC, "not supported: " + what);
    }

    private String nameOf(int tag) {
        return Objects.toString(dictionary.getFieldName(tag), "tag " + tag);
    }

    private static Set<String> names(String text) {
        return Set.of(text.strip().split("\\s+", -1));
    }

    private static String optional(FieldMap fields, int tag) {
        return fields.getOptionalString(tag).orElse("");
    }
}
