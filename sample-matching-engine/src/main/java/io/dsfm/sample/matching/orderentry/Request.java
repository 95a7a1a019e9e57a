package io.dsfm.sample.matching.orderentry;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A trader's message, decoded. A field that the message does not have is empty.
 *
 * @param isCopy whether the trader may have sent it before: PossDupFlag or PossResend
 * @param terms those of a new order or a replacement, unless there is a problem
 * @param problem why the message is rejected, whatever the state of the trader's orders
 */
public record Request(
        Kind kind,
        String clOrdId,
        String origClOrdId,
        String orderId,
        Labels labels,
        String statusRequestId,
        boolean isCopy,
        @Nullable Terms terms,
        @Nullable Problem problem) {

    /** The position of a constant is its code. */
    public enum Kind {
        NEW,
        CANCEL,
        REPLACE,
        STATUS
    }

    /** The reason is an OrdRejReason. */
    public record Problem(int reason, String text) {

        public Problem {
            FixText.requireValue(text, 2 * FixText.MAX_VALUE_CHARS);
        }

        static Problem other(String text) {
            return new Problem(FixText.OTHER_REASON, text);
        }
    }

    public Request {
        Stream.of(clOrdId, origClOrdId, orderId, statusRequestId).forEach(FixText::requireValue);
        Decoder.require(kind == Kind.CANCEL || kind == Kind.STATUS || terms != null || problem != null, "terms");
    }

    /** The report for a new order that cannot reach the group. */
    public String rejection(String execId, String why) {
        return Order.of(this)
                .report(FixText.REJECTED)
                .with(Problem.other(why))
                .add(FixText.EXEC_ID, execId)
                .toString();
    }

    @SuppressWarnings("EnumOrdinal")
    void write(Encoder out) {
        out.code(kind.ordinal()).text(clOrdId).text(origClOrdId).text(orderId);
        labels.write(out);
        out.text(statusRequestId).flag(isCopy);
        Terms.write(terms, out);
        out.flag(problem != null);
        if (problem != null) {
            out.code(problem.reason()).text(problem.text());
        }
    }

    static Request read(Decoder in) {
        return new Request(
                in.oneOf(Kind.values()),
                in.text(),
                in.text(),
                in.text(),
                Labels.read(in),
                in.text(),
                in.flag(),
                Terms.read(in),
                in.flag() ? new Problem(in.code(), in.text()) : null);
    }
}
