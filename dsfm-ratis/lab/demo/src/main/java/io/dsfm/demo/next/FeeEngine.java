package io.dsfm.demo.next;

import io.dsfm.sample.matching.MatchingApplication;
import io.dsfm.sample.matching.domain.EventType;
import io.dsfm.statemachine.Audience;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * Version 6 of the matching engine. It behaves like version 5, except that the taker of each trade pays a {@link Fee}
 * and the maker receives a rebate. A snapshot consists of the accounts followed by a version 5 snapshot.
 */
final class FeeEngine implements StateMachine {

    private static final int MAKER_OFFSET = 0;
    private static final int TAKER_OFFSET = 24;

    private final StateMachine engine;
    private final Accounts accounts = new Accounts();

    FeeEngine(StateMachine engine) {
        this.engine = engine;
    }

    /** Adds a fee event after each trade. Like FILLED, it names both parties, so it has the same audience. */
    private record WithFees(Outputs outputs, Accounts accounts) implements Outputs {

        @Override
        public void reply(byte[] bytes, int offset, int length) {
            outputs.reply(bytes, offset, length);
        }

        @Override
        public void event(int type, byte[] bytes, int offset, int length) {
            outputs.event(type, bytes, offset, length);
        }

        @Override
        public void event(Audience audience, int type, byte[] bytes, int offset, int length) {
            outputs.event(audience, type, bytes, offset, length);
            if (type == EventType.FILLED.code()) {
                ByteBuffer trade = ByteBuffer.wrap(bytes);
                long maker = trade.getLong(offset + MAKER_OFFSET);
                long taker = trade.getLong(offset + TAKER_OFFSET);
                accounts.add(taker, -Fee.TAKER_PAYS);
                long makerBalance = accounts.add(maker, Fee.MAKER_GETS);
                outputs.event(audience, Fee.TYPE, new Fee(maker, makerBalance, taker, accounts.add(taker, 0)).encode());
            }
        }

        @Override
        public void scheduleTimer(long timerId, long deadlineNanos) {
            outputs.scheduleTimer(timerId, deadlineNanos);
        }

        @Override
        public int remainingBytes() {
            return outputs.remainingBytes();
        }

        @Override
        public void cancelTimer(long timerId) {
            outputs.cancelTimer(timerId);
        }
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        engine.execute(context, input, new WithFees(outputs, accounts));
    }

    @Override
    public void onTimer(InputContext context, long timerId, Outputs outputs) {
        engine.onTimer(context, timerId, new WithFees(outputs, accounts));
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return engine.query(query);
    }

    @Override
    public byte[] query(String caller, ByteBuffer query) {
        return engine.query(caller, query);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        accounts.write(new DataOutputStream(out));
        engine.writeSnapshot(out);
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        accounts.read(new DataInputStream(in));
        engine.restoreSnapshot(in);
    }

    @Override
    public void restoreSnapshot(int specificationVersion, InputStream in) throws IOException {
        if (specificationVersion != MatchingApplication.SPECIFICATION_VERSION) {
            throw new IOException("cannot restore a snapshot of version " + specificationVersion + "; accepted: "
                    + MatchingApplication.SPECIFICATION_VERSION);
        }
        accounts.clear(); // version 5 charged no fees
        engine.restoreSnapshot(in);
    }

    @Override
    public long digest() {
        return Digest64.append(Digest64.mix(engine.digest()), accounts.digest());
    }
}
