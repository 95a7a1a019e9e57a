package io.dsfm.sample.matching.orderentry;

import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.CommandDecoder;
import io.dsfm.sample.matching.domain.CommandType;
import io.dsfm.sample.matching.domain.EventType;
import io.dsfm.sample.matching.domain.MassCancel;
import io.dsfm.sample.matching.domain.MassCancelFor;
import io.dsfm.sample.matching.domain.Query;
import io.dsfm.sample.matching.domain.RejectCode;
import io.dsfm.sample.matching.domain.Reply;
import io.dsfm.sample.matching.domain.Venue;
import io.dsfm.sample.matching.orderentry.Outcome.Status;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Outputs;
import java.nio.ByteBuffer;

/** The traders that an operator has barred. They can cancel, but neither place nor replace an order, by any route. */
final class Bars {

    private static final String ROW = "bar/";
    private static final long NOT_REGISTERED = 0;

    private Bars() {}

    static boolean isBarred(Rows rows, String caller) {
        return rows.get(ROW + caller) != null;
    }

    static Outcome set(Execution execution, EntryInput.Bar bar) {
        Answer answer = execution.books.ask(execution.context.caller(), new Query.Trader(bar.caller()));
        if (answer instanceof Answer.Rejected rejected && rejected.code() != RejectCode.UNKNOWN_TRADER) {
            return Outcome.of(Status.NOT_PERMITTED);
        }
        long traderId = answer instanceof Answer.Trader trader ? trader.traderId() : NOT_REGISTERED;
        if (!bar.isBarred()) {
            execution.rows.remove(ROW + bar.caller());
        } else {
            execution.rows.put(ROW + bar.caller(), new Encoder().number(traderId));
            if (traderId != NOT_REGISTERED) {
                execution.submit(new MassCancelFor(traderId, MassCancel.NO_SYMBOL));
            }
        }
        return new Outcome(traderId == NOT_REGISTERED ? Status.DONE_BUT_UNKNOWN : Status.DONE, traderId);
    }

    /** Rejects a barred caller's own NEW_ORDER, REPLACE or REPLACE_TOTAL as the books would, and returns whether it did. */
    static boolean rejects(Rows rows, String caller, ByteBuffer input, Outputs outputs) {
        Decoder row = rows.get(ROW + caller);
        if (row == null) {
            return false;
        }
        CommandDecoder command = new CommandDecoder();
        if (command.decode(input, Venue.OPERATORS_VERSION) != RejectCode.NONE || !addsRisk(command.type())) {
            return false;
        }
        int symbolId = command.type() == CommandType.NEW_ORDER ? command.symbolId() : 0;
        ByteBuffer event = ByteBuffer.allocate(EventType.REJECTED.sizeBytes());
        event.putLong(row.number()).putLong(command.orderId()).putInt(symbolId);
        event.put(command.code()).put((byte) 0).putShort(RejectCode.BARRED.code());
        outputs.event(Audience.named(caller), EventType.REJECTED.code(), event.array());
        ByteBuffer reply = ByteBuffer.allocate(Reply.SIZE_BYTES);
        reply.put(command.code()).put((byte) 0).putShort(RejectCode.BARRED.code());
        outputs.reply(reply.putInt(symbolId).putLong(command.orderId()).array());
        return true;
    }

    private static boolean addsRisk(CommandType type) {
        return type == CommandType.NEW_ORDER || type == CommandType.REPLACE || type == CommandType.REPLACE_TOTAL;
    }
}
