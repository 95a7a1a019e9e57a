package io.dsfm.demo.drill;

import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** Wraps an engine to add the {@link InjectedFault}s and, optionally, garbage collection pressure. */
public final class FaultyEngine implements StateMachine {

    /** The number of garbage arrays kept alive, so that the collector has something to copy. */
    private static final int KEPT = 256;

    private final StateMachine engine;
    private final int garbageBytes;
    private final byte[][] garbage = new byte[KEPT][];
    private int next;

    /** Allocates {@code garbageBytes} for each input. */
    public FaultyEngine(StateMachine engine, int garbageBytes) {
        this.engine = engine;
        this.garbageBytes = garbageBytes;
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        if (garbageBytes > 0) {
            garbage[next++ % KEPT] = new byte[garbageBytes];
        }
        InjectedFault fault = InjectedFault.of(input);
        if (fault == InjectedFault.THROWS) {
            throw new IllegalStateException("injected fault: " + fault);
        }
        while (fault == InjectedFault.LOOPS) {
            Thread.onSpinWait();
        }
        engine.execute(context, fault == null ? input : oneLotLess(input), outputs);
    }

    private static ByteBuffer oneLotLess(ByteBuffer input) {
        ByteBuffer changed = ByteBuffer.allocate(input.remaining()).put(input).flip();
        changed.putLong(InjectedFault.QUANTITY_OFFSET, changed.getLong(InjectedFault.QUANTITY_OFFSET) - 1);
        return changed;
    }

    @Override
    public void onTimer(InputContext context, long timerId, Outputs outputs) {
        engine.onTimer(context, timerId, outputs);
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
    public void onActiveVersion(int version) {
        engine.onActiveVersion(version);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        engine.writeSnapshot(out);
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        engine.restoreSnapshot(in);
    }

    @Override
    public long digest() {
        return engine.digest();
    }
}
