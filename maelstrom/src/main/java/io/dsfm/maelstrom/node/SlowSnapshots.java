package io.dsfm.maelstrom.node;

import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Makes a variant as slow to save and restore as a large state, so that faults strike while that is in progress.
 *
 * <p>A variant that can both freeze and revert keeps those capabilities. Any other variant is reduced to a plain
 * {@link StateMachine}, so its rollbacks restore a snapshot too.
 *
 * @param maxDelay each write and each restore takes a random time up to this much longer
 */
record SlowSnapshots(StateMachineProvider provider, Duration maxDelay) implements ForwardingProvider {

    @Override
    public StateMachine create() {
        StateMachine machine = provider.create();
        return machine instanceof Freezable freezable && machine instanceof Revertible revertible
                ? new Capable(machine, freezable, revertible)
                : new Plain(machine);
    }

    private void delay() throws InterruptedIOException {
        try {
            Thread.sleep(ThreadLocalRandom.current().nextLong(maxDelay.toMillis() + 1));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted during a slow snapshot");
        }
    }

    private class Plain extends ForwardingMachine {

        Plain(StateMachine machine) {
            super(machine);
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            delay();
            super.writeSnapshot(out);
        }

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            delay();
            super.restoreSnapshot(in);
        }
    }

    private final class Capable extends Plain implements Freezable, Revertible {
        private final Freezable freezable;
        private final Revertible revertible;

        Capable(StateMachine machine, Freezable freezable, Revertible revertible) {
            super(machine);
            this.freezable = freezable;
            this.revertible = revertible;
        }

        @Override
        public View freeze() {
            View view = freezable.freeze();
            return new View() {
                @Override
                public void writeSnapshot(OutputStream out) throws IOException {
                    delay();
                    view.writeSnapshot(out);
                }

                @Override
                public void release() {
                    view.release();
                }
            };
        }

        @Override
        public void mark(long point) {
            revertible.mark(point);
        }

        @Override
        public void revertTo(long point) {
            revertible.revertTo(point);
        }

        @Override
        public void forgetBefore(long point) {
            revertible.forgetBefore(point);
        }
    }
}
