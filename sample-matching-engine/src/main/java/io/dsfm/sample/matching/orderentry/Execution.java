package io.dsfm.sample.matching.orderentry;

import io.dsfm.sample.matching.domain.Command;
import io.dsfm.sample.matching.domain.Event;
import io.dsfm.sample.matching.domain.EventType;
import io.dsfm.sample.matching.domain.Limits;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The work of order entry for one input or timer. It turns the books' events into reports, whoever caused them. */
final class Execution {

    private static final String LAST_ID_ROW = "id";

    final Rows rows;
    final Books books;
    final InputContext context;
    final Outputs outputs;

    private final Map<String, Trader> traders = new TreeMap<>();
    /** For the order whose request the books are executing. */
    private @Nullable OrderEvents expected;

    private long lastId;
    private int publishedReports;

    Execution(Rows rows, Books books, InputContext context, Outputs outputs) {
        this.rows = rows;
        this.books = books;
        this.context = context;
        this.outputs = outputs;
    }

    long nowNanos() {
        return context.timestampNanos();
    }

    Leases leases() {
        return new Leases(rows, context, outputs);
    }

    Ticks ticks() {
        return new Ticks(rows, books);
    }

    /** Returns an OrderID or ExecID. They follow the log's time, so a restored or new group repeats none. */
    long nextId() {
        long last = lastId == 0 ? rows.number(LAST_ID_ROW, 0) : lastId;
        lastId = Math.max(last + 1, nowNanos());
        return lastId;
    }

    @Nullable
    Trader trader(String caller) {
        if (traders.containsKey(caller)) {
            return traders.get(caller);
        }
        Account account = Account.find(rows, caller);
        return account == null ? null : open(caller, account);
    }

    /** Replaces the caller's account, if it has one. */
    Trader open(String caller, Account account) {
        Trader trader = new Trader(caller, account, this);
        traders.put(caller, trader);
        return trader;
    }

    /** The events of the next command answer a request. */
    void expect(OrderEvents events) {
        expected = events;
    }

    /** Executes a command in the name of the input's sender. One input may do so only once, which bounds its output. */
    void submit(Command command) {
        EventTap tap = new EventTap(outputs);
        books.engine().execute(context, ByteBuffer.wrap(command.encode()), tap);
        report(tap);
    }

    void report(EventTap tap) {
        for (EventTap.Owned event : tap.events) {
            Trader trader = trader(event.caller());
            // An import brings its events itself, in order.
            if (trader != null && trader.account.imported != Account.Import.STARTED) {
                apply(trader, event.type(), event.payload(), nowNanos());
            }
        }
    }

    /** Ignores an event about an order that did not come through order entry. */
    void apply(Trader trader, int type, byte[] payload, long timestampNanos) {
        Order order = trader.order(OrderEvents.orderIdOf(payload));
        if (order != null) {
            OrderEvents events =
                    expected != null && expected.order.equals(order) ? expected : new OrderEvents(trader, order, null);
            events.apply(Event.decode(type, ByteBuffer.wrap(payload)), timestampNanos);
        }
    }

    /** A gateway asks for the reports that do not fit into the output. */
    void publish(String caller, long number, String report) {
        if (publishedReports++ < Limits.MAX_REPORTS_PER_INPUT) {
            byte[] event = new Event.FixReport(number, report).encode();
            outputs.eventFor(caller, InputContext.NO_CLIENT, EventType.FIX_REPORT.code(), event, 0, event.length);
        }
    }

    void save() {
        traders.values().forEach(Trader::save);
        if (lastId != 0) {
            rows.put(LAST_ID_ROW, new Encoder().number(lastId));
        }
    }
}
