package io.dsfm.sample.matching.orderentry;

import io.dsfm.sample.matching.domain.Event;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** What a gateway tells the group about one trader. */
public sealed interface Step {

    /** The gateway serves the trader from now on, so any connection to another one counts as ended. */
    record Attach() implements Step {}

    record Logon(boolean cancelsOnDisconnect) implements Step {}

    record Disconnect() implements Step {}

    /**
     * Sets the end of the trading day, and ends the previous day if it is over.
     *
     * @param nowNanos the gateway's clock, which also ends the FIX session
     */
    record Day(long nowNanos, long endNanos) implements Step {
        /** The trader has no trading days. */
        public static final long ENDLESS = 0;
        /** The next day has not started. */
        public static final long CLOSED = 1;
    }

    /** The trader has received its reports below this number. */
    record Confirm(long reportsEnd) implements Step {}

    /**
     * A request, and its place in the FIX session.
     *
     * @param resetMillis when the session's sequence numbers were last reset
     * @param sequence its MsgSeqNum
     * @param isWithdrawn whether cancel-on-disconnect has overtaken it
     */
    record Execute(Request request, long resetMillis, long sequence, boolean isWithdrawn) implements Step {}

    /** Starts to take over a trader from the journal of a DSFM 1.2 gateway, and discards an unfinished attempt. */
    record StartImport(long firstReport) implements Step {}

    /** A ClOrdID, oldest first, and the order that it names, if any. */
    record ImportName(String clOrdId, @Nullable OrderState order) implements Step {
        private static final int MAX_AMOUNT_CHARS = 100;

        public ImportName {
            FixText.requireValue(clOrdId);
            if (order != null) {
                FixText.requireValue(order.filledAmount().toPlainString(), MAX_AMOUNT_CHARS);
            }
        }
    }

    /** A report that the trader has not confirmed, as {@link FixText}. */
    record ImportReport(String report) implements Step {
        public ImportReport {
            FixText.requireReport(report);
        }
    }

    /** A fill or cancellation that is newer than the journal. */
    record ImportEvent(long timestampNanos, int type, byte[] payload) implements Step {
        public ImportEvent {
            Decoder.require(OrderEvents.isAboutOrder(type), "type");
            Event.decode(type, ByteBuffer.wrap(payload));
        }
    }

    /** Ends the import, if the open orders are those of the books. */
    record FinishImport() implements Step {}
}
