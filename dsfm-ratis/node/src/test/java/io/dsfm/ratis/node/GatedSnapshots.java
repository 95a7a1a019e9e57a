package io.dsfm.ratis.node;

import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Ledgers whose snapshots last until the test lets them end. Each node runs the variant with its own name, or
 * {@code frozen-} and its name for one that is {@link Freezable}.
 */
final class GatedSnapshots {

    /** Several chunks of a fetch. */
    private static final int PADDING_BYTES = 1_500_000;

    private static final long SLOW_DIGEST_NANOS = 60_000_000;

    /** The nodes that are writing now. */
    final Set<String> writing = ConcurrentHashMap.newKeySet();
    /** A node for each write that has begun. */
    final List<String> begun = new CopyOnWriteArrayList<>();
    /** The thread of each release of a view. */
    final List<String> releases = new CopyOnWriteArrayList<>();
    /** The nodes whose writes throw. */
    final Set<String> failing = ConcurrentHashMap.newKeySet();
    /** The nodes whose next input waits until they are removed from this set, and then throws. */
    final Set<String> doomed = ConcurrentHashMap.newKeySet();
    /** The nodes whose digests are wrong, although their outputs are right. */
    final Set<String> diverged = ConcurrentHashMap.newKeySet();

    /** The nodes that have taken a digest. */
    final Set<String> digested = ConcurrentHashMap.newKeySet();

    volatile boolean isOpen;
    volatile boolean isDigestSlow;

    StateMachineCatalog catalog() {
        return new StateMachineCatalog(Stream.of("n1", "n2", "n3", "n4")
                .flatMap(node -> Stream.of(provider(node, false), provider(node, true)))
                .toList());
    }

    private StateMachineProvider provider(String node, boolean isFreezable) {
        return new StateMachineProvider() {
            @Override
            public String application() {
                return LedgerMachine.APPLICATION;
            }

            @Override
            public String variant() {
                return isFreezable ? "frozen-" + node : node;
            }

            @Override
            public int specificationVersion() {
                return 1;
            }

            @Override
            public StateMachine create() {
                return isFreezable ? new Freezing(node) : new Gated(node);
            }
        };
    }

    private class Gated extends ForwardingMachine {

        private final String node;

        Gated(String node) {
            super(LedgerMachine.provider("plain").create());
            this.node = node;
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            if (doomed.contains(node)) {
                while (doomed.contains(node)) {
                    LockSupport.parkNanos(2_000_000);
                }
                throw new IllegalStateException("injected on " + node);
            }
            super.execute(context, input, outputs);
        }

        @Override
        public long digest() {
            digested.add(node);
            for (long end = System.nanoTime() + SLOW_DIGEST_NANOS; isDigestSlow && System.nanoTime() - end < 0; ) {
                LockSupport.parkNanos(1_000_000);
            }
            return super.digest() + (diverged.contains(node) ? 1 : 0);
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            write(state(), out);
        }

        final byte[] state() {
            ByteArrayOutputStream state = new ByteArrayOutputStream();
            try {
                super.writeSnapshot(state);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return state.toByteArray();
        }

        /** Writes filler until the gate opens, so that a cancellation reaches it. */
        final void write(byte[] state, OutputStream out) throws IOException {
            begun.add(node);
            if (failing.contains(node)) {
                throw new IllegalStateException("injected on " + node);
            }
            writing.add(node);
            try {
                while (!isOpen) {
                    out.write(0);
                    out.flush();
                    LockSupport.parkNanos(2_000_000);
                }
            } finally {
                writing.remove(node);
            }
            out.write(new byte[PADDING_BYTES]);
            out.write(1);
            out.write(state);
        }

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            while (in.read() == 0) {
                // filler
            }
            super.restoreSnapshot(in);
        }
    }

    private final class Freezing extends Gated implements Freezable {

        Freezing(String node) {
            super(node);
        }

        @Override
        public View freeze() {
            byte[] state = state();
            return new View() {
                @Override
                public void writeSnapshot(OutputStream out) throws IOException {
                    write(state, out);
                }

                @Override
                public void release() {
                    releases.add(Thread.currentThread().getName());
                }
            };
        }
    }
}
