package io.dsfm.demo.lobster;

import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.sample.matching.domain.Side;
import java.io.IOException;
import java.math.BigDecimal;

/**
 * One line of a message file.
 *
 * @param timeNanos nanoseconds after midnight
 * @param orderId the resting order's id, or {@link LobsterBook#ANONYMOUS}; unused for {@link Type#NO_CHANGE}
 * @param lots the shares added, cancelled or traded
 * @param priceTicks the order's price, in hundredths of a cent
 * @param side the resting order's side
 */
record LobsterMessage(long timeNanos, Type type, long orderId, long lots, long priceTicks, Side side) {

    /** Ids from this value up are reserved for orders that the converter generates. */
    static final long ORDER_ID_END = 1L << 62;

    private static final int FIELDS = 6;
    private static final BigDecimal DAY_SECONDS = BigDecimal.valueOf(86_400);
    private static final int NANOS_DIGITS = 9;

    enum Type {
        /** A new limit order. */
        NEW,
        /** A partial cancellation. */
        REDUCED,
        /** A cancellation of all remaining lots. */
        DELETED,
        /** An execution of a visible order. */
        EXECUTED,
        /** An event that does not change the visible book. */
        NO_CHANGE
    }

    /** Parses the file's current line. */
    static LobsterMessage read(CsvFile file) throws IOException {
        // Some sources end each line with a comma.
        boolean isComplete = file.fieldCount() == FIELDS
                || file.fieldCount() == FIELDS + 1 && file.text(FIELDS).isEmpty();
        if (!isComplete) {
            throw file.invalid("fields", file.fieldCount(), "time,type,order id,size,price,direction");
        }
        long timeNanos = timeNanos(file);
        Type type = type((int) file.number(1, "type", 1, 7));
        if (type == Type.NO_CHANGE) {
            return new LobsterMessage(timeNanos, type, 0, 0, 0, Side.BUY);
        }
        requireWholeId(file);
        return new LobsterMessage(
                timeNanos,
                type,
                // The ids 0 and -1 mean that the order is anonymous.
                Math.max(LobsterBook.ANONYMOUS, file.number(2, "order id", -1, ORDER_ID_END - 1)),
                file.number(3, "size", 1, Limits.MAX_QUANTITY_LOTS),
                file.number(4, "price", 1, Limits.MAX_PRICE_TICKS),
                side(file));
    }

    /**
     * Rejects ids that were rounded when the file was saved: {@code 1.1885e+07} could be any of a thousand orders.
     * Scientific notation is accepted if it is no longer than the plain digits, because some programs then use it even
     * for exact values.
     */
    private static void requireWholeId(CsvFile file) throws IOException {
        BigDecimal id = file.decimal(2);
        if (id == null) {
            return;
        }
        boolean omitsDigits = id.scale() < 0 && id.precision() > 1;
        boolean isShortest = file.text(2).length() <= id.toPlainString().length();
        if (omitsDigits && !isShortest) {
            throw file.invalid("order id", file.text(2), "all digits; the program that saved the file has rounded it");
        }
    }

    private static Type type(int code) {
        return switch (code) {
            case 1 -> Type.NEW;
            case 2 -> Type.REDUCED;
            case 3 -> Type.DELETED;
            case 4 -> Type.EXECUTED;
            default -> Type.NO_CHANGE;
        };
    }

    private static Side side(CsvFile file) throws IOException {
        BigDecimal direction = file.decimal(5);
        if (direction == null || direction.abs().compareTo(BigDecimal.ONE) != 0) {
            throw file.invalid("direction", file.text(5), "1 or -1");
        }
        return direction.signum() > 0 ? Side.BUY : Side.SELL;
    }

    /** Ignores decimals after the ninth, which some programs add as floating-point noise. */
    private static long timeNanos(CsvFile file) throws IOException {
        BigDecimal seconds = file.decimal(0);
        if (seconds == null || seconds.signum() < 0 || seconds.compareTo(DAY_SECONDS) >= 0) {
            throw file.invalid("time", file.text(0), "seconds after midnight, with or without decimals");
        }
        return seconds.movePointRight(NANOS_DIGITS).longValue();
    }
}
