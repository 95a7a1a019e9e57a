package io.dsfm.ratis.jar;

import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;

/** Wraps a state machine from a jar, so that every call runs with the jar's context class loader. */
class JarMachine implements StateMachine {

    private final StateMachine machine;
    final ContextLoader contextLoader;

    private JarMachine(StateMachine machine, ContextLoader contextLoader) {
        this.machine = machine;
        this.contextLoader = contextLoader;
    }

    /** Wraps {@code machine}. The wrapper is {@link Revertible} and {@link Freezable} if the machine is. */
    static StateMachine of(StateMachine machine, ContextLoader contextLoader) {
        boolean isFreezable = machine instanceof Freezable;
        if (machine instanceof Revertible revertible) {
            return isFreezable
                    ? new FreezableRevertibleJarMachine(machine, revertible, contextLoader)
                    : new RevertibleJarMachine(machine, revertible, contextLoader);
        }
        return isFreezable ? new FreezableJarMachine(machine, contextLoader) : new JarMachine(machine, contextLoader);
    }

    /** Freezes a machine that is {@link Freezable}. */
    final Freezable.View freezeMachine() {
        Freezable.View view =
                Objects.requireNonNull(contextLoader.call(((Freezable) machine)::freeze), "freeze() returned null");
        return new Freezable.View() {
            @Override
            public void writeSnapshot(OutputStream out) throws IOException {
                contextLoader.run(() -> view.writeSnapshot(out));
            }

            @Override
            public void release() {
                contextLoader.run(view::release);
            }
        };
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        contextLoader.run(() -> machine.execute(context, input, outputs));
    }

    @Override
    public void onTimer(InputContext context, long timerId, Outputs outputs) {
        contextLoader.run(() -> machine.onTimer(context, timerId, outputs));
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return contextLoader.call(() -> machine.query(query));
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        contextLoader.run(() -> machine.writeSnapshot(out));
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        contextLoader.run(() -> machine.restoreSnapshot(in));
    }

    @Override
    public void restoreSnapshot(int specificationVersion, InputStream in) throws IOException {
        contextLoader.run(() -> machine.restoreSnapshot(specificationVersion, in));
    }

    @Override
    public void onActiveVersion(int version) {
        contextLoader.run(() -> machine.onActiveVersion(version));
    }

    @Override
    public long digest() {
        return contextLoader.call(machine::digest);
    }

    @Override
    public String toString() {
        return machine.getClass().getName();
    }

    private static final class FreezableJarMachine extends JarMachine implements Freezable {

        FreezableJarMachine(StateMachine machine, ContextLoader contextLoader) {
            super(machine, contextLoader);
        }

        @Override
        public View freeze() {
            return freezeMachine();
        }
    }

    private static final class FreezableRevertibleJarMachine extends RevertibleJarMachine implements Freezable {

        FreezableRevertibleJarMachine(StateMachine machine, Revertible revertible, ContextLoader contextLoader) {
            super(machine, revertible, contextLoader);
        }

        @Override
        public View freeze() {
            return freezeMachine();
        }
    }

    private static class RevertibleJarMachine extends JarMachine implements Revertible {

        private final Revertible revertible;

        RevertibleJarMachine(StateMachine machine, Revertible revertible, ContextLoader contextLoader) {
            super(machine, contextLoader);
            this.revertible = revertible;
        }

        @Override
        public void mark(long point) {
            contextLoader.run(() -> revertible.mark(point));
        }

        @Override
        public void revertTo(long point) {
            contextLoader.run(() -> revertible.revertTo(point));
        }

        @Override
        public void forgetBefore(long point) {
            contextLoader.run(() -> revertible.forgetBefore(point));
        }
    }
}
