package io.dsfm.ratis.application.jar;

import io.dsfm.ratis.application.jar.older.OlderServices;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Outputs;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.Transferable;
import io.dsfm.statemachine.internal.MachineInternals;
import io.dsfm.statemachine.internal.OnDiskMachine;
import io.dsfm.statemachine.internal.ServiceTables;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a state machine from a jar, so that every call runs with the jar's context class loader.
 *
 * <p>This class has the methods of all capabilities. The empty subclasses declare the two that the core detects with
 * {@code instanceof}. Any further capability gets an accessor like {@link #transferable}, and no subclass.
 */
@SuppressWarnings({
    "try", // close() passes on whatever the application throws
    "deprecation" // the methods of MachineInternals also override their predecessors
})
public class JarMachine implements StateMachine, MachineInternals, AutoCloseable {

    private final StateMachine machine;
    private final MachineInternals internals;
    final ContextLoader contextLoader;
    final ClassCopy classes;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    private boolean hasExecuted;
    private boolean recordsLastDigest;
    private boolean hasSnapshot;

    /** Why the machine may execute nothing until its state is replaced, or null. */
    private volatile @Nullable String refusal;

    private JarMachine(StateMachine machine, ClassCopy classes) {
        this.machine = machine;
        this.internals = MachineInternals.of(machine);
        this.contextLoader = classes.context();
        this.classes = classes;
        classes.retain();
    }

    /** Wraps {@code machine}. The wrapper is {@link Revertible} and {@link Freezable} if the machine is. */
    static JarMachine of(StateMachine machine, ClassCopy classes) {
        if (machine instanceof Revertible) {
            return machine instanceof Freezable ? new WithBoth(machine, classes) : new WithRollback(machine, classes);
        }
        return machine instanceof Freezable ? new WithViews(machine, classes) : new JarMachine(machine, classes);
    }

    /** Returns the {@link Transferable} capability of any machine, wrapped or not, or null if it has none. */
    public static @Nullable Transferable transferable(StateMachine any) {
        if (any instanceof JarMachine wrapper && wrapper.machine instanceof Transferable own) {
            return wrapper.contextLoader.wrap(Transferable.class, own);
        }
        return any instanceof Transferable own ? own : null;
    }

    /** Returns the tables of any machine in this JVM, whichever dsfm-service it has, or null if it is not a service. */
    public static @Nullable ServiceTables tables(StateMachine any) {
        return MachineInternals.of(any)
                .internalCapability(ServiceTables.class)
                .orElseGet(() -> OlderServices.tables(transferable(any)));
    }

    /** Whether {@link #onHistoryLost} has an effect on any machine, wrapped or not. */
    public static boolean handlesLostHistory(StateMachine any) {
        if (any instanceof JarMachine wrapper) {
            return OlderServices.overridesOnHistoryLost(OnDiskMachine.unwrap(wrapper.machine))
                    || OlderServices.lacksOnHistoryLost(wrapper.machine);
        }
        return OlderServices.overridesOnHistoryLost(OnDiskMachine.unwrap(any));
    }

    /** Makes the machine throw instead of executing, unless it has restored a snapshot. */
    void requireRestore(String why) {
        refusal = why;
    }

    /** Has {@link #close} tell the classes the digest, for {@link Leftovers}. */
    void recordLastDigest() {
        recordsLastDigest = true;
    }

    /** Only a replay from the initial state needs it. Once there is a snapshot, the state may be large, and its digest slow. */
    private @Nullable Long lastDigest() {
        try {
            return hasExecuted && !hasSnapshot ? Long.valueOf(digest()) : null;
        } catch (RuntimeException | Error e) {
            return null;
        }
    }

    private void onExecuting() {
        if (!hasExecuted) {
            if (refusal != null) {
                throw new IllegalStateException(refusal);
            }
            hasExecuted = true;
            classes.onExecuting();
        }
    }

    private void onRestoring() {
        refusal = null;
        hasSnapshot = true;
        classes.onRestoring();
    }

    @Override
    public void execute(InputContext context, ByteBuffer input, Outputs outputs) {
        onExecuting();
        ClassLoader before = contextLoader.enter(); // a lambda would be allocated for every input
        try {
            machine.execute(context, input, outputs);
        } catch (RuntimeException | Error e) {
            classes.throwIfClash(e);
            throw e;
        } finally {
            contextLoader.leave(before);
            classes.requireIsolated();
        }
    }

    /** Makes a call that yields a result, with the checks of {@link #execute}. */
    private <T> T compute(ContextLoader.Call<T, RuntimeException> call) {
        try {
            return contextLoader.call(call);
        } catch (RuntimeException | Error e) {
            classes.throwIfClash(e);
            throw e;
        } finally {
            classes.requireIsolated();
        }
    }

    @Override
    public void onTimer(InputContext context, long timerId, Outputs outputs) {
        onExecuting();
        Object unused = compute(() -> {
            machine.onTimer(context, timerId, outputs);
            return null;
        });
    }

    @Override
    public void failInput(InputContext context, ByteBuffer input, Outputs outputs) {
        contextLoader.run(() -> internals.failInput(context, input, outputs));
    }

    @Override
    public void failTimer(InputContext context, long timerId, Outputs outputs) {
        contextLoader.run(() -> internals.failTimer(context, timerId, outputs));
    }

    @Override
    public boolean watchCall() {
        return internals.watchCall();
    }

    @Override
    public void abortCall() {
        internals.abortCall();
    }

    @Override
    public byte[] readTables(ByteBuffer request) {
        return contextLoader.call(() -> internals.readTables(request));
    }

    @Override
    public <T> Optional<T> internalCapability(Class<T> type) {
        return contextLoader.call(() -> internals.internalCapability(type)).map(own -> contextLoader.wrap(type, own));
    }

    @Override
    public byte[] query(ByteBuffer query) {
        return query("", query);
    }

    @Override
    public byte[] query(String caller, ByteBuffer query) {
        return compute(() -> machine.query(caller, query));
    }

    @Override
    public byte @Nullable [] tryQuery(String caller, ByteBuffer query) {
        return compute(() -> internals.tryQuery(caller, query));
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
        contextLoader.run(() -> machine.writeSnapshot(out));
        hasSnapshot = true;
    }

    @Override
    public void restoreSnapshot(InputStream in) throws IOException {
        onRestoring();
        contextLoader.run(() -> machine.restoreSnapshot(in));
    }

    @Override
    public void restoreSnapshot(int specificationVersion, InputStream in) throws IOException {
        onRestoring();
        contextLoader.run(() -> machine.restoreSnapshot(specificationVersion, in));
    }

    @Override
    public void onActiveVersion(int version) {
        contextLoader.run(() -> machine.onActiveVersion(version));
    }

    @Override
    public void onHistoryLost(long idFloor) {
        if (OlderServices.lacksOnHistoryLost(machine)) {
            contextLoader.run(() -> OlderServices.raiseIds(machine, idFloor));
        } else {
            contextLoader.run(() -> machine.onHistoryLost(idFloor));
        }
    }

    @Override
    public boolean hasBackgroundWork() {
        return contextLoader.call(machine::hasBackgroundWork);
    }

    @Override
    public long digest() {
        return contextLoader.call(machine::digest);
    }

    @Override
    public String toString() {
        return OnDiskMachine.unwrap(machine).getClass().getName();
    }

    @Override
    public void close() throws Exception {
        if (recordsLastDigest && !isClosed.get()) {
            classes.onClosing(lastDigest());
        }
        try {
            if (machine instanceof AutoCloseable closeable) {
                contextLoader.run(closeable::close);
            }
        } finally {
            if (isClosed.compareAndSet(false, true)) {
                classes.release();
            }
        }
    }

    public final void mark(long point) {
        contextLoader.run(() -> ((Revertible) machine).mark(point));
    }

    public final void revertTo(long point) {
        contextLoader.run(() -> ((Revertible) machine).revertTo(point));
    }

    public final void forgetBefore(long point) {
        contextLoader.run(() -> ((Revertible) machine).forgetBefore(point));
    }

    public final Freezable.View freeze() {
        Freezable.View view =
                Objects.requireNonNull(contextLoader.call(((Freezable) machine)::freeze), "freeze() returned null");
        hasSnapshot = true;
        return contextLoader.wrap(Freezable.View.class, view);
    }

    public final boolean allowsLocalSnapshots() {
        return contextLoader.call(((Freezable) machine)::allowsLocalSnapshots);
    }

    private static final class WithRollback extends JarMachine implements Revertible {
        WithRollback(StateMachine machine, ClassCopy classes) {
            super(machine, classes);
        }
    }

    private static final class WithViews extends JarMachine implements Freezable {
        WithViews(StateMachine machine, ClassCopy classes) {
            super(machine, classes);
        }
    }

    private static final class WithBoth extends JarMachine implements Revertible, Freezable {
        WithBoth(StateMachine machine, ClassCopy classes) {
            super(machine, classes);
        }
    }
}
