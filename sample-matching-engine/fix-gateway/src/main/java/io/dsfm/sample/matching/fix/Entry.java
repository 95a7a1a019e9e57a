package io.dsfm.sample.matching.fix;

import io.dsfm.sample.matching.domain.Event;
import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * One record of the journal: something that happened, and its effect on the state. {@code nextTarget} is the FIX sequence
 * number to expect from the trader afterwards.
 */
sealed interface Entry extends Serializable {

    void apply(State state);

    /** A new process has started, so all earlier connections have ended. */
    record Started() implements Entry {
        @Override
        public void apply(State state) {
            for (Trader trader : state.traders.values()) {
                if (trader.outbox.isConnected) {
                    // A power cut may have lost the last ReportSent entries.
                    trader.outbox.seenEnd = trader.outbox.nextToSend() + trader.outbox.unsentReports();
                    trader.onDisconnect();
                }
            }
        }
    }

    record LoggedOn(String caller, int nextTarget, boolean cancelOnDisconnect) implements Entry {
        @Override
        public void apply(State state) {
            state.outbox(caller).expect(nextTarget);
            state.trader(caller).onLogon(cancelOnDisconnect);
        }
    }

    record Disconnected(String caller, int nextTarget) implements Entry {
        @Override
        public void apply(State state) {
            state.outbox(caller).expect(nextTarget);
            state.trader(caller).onDisconnect();
        }
    }

    record Received(String caller, int nextTarget, Request request) implements Entry {
        @Override
        public void apply(State state) {
            state.outbox(caller).expect(nextTarget);
            state.trader(caller).onRequest(request);
        }
    }

    /** The first unsent report has got its sequence number. */
    record ReportSent(String caller, String message) implements Entry {
        @Override
        public void apply(State state) {
            state.outbox(caller).onReportSent(message);
        }
    }

    /** A message of QuickFIX/J's own, such as a Heartbeat or a Reject, has got its sequence number. */
    record OtherSent(String caller, int nextTarget) implements Entry {
        @Override
        public void apply(State state) {
            state.outbox(caller).expect(nextTarget);
            state.outbox(caller).nextSenderSequence++;
        }
    }

    record Confirmed(String caller, int nextTarget, long reportsEnd) implements Entry {
        @Override
        public void apply(State state) {
            state.outbox(caller).expect(nextTarget);
            state.outbox(caller).confirm(reportsEnd);
        }
    }

    record Reset(String caller, long nowMillis) implements Entry {
        @Override
        public void apply(State state) {
            state.outbox(caller).reset(nowMillis);
        }
    }

    record Refused(String caller, long orderId, long commandNumber, String why) implements Entry {
        @Override
        public void apply(State state) {
            state.trader(caller).onRefused(orderId, commandNumber, why);
        }
    }

    /** An event of the engine, and the caller in its audience. */
    record Addressed(String caller, long timestampNanos, int type, byte[] payload) implements Serializable {}

    /** The stream has advanced to this position. */
    record Results(List<Addressed> events, State.Position position) implements Entry {
        @Override
        public void apply(State state) {
            for (Addressed addressed : events) {
                Event event = Event.decode(addressed.type(), ByteBuffer.wrap(addressed.payload()));
                long orderId = ByteBuffer.wrap(addressed.payload()).getLong(Long.BYTES); // in every event of an order
                Trader trader = state.traders.get(addressed.caller());
                if (trader == null) {
                    continue; // the gateway's permission also matches callers that it does not serve
                }
                if (event instanceof Event.Accepted && state.ids.isAhead(orderId)) {
                    throw Exit.INCONSISTENT.halt("the journal is an old copy, because the group has an order that it"
                            + " lacks: orderId=" + orderId + ", caller=" + addressed.caller());
                }
                trader.onEvent(orderId, event, addressed.timestampNanos());
            }
            state.position = position;
        }
    }
}
