package io.dsfm.ratis.node;

import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.Transferable;
import io.dsfm.statemachine.Transferable.Takeover;
import io.dsfm.statemachine.VersionDifference;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Two versions of a ledger that pass their state by reference, and record how DSFM treats them. Version 2 emits a fee
 * event. The variants are {@code v1} and {@code v2}.
 */
final class SharingLedgers {

    static final String REFUSAL = "reused field number 3 in ledger.Account:\n" + "it was int64 cents; ".repeat(400);

    /** The machines that have not been closed. */
    final Set<StateMachine> open = ConcurrentHashMap.newKeySet();
    /** Violations of the SPI's contract. */
    final Queue<String> misuses = new ConcurrentLinkedQueue<>();
    /** Calls such as {@code restore v2 on instance}, which end with the first word of the thread's name. */
    final Queue<String> calls = new ConcurrentLinkedQueue<>();

    volatile Takeover takeover = Takeover.INSTANT;
    /** Asked on the thread that plans. */
    volatile BooleanSupplier refuses = () -> false;
    /** Frozen views are written once this is complete. */
    volatile CompletableFuture<Void> viewGate = CompletableFuture.completedFuture(null);

    volatile boolean failsToFreeze;
    /** The machine that throws on every input. */
    volatile @Nullable StateMachine throwing;

    final StateMachineProvider first = new Provider(1);
    final StateMachineProvider second = new Provider(2);

    StateMachineCatalog catalog() {
        return new StateMachineCatalog(List.of(first, second));
    }

    private final class Provider implements StateMachineProvider {
        private final int version;

        Provider(int version) {
            this.version = version;
        }

        @Override
        public String application() {
            return LedgerMachine.APPLICATION;
        }

        @Override
        public String variant() {
            return "v" + version;
        }

        @Override
        public int specificationVersion() {
            return version;
        }

        @Override
        public boolean readsSnapshotsOf(int otherVersion) {
            return true;
        }

        @Override
        public byte[] schema() {
            return new byte[] {(byte) version};
        }

        @Override
        public VersionDifference.Intent intentOf(VersionDifference difference, byte[] earlierSchema) {
            return earlierSchema[0] == 1
                    ? VersionDifference.Intent.INTENDED_AND_CONTAINED
                    : VersionDifference.Intent.UNINTENDED;
        }

        @Override
        public StateMachine create() {
            return new Ledger(version);
        }
    }

    /** The shared state, and the machines that have held it. A machine that resumes invalidates all later ones. */
    private static final class Shared {
        private final List<Ledger> holders = new ArrayList<>();
    }

    private final class Ledger implements StateMachine, Revertible, Freezable, Transferable, AutoCloseable {
        private final int version;
        private final TreeMap<Long, Long> marks = new TreeMap<>();
        private Shared shared = new Shared();
        private long count;

        Ledger(int version) {
            this.version = version;
            shared.holders.add(this);
            open.add(this);
            record("create");
        }

        private void record(String call) {
            calls.add(call + " v" + version + " on "
                    + Thread.currentThread().getName().split("-", -1)[0]);
        }

        private void use() {
            int at = shared.holders.indexOf(this);
            if (at < 0 || !open.contains(this)) {
                misuses.add("v" + version + (at < 0 ? " was called after its predecessor" : " was called after close"));
                return;
            }
            shared.holders.subList(at + 1, shared.holders.size()).clear();
        }

        @Override
        public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
            use();
            if (equals(throwing)) {
                throw new IllegalStateException("injected");
            }
            count++;
            outputs.reply(ByteBuffer.allocate(8).putLong(0, count).array());
            if (version == 2) {
                outputs.event(VersionedGroup.FEE, new byte[0]);
            }
        }

        @Override
        public byte[] query(ByteBuffer query) {
            use();
            return new byte[0];
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            use();
            new DataOutputStream(out).writeLong(count);
        }

        @Override
        public void restoreSnapshot(InputStream in) throws IOException {
            use();
            record("restore");
            count = new DataInputStream(in).readLong();
            marks.clear();
        }

        @Override
        public void restoreSnapshot(int specificationVersion, InputStream in) throws IOException {
            record("convert");
            requireAccepted();
            restoreSnapshot(in);
        }

        private void requireAccepted() throws IOException {
            if (refuses.getAsBoolean()) {
                throw new IOException(REFUSAL);
            }
        }

        @Override
        public long digest() {
            use();
            return 31 * count + version;
        }

        @Override
        public void mark(long point) {
            use();
            marks.put(point, count);
        }

        @Override
        public void revertTo(long point) {
            use();
            marks.tailMap(point, false).clear();
            count = marks.get(point);
        }

        @Override
        public void forgetBefore(long point) {
            use();
            marks.headMap(point, false).clear();
        }

        @Override
        public View freeze() {
            use();
            if (failsToFreeze) {
                throw new IllegalStateException("injected");
            }
            long frozen = count;
            record("freeze");
            return out -> {
                viewGate.join();
                new DataOutputStream(out).writeLong(frozen);
            };
        }

        @Override
        public Object state() {
            use();
            return this;
        }

        @Override
        public Takeover plan(int otherVersion, Object state) throws IOException {
            use();
            record("plan");
            requireAccepted();
            return takeover;
        }

        @Override
        public void takeOver(int otherVersion, Object state) {
            use();
            Ledger other = (Ledger) state;
            count = other.count;
            record("take " + count);
            shared = other.shared;
            shared.holders.add(this);
        }

        @Override
        public void close() {
            record("close");
            if (!open.remove(this)) {
                misuses.add("v" + version + " was closed twice");
            }
        }
    }
}
