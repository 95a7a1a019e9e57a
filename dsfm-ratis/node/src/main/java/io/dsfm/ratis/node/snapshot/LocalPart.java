package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.replica.FrozenReplica;
import io.dsfm.ratis.core.base.replica.LocalSnapshot;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.snapshot.JobSteps.Origin;
import io.dsfm.ratis.stored.snapshot.LocalSnapshotDirectory;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.internal.KeptFiles;
import io.dsfm.statemachine.internal.MachineInternals;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One instance's part of a local snapshot, before it is written. Exactly one of {@code files} and {@code bytes} holds the
 * state machine's state.
 *
 * <p>Threading: the static methods on the instance's thread; the rest on the thread of a {@link JobSteps job}.
 *
 * @param owner the thread that froze it
 */
record LocalPart(
        Instance instance,
        Origin origin,
        LocalSnapshot state,
        KeptFiles.@Nullable View files,
        Freezable.@Nullable View bytes,
        Thread owner) {

    /** Whether most of a replica's state is in files that a snapshot can share, given the size of a portable one. */
    static boolean isIncremental(Replica replica, long portableBytes) {
        if (keptFiles(replica.machine()).filter(KeptFiles::hasFiles).isPresent()) {
            return true;
        }
        return FrozenReplica.isSupported(replica) && replica.keyUsage().bytes() >= portableBytes / 2;
    }

    /**
     * Whether this machine in the node's JVM may be frozen often. A service's freeze and digest run no application code, and take
     * constant time. Any other machine must opt in, by being {@code Checkpointable} or by its declaration.
     */
    static boolean isAllowed(StateMachine machine) {
        return keptFiles(machine).isPresent() || (machine instanceof Freezable own && own.allowsLocalSnapshots());
    }

    private static Optional<KeptFiles> keptFiles(StateMachine machine) {
        return MachineInternals.of(machine).internalCapability(KeptFiles.class);
    }

    /** Freezes a replica whose machine keeps files or is {@link Freezable}. Returns null if its sessions and timers are too large to copy. */
    static @Nullable LocalPart tryFreeze(Instance instance, Replica replica, Origin origin) throws IOException {
        KeptFiles.View files =
                keptFiles(replica.machine()).flatMap(KeptFiles::freeze).orElse(null);
        Freezable.View bytes = files == null
                ? Objects.requireNonNull(((Freezable) replica.machine()).freeze(), "freeze() returned null")
                : null;
        LocalSnapshot state = null;
        try {
            state = LocalSnapshot.tryFreeze(replica, JobSteps.COPY_BYTES_MAX);
            return state == null ? null : new LocalPart(instance, origin, state, files, bytes, Thread.currentThread());
        } finally {
            if (state == null && files != null) {
                files.release();
            }
            if (state == null && bytes != null) {
                bytes.release();
            }
        }
    }

    void writeTo(LocalSnapshotDirectory directory) throws IOException {
        directory.write(origin.version(), stream -> {
            DataOutputStream out = new DataOutputStream(stream);
            state.writeTo(out, directory);
            out.writeBoolean(files != null);
            if (files != null) {
                directory.adopt(files.write(directory.path(), out));
            } else {
                Objects.requireNonNull(bytes).writeSnapshot(out);
            }
        });
    }

    /** Reads the state machine's part of what {@link #writeTo} has written. */
    static void restoreMachine(StateMachine machine, LocalSnapshotDirectory directory, DataInputStream in)
            throws IOException {
        boolean hasKeptFiles = in.readBoolean();
        if (hasKeptFiles) {
            keptFiles(machine)
                    .orElseThrow(() -> new IOException("the variant cannot continue from kept files"))
                    .restore(directory.path(), in);
        } else {
            machine.restoreSnapshot(in);
        }
    }

    /** Ends the views. The keys stay pinned. */
    void release(JobSteps steps) throws IOException {
        state.close();
        if (files != null) {
            files.release();
        } else {
            steps.release(instance, owner, Objects.requireNonNull(bytes)::release);
        }
    }
}
