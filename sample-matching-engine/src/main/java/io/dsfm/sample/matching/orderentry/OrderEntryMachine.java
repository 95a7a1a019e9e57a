package io.dsfm.sample.matching.orderentry;

import io.dsfm.sample.matching.domain.Answer;
import io.dsfm.sample.matching.domain.CallerName;
import io.dsfm.sample.matching.domain.RejectCode;
import io.dsfm.sample.matching.orderentry.Outcome.Status;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;

/**
 * Adds order entry to a variant's books. Until a gateway or a bar has used it, every output, digest and snapshot is that
 * of the books alone.
 *
 * <p>Threading: one thread.
 */
public sealed class OrderEntryMachine implements StateMachine {

    /** The first version with order entry. */
    public static final int VERSION = 5;

    /** "DSFM-FIX" starts the part of a snapshot that precedes the books'. */
    private static final long MAGIC = 0x4453464d2d464958L;

    private final StateMachine engine;
    private final Books books;
    final Rows rows = new Rows();

    private boolean isActive = true;

    private OrderEntryMachine(StateMachine engine) {
        this.engine = engine;
        books = new Books(engine);
    }

    /** The result is {@link Revertible} if the books are. */
    public static StateMachine around(StateMachine engine) {
        return engine instanceof Revertible revertible
                ? new WithRollback(engine, revertible)
                : new OrderEntryMachine(engine);
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        if (isActive && Decoder.isMessage(input)) {
            Execution execution = new Execution(rows, books, context, outputs);
            outputs.reply(execute(execution, input).encode());
            execution.save();
        } else if (rows.isEmpty()) {
            engine.execute(context, input, outputs);
        } else if (!Bars.rejects(rows, context.caller(), input, outputs)) {
            EventTap tap = new EventTap(outputs);
            engine.execute(context, input, tap);
            report(context, tap, outputs);
            outputs.reply(tap.reply);
        }
    }

    private static Outcome execute(Execution execution, ByteBuffer bytes) {
        EntryInput input;
        try {
            input = EntryInput.decode(bytes);
        } catch (IllegalArgumentException e) {
            return Outcome.of(Status.MALFORMED);
        }
        String caller = execution.context.caller();
        if (!CallerName.isValid(caller)) {
            return Outcome.of(Status.NOT_PERMITTED);
        } else if (input instanceof EntryInput.ForTrader step) {
            return new Steps(execution).execute(step);
        } else if (input instanceof EntryInput.Renew renew) {
            return Outcome.of(execution.leases().tryRenew(renew.grant()) ? Status.DONE : Status.FENCED);
        } else if (input instanceof EntryInput.Claim claim) {
            return execution.leases().claim(caller, claim);
        } else if (input instanceof EntryInput.Release release) {
            execution.leases().release(release.grant());
            return Outcome.of(Status.DONE);
        }
        return Bars.set(execution, (EntryInput.Bar) input);
    }

    @Override
    public void onTimer(InputContext context, long timerId, Outputs outputs) {
        if (rows.isEmpty()) {
            engine.onTimer(context, timerId, outputs);
        } else if (Leases.isOwnTimer(timerId)) {
            new Leases(rows, context, outputs).onTimer(timerId);
        } else {
            EventTap tap = new EventTap(outputs);
            engine.onTimer(context, timerId, tap);
            report(context, tap, outputs);
        }
    }

    private void report(InputContext context, EventTap tap, Outputs outputs) {
        Execution execution = new Execution(rows, books, context, outputs);
        execution.report(tap);
        execution.save();
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return isActive && Decoder.isMessage(query) ? answer("", query) : engine.query(query);
    }

    @Override
    public byte[] query(String caller, ByteBuffer query) {
        return isActive && Decoder.isMessage(query) ? answer(caller, query) : engine.query(caller, query);
    }

    private byte[] answer(String caller, ByteBuffer query) {
        Decoder in = new Decoder(query);
        int code = in.code();
        if (code == Ticks.CODE && !in.hasMore()) {
            return new Ticks(rows, books).answer();
        }
        if (code == WatchedTraders.CODE && !in.hasMore()) {
            return WatchedTraders.answer(rows, caller);
        }
        if (code != AccountView.CODE || query.remaining() != AccountView.query(0).length) {
            return new Answer.Rejected((byte) 0, RejectCode.UNKNOWN_CODE).encode();
        }
        Account account = Account.find(rows, caller);
        return (account == null ? new Account(0) : account)
                .view(rows, in.number())
                .encode();
    }

    @Override
    public void onActiveVersion(int version) {
        isActive = version >= VERSION;
        engine.onActiveVersion(version);
    }

    @Override
    public void onHistoryLost(long idFloor) {
        engine.onHistoryLost(idFloor);
    }

    @Override
    public boolean hasBackgroundWork() {
        return engine.hasBackgroundWork();
    }

    @Override
    public long digest() {
        return rows.isEmpty() ? engine.digest() : Digest64.append(engine.digest(), rows.digest());
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        if (!rows.isEmpty()) {
            DataOutputStream fields = new DataOutputStream(out);
            fields.writeLong(MAGIC);
            rows.write(fields);
        }
        engine.writeSnapshot(out);
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        engine.restoreSnapshot(restoreRows(in));
    }

    @Override
    public void restoreSnapshot(int specificationVersion, InputStream in) throws IOException {
        engine.restoreSnapshot(specificationVersion, restoreRows(in));
    }

    /** Returns the rest of the snapshot. */
    private InputStream restoreRows(InputStream in) throws IOException {
        rows.clear();
        byte[] start = in.readNBytes(Long.BYTES);
        if (isActive && start.length == Long.BYTES && ByteBuffer.wrap(start).getLong() == MAGIC) {
            rows.read(new DataInputStream(in));
            return in;
        }
        PushbackInputStream whole = new PushbackInputStream(in, Long.BYTES);
        whole.unread(start);
        return whole;
    }

    private static final class WithRollback extends OrderEntryMachine implements Revertible {

        private final Revertible revertible;

        WithRollback(StateMachine engine, Revertible revertible) {
            super(engine);
            this.revertible = revertible;
        }

        @Override
        public void mark(long point) {
            revertible.mark(point);
            rows.mark(point);
        }

        @Override
        public void revertTo(long point) {
            revertible.revertTo(point);
            rows.revertTo(point);
        }

        @Override
        public void forgetBefore(long point) {
            revertible.forgetBefore(point);
            rows.forgetBefore(point);
        }
    }
}
