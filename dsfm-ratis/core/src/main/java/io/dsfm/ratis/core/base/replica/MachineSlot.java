package io.dsfm.ratis.core.base.replica;

import io.dsfm.ratis.core.base.log.DeployedJars;
import io.dsfm.ratis.core.base.log.EntryId;
import io.dsfm.ratis.core.base.log.Input;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.machine.ExecutionException;
import io.dsfm.ratis.core.base.machine.MachineLostException;
import io.dsfm.ratis.core.base.machine.PipelinedMachine;
import io.dsfm.ratis.core.base.machine.VersionException;
import io.dsfm.ratis.core.base.state.UndoLog;
import io.dsfm.statemachine.InputContext;
import io.dsfm.statemachine.Revertible;
import io.dsfm.statemachine.StateMachine;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Holds the state machine of a {@link Replica} and its active version. On a version change, a machine that executes
 * both versions switches in place. Any other is replaced, and retained as long as a rollback could return to it.
 *
 * <p>Threading: the replica's thread.
 *
 * <p>Failure: anything that the state machine throws, except {@link MachineLostException}, is wrapped in an
 * {@link ExecutionException} that identifies the call.
 */
final class MachineSlot {

    /** A service allows each further attempt four times as long. */
    private static final int MIGRATION_ATTEMPTS_MAX = 6;

    private StateMachine machine;
    private @Nullable Revertible revertible;
    private @Nullable PipelinedMachine pipelined;
    private int version;
    /** Whether the log or a snapshot has decided the version. Until then, it is a guess. */
    private boolean isVersionKnown;

    private Versions versions;
    /** The version whose {@link #declaredBytes} are known, or null. Asking the build for each input would cost time. */
    private @Nullable Integer declaredFor;

    private int declaredBytes;
    private DeployedJars jars = DeployedJars.NONE;
    private ReplicaObserver observer = ReplicaObserver.NONE;
    /** Machines retained for rollback, oldest first. */
    private final ArrayDeque<Replaced> replaced = new ArrayDeque<>();
    /** Every machine that has run here and is not closed yet. */
    private final List<StateMachine> open = new ArrayList<>();
    /** The machine before a version change, until the log confirms or cancels the change. */
    private @Nullable Replaced unsettled;

    /** The machine whose switch in place the current rollback has undone, and which has yet to be told. */
    private @Nullable StateMachine switchedBack;

    /** The last activation, if its migration failed here. The cause may be local, such as a time limit. */
    private Input.@Nullable Activate rejected;

    /** A machine and the version that it ran until the entry at {@code index}. */
    private record Replaced(StateMachine machine, int version, long index) {}

    MachineSlot(StateMachine machine, int version, Versions versions) {
        this.machine = machine;
        this.revertible = machine instanceof Revertible can ? can : null;
        this.pipelined = machine instanceof PipelinedMachine remote ? remote : null;
        this.version = version;
        this.versions = versions;
        open.add(machine);
    }

    void run(StateMachine next, int nextVersion) {
        machine = next;
        revertible = next instanceof Revertible can ? can : null;
        pipelined = next instanceof PipelinedMachine remote ? remote : null;
        version = nextVersion;
        declaredFor = null;
        versions.onUsed(nextVersion);
        if (open.stream().noneMatch(each -> each == next)) {
            open.add(next);
        }
        observer.onMachine(next);
    }

    void observe(ReplicaObserver next) {
        observer = next;
        next.onMachine(machine);
    }

    StateMachine machine() {
        return machine;
    }

    @Nullable
    Revertible revertible() {
        return revertible;
    }

    @Nullable
    PipelinedMachine pipelined() {
        return pipelined;
    }

    int version() {
        return version;
    }

    /** Returns the room that the active version needs for one output. */
    int declaredOutputBytes() {
        if (declaredFor == null || declaredFor != version) {
            declaredBytes = versions.outputBytes(version);
            declaredFor = version;
        }
        return declaredBytes;
    }

    void versions(Versions others) {
        versions = others;
        declaredFor = null;
        others.onJars(jars);
        others.onSwitchedInPlace(version);
    }

    DeployedJars jars() {
        return jars;
    }

    void jars(DeployedJars next) {
        jars = next;
        versions.onJars(next);
    }

    private void changeJars(DeployedJars next, UndoLog undo) {
        DeployedJars before = jars;
        if (undo.isRecording() && !next.equals(before)) {
            undo.record(() -> jars(before));
        }
        jars(next);
    }

    /** Whether a version change awaits the {@link Input.Running} that confirms or cancels it. */
    boolean isUnsettled() {
        return unsettled != null;
    }

    /** Chooses the version if a request precedes the first {@link Input.Running}, which the earliest build did not write. */
    void onEntry(InputBatch batch, UndoLog undo) {
        if (isVersionKnown || version == Versions.ANY) {
            return;
        }
        if (batch.versionBefore() != Versions.ANY) {
            isVersionKnown = true;
        } else if (batch.inputs().stream().anyMatch(Input.Submit.class::isInstance)) {
            isVersionKnown = true;
            int first = versions.ofUnmarkedLog(version);
            if (first != version) {
                continueWith(first, true, batch.index(), undo);
            }
        }
    }

