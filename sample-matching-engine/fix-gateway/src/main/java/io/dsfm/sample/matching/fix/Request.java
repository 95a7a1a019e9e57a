package io.dsfm.sample.matching.fix;

import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/**
 * A trader's message, decoded. A field that the message does not have is empty.
 *
 * @param isCopy whether the trader may have sent it before: PossDupFlag or PossResend
 * @param terms those of a new order or a replacement, unless there is a problem
 * @param problem why the message is rejected, whatever the state of the trader's orders
 */
record Request(
        Kind kind,
        String clOrdId,
        String origClOrdId,
        String orderId,
        String symbol,
        char side,
        String statusRequestId,
        boolean isCopy,
        @Nullable Terms terms,
        @Nullable Problem problem)
        implements Serializable {

    /** The gateway's own request when a connection ends. */
    static final Request CANCEL_ALL = new Request(Kind.CANCEL_ALL, "", "", "", "", ' ', "", false, null, null);

    enum Kind {
        NEW,
        CANCEL,
        REPLACE,
        STATUS,
        CANCEL_ALL
    }

    /** The reason is an OrdRejReason. */
    record Problem(int reason, String text) implements Serializable {}
}
