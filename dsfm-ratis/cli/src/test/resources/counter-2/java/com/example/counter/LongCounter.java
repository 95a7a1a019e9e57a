package com.example.counter;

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

/** The counter, implemented with a {@code long}. In version 2, every change costs a fee of 1. */
final class LongCounter implements StateMachine {

    private int version = 2;
    private long value;
    private long fees;

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        if (input.remaining() != 8) {
            outputs.reply(CounterBytes.result(CounterBytes.MALFORMED, value));
            return;
        }
        long added = input.getLong();
        long sum = value + added;
        if (((value ^ sum) & (added ^ sum)) < 0) {
            outputs.reply(CounterBytes.result(CounterBytes.OVERFLOW, value));
            return;
        }
        value = sum;
        outputs.reply(CounterBytes.result(CounterBytes.OK, value));
        if (added != 0) {
            outputs.event(CounterBytes.CHANGED, CounterBytes.number(value));
            if (context.activeVersion() >= 2) {
                fees++;
                outputs.event(CounterBytes.FEE, CounterBytes.number(fees));
            }
        }
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return CounterBytes.result(query.hasRemaining() ? CounterBytes.MALFORMED : CounterBytes.OK, value);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        DataOutputStream data = new DataOutputStream(out);
        data.writeLong(value);
        if (version >= 2) {
            data.writeLong(fees);
        }
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        DataInputStream data = new DataInputStream(in);
        value = data.readLong();
        fees = version >= 2 ? data.readLong() : 0;
    }

    @Override
    public void onActiveVersion(int version) {
        this.version = version;
        if (version < 2) {
            fees = 0; // version 1 has no fees
        }
    }

    @Override
    public long digest() {
        return version >= 2 ? Digest64.append(Digest64.mix(value), fees) : Digest64.mix(value);
    }
}