    /**
     * Applies an {@link Input.Running}. After a version change, this input carries the leader's verdict. If the
     * leader's build rejected the state, this replica returns to the old version, even if its own build (perhaps a
     * fixed one) accepted the state.
     *
     * @param isUnused whether the machine has executed nothing yet, so that any version can replace it
     * @throws VersionException if the version is not installed, or another version executed the earlier entries
     */
    void continueWith(int expected, boolean isUnused, long index, UndoLog undo) {
        changeJars(jars.running(expected), undo);
        settle(expected, index, undo);
        if (isUnused && version != expected && version != Versions.ANY) {
            try {
                use(expected);
            } catch (VersionException e) {
                throw e;
            } catch (Throwable e) {
                throw failure("cannot create a state machine: version=" + expected, e);
            }
            undo.clear();
            forgetBefore(Long.MAX_VALUE);
        }
        closeDropped();
        requireVersion(expected);
    }

    private void settle(int expected, long index, UndoLog undo) {
        Replaced before = unsettled;
        if (before == null) {
            return;
        }
        boolean isConfirmed = expected != before.version;
        if (before.machine == machine) {
            settleInPlace(before, isConfirmed, undo);
            return;
        }
        unsettled = null;
        if (!isConfirmed) {
            // The two machines may share their state, so the new one is invalid once the old one continues.
            Replaced cancelled = new Replaced(machine, version, index);
            run(before.machine, before.version);
            undo.clear(); // roll back by snapshot only
            forgetBefore(Long.MAX_VALUE);
            discard(cancelled);
        } else if (undo.isRecording()) {
            replaced.addLast(new Replaced(before.machine, before.version, index));
            undo.record(() -> {
                replaced.removeLast();
                unsettled = before;
            });
        } else {
            discard(before);
        }
    }

    private void settleInPlace(Replaced before, boolean isConfirmed, UndoLog undo) {
        if (!isConfirmed && before.version > version) {
            throw new ExecutionException(
                    "the leader cancelled the downgrade to version " + version + " after this instance had applied it",
                    new VersionException(before.version));
        }
        unsettled = null;
        if (undo.isRecording()) {
            undo.record(() -> unsettled = before);
        }
        if (!isConfirmed) {
            switchInPlace(before.version, undo);
        }
    }

    private void switchInPlace(int to, UndoLog undo) {
        int from = version;
        version = to;
        versions.onSwitchedInPlace(to);
        announceVersion();
        if (undo.isRecording()) {
            undo.record(() -> {
                version = from;
                versions.onSwitchedInPlace(from);
                switchedBack = machine;
            });
        }
    }

    private void announceVersion() {
        try {
            machine.onActiveVersion(version);
        } catch (Throwable e) {
            throw failure("the state machine threw in onActiveVersion(" + version + ")", e);
        }
    }

    /**
     * Rolls the machine back after the undo log has. Its inputs are reverted first, under the version that executed
     * them.
     */
    void revertTo(long point) {
        boolean isSwitchedBack = switchedBack == machine;
        switchedBack = null;
        closeDropped();
        try {
            Objects.requireNonNull(revertible).revertTo(point);
        } catch (Throwable e) {
            throw failure("the state machine threw in revertTo(" + point + ")", e);
        }
        if (isSwitchedBack) {
            announceVersion();
        }
    }

    private void discard(Replaced one) {
        if (!isKept(one.machine)) {
            versions.discard(one.machine, one.version);
        }
    }

    private boolean isKept(StateMachine one) {
        return one == machine
                || unsettled != null && unsettled.machine == one
                || replaced.stream().anyMatch(other -> other.machine == one);
    }

    /** Closes the machines that neither run nor are retained for rollback, newest first. */
    private void closeDropped() {
        for (int i = open.size() - 1; i >= 0; i--) {
            if (!isKept(open.get(i))) {
                versions.close(open.remove(i));
            }
        }
    }

    /** Closes all machines. Later calls of the machine throw {@link MachineLostException}. */
    void close() {
        replaced.clear();
        unsettled = null;
        machine = new ClosedMachine();
        revertible = null;
        pipelined = null;
        closeDropped();
    }

    private void requireVersion(int expected) {
        if (version != expected && version != Versions.ANY) {
            throw new VersionException(expected);
        }
    }

    static void announceEra(StateMachine machine, ReplicaCursor context) {
        if (context.isEraNew) {
            try {
                machine.onHistoryLost(context.timestampNanos() / 1_000);
            } catch (Throwable e) {
                throw failure("the state machine threw in onHistoryLost: " + at(context), e);
            }
        }
    }

    long digest(InputContext context) {
        try {
            return machine.digest();
        } catch (Throwable e) {
            throw failure("the state machine threw in digest(): " + at(context), e);
        }
    }

    boolean hasBackgroundWork() {
        try {
            return machine.hasBackgroundWork();
        } catch (Throwable e) {
            throw failure("the state machine threw in hasBackgroundWork()", e);
        }
    }

