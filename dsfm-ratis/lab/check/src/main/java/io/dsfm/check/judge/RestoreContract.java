package io.dsfm.check.judge;

import io.dsfm.check.project.ApplicationFrames;
import io.dsfm.ratis.application.jar.Machines;
import io.dsfm.statemachine.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Restores a low-level state machine's snapshots in the two ways that a small, fresh state does not provoke: into a machine
 * that has other state, as after a rollback, and from a stream with short reads, as for a large snapshot.
 */
final class RestoreContract {

    private byte @Nullable [] previous;
    private int previousVersion;

    /** Throws {@link Probe.Found} if a copy of the machine has another digest. */
    void check(StateMachine machine, int version, Supplier<StateMachine> machines) throws IOException {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        machine.writeSnapshot(written);
        byte[] snapshot = written.toByteArray();
        String shortReads = "restoreSnapshot fails if read() returns fewer bytes than it asks for; use readFully";
        requireCopy(machine, machines.get(), List.of(new ShortReads(snapshot)), shortReads);
        if (previous != null && previousVersion == version) {
            List<InputStream> both = List.of(new ByteArrayInputStream(previous), new ByteArrayInputStream(snapshot));
            requireCopy(
                    machine, machines.get(), both, "restoreSnapshot keeps a part of the state that it must replace");
        }
        previous = snapshot;
        previousVersion = version;
    }

    private static void requireCopy(
            StateMachine original, StateMachine copy, List<InputStream> snapshots, String failure) {
        boolean isEqual;
        try {
            for (InputStream snapshot : snapshots) {
                copy.restoreSnapshot(snapshot);
            }
            isEqual = copy.digest() == original.digest();
        } catch (IOException | RuntimeException | AssertionError | OutOfMemoryError e) {
            throw new Probe.Found(failure + ": " + ApplicationFrames.describe(e), e);
        } finally {
            Machines.close(copy);
        }
        if (!isEqual) {
            throw new Probe.Found(failure);
        }
    }

    private static final class ShortReads extends FilterInputStream {

        private static final int BYTES_MAX = 3;

        ShortReads(byte[] bytes) {
            super(new ByteArrayInputStream(bytes));
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            return super.read(target, offset, Math.min(length, BYTES_MAX));
        }
    }
}
