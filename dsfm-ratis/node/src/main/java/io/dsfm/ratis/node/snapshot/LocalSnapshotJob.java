package io.dsfm.ratis.node.snapshot;

import io.dsfm.ratis.core.base.replica.LocalSnapshot;
import io.dsfm.ratis.core.base.replica.Replica;
import io.dsfm.ratis.node.instance.Instance;
import io.dsfm.ratis.node.snapshot.JobSteps.ObsoleteException;
import io.dsfm.ratis.node.snapshot.JobSteps.Origin;
import io.dsfm.ratis.stored.snapshot.LocalSnapshotDirectory;
import io.dsfm.ratis.stored.snapshot.LocalSnapshotStore;
import io.dsfm.statemachine.Freezable;
import io.dsfm.statemachine.StateMachine;
import io.dsfm.statemachine.internal.KeptFiles;
import io.dsfm.statemachine.internal.MachineInternals;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Objects;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One attempt to take a local snapshot of a node's only instance, which keeps executing.
 *
 * <p>Threading: the thread of a {@link JobSteps job}.
 */
final class LocalSnapshotJob {

    private final JobSteps steps;
    private final Instance instance;
    private final LocalSnapshotStore store;
    private final IntToLongFunction buildOfVersion;

    /** {@code writtenBytes} excludes the files that the snapshot shares, and those of the state machine. */
    record Published(LocalSnapshotDirectory directory, long sequence, long writtenBytes) {}

    /** Exactly one of {@code files} and {@code bytes} holds the state machine's part. */
    private record Frozen(
            Origin origin,
            LocalSnapshot state,
            KeptFiles.@Nullable View files,
            Freezable.@Nullable View bytes,
            Thread owner) {}

    LocalSnapshotJob(JobSteps steps, Instance instance, LocalSnapshotStore store, IntToLongFunction buildOfVersion) {
        this.steps = steps;
        this.instance = instance;
        this.store = store;
        this.buildOfVersion = buildOfVersion;
    }

    /**
     * Takes the snapshot, as a successor of a portable one.
     *
     * @return null if it would delay results, or save little
     */
    @Nullable
    Published run(long portableIndex, long portableBytes) throws IOException {
        steps.awaitExecuted(() -> instance);
        Frozen frozen = steps.capture(instance, replica -> tryFreeze(replica, portableIndex, portableBytes));
        if (frozen == null) {
            return null;
        }
        steps.report(() -> "writing a local snapshot");
        Origin origin = frozen.origin();
        long bytesBefore = steps.control().bytes();
        LocalSnapshotDirectory directory = null;
        boolean isPublished = false;
        try {
            try {
                directory = store.create(origin.entry(), steps.control());
                write(frozen, directory);
                directory.recordBuild(buildOfVersion);
            } finally {
                release(frozen);
            }
            steps.awaitCommitted(origin.entry().index(), origin.sequence(), origin.position(), origin.standing());
            isPublished = store.tryPublish(directory, frozen.state().unpin());
            if (!isPublished) {
                throw new ObsoleteException("the node is shutting down");
            }
            return new Published(directory, origin.sequence(), steps.control().bytes() - bytesBefore);
        } finally {
            if (!isPublished) {
                if (directory != null) {
                    LocalSnapshotStore.delete(directory);
                }
                frozen.state().unpin().run();
            }
        }
    }

    private @Nullable Frozen tryFreeze(Replica replica, long portableIndex, long portableBytes) throws IOException {
        // After a version change, only a portable snapshot frees the node from the old version.
        if (replica.hasActivatedAfter(portableIndex)
                || replica.isDigestSlow()
                || !(replica.machine() instanceof Freezable machine)) {
            return null;
        }
        Origin origin = steps.origin(instance, replica);
        KeptFiles.View files = MachineInternals.of(replica.machine())
                .internalCapability(KeptFiles.class)
                .flatMap(KeptFiles::freeze)
                .orElse(null);
        boolean areKeysTheBulk = replica.keyUsage().bytes() >= portableBytes / 2;
        if (files == null && !areKeysTheBulk) {
            return null;
        }
        Freezable.View bytes = files == null ? machine.freeze() : null;
        LocalSnapshot state = null;
        try {
            state = LocalSnapshot.tryFreeze(replica, JobSteps.COPY_BYTES_MAX);
            return state == null ? null : new Frozen(origin, state, files, bytes, Thread.currentThread());
        } finally {
            if (state == null && files != null) {
                files.release();
            }
            if (state == null && bytes != null) {
                bytes.release();
            }
        }
    }

    private static void write(Frozen frozen, LocalSnapshotDirectory directory) throws IOException {
        directory.write(frozen.origin().version(), stream -> {
            DataOutputStream out = new DataOutputStream(stream);
            frozen.state().writeTo(out, directory);
            out.writeBoolean(frozen.files() != null);
            if (frozen.files() != null) {
                directory.adopt(frozen.files().write(directory.path(), out));
            } else {
                Objects.requireNonNull(frozen.bytes()).writeSnapshot(out);
            }
        });
    }

    /** Reads the state machine's part of what {@link #write} has written. */
    static void restoreMachine(StateMachine machine, DataInputStream in) throws IOException {
        boolean hasKeptFiles = in.readBoolean();
        if (hasKeptFiles) {
            MachineInternals.of(machine)
                    .internalCapability(KeptFiles.class)
                    .orElseThrow(() -> new IOException("the variant cannot continue from kept files"))
                    .restore(in);
        } else {
            machine.restoreSnapshot(in);
        }
    }

    private void release(Frozen frozen) throws IOException {
        frozen.state().close();
        if (frozen.files() != null) {
            frozen.files().release();
        } else {
            steps.release(instance, frozen.owner(), Objects.requireNonNull(frozen.bytes())::release);
        }
    }
}