    static RuntimeException failure(String message, Throwable thrown) {
        return thrown instanceof MachineLostException lost ? lost : new ExecutionException(message, thrown);
    }

    static String at(InputContext context) {
        return "sequence=" + context.sequence() + ", index=" + context.index();
    }

    /**
     * Switches to another version. Sessions, cached responses and timers are unaffected. If the new
     * version rejects the state, nothing changes.
     *
     * @throws VersionException if the version is not installed
     */
    void activate(Input.Activate activate, ReplicaCursor context, UndoLog undo) {
        announceEra(machine, context); // a migration may use ids
        switchVersion(activate, context, undo);
        closeDropped();
    }

    private void switchVersion(Input.Activate activate, ReplicaCursor context, UndoLog undo) {
        requireVersion(activate.from());
        rejected = null;
        if (version == activate.to() || jars.conflicts(activate.to(), activate.jar())) {
            return;
        }
        changeJars(jars.after(activate, context.index()), undo);
        if (versions.canSwitchInPlace(version, activate.to())) {
            activateInPlace(new Replaced(machine, version, context.index()), activate.to(), undo);
            return;
        }
        migrate(activate, context, undo);
    }

    /** Repeats a migration that failed here, if the log says that its version runs. */
    void repeatMigration(int running, ReplicaCursor context, UndoLog undo) {
        for (int attempts = 1; attempts < MIGRATION_ATTEMPTS_MAX; attempts++) {
            if (rejected == null || rejected.from() != version || rejected.to() != running) {
                return;
            }
            migrate(rejected, context, undo);
        }
    }

    private void migrate(Input.Activate activate, ReplicaCursor context, UndoLog undo) {
        Replaced before = new Replaced(machine, version, context.index());
        StateMachine next = convert(activate, context);
        if (next == null) {
            if (replaced.stream().anyMatch(one -> one.version == activate.to())) {
                undo.clear(); // the attempt may have reused the retained machine; roll back by snapshot only
                unsettled = null;
                forgetBefore(Long.MAX_VALUE);
            }
            return;
        }
        if (replaced.removeIf(one -> one.machine == next)) {
            undo.clear(); // the new version reuses a retained machine; roll back by snapshot only
            replaced.clear();
        }
        Replaced unsettledBefore = unsettled;
        run(next, activate.to());
        unsettled = before;
        if (undo.isRecording()) {
            if (unsettledBefore != null) {
                replaced.addLast(new Replaced(unsettledBefore.machine, unsettledBefore.version, before.index));
                undo.record(replaced::removeLast);
            }
            replaced.addLast(before);
            undo.record(() -> {
                replaced.removeLast();
                unsettled = unsettledBefore;
                run(before.machine, before.version);
                versions.discard(next, activate.to());
            });
        } else if (unsettledBefore != null) {
            discard(unsettledBefore);
        }
    }

    private void activateInPlace(Replaced before, int to, UndoLog undo) {
        if (to < version) {
            undo.clear(); // a downgrade may drop state; roll back by snapshot only
            forgetBefore(Long.MAX_VALUE);
        }
        Replaced unsettledBefore = unsettled;
        unsettled = before;
        if (unsettledBefore != null && unsettledBefore.machine != machine) {
            undo.clear(); // a rollback would need the machine that is discarded here
            forgetBefore(Long.MAX_VALUE);
            discard(unsettledBefore);
        }
        if (undo.isRecording()) {
            undo.record(() -> unsettled = unsettledBefore);
        }
        switchInPlace(to, undo);
    }

    /** Returns null if the new version rejects the state. */
    private @Nullable StateMachine convert(Input.Activate activate, ReplicaCursor context) {
        try {
            EntryId entry = new EntryId(context.term(), context.index());
            StateMachine standby = versions.takeStandby(activate.to(), entry, context.chain.last());
            return standby == null ? versions.convert(machine, activate.from(), activate.to()) : standby;
        } catch (IOException e) {
            rejected = activate;
            return null;
        } catch (MachineLostException | VersionException e) {
            throw e;
        } catch (Throwable e) {
            throw new ExecutionException(
                    "version " + activate.to() + " failed to migrate the state: " + at(context), e);
        }
    }

    /** Discards machines replaced at or before {@code index}, below which there will be no rollback. */
    void forgetBefore(long index) {
        while (!replaced.isEmpty() && replaced.getFirst().index <= index) {
            discard(replaced.removeFirst());
        }
        closeDropped();
    }

    /** Prepares to load a new state: switches to a machine of the given version. */
    void use(int writtenBy) {
        isVersionKnown = true;
        Replaced before = unsettled;
        unsettled = null;
        if (before != null) {
            discard(before);
        }
        if (version != Versions.ANY && (version != writtenBy || versions.hasWrongJar(version))) {
            StateMachine last = machine;
            int lastVersion = version;
            run(versions.create(writtenBy), writtenBy);
            if (machine != last) { // a host process reuses its proxy
                versions.discard(last, lastVersion);
            }
        }
        closeDropped();
    }
}
