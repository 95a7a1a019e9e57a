package io.dsfm.ratis.peers.dsfm;

import io.dsfm.ratis.peers.CountingStateMachine;
import io.dsfm.ratis.peers.CountingStateMachine.State;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Map;

/** The {@link CountingStateMachine} as a DSFM application without any optional capability, for setups with a large state. */
public final class TableProvider implements StateMachineProvider {

    static final String APPLICATION = "bench-table";
    static final String VARIANT = "plain";
    /** The setting that gives an instance its own share of tombstones, in place of the server's. */
    static final String TOMBSTONES = "tombstone-percent";

    /** For {@link java.util.ServiceLoader}. */
    public TableProvider() {}

    @Override
    public String variant() {
        return VARIANT;
    }

    @Override
    public StateMachine create() {
        return new Machine(new CountingStateMachine());
    }

    @Override
    public StateMachine create(Map<String, String> settings) {
        String percent = settings.get(TOMBSTONES);
        return percent == null ? create() : new Machine(new CountingStateMachine(0, Integer.parseInt(percent)));
    }

    @Override
    public String application() {
        return APPLICATION;
    }

    @Override
    public int specificationVersion() {
        return 1;
    }

    private record Machine(CountingStateMachine counter) implements StateMachine {

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            outputs.reply(counter.apply(input));
        }

        @Override
        public byte[] query(ByteBuffer query) {
            return counter.state().toBytes();
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            counter.writeSnapshot(new DataOutputStream(out));
        }

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            counter.restoreSnapshot(new DataInputStream(in));
        }

        @Override
        public long digest() {
            State state = counter.state();
            return Digest64.append(Digest64.mix(state.count()), state.digest());
        }
    }
}
