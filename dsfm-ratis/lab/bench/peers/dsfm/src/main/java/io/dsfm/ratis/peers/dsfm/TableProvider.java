package io.dsfm.ratis.peers.dsfm;

import io.dsfm.ratis.peers.CountingStateMachine;
import io.dsfm.ratis.peers.CountingStateMachine.State;
import io.dsfm.statemachine.Digest64;
import io.dsfm.statemachine.Freezable;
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
import java.util.function.Supplier;

/**
 * The {@link CountingStateMachine} as a DSFM application, for setups with a large state or with work per request.
 *
 * <p>A system property selects the specification version, and so stands in for installing a new jar. All versions have
 * the same rules.
 */
public abstract sealed class TableProvider implements StateMachineProvider {

    static final String APPLICATION = "bench-table";
    static final String VERSION_PROPERTY = "bench.version";
    static final String PLAIN = "plain";
    static final String FROZEN = "frozen";
    static final String SCANNING = "scanning";

    private final String variant;
    private final Supplier<StateMachine> factory;

    private TableProvider(String variant, Supplier<StateMachine> factory) {
        this.variant = variant;
        this.factory = factory;
    }

    @Override
    public final String variant() {
        return variant;
    }

    @Override
    public final StateMachine create() {
        return factory.get();
    }

    @Override
    public final String application() {
        return APPLICATION;
    }

    @Override
    public final int specificationVersion() {
        return Integer.getInteger(VERSION_PROPERTY, 1);
    }

    @Override
    public final int minSpecificationVersion() {
        return 1;
    }

    /** Implements only {@link StateMachine}, without any optional capability. */
    public static final class Plain extends TableProvider {
        /** For {@link java.util.ServiceLoader}. */
        public Plain() {
            super(PLAIN, Machine::new);
        }
    }

    public static final class Frozen extends TableProvider {
        /** For {@link java.util.ServiceLoader}. */
        public Frozen() {
            super(FROZEN, FreezableMachine::new);
        }
    }

    /** Has a digest that reads the whole state. */
    public static final class Scanning extends TableProvider {
        /** For {@link java.util.ServiceLoader}. */
        public Scanning() {
            super(SCANNING, () -> new Machine() {
                @Override
                public long digest() {
                    return Digest64.append(super.digest(), counter.scan());
                }
            });
        }
    }

    private static class Machine implements StateMachine {
        final CountingStateMachine counter = new CountingStateMachine();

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

    private static final class FreezableMachine extends Machine implements Freezable {

        @Override
        public View freeze() {
            CountingStateMachine.View frozen = counter.freeze();
            return new View() {
                @Override
                public void writeSnapshot(OutputStream out) throws IOException {
                    frozen.writeSnapshot(new DataOutputStream(out));
                }

                @Override
                public void release() {
                    frozen.close();
                }
            };
        }
    }
}
