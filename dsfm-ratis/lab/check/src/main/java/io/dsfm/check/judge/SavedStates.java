package io.dsfm.check.judge;

import io.dsfm.check.project.ApplicationFrames;
import io.dsfm.ratis.application.jar.Machines;
import io.dsfm.ratis.application.version.ProviderVersions;
import io.dsfm.ratis.core.base.log.InputBatch;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.support.disk.TemporaryDirectory;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.StateMachineProvider;
import io.dsfm.statemachine.internal.KeptFiles;
import io.dsfm.statemachine.internal.MachineInternals;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOError;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Saves the state now and then in one of the ways that let the machine continue meanwhile, and reads it back some entries later. It must then
 * give the snapshot from the time when it was saved.
 */
final class SavedStates implements Probe, AutoCloseable {
    /** A state that is being held. */
    interface Saved extends AutoCloseable {
        void writeSnapshot(OutputStream out) throws IOException;

        @Override
        void close() throws IOException;
    }

    /** Saves a machine's state; returns null if the machine lacks the capability. */
    interface Saver {
        @Nullable
        Saved save(Replica replica) throws IOException;
    }

    private final Saver saver;

    private @Nullable Saved saved;
    private byte[] expected = {};
    private long savedSequence;
    private int savedVersion;
    private long nextSequence;

    private SavedStates(Saver saver) {
        this.saver = saver;
    }

    static SavedStates inFrozenViews() {
        return new SavedStates(
                replica -> replica.machine() instanceof Freezable machine ? new Frozen(machine.freeze()) : null);
    }

    static SavedStates inCheckpoints(List<StateMachineProvider> builds) {
        return new SavedStates(replica -> Checkpoint.of(replica, builds));
    }

    @Override
    public void beforeEntry(Replica replica, InputBatch entry) {
        if (replica.sequence() < nextSequence) {
            return;
        }
        try {
            compare(replica);
            savedSequence = replica.sequence();
            savedVersion = replica.version();
            nextSequence = savedSequence + 1 + savedSequence / 2;
            saved = saver.save(replica);
            if (saved != null) {
                expected = bytesOf(replica.machine()::writeSnapshot);
            }
        } catch (Found e) {
            throw e;
        } catch (IOException | RuntimeException | AssertionError | IOError e) {
            throw new Found(ApplicationFrames.describe(e), e);
        }
    }

    private void compare(Replica replica) throws IOException {
        try (Saved last = saved) {
            saved = null;
            if (last != null
                    && replica.version() == savedVersion
                    && !Arrays.equals(expected, bytesOf(last::writeSnapshot))) {
                throw new Found("it was taken at sequence " + savedSequence + ", but has another state by now");
            }
        }
    }

    private static byte[] bytesOf(Freezable.View state) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        state.writeSnapshot(out);
        return out.toByteArray();
    }

    @Override
    public void close() throws IOException {
        if (saved != null) {
            saved.close();
        }
    }

    private record Frozen(Freezable.View view) implements Saved {
        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            view.writeSnapshot(out);
        }

        @Override
        public void close() {
            view.release();
        }
    }

    private static final class Checkpoint implements Saved {
        private final TemporaryDirectory owner = TemporaryDirectory.create("checkpoint");
        private final ByteArrayOutputStream description = new ByteArrayOutputStream();
        private final Supplier<StateMachine> machines;
        private final long digest;

        private Checkpoint(Supplier<StateMachine> machines, long digest) throws IOException {
            this.machines = machines;
            this.digest = digest;
        }

        static @Nullable Checkpoint of(Replica replica, List<StateMachineProvider> builds) throws IOException {
            KeptFiles.View view =
                    filesOf(replica.machine()).flatMap(KeptFiles::freeze).orElse(null);
            if (view == null) {
                return null;
            }
            try {
                int version = replica.version();
                Checkpoint checkpoint = new Checkpoint(
                        () -> new ProviderVersions(builds).create(version),
                        replica.machine().digest());
                view.write(checkpoint.owner.path(), checkpoint.description);
                return checkpoint;
            } finally {
                view.release();
            }
        }

        private static Optional<KeptFiles> filesOf(StateMachine machine) {
            return MachineInternals.of(machine).internalCapability(KeptFiles.class);
        }

        @Override
        public void writeSnapshot(OutputStream out) throws IOException {
            StateMachine reopened = machines.get();
            try {
                filesOf(reopened)
                        .orElseThrow()
                        .restore(owner.path(), new ByteArrayInputStream(description.toByteArray()));
                if (reopened.digest() != digest) {
                    throw new Found("the reopened machine has another digest");
                }
                reopened.writeSnapshot(out);
            } finally {
                Machines.close(reopened);
            }
        }

        @Override
        public void close() throws IOException {
            owner.close();
        }
    }
}
