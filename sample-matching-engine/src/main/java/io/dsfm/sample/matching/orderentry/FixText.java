package io.dsfm.sample.matching.orderentry;

import java.math.BigDecimal;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Builds a report as FIX 4.4 text: MsgType and the body's fields. The gateway adds the session's header, so a change of the
 * gateway cannot change what a trader is told.
 */
public final class FixText {

    /** Bounds what the group keeps of a request. */
    public static final int MAX_VALUE_CHARS = 255;

    /** Ends every field. */
    public static final char SEPARATOR = '\001';

    /* Tags. */
    static final int ACCOUNT = 1;
    static final int AVG_PX = 6;
    static final int CL_ORD_ID = 11;
    static final int CUM_QTY = 14;
    static final int EXEC_ID = 17;
    static final int LAST_PX = 31;
    static final int LAST_QTY = 32;
    static final int MSG_TYPE = 35;
    static final int ORDER_ID = 37;
    static final int ORDER_QTY = 38;
    static final int ORD_STATUS = 39;
    static final int ORIG_CL_ORD_ID = 41;
    static final int PRICE = 44;
    static final int SIDE = 54;
    static final int SYMBOL = 55;
    static final int TEXT = 58;
    static final int TIME_IN_FORCE = 59;
    static final int TRANSACT_TIME = 60;
    static final int CXL_REJ_REASON = 102;
    static final int ORD_REJ_REASON = 103;
    static final int EXEC_TYPE = 150;
    static final int LEAVES_QTY = 151;
    static final int CXL_REJ_RESPONSE_TO = 434;
    static final int SECONDARY_EXEC_ID = 527;
    static final int ORD_STATUS_REQ_ID = 790;

    /* Values of MsgType. */
    static final char EXECUTION_REPORT = '8';
    static final char ORDER_CANCEL_REJECT = '9';

    /* Values of ExecType and OrdStatus, which share most of them. */
    static final char NEW = '0';
    static final char PARTIALLY_FILLED = '1';
    static final char FILLED = '2';
    static final char CANCELED = '4';
    static final char REPLACED = '5';
    static final char REJECTED = '8';
    static final char EXPIRED = 'C';
    static final char TRADE = 'F';
    static final char ORDER_STATUS = 'I';

    /* Values of OrdRejReason. */
    static final int UNKNOWN_SYMBOL = 1;
    static final int EXCHANGE_CLOSED = 2;
    static final int UNKNOWN_ORDER = 5;

    /* Values of CxlRejReason. */
    static final int TOO_LATE_TO_CANCEL = 0;
    static final int UNKNOWN_ORDER_TO_CANCEL = 1;

    /* Values of both. */
    static final int DUPLICATE = 6;
    static final int OTHER_REASON = 99;

    private static final int MAX_REPORT_CHARS = 4_096;
    private static final Pattern FIELD = Pattern.compile("[1-9]\\d{0,3}=.*", Pattern.DOTALL);

    /** In the order in which they were first added. */
    private final Map<Integer, String> fields = new LinkedHashMap<>();

    FixText(char messageType) {
        fields.put(MSG_TYPE, String.valueOf(messageType));
    }

    static void requireValue(String value) {
        requireValue(value, MAX_VALUE_CHARS);
    }

    static void requireValue(String value, int maxChars) {
        Decoder.require(value.length() <= maxChars && value.indexOf(SEPARATOR) < 0, "text");
    }

    static void requireReport(String report) {
        Decoder.require(report.length() <= MAX_REPORT_CHARS && report.matches("(?s)35=[89]\001.+"), "report");
        Decoder.require(fieldsOf(report).allMatch(FIELD.asMatchPredicate()), "report");
    }

    /** Returns each {@code TAG=VALUE} of a report. */
    public static Stream<String> fieldsOf(String report) {
        return Stream.of(report.split(String.valueOf(SEPARATOR)));
    }

    /** Replaces an earlier value, unless this one is empty. */
    FixText add(int tag, String value) {
        if (!value.isEmpty()) {
            fields.put(tag, value);
        }
        return this;
    }

    FixText add(int tag, char value) {
        return add(tag, String.valueOf(value));
    }

    FixText add(int tag, long value) {
        return add(tag, Long.toString(value));
    }

    FixText add(int tag, BigDecimal value) {
        return add(tag, value.stripTrailingZeros().toPlainString());
    }

    FixText addTime(int tag, long epochNanos) {
        LocalDateTime time = LocalDateTime.ofEpochSecond(0, 0, ZoneOffset.UTC).plusNanos(epochNanos);
        String day = time.getYear() + digits(time.getMonthValue(), 2) + digits(time.getDayOfMonth(), 2);
        String clock =
                digits(time.getHour(), 2) + ":" + digits(time.getMinute(), 2) + ":" + digits(time.getSecond(), 2);
        return add(tag, day + "-" + clock + "." + digits(time.getNano() / 1_000_000, 3));
    }

    private static String digits(int value, int count) {
        String text = Integer.toString(value);
        return "0".repeat(count - text.length()) + text;
    }

    FixText with(Request.Problem problem) {
        return add(ORD_REJ_REASON, problem.reason()).add(TEXT, problem.text());
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        fields.forEach(
                (tag, value) -> text.append(tag).append('=').append(value).append(SEPARATOR));
        return text.toString();
    }
}
